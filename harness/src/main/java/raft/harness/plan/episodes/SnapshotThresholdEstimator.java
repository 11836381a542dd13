package raft.harness.plan.episodes;

import java.util.List;

/**
 * Estimates how much a node must miss before it needs a snapshot to catch up. It learns from
 * earlier attempts.
 */
public final class SnapshotThresholdEstimator {
    /**
     * If a node has missed this many writes without getting a snapshot, the search gives up on
     * them.
     */
    public static final int MAX = 640;

    static final EventsMissedWhileAbsent FIRST_GUESS = EventsMissedWhileAbsent.ofWrites(40);

    /** Without readable messages, nothing corrects the guess. */
    static final EventsMissedWhileAbsent BLIND_GUESS = EventsMissedWhileAbsent.ofWrites(160);

    /** The cheapest comes first. The last is also for stores that compact their logs on a timer. */
    private static final List<EventsMissedWhileAbsent> WAYS =
            List.of(
                    FIRST_GUESS,
                    BLIND_GUESS,
                    new EventsMissedWhileAbsent(BLIND_GUESS.writes(), 0, 0, true),
                    EventsMissedWhileAbsent.ofWrites(MAX),
                    new EventsMissedWhileAbsent(MAX, 0, 15, true));

    /** An interruption may prevent a snapshot, so a way that has worked gets this many tries. */
    private static final int MISSES_MAX = 3;

    private static final int LAST_WAY = WAYS.size() - 1;

    private int way;
    private int missCount;
    private boolean hasSeenSnapshot;
    private boolean hasMissedLongest;

    /** Without any snapshot so far, the way before the last one is most likely a waste of time. */
    private boolean hasSkippedWay;

    EventsMissedWhileAbsent absence() {
        return WAYS.get(way);
    }

    /** Takes the result of an absence. Returns whether it should be repeated in another way. */
    boolean tried(EventsMissedWhileAbsent absence, boolean sawSnapshot) {
        hasSeenSnapshot |= sawSnapshot;
        if (!absence.equals(absence())) {
            return false;
        }
        if (sawSnapshot && hasSkippedWay) {
            hasSkippedWay = false;
            way = LAST_WAY - 1;
            missCount = MISSES_MAX - 1;
            return false;
        }
        missCount = sawSnapshot ? 0 : missCount + 1;
        if (missCount < (hasSeenSnapshot ? MISSES_MAX : 1)) {
            return false;
        }
        missCount = 0;
        hasMissedLongest |= way == LAST_WAY;
        boolean skips = !hasSeenSnapshot && way == LAST_WAY - 2;
        hasSkippedWay |= skips;
        way = skips ? LAST_WAY : Math.min(way + 1, LAST_WAY);
        return !hasMissedLongest;
    }

    boolean hasSeenSnapshot() {
        return hasSeenSnapshot;
    }

    boolean isOutOfReach() {
        return hasMissedLongest && !hasSeenSnapshot;
    }
}
