package raft.harness.search.warm;

import com.google.common.collect.Sets;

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
public interface ScenarioRunner {
    /** Supplies the episodes that follow a scenario on the same cluster. */
    @FunctionalInterface
    interface EpisodeSource {
        EpisodeSource NONE = _ -> null;

        /** Returns null to end the run. */
        @Nullable Scenario next(EpisodeSelectionInputs progress);

        /** Takes the history while it grows. */
        default void recorded(HistoryEvent event) {}
    }

    /**
     * How a run differs from one that plays all its episodes, with clocks as fast as the nodes
     * allow.
     */
    enum Condition {
        TRUE_SPEED,
        /** Later episodes may cut the power, which makes the start slower. */
        DISK_FAULTS,
        /** No episode follows once the history is wrong. */
        ENDS_AT_WRONG_ANSWER,
        ENDS_AT_BROKEN_RULE
    }

    record Conditions(Set<Promise> waived, Set<Condition> all) {
        /** Returns the conditions under which no violation ends a run. */
        public static Conditions toTheEnd(Set<Promise> waived) {
            return new Conditions(waived, Set.of());
        }

        /** A wrong answer may be a stale read, which must not hide a worse finding. */
        public static Conditions untilBrokenRule(Set<Promise> waived) {
            return new Conditions(waived, Set.of(Condition.ENDS_AT_BROKEN_RULE));
        }

        /** A stale read must not end a run before it can show a worse finding. */
        public static Conditions ofReplay(Finding finding) {
            RunResult run = finding.run();
            boolean endsAtWrongAnswer =
                    finding.kind() == FindingKind.STALE_READ
                            || (run.mode().repeatsExactly()
                                    && run.waived().contains(Promise.FRESH_READS));
            return toTheEnd(run.waived())
                    .withIf(endsAtWrongAnswer, Condition.ENDS_AT_WRONG_ANSWER)
                    .withIf(finding.isFirstOfRun(), Condition.ENDS_AT_BROKEN_RULE);
        }

        public Conditions with(Condition more) {
            return new Conditions(waived, Set.copyOf(Sets.union(all, Set.of(more))));
        }

        public Conditions withIf(boolean applies, Condition more) {
            return applies ? with(more) : this;
        }

        public boolean has(Condition one) {
            return all.contains(one);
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
    default ScenarioRunner apart() {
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
