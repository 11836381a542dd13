package raft.harness.search.nightly;

import org.jspecify.annotations.Nullable;

import raft.harness.judge.CoverageTotals;
import raft.harness.judge.FaultTotals;
import raft.harness.judge.FindingSignature;
import raft.harness.search.engine.TimeModesUsed;
import raft.harness.search.kept.AcceptedFinding;
import raft.harness.support.files.LenientRecords;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Map;

/**
 * The JSON fields that {@code test --search --output json} prints beside the results of a run
 * (docs/search.md).
 *
 * @param signature null unless the run is that of a finding of the search
 * @param count the seeds with that finding
 */
public record PrintedSearchTotals(
        long searchedSeeds,
        Map<String, Long> searchedSituations,
        FaultTotals searchedFaults,
        @Nullable CoverageTotals messageTotals,
        @Nullable String finding,
        @Nullable FindingSignature signature,
        List<String> preconditions,
        long count,
        @Nullable TimeModesUsed searchedTime,
        long searchedFailures,
        List<AcceptedFinding> searchedAccepted,
        @Nullable AcceptedFinding accepted) {
    private static final LenientRecords READER =
            new LenientRecords(
                    0,
                    Map.of(
                            FaultTotals.class,
                            FaultTotals::read,
                            FindingSignature.class,
                            FindingSignature::read,
                            CoverageTotals.class,
                            json -> NightFolder.JSON.treeToValue(json, CoverageTotals.class)));

    static PrintedSearchTotals of(JsonNode printed) {
        return READER.read(printed, PrintedSearchTotals.class);
    }
}
