name: check

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    # Nightly: .ci/run full
    - cron: "17 1 * * *"
    # Weekly: .ci/run versions. TIER below names this schedule.
    - cron: "17 8 * * 0"
  workflow_dispatch:
    inputs:
      tier:
        description: The tier of .ci/run
        type: choice
        options: [full, versions, change]

permissions:
  contents: read

concurrency:
  # A run of several hours must not hold up the check of a push.
  group: check-${{ github.ref }}-${{ inputs.tier || github.event.schedule || 'change' }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ (github.event.schedule || inputs.tier) && 360 || 60 }}
    env:
      TIER: ${{ inputs.tier || (github.event.schedule == '17 8 * * 0' && 'versions') || (github.event.schedule && 'full') || 'change' }}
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
          java-version: 17
      # .ci/run installs Debian packages, so it needs root. sudo would drop the Node.js and Java chosen above.
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" CI=true bash .ci/run "$TIER"
