# Compares the checker with a search that tries every order, on a million random histories for each model.
name: fuzz
on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  fuzz:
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
        run: mvn -B -Pnightly -Dquick -pl harness -am test
      - name: Keep the test reports
        if: always()
        uses: actions/upload-artifact@v4
        with:
          name: fuzz
          path: "**/target/surefire-reports"
          retention-days: 60
