package raft.harness.search;

import org.jspecify.annotations.Nullable;

import raft.harness.judge.CommandRecord;
import raft.harness.judge.Outcome;
import raft.harness.plan.coverage.Coverage;
import raft.harness.plan.coverage.Sometimes;
import raft.harness.plan.episodes.PlayedEpisodeTally;
import raft.harness.search.kept.AcceptedFinding;
import raft.harness.search.shards.Shard;
import raft.harness.search.shards.ShardFolders;

import java.util.List;

/**
 * What a search has shown, or the shards of one.
 *
 * @param failures sorted by seed
 * @param missing the shards without results
 * @param clusters the details of a search in real time on this machine, or null
 * @param episodes of the search on this machine
 * @param accepted the findings that do not count as failures
 * @param unusedAcceptances the accepted findings that have not shown
 */
public record SearchResult(
        CommandRecord record,
        CampaignFolder folder,
        CampaignFolder.Parameters parameters,
        SearchTotals totals,
        List<CampaignFolder.Failure> failures,
        List<Shard> missing,
        @Nullable WarmSearchResults clusters,
        PlayedEpisodeTally episodes,
        List<AcceptedFinding> accepted,
        List<AcceptedFinding> unusedAcceptances) {
    /** With this many one-minute runs, our node should often meet every rare situation. */
    private static final int ENOUGH_SEEDS = 2_000;

    public Outcome outcome() {
        return record.outcome();
    }

    /** Completes the record with what only the sum of all runs in memory can show. */
    public void end() {
        if (!missing.isEmpty()) {
            record.add(Outcome.INSUFFICIENT_EVIDENCE, ShardFolders.words(missing));
        }
        if (clusters == null && !neverSucceeded().isEmpty()) {
            record.add(
                    Outcome.INSUFFICIENT_EVIDENCE,
                    "no " + String.join(" or ", neverSucceeded()) + " succeeded in any run");
        }
        if (clusters == null && lacksSituations()) {
            record.add(
                    Outcome.INSUFFICIENT_EVIDENCE,
                    "some situations never occurred, although this many seeds should reach all of"
                            + " them");
        }
        record.end();
    }

    /**
     * Returns the kinds of operation that no run has tested. Our node must serve all in each run.
     */
    public List<String> neverSucceeded() {
        Coverage coverage = totals.coverage();
        return coverage == null || coverage.isOfOwnNode() || !failures.isEmpty()
                ? List.of()
                : coverage.neverSucceeded();
    }

    /** Returns whether a large search of our correct node has missed a rare situation. */
    private boolean lacksSituations() {
        Coverage coverage = totals.coverage();
        boolean isLarge =
                totals.seedCount() >= ENOUGH_SEEDS
                        && parameters.workSeconds() >= SearchOptions.FULL_SECONDS;
        boolean isPlain = parameters.plant() == null && parameters.faults() == null;
        return coverage != null
                && coverage.isOfOwnNode()
                && isLarge
                && isPlain
                && coverage.never().stream().anyMatch(Sometimes::isExpected);
    }
}
