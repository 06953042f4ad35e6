# Shows what a pull request would expose. See pic help review-a-pull-request.
name: pic review __NAME__
on: pull_request # A fork gets a token that only reads, so its review is in the job's summary.
permissions: {contents: read, pull-requests: write}
jobs:
  review:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0 # v7.1.0
        with: {python-version: "3.15"} # It belongs to the pic that is pinned below.
        continue-on-error: true # It has builds only for Ubuntu. Other runners use their own python3.
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {fetch-depth: 0, persist-credentials: false}
      - id: install
        run: | # With -I, Python imports nothing from the pull request.
          python3 -I -m venv "$RUNNER_TEMP/pic"
          "$RUNNER_TEMP/pic/bin/pip" install -q --no-deps "__PIC__"
          "$RUNNER_TEMP/pic/bin/pip" install -q --no-compile --require-hashes -r "$RUNNER_TEMP"/pic/lib/*/site-packages/pic_files/requirements.txt
      - run: >
          "$RUNNER_TEMP/pic/bin/pic" diff --offline --stack=__NAME__ --base "origin/$GITHUB_BASE_REF"
          --manifests . --namespace default --output markdown --out "$RUNNER_TEMP/comment.md"
      - if: always() && steps.install.outcome == 'success' # A failed review replaces the earlier comment too.
        env: {PIC_COMMENT_TOKEN: "${{ github.token }}"}
        run: >
          "$RUNNER_TEMP/pic/bin/pic" comment --stack=__NAME__ --report "$RUNNER_TEMP/comment.md"
      - name: Mark the earlier comment as outdated
        if: always() && steps.install.outcome != 'success'
        env: {PIC_COMMENT_TOKEN: "${{ github.token }}"}
        run: | # This must work without pic, or an earlier "No changes." would stay.
          python3 -I - <<'EOF'
          import json, os, urllib.request

          def ask(method, path, body=None):
              url = "{GITHUB_API_URL}/repos/{GITHUB_REPOSITORY}/".format_map(os.environ) + path
              request = urllib.request.Request(url, body, {"Content-Type": "application/json"}, method=method)
              request.add_unredirected_header("Authorization", "Bearer " + os.environ["PIC_COMMENT_TOKEN"])
              return urllib.request.urlopen(request, timeout=30).read()

          pull = json.load(open(os.environ["GITHUB_EVENT_PATH"], "rb"))["pull_request"]
          number, commit = pull["number"], pull["head"]["sha"]
          marker = "<!-- pic:review:pic.__NAME__ -->\n"
          text = f"{marker}**The review of stack `__NAME__` is outdated.** The job could not install pic for commit {commit}, so there is no report. Its log says why."
          if json.loads(ask("GET", f"pulls/{number}"))["head"]["sha"] != commit:
              raise SystemExit  # The comment belongs to the job of the newer commit.
          for page in range(1, 31):
              comments = json.loads(ask("GET", f"issues/{number}/comments?per_page=100&page={page}"))
              for comment in comments:
                  user = comment["user"] or {}  # On Gitea and Forgejo, the user of a job has the id -2.
                  if comment["body"].startswith(marker) and (user.get("login") == "github-actions[bot]" or user.get("id") == -2):
                      ask("PATCH", f"issues/comments/{comment['id']}", json.dumps({"body": text}).encode())
                      raise SystemExit
              if len(comments) != 100:
                  break
          EOF
