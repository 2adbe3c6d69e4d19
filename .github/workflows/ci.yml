name: CI

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      # test/set-up.sh installs the packages of Debian 12. The tests make namespaces, mounts and cgroups.
      image: node:24-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v4.2.2
        with:
          # test/release upgrades from the released commits.
          fetch-depth: 0
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2.0.5
        with:
          micromamba-version: 2.3.2-0
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run

  macos-client:
    runs-on: macos-15
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4.2.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4.4.0
        with:
          node-version: 24
      - run: npm ci --force
      - run: npx vitest run --project unit cli/client cli/commands/submit/code
