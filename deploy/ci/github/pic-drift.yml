# Raises an alarm if deployed objects were changed by hand.
#
# Exit code 7 fails the run, and GitHub notifies the watchers of the workflow. The job reads the cluster
# and the state, and writes neither. It has its own concurrency group: in the group of pic-up.yml it
# could replace an up that waits. While an up runs, the changes that it has not made yet show as drift.
name: pic drift

on:
  schedule:
    - cron: "27 * * * *"

permissions: {}

concurrency:
  group: pic-drift-prod
  cancel-in-progress: false

jobs:
  drift:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    environment: pic-read
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with: {persist-credentials: false}
      - uses: pangolin-ingress-controller/pic@0000000000000000000000000000000000000000 # a commit of pic
        with:
          verb: drift
          stack: prod
          kubeconfig: ${{ secrets.KUBECONFIG_READ }}
          backend-url: ${{ secrets.PULUMI_BACKEND_URL }}
          passphrase: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
