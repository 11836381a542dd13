package raft.harness.plan.episodes;

/** Learns how many writes a node must miss until it needs a snapshot. */
public final class SnapshotThreshold {
    static final int FIRST_GUESS = 40;

    /** If a node has missed this many without getting a snapshot, the search gives up on them. */
    public static final int MAX = 640;

    /** Without readable messages, nothing corrects the guess. */
    static final int BLIND_GUESS = 160;

    private int writes = FIRST_GUESS;
    private boolean hasSeenSnapshot;
    private boolean hasMissedLongest;

    int writes() {
        return writes;
    }

    /** Takes the result of an absence. Returns whether it should be repeated with more writes. */
    boolean tried(int missedWrites, boolean sawSnapshot) {
        hasSeenSnapshot |= sawSnapshot;
        if (sawSnapshot || missedWrites < writes) {
            return false;
        }
        hasMissedLongest |= writes == MAX;
        writes = Math.min(MAX, hasSeenSnapshot ? writes * 3 / 2 : writes * 4);
        return !hasMissedLongest;
    }

    boolean hasSeenSnapshot() {
        return hasSeenSnapshot;
    }

    boolean isOutOfReach() {
        return hasMissedLongest && !hasSeenSnapshot;
    }
}
