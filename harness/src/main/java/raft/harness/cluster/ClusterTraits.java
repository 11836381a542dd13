package raft.harness.cluster;

import java.util.List;
import java.util.Set;

/**
 * What does not change once a cluster has started.
 *
 * @param version of the system under test, or "" if unknown
 * @param spares the nodes that run beside the members, sorted. Membership faults can add them
 * @param firstWriteMillis how long the started nodes needed until they took a write, or -1
 * @param longestRestartMillis the true time that a restart of all nodes, one by one, may take; 0 if
 *     that is quick
 * @param whyNoRelay why the lab cannot carry the nodes' packets although it should, or ""
 */
public record ClusterTraits(
        ClusterKind kind,
        Set<Flag> flags,
        String version,
        List<String> spares,
        long firstWriteMillis,
        long longestRestartMillis,
        String whyNoRelay) {
    /** The traits that a cluster has or lacks. */
    public enum Flag {

        /**
         * The first write may take many seconds on a busy machine, so the first fault waits for it.
         */
        STARTS_SLOWLY,
        /**
         * It must take a write after each fault, before the next one begins. Otherwise the next
         * fault could get a stuck cluster going again, and hide the bug.
         */
        MUST_RECOVER,
        /** The lab's own code decides what a client's timeout means. */
        HANDLES_TIMEOUTS
    }

    public static ClusterTraits of(ClusterKind kind, Flag... flags) {
        return new ClusterTraits(kind, Set.of(flags), "", List.of(), -1, 0, "");
    }

    public boolean has(Flag flag) {
        return flags.contains(flag);
    }

    /** See {@link ExecutionMode#usesScheduler}. */
    public boolean usesScheduler() {
        return kind == ClusterKind.SCHEDULED;
    }
}
