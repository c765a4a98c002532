name: check

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    # Nightly, on request and for a tag: every part of .ci/run full but the guest's, which need a Debian machine
    - cron: "17 1 * * *"
  workflow_dispatch:
  workflow_call:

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
        part: >-
          ${{ fromJSON(github.ref_type != 'tag' && (github.event_name == 'push' || github.event_name == 'pull_request') &&
          '["gate"]' ||
          '["gate", "tests-1", "tests-2", "tests-3", "tests-4", "tests-5", "tests-6", "tests-7", "tests-8",
          "embedded-node", "versions-kraft", "versions-zookeeper", "production-size", "bench", "audit"]') }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version-file: .nvmrc
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
      - uses: mamba-org/setup-micromamba@v2
      # .ci/run installs Debian packages, so it needs root. sudo would drop the Node.js and Java chosen above.
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" CI=true bash .ci/run full ${{ matrix.part }}
