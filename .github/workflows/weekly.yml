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
        with: {persist-credentials: false}
      - uses: actions/setup-python@ece7cb06caefa5fff74198d8649806c4678c61a1 # v6.3.0
        with: {python-version: "3.11"}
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
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: failure()
        with:
          name: findings-${{ strategy.job-index }}
          path: |
            ${{ runner.temp }}/chaos
            fuzz-failure.yaml
          if-no-files-found: ignore
