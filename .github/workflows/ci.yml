name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  unit:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
        with:
          tools: "false"
      - run: mvn -B -ntp verify

  integration:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - run: mvn -B -ntp verify -Pintegration
      - if: always()
        run: .ci/summary

  tiered:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - run: mvn -B -ntp verify -Ptiered
      - if: always()
        run: .ci/summary

  chaos:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      # Network namespaces and loop devices need root.
      - run: sudo --preserve-env env "PATH=$PATH" "HOME=$HOME" mvn -B -ntp verify -Pchaos
      - if: always()
        run: .ci/summary

  lint:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - run: .ci/lint
      - run: client-proxy/frontend/src/test/console/check
