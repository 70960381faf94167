name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v5
        with:
          # The upgrade test builds the released commit.
          fetch-depth: 0
      - uses: ./.github/actions/setup
      - run: sudo --preserve-env env "PATH=$PATH" "HOME=$HOME" mvn -B -ntp verify -Pnightly -fae
      - if: always()
        run: .ci/summary
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: reports
          path: "**/target/surefire-reports/"
