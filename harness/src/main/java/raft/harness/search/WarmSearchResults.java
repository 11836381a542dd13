package raft.harness.search;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.Promise;
import raft.harness.judge.CoverageTotals;
import raft.harness.search.kept.AcceptedFinding;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a search on clusters of real processes has found, with its statistics. The folders of all
 * runs in it are kept.
 *
 * @param findings the most serious first
 * @param accepted those that do not count, each with its first run
 * @param unconfirmed what happened with fast clocks, and not at true speed; one of each kind
 * @param failures the first few runs that ended with an error
 * @param sample a run without a violation, if there is one and no finding
 * @param waived also what the search has waived by itself
 * @param gaps a sentence for each feature of the store that the search has left out
 */
public record WarmSearchResults(
        SearchOptions options,
        List<Finding> findings,
        Map<AcceptedFinding, Finding> accepted,
        List<Unconfirmed> unconfirmed,
        List<RunResult> failures,
        @Nullable RunResult sample,
        SearchStatistics statistics,
        double seconds,
        Set<Promise> waived,
        List<String> gaps,
        CoverageTotals messages) {
    /**
     * @param isRefuted whether a run at true speed came to its end without it
     */
    public record Unconfirmed(Finding suspicion, boolean isRefuted) {}

    public SearchEvidence evidence() {
        return SearchEvidence.of(options, statistics);
    }

    /** Returns the kept runs. The first one shows the search best. */
    public List<RunResult> runs() {
        return Stream.of(
                        findings.stream().map(Finding::run),
                        accepted.values().stream().map(Finding::run),
                        Stream.ofNullable(sample),
                        unconfirmed.stream().map(one -> one.suspicion.run()),
                        failures.stream())
                .flatMap(runs -> runs)
                .toList();
    }

    public SearchTotals totals() {
        return new SearchTotals(
                statistics.stormCount(),
                findings.size(),
                List.of(),
                statistics.nodeSeconds(),
                seconds,
                0,
                statistics.stormCount() == 0 && statistics.coverage.goals().reached().isEmpty()
                        ? null
                        : statistics.coverage,
                messages,
                statistics.provenFaults());
    }
}
