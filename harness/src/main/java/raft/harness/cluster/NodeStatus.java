package raft.harness.cluster;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The status that a node reports.
 *
 * @param reachable false if the node did not answer; the other fields are then empty
 * @param role usually "leader", "follower", "candidate" or "pre-candidate"; "" if unknown
 * @param leader the leader according to this node
 * @param voters voters of the committed configuration according to this node; empty if unknown
 * @param clock the clocks of the node's process, or null if unknown
 * @param json the whole status document, or ""
 * @param termIsCounted whether the node reports no term, so that {@code term} only counts the
 *     leaders that the lab has seen
 */
public record NodeStatus(
        String node,
        boolean reachable,
        String role,
        long term,
        @Nullable String leader,
        long commitIndex,
        long appliedIndex,
        long lastIndex,
        List<String> voters,
        @Nullable Clock clock,
        String json,
        boolean termIsCounted) {
    /**
     * A process's clocks at one moment.
     *
     * @param utcMillis wall clock, in milliseconds since 1970
     * @param monotonicNanos monotonic clock, which measures durations; its start is arbitrary
     * @param offsetMillis how far the wall clock is ahead of this machine's; a slow answer makes it
     *     less precise
     */
    public record Clock(long utcMillis, long monotonicNanos, long offsetMillis) {}

    public NodeStatus {
        voters = List.copyOf(voters);
    }

    /** Creates the status of a node that reports its term. */
    public NodeStatus(
            String node,
            boolean reachable,
            String role,
            long term,
            @Nullable String leader,
            long commitIndex,
            long appliedIndex,
            long lastIndex,
            List<String> voters,
            @Nullable Clock clock,
            String json) {
        this(
                node,
                reachable,
                role,
                term,
                leader,
                commitIndex,
                appliedIndex,
                lastIndex,
                voters,
                clock,
                json,
                false);
    }

    /** Creates the status of a node that reports neither voters nor clocks. */
    public NodeStatus(
            String node,
            boolean reachable,
            String role,
            long term,
            @Nullable String leader,
            long commitIndex,
            long appliedIndex,
            long lastIndex,
            String json) {
        this(
                node,
                reachable,
                role,
                term,
                leader,
                commitIndex,
                appliedIndex,
                lastIndex,
                List.of(),
                null,
                json);
    }

    public static NodeStatus unreachable(String node) {
        return new NodeStatus(node, false, "", 0, null, 0, 0, 0, "");
    }

    /** Returns whether {@link #commitIndex} is known. */
    public boolean reportsCommit() {
        return reachable && (commitIndex > 0 || json.contains("\"commitIndex\""));
    }

    public boolean isLeader() {
        return role.equals("leader");
    }

    /** Returns this status with another reading of the node's clocks. */
    public NodeStatus with(Clock other) {
        return new NodeStatus(
                node,
                reachable,
                role,
                term,
                leader,
                commitIndex,
                appliedIndex,
                lastIndex,
                voters,
                other,
                json,
                termIsCounted);
    }
}
