# Runs what takes too long for each change: see tests/README.md#the-weekly-run.
name: weekly

on:
  schedule:
    - cron: "23 2 * * 6"
  workflow_dispatch:
    inputs:
      seed:
        description: The seed of an earlier run, to repeat its searches.
        required: false

permissions: {}

jobs:
  make:
    name: ${{ matrix.arguments }}
    strategy:
      fail-fast: false
      matrix:
        arguments:
          - chaos CHAOS_TARGET=pangolin
          - chaos CHAOS_TARGET=pangolin-api
          - kills
          - sequences
          - histories ARGS=--seed=1
          - histories-engine
          - fuzz
          - test-all
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    permissions:
      contents: read
    env:
      # Some searches count up from their seed. The appended zero keeps the weeks apart.
      SEED: ${{ inputs.seed || format('{0}0', github.run_number) }}
      PIC_NEEDS_PROGRAMS: "1" # As in make ci, a test fails if it lacks a program or a namespace.
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false, fetch-depth: 0} # The test of an upgrade installs the last release.
      - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0 # v7.1.0
        with: {python-version-file: .python-version}
      # make servers needs the lists of packages, and some tests need namespaces.
      - if: matrix.arguments == 'test-all'
        run: |
          sudo apt-get update
          sudo apt-get install --yes dnsmasq-base
          sudo sysctl --write kernel.apparmor_restrict_unprivileged_userns=0
      - name: Print the command that repeats this job
        run: echo "make ${{ matrix.arguments }} SEED=$SEED" | tee --append "$GITHUB_STEP_SUMMARY"
      - run: make ${{ matrix.arguments }} SEED="$SEED"
        env:
          CHAOS_LOGS: ${{ runner.temp }}/chaos
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        if: failure()
        with:
          name: findings-${{ strategy.job-index }}
          path: |
            ${{ runner.temp }}/chaos
            fuzz-failure.yaml
          if-no-files-found: ignore
