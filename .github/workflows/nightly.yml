name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  long:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3]
    steps:
      - uses: actions/checkout@v7
        with:
          # The upgrade test builds the released commit.
          fetch-depth: 0
      - uses: ./.github/actions/setup
      - run: sudo --preserve-env env "PATH=$PATH" "HOME=$HOME" .ci/long --shard ${{ matrix.shard }}/3
      - if: failure()
        run: sudo tar --sparse -czf long.tar.gz -C target long
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: long-${{ matrix.shard }}
          path: long.tar.gz

  jepsen:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    defaults:
      run:
        working-directory: chaos-tests/jepsen
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
        with:
          tools: "false"
      - run: sudo apt-get update -qq && sudo apt-get install -y -qq leiningen gnuplot-nox graphviz libfaketime
      # The nodes start through sudo, which drops JAVA_HOME. The launcher also searches /usr/lib/jvm.
      - run: sudo ln -s "$JAVA_HOME" /usr/lib/jvm/balsa
      - run: mvn -B -ntp -q -f ../../pom.xml -Dmaven.test.skip=true package
      # This step also downloads the dependencies, which the namespaces cannot reach.
      - run: sudo env "PATH=$PATH" lein test
      - run: >-
          sudo env "PATH=$PATH" ./in-namespaces lein -o run test-all --remote namespaces --balsa "$GITHUB_WORKSPACE"
          --time-limit 300 --set 'election-timeout-millis 1000'
      - run: sudo ../../balsa chaos --time 20m --rate 10 --set 'election-timeout-millis 1000' --out store/chaos
      - run: sudo env "PATH=$PATH" lein -o judge store/chaos
      - if: failure()
        run: sudo tar -czf store.tar.gz store
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: jepsen
          path: chaos-tests/jepsen/store.tar.gz
