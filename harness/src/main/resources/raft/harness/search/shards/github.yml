# Splits a long search into shards, one for each runner, and merges their results. This file was printed by
#   @PRINTED_BY@
name: @NAME@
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
        shard: @NUMBERS@
    steps:
      @SET_UP@
@if namespaces
      - name: Prepare the machine for --run
        run: |
          sudo apt-get update -q
          sudo apt-get install -y -q --no-install-recommends iptables iproute2 util-linux gcc libc6-dev python3
          sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
@end
@if build
      # FILL IN: install the tools and libraries that your nodes and your client need, and build them. Leave this step as it is if they need nothing.
      - name: Build your project
        working-directory: @FOLDER@
        run: echo "This project has no build step."
@end
      - name: Run one shard
@if build
        working-directory: @FOLDER@
@end
@if secrets
        env:
          @SECRETS@
@end
        # Statuses 1 and 2 are verdicts, which the job "merge" reports for all shards. Any other failure fails this job.
        run: |
@if variables
          @VARIABLE_CHECKS@
@end
          status=0
          @SHARD_COMMAND@ --store "$RUNNER_TEMP/shard" || status=$?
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
@if build
      # 'raft findings' keeps findings in this folder. An accepted one fails no step. One that was fixed must stay away.
      - name: Replay the kept findings
        if: ${{ !cancelled() && matrix.shard == 1 }}
        working-directory: @FOLDER@
@end
@if secrets
        env:
          @SECRETS@
@end
@if build
        run: |
          [ ! -d raft-findings ] || @REPLAY_COMMAND@
@end
  merge:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    needs: shard
    if: always()
    steps:
      @SET_UP@
@if nights
      # Earlier results show which failures are already known.
      # Restoring and saving are separate steps, because actions/cache saves nothing after a failure.
      - name: Get the results of earlier runs
        uses: actions/cache/restore@v6
        with:
          path: raft-results/nightly/*/*.json*
          key: @NAME@-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: @NAME@-
@end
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
@if nights
      # Failures appear as annotations. The overall result appears in the job's summary.
@end
      - name: Merge all shards
        run: |
          @MERGE_COMMAND@ --merge raft-shards --store raft-results
@if nights
      - name: Save the results for later runs
        if: always()
        uses: actions/cache/save@v6
        with:
          path: raft-results/nightly/*/*.json*
          key: @NAME@-${{ github.run_id }}-${{ github.run_attempt }}
@end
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
