# Runs the tests that take too long for each change. They compare the checker with a search that tries every order, on a million
# random histories for each model. They also kill the lab at every stage of a run, and check that './raft clean' removes everything.
# And they run the longest tests in containers: a Swarm, ZooKeeper, Hazelcast, TLS and every workload.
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
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - name: Long tests
        run: ./raft dev verify -Pnightly -Dquick
        env:
          RAFT_CONTAINERS: required
      - name: Keep the test reports
        if: always()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports
          path: "**/target/*-reports"
          retention-days: 60
  platforms:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - name: Get mmdebstrap, and Debian's current archive keys
        run: |
          sudo apt-get update -q && sudo apt-get install -y -q mmdebstrap
          docker run --rm debian:testing cat /usr/share/keyrings/debian-archive-keyring.pgp >/tmp/debian.gpg
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" KEYRING=/tmp/debian.gpg docker/platforms
      - name: Keep the runs
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: platforms
          path: target/platforms
          retention-days: 14
