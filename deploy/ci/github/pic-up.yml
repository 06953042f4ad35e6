# Deploys what the Ingresses ask for, every hour and after a merge.
#
# Only this workflow may write to the cluster and to the state. Restrict the environment "pic-write" to
# the default branch, so that no other branch can use its secrets.
name: pic up

on:
  schedule:
    - cron: "7 * * * *"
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
      id-token: write # only for AWS_ROLE_ARN
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      - uses: aws-actions/configure-aws-credentials@789683517d297d8e6dae7a179e3ab5483a61a739 # v6.3.3
        if: ${{ vars.AWS_ROLE_ARN }}
        with:
          role-to-assume: ${{ vars.AWS_ROLE_ARN }}
          aws-region: ${{ vars.AWS_REGION }}
      - uses: ./.github/actions/pic
        with:
          verb: up
          stack: "prod"
          acknowledge: ${{ inputs.acknowledge || 'reviewed' }}
          check-protection: "true"
          kubeconfig: ${{ secrets.KUBECONFIG_WRITE }}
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
