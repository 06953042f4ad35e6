# Writes what the cluster contains to a file. pic plans pull requests from it, without credentials.
#
# This workflow runs only from the default branch, so a pull request cannot change it. Its kubeconfig is
# read-only. The file contains names of hosts, Services and tunnels, but no Secrets and no foreign
# annotations. In a public repository, any GitHub user can download it.
name: pic snapshot

on:
  # Add no other trigger: pic-preview.yml downloads the file of a scheduled run.
  schedule:
    - cron: "17 * * * *"

permissions: {}

concurrency:
  group: pic-snapshot-prod
  cancel-in-progress: false

jobs:
  snapshot:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    environment: pic-read
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      - uses: ./.github/actions/pic
        with:
          verb: snapshot
          stack: "prod"
          kubeconfig: ${{ secrets.KUBECONFIG_READ }}
          secrets: |
            PANGOLIN_API_KEY=${{ secrets.PANGOLIN_API_KEY }}
            PANGOLIN_PROXY=${{ secrets.PANGOLIN_PROXY }}
            PIHOLE_PASSWORD=${{ secrets.PIHOLE_PASSWORD }}
            PIHOLE_API_TOKEN=${{ secrets.PIHOLE_API_TOKEN }}
