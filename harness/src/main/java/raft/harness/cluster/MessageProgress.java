package raft.harness.cluster;

import raft.harness.faults.GoalCounts;

import java.util.Set;

/**
 * What the messages between the nodes of a running cluster have shown so far.
 *
 * @param count the messages, or the packets with data, whether the lab can read them or not
 * @param firstCandidacyMillis the nodes' wall clock at the first request for a vote, or 0
 * @param breaksRule whether they seem to break a rule; only the end of the run decides that
 * @param isNearlyFull whether the lab will soon stop keeping them. It could then neither judge nor
 *     explain a violation
 * @param constellations coverage keys for the states of the logs at each election
 */
public record MessageProgress(
        long count,
        long firstCandidacyMillis,
        boolean breaksRule,
        boolean isNearlyFull,
        Set<String> constellations,
        GoalCounts goals) {
    /** The file of captured messages ends after about this many characters. */
    public static final long RECORDED_CHARS_MAX = 32 << 20;

    public static final MessageProgress NONE =
            new MessageProgress(0, 0, false, false, Set.of(), new GoalCounts());
}
