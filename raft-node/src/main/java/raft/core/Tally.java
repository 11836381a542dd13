package raft.core;

import java.util.EnumMap;
import java.util.Map;

/**
 * Counts refused votes, step-downs and truncated entries since this node started. The algorithm
 * never reads the counts.
 */
public final class Tally {
    public enum Kind {
        /** Refused a vote because a leader is alive (thesis §4.2.3). */
        VOTE_REFUSED_LEADER_ALIVE,
        /**
         * Refused a vote because this node must not vote now. The node is not a member yet, or it
         * lost entries, or the old leader's lease may still be valid.
         */
        VOTE_REFUSED_NO_VOTE,
        /** Refused a vote because the candidate's term is too old (§5.1). */
        VOTE_REFUSED_OLD_TERM,
        /** Refused a vote because this node has voted for another candidate (§5.2). */
        VOTE_REFUSED_VOTED,
        /**
         * Refused a vote because the candidate's log is less up-to-date than this node's (§5.4.1).
         */
        VOTE_REFUSED_LOG_BEHIND,
        /** A leader saw a higher term (§5.1). */
        STEP_DOWN_HIGHER_TERM,
        /** No majority answered a leader (CheckQuorum, thesis §6.2). */
        STEP_DOWN_NO_QUORUM,
        /** A leader's disk did not answer for an election timeout. */
        STEP_DOWN_DISK_STALLED,
        /** A leader's disk was full, and enough others had space. */
        STEP_DOWN_DISK_FULL,
        /** A leader was removed (thesis §4.2.2). */
        STEP_DOWN_REMOVED,
        /** Entries that this node removed because they conflicted with the leader's log (§5.3). */
        TRUNCATED_ENTRIES
    }

    private final EnumMap<Kind, Long> counts = new EnumMap<>(Kind.class);

    Tally() {
        for (Kind kind : Kind.values()) {
            counts.put(kind, 0L);
        }
    }

    void count(Kind kind) {
        count(kind, 1);
    }

    void count(Kind kind, long more) {
        counts.merge(kind, more, Long::sum);
    }

    /** Returns how often {@code kind} has happened so far. */
    public long of(Kind kind) {
        return counts.getOrDefault(kind, 0L);
    }

    /** Returns all counts, in the order of {@link Kind}. */
    public Map<Kind, Long> counts() {
        return new EnumMap<>(counts);
    }
}
