package raft.core;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;

/**
 * Replication state of one follower, kept by the leader.
 *
 * <p>PROBE: the leader does not know yet where the logs match, so it sends one AppendEntries at a
 * time. REPLICATE: the logs match, and the leader pipelines entries, with a limit on the
 * unacknowledged messages and bytes. SNAPSHOT: the log cannot supply the next entry, so the
 * follower receives a snapshot in chunks, one at a time (§7). The transfer continues with the same
 * snapshot even if newer ones appear.
 */
final class Progress {
    enum State {
        PROBE,
        REPLICATE,
        SNAPSHOT
    }

    /**
     * Log index of the entry that added this follower; 0 for initial members, and for a follower
     * that has asked for a repair.
     */
    private long addedIndex;

    private State state = State.PROBE;
    private long matchIndex;
    private long nextIndex;

    /** AppendEntries that were sent but not acknowledged, by ascending index. */
    private final ArrayDeque<Inflight> inflight = new ArrayDeque<>();

    private long inflightBytes;

    /**
     * Whether the leader waits for an answer: to an AppendEntries in PROBE, to a snapshot chunk in
     * SNAPSHOT.
     */
    private boolean probeOutstanding;

    /**
     * The follower lost entries that it had acknowledged. It does not count towards commits until
     * it has them again.
     */
    private boolean repairing;

    /** Whether {@link #matchIndex} was reset since the last call of {@link #hasForgotten}. */
    private boolean forgetful;

    /** The snapshot that is being sent; null except in SNAPSHOT. */
    private @Nullable Snapshot snapshot;

    private long snapshotOffsetBytes;
    private long lastAppendNanos;
    private long lastAckNanos;
    private long ackedRound;
    private boolean diskFull;

    Progress(long addedIndex, long nextIndex, long nowNanos) {
        this.addedIndex = addedIndex;
        this.nextIndex = nextIndex;
        // A new leader gives its followers a full timeout before it counts them as silent.
        this.lastAckNanos = nowNanos;
    }

    private record Inflight(long lastIndex, long sizeBytes) {}

    boolean maySend(int inflightMax, long inflightBytesMax) {
        return switch (state) {
            case PROBE, SNAPSHOT -> !probeOutstanding;
            case REPLICATE -> inflight.size() < inflightMax && inflightBytes < inflightBytesMax;
        };
    }

    /** Notes that an AppendEntries with entries up to {@code lastSentIndex} was sent. */
    void sent(long lastSentIndex, long sizeBytes, long nowNanos) {
        lastAppendNanos = nowNanos;
        switch (state) {
            case PROBE -> probeOutstanding = true;
            case REPLICATE -> {
                if (lastSentIndex >= nextIndex) {
                    inflight.addLast(new Inflight(lastSentIndex, sizeBytes));
                    inflightBytes += sizeBytes;
                    nextIndex = lastSentIndex + 1;
                }
            }
            case SNAPSHOT ->
                    throw new IllegalStateException("entries sent during a snapshot transfer");
        }
    }

    void accepted(long acceptedIndex) {
        matchIndex = Math.max(matchIndex, acceptedIndex);
        Snapshot pinned = snapshot;
        if (pinned != null && matchIndex < pinned.index()) {
            // The reply is for entries sent earlier. The follower still needs the snapshot.
            return;
        }
        nextIndex = Math.max(nextIndex, matchIndex + 1);
        while (!inflight.isEmpty() && inflight.peekFirst().lastIndex <= matchIndex) {
            inflightBytes -= inflight.removeFirst().sizeBytes;
        }
        state = State.REPLICATE;
        snapshot = null;
        probeOutstanding = false;
        repairing = false;
    }

    /**
     * Forgets what the follower acknowledged, because it lost entries.
     *
     * @param agreedIndex last index at which the logs may agree; entries after it are sent next
     */
    void repairFrom(long agreedIndex) {
        repairing = true;
        forgetful = true;
        // A new member skips the configurations before its addition, in which it may have been a
        // voter. A node in repair cannot act on them, because it starts no election. It must not
        // wait for a newer snapshot: the leader may be unable to commit anything without it.
        addedIndex = 0;
        matchIndex = 0;
        if (snapshot == null || agreedIndex >= snapshot.index()) {
            snapshot = null;
            probeFrom(agreedIndex + 1);
        }
    }

