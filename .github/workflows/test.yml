# Runs every test on each change.
name: test
on:
  push:
  pull_request:
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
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
      - run: .ci/run
      - name: Keep the reports of failed tests
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: test-reports
          path: "**/target/*-reports"
          retention-days: 14
