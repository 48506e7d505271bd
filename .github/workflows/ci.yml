name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  code:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: .ci/run code

  real:
    strategy:
      fail-fast: false
      matrix:
        group: [real-tests, real-live]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # The comparisons expect the versions of Debian 12. The lab makes namespaces and mounts.
    container:
      image: node:26-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
          cache: false
      - uses: mamba-org/setup-micromamba@v3
      - run: git config --global --add safe.directory "$PWD"
      - run: .ci/run ${{ matrix.group }}

  # The native engine is experimental on arm64, so a failure here is a report and does not block.
  arm64:
    runs-on: ubuntu-24.04-arm
    timeout-minutes: 45
    continue-on-error: true
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
          cache: false
      - run: sudo apt-get update -qq && sudo apt-get install -y -qq busybox-static
      - run: npm ci --ignore-scripts --no-audit --no-fund
      - run: npm run test:live -- sim/programs/native
