# Runs the tests that install the newest packages, as a user does.
# Someone else's release can make them fail on any day, so the workflow `release` does not wait for them.
name: newest

on:
  pull_request:
  push:
    branches: [main]

permissions: {}

concurrency:
  group: newest-${{ github.ref }}
  cancel-in-progress: true

jobs:
  make:
    name: ${{ matrix.arguments }}
    strategy:
      fail-fast: false
      matrix:
        arguments:
          - test-stranger # runs make test in awkward surroundings
          - servers tutorial test-newest
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: read
    env:
      PIC_NEEDS_PROGRAMS: "1" # As in make ci, a test fails if it lacks a program or a namespace.
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0 # v7.1.0
        with: {python-version-file: .python-version}
      # The workflow `test` explains these two steps.
      - run: sudo sysctl --write kernel.apparmor_restrict_unprivileged_userns=0
      - run: sudo apt-get update && sudo apt-get install --yes dnsmasq-base
      - run: make ${{ matrix.arguments }}

  # Installs pic and runs make test on today's Debian 13, which has only the packages that the README names.
  stock:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0 # v7.1.0
        with: {python-version-file: .python-version}
      - run: sudo apt-get update && sudo apt-get install --yes mmdebstrap debian-archive-keyring
      - run: conda create --yes --prefix "$RUNNER_TEMP/micromamba" --override-channels --channel conda-forge micromamba
      - run: sudo ln -s "$RUNNER_TEMP/micromamba/bin/micromamba" /usr/local/bin
      # sudo has a PATH of its own, which leads to another Python.
      - run: make setup
      - run: sudo make test-stock
