name: check

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    # Nightly, and on request: every part of .ci/run full
    - cron: "17 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  # The full check must not hold up the check of a push.
  group: check-${{ github.ref }}-${{ github.event_name }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        arguments: >-
          ${{ fromJSON((github.event_name == 'push' || github.event_name == 'pull_request') && '[""]' ||
          '["full unit", "full long", "full kafka-1", "full kafka-2", "full kafka-3", "full versions-kraft", "full versions-zookeeper", "full production-size", "full audit"]') }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
          # .ci/run counts the commits to choose a share of the tests.
          fetch-depth: 0
      - uses: actions/setup-node@v4
        with:
          node-version-file: .nvmrc
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
      - uses: mamba-org/setup-micromamba@v2
      # .ci/run installs Debian packages, so it needs root. sudo would drop the Node.js and Java chosen above.
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" CI=true bash .ci/run ${{ matrix.arguments }}
