# Reports what a pull request would change.
#
# Both jobs run the pinned pic. From the pull request they take only manifests, as data.
# "diff" runs for every pull request, also from forks. It has no secrets and cannot reach the cluster:
# it plans from the file of pic-snapshot.yml, and pic-comment.yml posts its report. "preview" also runs
# the engine's preview, against the live cluster, with read-only credentials. It never runs for a fork.
# Until its kubeconfig is stored, it warns and plans from the files alone.
name: pic preview

on:
  # Never use pull_request_target: it would give secrets to the code of a fork. For a fork, GitHub gives
  # this event only a token that reads, and no secrets, unless a setting of the repository says otherwise.
  pull_request:
    branches: [main]
    paths:
      - "deploy/**"
      - "stacks/**"
      - "Pulumi.yaml"
      # pic itself, and its pipelines
      - "requirements.txt"
      - ".python-version"
      - "vendor/pic-*/**"
      - ".github/actions/pic/**"
      - ".github/workflows/pic-*"

permissions: {}

concurrency:
  group: pic-preview-prod-${{ github.event.pull_request.number }}
  # A killed engine leaves its lock.
  cancel-in-progress: false

jobs:
  diff:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: read
      actions: read # to download the snapshot
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # Only Gitea and Forgejo name a merge base. They check out no merge, so pic needs the history.
          fetch-depth: ${{ github.event.pull_request.merge_base && '0' || '2' }}
      - uses: ./.github/actions/pic
        with:
          verb: diff
          stack: "prod"
          manifests: deploy
          namespace: default # of the objects that name none

  preview:
    if: ${{ github.event.pull_request.head.repo.full_name == github.repository }}
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    # A user who may push can change this file in a branch. If some of them must not read the state,
    # require a reviewer for this environment.
    environment: pic-preview
    permissions:
      contents: read
      id-token: write # only for AWS_ROLE_ARN
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # Only Gitea and Forgejo name a merge base. They check out no merge, so pic needs the history.
          fetch-depth: ${{ github.event.pull_request.merge_base && '0' || '2' }}
      - uses: aws-actions/configure-aws-credentials@789683517d297d8e6dae7a179e3ab5483a61a739 # v6.3.3
        if: ${{ vars.AWS_ROLE_ARN }}
        with:
          role-to-assume: ${{ vars.AWS_ROLE_ARN }}
          aws-region: ${{ vars.AWS_REGION }}
      - uses: ./.github/actions/pic
        with:
          verb: preview
          stack: "prod"
          manifests: deploy
          namespace: default # of the objects that name none
          kubeconfig: ${{ secrets.KUBECONFIG_READ }}
          backend-url: ${{ secrets.PULUMI_BACKEND_URL }}
          passphrase: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
          secrets: |
            AWS_ACCESS_KEY_ID=${{ secrets.AWS_ACCESS_KEY_ID }}
            AWS_SECRET_ACCESS_KEY=${{ secrets.AWS_SECRET_ACCESS_KEY }}
            PGPASSWORD=${{ secrets.PGPASSWORD }}
            PULUMI_ACCESS_TOKEN=${{ secrets.PULUMI_ACCESS_TOKEN }}
            PANGOLIN_API_KEY=${{ secrets.PANGOLIN_API_KEY }}
            PANGOLIN_PROXY=${{ secrets.PANGOLIN_PROXY }}
            PIHOLE_PASSWORD=${{ secrets.PIHOLE_PASSWORD }}
            PIHOLE_API_TOKEN=${{ secrets.PIHOLE_API_TOKEN }}
