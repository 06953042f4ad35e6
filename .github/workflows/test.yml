# Runs the tests of what is pinned, in parallel jobs. The workflow `release` waits for them too.
# So a test that installs the newest version of a package belongs in the workflow `newest`.
name: test

on:
  pull_request:
  # The default branch, so that a tag is never the first run of these tests.
  push:
    branches: [main]
  workflow_call:

permissions: {}

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true

jobs:
  make:
    name: ${{ matrix.arguments }}
    strategy:
      fail-fast: false
      matrix:
        arguments:
          - lint docs-site
          - servers test test-rest
          - test-engine TESTS='tests/engine/test_[a-l]*.py'
          - test-engine TESTS='tests/engine/test_[!a-l]*.py'
          - test-engine WEEKLY=no TESTS='tests/cluster tests/browser tests/toolchain'
          - test-runners WEEKLY=no
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: read
    env:
      PIC_NEEDS_PROGRAMS: "1" # As in make ci, a test fails if it lacks a program or a namespace.
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false, fetch-depth: 0} # The test of an upgrade installs the last release.
      - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0 # v7.1.0
        with: {python-version-file: .python-version}
      # Without this, Ubuntu gives the tests no namespace for a network, mounts or processes.
      - run: sudo sysctl --write kernel.apparmor_restrict_unprivileged_userns=0
      # make servers unpacks some packages, and can refresh their lists only as root.
      # The runner's image has Chromium and PostgreSQL.
      - run: sudo apt-get update && sudo apt-get install --yes dnsmasq-base
      - run: make ${{ matrix.arguments }}

  image:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      - run: docker build --file deploy/Containerfile --tag pic:test .
      - run: docker run --rm --network none --volume "$PWD/dev:/mnt:ro" --entrypoint sh pic:test /mnt/image/check.sh
