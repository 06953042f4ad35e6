# Posts the report of pic-preview.yml as a comment on its pull request, and later edits that comment.
#
# This workflow runs from the default branch, with a token that can write comments. It runs no code of
# the pull request. A fork may have tampered with the run that wrote the report. So this workflow does
# nothing with the text but post it, posts it only on the pull request whose head commit was planned,
# and posts it only if the first line is that of a report.
name: pic comment

on:
  workflow_run:
    workflows: ["pic preview"]
    types: [completed]

permissions: {}

concurrency:
  group: pic-comment-prod-${{ github.event.workflow_run.head_sha }}
  cancel-in-progress: false

jobs:
  comment:
    # The second is what Gitea calls a push to a pull request.
    if: ${{ github.event.workflow_run.event == 'pull_request' || github.event.workflow_run.event == 'pull_request_sync' }}
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      contents: read
      actions: read # to download the report
      pull-requests: write # to comment
    steps:
      # The default branch, never the pull request.
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      - uses: ./.github/actions/pic
        with:
          verb: comment
          stack: "prod"
