# Deploys what the Ingresses ask for, every half hour and after a merge.
#
# Only this workflow may write to the cluster and to the state. Restrict the environment "pic-write" to
# the default branch, so that no other branch can use its secrets.
name: pic up

on:
  schedule:
    - cron: "7,37 * * * *"
  push:
    branches: [main]
    paths: ["deploy/**", "stacks/**"]
  workflow_dispatch:
    inputs:
      acknowledge:
        description: The digest from a refusal. It lets exactly those changes through.
        default: ""

permissions: {}

# One run at a time: a second run waits, and a newer run replaces the one that waits. GitHub never
# cancels a run in progress: a killed engine leaves its lock, and objects that the state does not
# contain.
concurrency:
  group: pic-up-prod
  cancel-in-progress: false

jobs:
  up:
    if: ${{ github.ref == 'refs/heads/main' }}
    runs-on: ubuntu-24.04
    # Long enough for the largest run. GitHub interrupts a longer one, as if it were cancelled.
    timeout-minutes: 60
    environment: pic-write
    permissions:
      contents: read
      pull-requests: read # to find acknowledgements
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with: {persist-credentials: false}
      - uses: pangolin-ingress-controller/pic@0000000000000000000000000000000000000000 # a commit of pic
        with:
          verb: up
          stack: prod
          acknowledge: ${{ inputs.acknowledge || 'reviewed' }}
          kubeconfig: ${{ secrets.KUBECONFIG_WRITE }}
          backend-url: ${{ secrets.PULUMI_BACKEND_URL }}
          passphrase: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
