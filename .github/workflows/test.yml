# Runs the README's commands on each system, and the stages of `.ci/run` side by side on Debian.
# The weekly run, and one that is started by hand, run those stages at full size.
name: Test

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:

# A newer push to the same branch replaces a run that has not finished.
concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
        node: [26, current]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    # A user's clone may have a space or a tilde in its path.
    defaults:
      run:
        working-directory: my clone~1
    steps:
      - uses: actions/checkout@v5
        with:
          path: my clone~1
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: ${{ matrix.node }}
          cache: npm
          cache-dependency-path: my clone~1/package-lock.json
      - run: npm ci
      # PowerShell would remove the two dashes.
      - run: npm start -- --for 20
        shell: bash
      - run: npm test

  ci:
    strategy:
      fail-fast: false
      matrix:
        stages:
          [source quick oldest, programs, network, virtual, processes, browser, rotation, alone]
    runs-on: ubuntu-latest
    container:
      image: node:26-bookworm
      # The tests create network namespaces and mount file systems.
      options: --privileged --init
    timeout-minutes: 360
    env:
      TEST_SIZE: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && 'full' || 'small' }}
    steps:
      - uses: actions/checkout@v5
        with:
          # The previous release is built from the history.
          fetch-depth: 0
          persist-credentials: false
      - run: git config --global --add safe.directory '*'
      - run: .ci/run install ${{ matrix.stages }}
