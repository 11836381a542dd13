package raft.core;

import org.jspecify.annotations.Nullable;

import raft.base.Bytes;

/**
 * Decides whether there is room for more data: on this node's disk, on the disks of a majority, in
 * the state machine, and in the in-memory log.
 *
 * <p>If a disk or the state machine is full, only commands that need room are refused. A disk that
 * counts as full still has a reserve for terms, votes, deletes and membership changes. So a full
 * cluster keeps its leader, serves reads and can free space: after deletes, a node takes a snapshot
 * and removes old log segments.
 */
final class Space {
    /**
     * The log may grow to this many times {@link RaftConfig.Limits#snapshotLogBytes}; then commands
     * are refused until a snapshot shrinks it.
     */
    static final int LOG_GROWTH_MAX = 4;

    /** Pause between two attempts to free space with a snapshot, in election timeouts. */
    private static final int SNAPSHOT_PAUSE_TIMEOUTS = 10;

    private final RaftConfig config;
    private final RaftLog log;
    private final Snapshots snapshots;

    /** The last {@link Event.DiskFull} said that the disk is full. */
    private boolean diskIsFull;

    /** The last snapshot did not fit on the disk. */
    private boolean snapshotDidNotFit;

    private long nextSnapshotNanos = Long.MIN_VALUE;

    Space(RaftConfig config, RaftLog log, Snapshots snapshots) {
        this.config = config;
        this.log = log;
        this.snapshots = snapshots;
    }

    void diskFull(boolean full) {
        diskIsFull = full;
    }

    /** Whether this node's disk has no space for more data. */
    boolean isDiskFull() {
        return diskIsFull || snapshotDidNotFit;
    }

    /** Returns why a command that needs room must be refused; null if there is room. */
    @Nullable String lacking(State state, Role.Leader leader, Bytes command, long roomBytes) {
        if (isDiskFull()) {
            return "The leader's disk is full.";
        }
        if (!majorityHasSpace(state, leader)) {
            return "The disks of too many nodes are full.";
        }
        // Commands that are not applied yet will need room too.
        return leader.uncommittedBytes + command.sizeBytes() > roomBytes
                ? "The store is full; delete something first."
                : null;
    }

    /**
     * Returns whether another node should lead: this node's disk is full, and a majority has space.
     */
    boolean isBetterElsewhere(State state, Role.Leader leader) {
        return isDiskFull() && majorityHasSpace(state, leader);
    }

    /**
     * Returns whether a majority has space. This is always true if no disk is known to be full.
     * Otherwise, nodes that do not answer count as full.
     */
    private boolean majorityHasSpace(State state, Role.Leader leader) {
        boolean anyFull =
                isDiskFull() || leader.progress.values().stream().anyMatch(Progress::isDiskFull);
        long silentNanos = state.nowNanos() - 2 * config.electionTimeoutNanos();
        return !anyFull
                || state.reachedByMajority(
                                leader,
                                isDiskFull() ? 0 : 1,
                                peer ->
                                        peer.isDiskFull() || peer.lastAckNanos() <= silentNanos
                                                ? 0
                                                : 1)
                        == 1;
    }

    /**
     * Returns whether the log must not grow until a snapshot shrinks it. This happens if entries
     * arrive faster than this node can write snapshots.
     */
    boolean isLogFull() {
        long bytesMax = config.limits().snapshotLogBytes();
        return log.sizeBytes() >= LOG_GROWTH_MAX * bytesMax && snapshots.isOverdue(bytesMax);
    }

    // ---- Freeing space ----

    /** Returns whether to try a snapshot now, which would allow old log segments to be removed. */
    boolean wantsSnapshot(long nowNanos) {
        return isDiskFull() && !snapshots.isCapturing() && nowNanos >= nextSnapshotNanos;
    }

    void snapshotBegins(long nowNanos) {
        nextSnapshotNanos = nowNanos + SNAPSHOT_PAUSE_TIMEOUTS * config.electionTimeoutNanos();
    }

    void snapshotEnded(boolean fitted) {
        snapshotDidNotFit = !fitted;
    }
}
