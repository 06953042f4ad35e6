# Exposes what the Ingresses in the cluster ask for. See pic help run-on-a-schedule.
# This job applies no manifests. Something else must do that, such as Flux, Argo CD or kubectl.
name: pic schedule __NAME__
on:
  schedule:
    - cron: "7 * * * *" # About 720 jobs a month, which count against your CI minutes.
  workflow_dispatch:
    inputs:
      acknowledge:
        description: To approve held changes, their digests, separated by commas
permissions: {contents: read}
concurrency: {group: pic-up-__NAME__, cancel-in-progress: false}
jobs:
  up:
    if: github.event_name == 'schedule' || github.ref_name == github.event.repository.default_branch
    runs-on: ubuntu-24.04 # It must reach the cluster and Pangolin.
    timeout-minutes: 60
    environment: pic-write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0 # v7.1.0
        with: {python-version-file: .python-version}
        continue-on-error: true # It has builds only for Ubuntu. Other runners use their own python3.
      - uses: pulumi/actions@0ce33695f880624d4f27bd6db25e680c7df4d551 # v7.2.0
        with: {pulumi-version: 3.281.0}
      - run: |
          python3 -I -m venv .venv
          grep -i '^[^#]*pangolin.ingress.controller' requirements.txt | .venv/bin/python -m pip install -q --no-deps -r /dev/stdin
          .venv/bin/python -m pip install -q --no-compile --require-hashes -r __FILES__/requirements.txt
          .venv/bin/python -m pip install -q --no-deps --require-hashes -r __FILES__/deploy/backends.txt
      - name: Install Pulumi's Kubernetes plugin
        run: |
          version=$(.venv/bin/python -I -c 'from importlib.metadata import version; print(version("pulumi-kubernetes"))')
          pulumi plugin install resource kubernetes "$version" --exact
      - run: exec .venv/bin/python -m pic.cli.schedule __FLAGS__ --check-protection
        env:
          PIC_ACKNOWLEDGE: ${{ inputs.acknowledge }}
          # __SECRETS__
