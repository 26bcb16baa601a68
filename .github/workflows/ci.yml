name: CI

on:
  push:
    branches: ["**"]
  pull_request:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  linux:
    # This image has conda, which installs the linters.
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: .ci/prepare-runner
      - run: .ci/run

  # Beside `.ci/run`, because the two together would take too long.
  long:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    env:
      GRANARY_LONG: 1
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: .ci/prepare-runner
      - run: .ci/test
      - run: .ci/page

  tests:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: .ci/prepare-runner
      - run: .ci/test
