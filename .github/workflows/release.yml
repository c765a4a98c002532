name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  tag:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Compare the tag with the version and the changelog
        run: |
          version=$(jq -r .version package.json)
          if [ "$GITHUB_REF_NAME" != "v$version" ] || ! grep -qxF "## $version" CHANGELOG.md; then
            echo "The tag must be v$version, as in package.json, and CHANGELOG.md needs a section for that version." >&2
            exit 1
          fi

  check:
    needs: tag
    uses: ./.github/workflows/check.yml

  package:
    needs: check
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version-file: .nvmrc
      - run: npm ci && npm run package
      - uses: actions/upload-artifact@v4
        with:
          name: packages
          path: packages/
          if-no-files-found: error

  start:
    needs: package
    strategy:
      matrix:
        machine: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.machine }}
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version-file: .nvmrc
      - uses: actions/download-artifact@v4
        with:
          name: packages
          path: packages
      - run: bash .ci/start-packages packages "${GITHUB_REF_NAME#v}+${GITHUB_SHA:0:8}"

  draft:
    needs: start
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: packages
          path: packages
      # A person publishes the draft, once the guest's tests have passed on this commit.
      - run: >-
          gh release create "$GITHUB_REF_NAME" packages/* --draft --verify-tag
          --notes "CHANGELOG.md lists the changes, and what to check before you upgrade."
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
