# Builds the archive for each system, and tries it as a user would. The workflow "release" publishes these archives.
name: archives
on:
  schedule:
    - cron: "17 1 * * *"
  workflow_call:
  workflow_dispatch:
permissions:
  contents: read
jobs:
  archive:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: linux-x64, runner: ubuntu-24.04, cluster: docker }
          - { name: linux-arm64, runner: ubuntu-24.04-arm, cluster: docker }
          # These runners cannot start a virtual machine, so they have no Docker.
          - { name: macos-arm64, runner: macos-15, cluster: sim }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - run: docker/release
      - name: Try the archive
        run: |
          tar -xzf target/raftlab-*-${{ matrix.name }}.tar.gz -C "$RUNNER_TEMP"
          cd "$RUNNER_TEMP"/raftlab-*
          ./raft test --cluster ${{ matrix.cluster }}
          ./raft test --bin examples/raft.py --time-limit 10s
          ./raft test --bin examples/store.py --nodes 1 --faults pause --time-limit 10s
          ./raft search --count 20
      - name: Check that no program outlives the lab
        if: runner.os == 'macOS'
        run: ./raft dev test MacOsTest
      - uses: actions/upload-artifact@v7
        with:
          name: archive-${{ matrix.name }}
          path: target/raftlab-*-${{ matrix.name }}.tar.gz
          retention-days: 7
