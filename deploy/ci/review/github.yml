# Shows what a pull request would expose. See pic help review-a-pull-request.
name: pic review __NAME__
on: pull_request # A fork gets a token that only reads, so its review is in the job's summary.
permissions: {contents: read, pull-requests: write}
jobs:
  review:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {fetch-depth: 0, persist-credentials: false}
      - run: | # With -I, Python imports nothing from the pull request.
          python3 -I -m venv "$RUNNER_TEMP/pic"
          "$RUNNER_TEMP/pic/bin/pip" install -q --no-deps "__PIC__"
          "$RUNNER_TEMP/pic/bin/pip" install -q --no-compile --require-hashes -r "$RUNNER_TEMP"/pic/lib/*/site-packages/pic_files/requirements.txt
      - run: >
          "$RUNNER_TEMP/pic/bin/pic" diff --offline --stack=__NAME__ --base "origin/$GITHUB_BASE_REF"
          --manifests . --namespace default --output markdown --out "$RUNNER_TEMP/comment.md"
      - if: always() # A failed review replaces the earlier comment too.
        env: {PIC_COMMENT_TOKEN: "${{ github.token }}"}
        run: >
          "$RUNNER_TEMP/pic/bin/pic" comment --stack=__NAME__ --report "$RUNNER_TEMP/comment.md"
