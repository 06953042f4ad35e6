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
          verb: drift
          stack: "prod"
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
