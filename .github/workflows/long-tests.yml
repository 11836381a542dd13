# Runs the tests that take too long for each change. They compare the checker with a search that tries every order, on a million
# random histories for each model. They also kill the lab at every stage of a run, and check that './raft clean' removes everything.
# And they run the longest tests in containers: a Swarm, ZooKeeper, Hazelcast and every workload.
# They check that the public histories of Elle get their published verdicts.
# The job "stores" runs the examples in examples/stores.
# The job "platforms" tries the lab on Debian 13, current Docker and Podman.
name: long-tests
on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - uses: actions/setup-node@v7
        with:
          node-version: "26"
      - name: Allow the user namespaces that --run needs
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - name: Get the histories of Elle
        uses: actions/checkout@v7
        with:
          repository: jepsen-io/elle
          ref: ccdee6fab6c816a605ed24f72723747af054adf8
          sparse-checkout: histories
          path: target/elle
          persist-credentials: false
      - name: Get the histories of elle-cli
        uses: actions/checkout@v7
        with:
          repository: ligurio/elle-cli
          ref: 0e3fd6ea923f8c2f1ee89f153e0e413530b1fa43
          sparse-checkout: histories
          path: target/elle-cli
          persist-credentials: false
      - name: Long tests
        run: .ci/run -Pnightly -Dquick
        env:
          ELLE: ${{ github.workspace }}/target/elle
          ELLE_CLI: ${{ github.workspace }}/target/elle-cli
      - name: Keep the test reports
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: test-reports
          path: "**/target/*-reports"
          retention-days: 60
  stores:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        store: [consul, dqlite, microraft, mongodb, postgresql, ratis, sofajraft]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - uses: mamba-org/setup-micromamba@v3
        if: contains(fromJSON('["consul", "mongodb", "postgresql"]'), matrix.store)
      - name: Install dqlite, whose script needs Debian
        if: matrix.store == 'dqlite'
        run: docker run --rm -v "$PWD/examples/stores/dqlite:/store" debian:13 sh -c 'apt-get update -q && /store/install'
      - run: ./raft --version
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" examples/stores/try ${{ matrix.store }}
      - name: Pack the runs
        if: failure()
        run: sudo tar -czf runs.tar.gz --ignore-failed-read examples/stores/*/histories
      - name: Keep the runs
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: store-${{ matrix.store }}
          path: runs.tar.gz
          retention-days: 14
  platforms:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - name: Get mmdebstrap, and Debian's current archive keys
        run: |
          sudo apt-get update -q && sudo apt-get install -y -q mmdebstrap
          docker run --rm debian:testing cat /usr/share/keyrings/debian-archive-keyring.pgp >/tmp/debian.gpg
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" KEYRING=/tmp/debian.gpg docker/platforms
      - name: Pack the runs
        if: failure()
        run: sudo tar -czf runs.tar.gz --ignore-failed-read target/platforms
      - name: Keep the runs
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: platforms
          path: runs.tar.gz
          retention-days: 14