    /**
     * Returns whether this follower needs a snapshot instead of log entries.
     *
     * <p>The leader never sends entries from before the follower joined. They could make the
     * follower use an old configuration. A voter in that configuration may have lost its disk by
     * now, and so might vote twice in one term.
     *
     * @param baseIndex last index that was compacted
     */
    boolean isBehindLog(long baseIndex) {
        return nextIndex <= Math.max(baseIndex, addedIndex);
    }

    /** Starts to send {@code pinned}, because this follower {@link #isBehindLog}. */
    void startSnapshot(Snapshot pinned) {
        state = State.SNAPSHOT;
        snapshot = pinned;
        snapshotOffsetBytes = 0;
        nextIndex = Math.max(matchIndex, pinned.index()) + 1;
        clearInflight();
        probeOutstanding = false;
    }

    void chunkSent(long nowNanos) {
        lastAppendNanos = nowNanos;
        probeOutstanding = true;
    }

    /**
     * Notes that the follower asks for the chunk at {@code offsetBytes} of the snapshot with the
     * given index.
     */
    void chunkWanted(long index, long offsetBytes) {
        Snapshot pinned = snapshot;
        if (pinned != null && pinned.index() == index && offsetBytes < pinned.sizeBytes()) {
            snapshotOffsetBytes = Math.max(0, offsetBytes);
            probeOutstanding = false;
        }
    }

    private void clearInflight() {
        inflight.clear();
        inflightBytes = 0;
    }

    /**
     * Forgets the match index if the follower rejects a probe at that very index. Its disk has then
     * lost entries without a trace. If the rejection was only late, entries are sent twice.
     */
    void doubtMatch(long rejectedPrevIndex) {
        boolean probesMatch = state == State.PROBE && nextIndex == matchIndex + 1;
        if (probesMatch && rejectedPrevIndex == matchIndex) {
            forgetful = true;
            matchIndex = 0;
        }
    }

    /** Returns whether a rejection answers an earlier attempt and must be ignored. */
    boolean isStaleRejection(long rejectedPrevIndex) {
        return state == State.SNAPSHOT
                || rejectedPrevIndex <= matchIndex
                || rejectedPrevIndex >= nextIndex
                || (state == State.PROBE && rejectedPrevIndex != nextIndex - 1);
    }

    /** Probes from {@code next} on, but never at or below {@link #matchIndex}. */
    void probeFrom(long next) {
        state = State.PROBE;
        nextIndex = Math.max(matchIndex + 1, next);
        clearInflight();
        probeOutstanding = false;
    }

    /** Allows the leader to repeat an unacknowledged message, because it may have been lost. */
    void retryProbe() {
        probeOutstanding = false;
    }

    void heard(long nowNanos) {
        lastAckNanos = nowNanos;
    }

    void diskFull(boolean full) {
        diskFull = full;
    }

    /** Returns whether the follower's last heartbeat reply reported a full disk. */
    boolean isDiskFull() {
        return diskFull;
    }

    void roundAcked(long round) {
        ackedRound = Math.max(ackedRound, round);
    }

    /**
     * Returns whether the match index may have dropped since the last call. {@link Invariants} uses
     * this.
     */
    boolean hasForgotten() {
        boolean forgot = forgetful;
        forgetful = false;
        return forgot;
    }

    boolean isRepairing() {
        return repairing;
    }

    long addedIndex() {
        return addedIndex;
    }

    State state() {
        return state;
    }

    long matchIndex() {
        return matchIndex;
    }

    long nextIndex() {
        return nextIndex;
    }

    /** Null except in SNAPSHOT. */
    @Nullable Snapshot snapshot() {
        return snapshot;
    }

    /** Offset of the next chunk. */
    long snapshotOffsetBytes() {
        return snapshotOffsetBytes;
    }

    int inflightCount() {
        return inflight.size();
    }

    long inflightBytes() {
        return inflightBytes;
    }

    long lastAppendNanos() {
        return lastAppendNanos;
    }

    long lastAckNanos() {
        return lastAckNanos;
    }

    long ackedRound() {
        return ackedRound;
    }
}
