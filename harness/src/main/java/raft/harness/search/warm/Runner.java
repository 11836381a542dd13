package raft.harness.search.warm;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.harness.faults.Promise;
import raft.harness.judge.FindingKind;
import raft.harness.plan.Scenario;
import raft.harness.search.Finding;
import raft.harness.search.RunHandle;
import raft.harness.search.RunResult;
import raft.harness.subject.Subject;

import java.io.IOException;
import java.util.List;
import java.util.Set;

/** Runs scenarios for a search. Each run has a new cluster and a new folder. Thread-safe. */
public interface Runner {
    /** Supplies the episodes that follow a scenario on the same cluster. */
    @FunctionalInterface
    interface EpisodeSource {
        EpisodeSource NONE = _ -> null;

        /** Returns null to end the run. */
        @Nullable Scenario next(ClusterProgress progress);

        /** Takes the history while it grows. */
        default void recorded(HistoryEvent event) {}
    }

    /**
     * @param hasDiskFaults whether later episodes may cut the power, which makes the start slower
     * @param endsAtWrongAnswer whether no more episodes follow once the history is wrong
     */
    record Conditions(
            Set<Promise> waived,
            boolean atTrueSpeed,
            boolean hasDiskFaults,
            boolean endsAtWrongAnswer,
            boolean endsAtBrokenRule) {
        /** Returns the conditions under which no violation ends a run. */
        public static Conditions toTheEnd(Set<Promise> waived) {
            return new Conditions(waived, false, false, false, false);
        }

        /** A wrong answer may be a stale read, which must not hide a worse finding. */
        public static Conditions untilBrokenRule(Set<Promise> waived) {
            return new Conditions(waived, false, false, false, true);
        }

        /** A stale read must not end a run before it can show a worse finding. */
        public static Conditions ofReplay(Finding finding, boolean atTrueSpeed) {
            return new Conditions(
                    finding.run().waived(),
                    atTrueSpeed,
                    false,
                    finding.kind() == FindingKind.STALE_READ
                            || (finding.run().mode().repeatsExactly()
                                    && finding.run().waived().contains(Promise.FRESH_READS)),
                    finding.isFirstOfRun());
        }
    }

    /**
     * @return null if the run was aborted before its first request
     * @throws IOException with one sentence for the user
     */
    @Nullable RunResult run(
            Scenario first, EpisodeSource more, Conditions conditions, RunHandle handle)
            throws IOException, InterruptedException;

    /** Returns the nodes that it runs. */
    Subject subject();

    /** Returns the true time that a cluster needs to start; 0 until one has started. */
    double startSeconds();

    /**
     * Returns the part of that time in which the nodes work, and do not wait for their first
     * election.
     */
    default double bootSeconds() {
        return startSeconds();
    }

    /**
     * Returns a runner of the same nodes whose runs teach the search nothing, and print nothing.
     */
    default Runner apart() {
        return this;
    }

    /** Saves with the run of a finding what a replay must know. */
    default void record(Finding finding) {}

    /** Removes what its runs have shared, and the clusters that did not end in time. */
    default void cleanUp() {}

    /** Returns the reasons of a start that elected nobody, unless another start has worked. */
    default List<String> stalledStart() {
        return List.of();
    }
}
