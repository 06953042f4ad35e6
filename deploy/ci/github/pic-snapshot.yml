# Writes what the cluster contains to a file. pic plans pull requests from it, without credentials.
#
# This workflow runs only from the default branch, so a pull request cannot change it. Its kubeconfig is
# read-only. The file contains names of hosts, Services and tunnels, but no Secrets and no foreign
# annotations. In a public repository, any GitHub user can download it.
name: pic snapshot

on:
  # Add no other trigger: pic-preview.yml downloads the file of a scheduled run.
  schedule:
    - cron: "17,47 * * * *"

permissions: {}

concurrency:
  group: pic-snapshot
  cancel-in-progress: false

jobs:
  snapshot:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    environment: pic-read
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with: {persist-credentials: false}
      - uses: pangolin-ingress-controller/pic@0000000000000000000000000000000000000000 # a commit of pic
        with:
          verb: snapshot
          stack: prod
          kubeconfig: ${{ secrets.KUBECONFIG_READ }}
