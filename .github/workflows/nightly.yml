# Splits a long search into shards, one for each runner, and merges their results. This file was printed by
#   ./raft nightly --budget=4h --cluster=docker,sim --score --shards 3 --on github --dry-run
name: nightly
on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  shard:
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - name: Run one shard
        # Statuses 1 and 2 are verdicts, which the job "merge" reports for all shards. Any other failure fails this job.
        run: |
          status=0
          ./raft nightly --budget=4h --cluster=docker,sim --score --seed ${{ github.run_number }}000000 --shard ${{ matrix.shard }}/3 --store "$RUNNER_TEMP/shard" || status=$?
          [ "$status" -le 2 ] || exit "$status"
      # GitHub refuses a whole folder if one name in it has a character such as a colon.
      - name: Pack the shard's results
        if: always()
        run: |
          mkdir -p "$RUNNER_TEMP/shard"
          tar -czf "$RUNNER_TEMP/shard.tar.gz" -C "$RUNNER_TEMP/shard" .
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: shard-${{ matrix.shard }}
          path: ${{ runner.temp }}/shard.tar.gz
          overwrite: true
          retention-days: 7
  merge:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    needs: shard
    if: always()
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      # Earlier results show which failures are already known.
      # Restoring and saving are separate steps, because actions/cache saves nothing after a failure.
      - name: Get the results of earlier runs
        uses: actions/cache/restore@v6
        with:
          path: raft-results/nightly/*/*.json*
          key: nightly-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: nightly-
      - uses: actions/download-artifact@v8
        with:
          pattern: shard-*
          path: raft-shards
      - name: Unpack the shards' results
        run: |
          # The download of a single shard has no folder of its own.
          for archive in raft-shards/{,*/}shard.tar.gz; do
            [ ! -f "$archive" ] || tar -xzf "$archive" -C "${archive%/*}"
          done
      # Failures appear as annotations. The overall result appears in the job's summary.
      - name: Merge all shards
        run: |
          ./raft nightly --merge raft-shards --store raft-results
      - name: Save the results for later runs
        if: always()
        uses: actions/cache/save@v6
        with:
          path: raft-results/nightly/*/*.json*
          key: nightly-${{ github.run_id }}-${{ github.run_attempt }}
      - name: Pack the merged results
        if: always()
        run: |
          mkdir -p raft-results
          tar -czf raft-results.tar.gz raft-results
      - name: Keep the HTML reports and the failed runs
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: results
          path: raft-results.tar.gz
          overwrite: true
          retention-days: 60
