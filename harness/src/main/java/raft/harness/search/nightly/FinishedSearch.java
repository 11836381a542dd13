package raft.harness.search.nightly;

import org.jspecify.annotations.Nullable;

import raft.harness.judge.FaultTotals;
import raft.harness.judge.Outcome;
import raft.harness.plan.coverage.Coverage;
import raft.harness.search.CampaignFolder;
import raft.harness.search.SavedFinding;
import raft.harness.search.SearchTotals;
import raft.harness.search.engine.TimeModesUsed;
import raft.harness.search.kept.AcceptedFinding;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * What a nightly run reads in the folder of a search.
 *
 * @param time null if there was no search
 * @param findings those that have a run
 * @param shortfall why the search is not valid; null if it is, or if it has findings
 * @param sample a valid run that the search has kept, or null
 */
record FinishedSearch(
        Outcome verdict,
        SearchTotals totals,
        @Nullable TimeModesUsed time,
        List<SavedFinding> findings,
        List<AcceptedFinding> accepted,
        @Nullable String shortfall,
        @Nullable Path sample) {

    static final FinishedSearch NONE =
            new FinishedSearch(
                    Outcome.VALID, SearchTotals.NONE, null, List.of(), List.of(), null, null);

    static FinishedSearch read(Path path) throws IOException {
        CampaignFolder folder = CampaignFolder.at(path);
        JsonNode record = folder.record();
        String sample = record.path(CampaignFolder.SAMPLE).stringValue(null);
        return new FinishedSearch(
                folder.verdict(),
                folder.totals(),
                NightFolder.JSON.treeToValue(record.path(TimeModesUsed.FIELD), TimeModesUsed.class),
                folder.findings().read().stream().filter(SavedFinding::hasRun).toList(),
                folder.accepted(),
                record.path(CampaignFolder.SHORTFALL).stringValue(null),
                sample == null ? null : Path.of(sample));
    }

    /** Returns how often it has reached each coverage goal. */
    Map<String, Long> situations() {
        Coverage coverage = totals.coverage();
        return coverage == null ? Map.of() : coverage.goals().byLabel();
    }

    /** Returns the faults that it has proven in virtual time, if it could also choose real time. */
    FaultTotals virtualFaults() {
        return time == null || time.virtualFaults() == null
                ? FaultTotals.NONE
                : time.virtualFaults();
    }
}
