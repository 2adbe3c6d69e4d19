name: CI

on:
  pull_request:
  push:
    branches: [main]
  schedule:
    - cron: "17 1 * * *"

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ github.event_name == 'schedule' && 360 || 60 }}
    strategy:
      fail-fast: false
      matrix:
        shard: [1/8, 2/8, 3/8, 4/8, 5/8, 6/8, 7/8, 8/8]
    container:
      # test/set-up.sh installs the packages of Debian 12. The tests make namespaces, mounts and cgroups.
      image: node:26-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v7.0.1
        with:
          # test/release upgrades from the released commits.
          fetch-depth: 0
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3.2.1
        with:
          micromamba-version: 2.3.2-0
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - run: npm run fetch-data
      - if: github.event_name != 'schedule'
        run: SHARE=all .ci/run --shard ${{ matrix.shard }}
      - if: github.event_name == 'schedule'
        # Exit code 3 says that slices are left.
        run: until npm run test:long -- --shard ${{ matrix.shard }}; do [ $? = 3 ] || exit 1; done
      - if: always() && github.event_name == 'schedule'
        name: Show the time of each unit
        run: sed 's/^/    /' node_modules/.cache/long-times.tsv >>"$GITHUB_STEP_SUMMARY"

  macos-client:
    runs-on: macos-15
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7.0.0
        with:
          node-version: 26
      - run: npm ci --force
      - run: npx vitest run --project unit --project slow-unit cli/client cli/commands/submit/code
