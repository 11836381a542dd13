package raft.harness.faults;

import java.util.Locale;

/**
 * A kind of Raft message that triggers a fault: the fault waits until a node sends such a message.
 */
public enum Cue {
    /** A node asks whether it could win an election. */
    PRE_VOTE(true),
    VOTE_REQUEST(true),
    VOTE(false),
    /** The first append of a new leader. */
    NEW_LEADER(true),
    /** An append with entries. */
    ENTRIES(false),
    /** A follower accepts an append with entries. */
    ACKNOWLEDGEMENT(false),
    REJECTION(false),
    /** An append with a higher commit index. */
    COMMIT(false),
    SNAPSHOT(false),
    /** A follower answers a snapshot, or a part of one. */
    SNAPSHOT_ANSWER(false);

    private final boolean meetsFault;

    Cue(boolean meetsFault) {
        this.meetsFault = meetsFault;
    }

    /** Whether the fault hits this message too. Otherwise it is the last one that gets through. */
    public boolean meetsFault() {
        return meetsFault;
    }

    /** The name in plans. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
