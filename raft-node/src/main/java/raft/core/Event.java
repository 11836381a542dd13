package raft.core;

import org.jspecify.annotations.Nullable;

import raft.base.Bytes;

/**
 * An input of the algorithm. The time at which it happens is an argument of {@link Raft#step}.
 *
 * <p>The caller of {@link Raft#step} chooses each {@code requestId}: greater than 0, and unique
 * until the node restarts. Exactly one effect with the same id answers the request.
 */
public sealed interface Event {
    /**
     * The time of {@link Raft#deadlineNanos} has come. A timer that comes too early does nothing.
     */
    record Timer() implements Event {}

    record Receive(NodeId from, Message message) implements Event {}

    /** The {@link Effect.Persist} with this ticket and all earlier ones are durable. */
    record Persisted(long ticket) implements Event {}

    /**
     * A client asks to replicate a command.
     *
     * @param roomBytes how much the state machine may still grow, ≥ 0. {@link #NEEDS_NO_ROOM} for a
     *     command that does not make it grow; such a command is accepted even if the disk is full
     */
    record Propose(long requestId, Bytes command, long roomBytes) implements Event {
        public static final long NEEDS_NO_ROOM = -1;

        public Propose(long requestId, Bytes command) {
            this(requestId, command, NEEDS_NO_ROOM);
        }
    }

    /**
     * A client asks for a linearizable read (thesis §6.4).
     *
     * @param lease whether the leader may use its lease instead of a heartbeat round; ignored if
     *     leases are off
     */
    record Read(long requestId, boolean lease) implements Event {
        public Read(long requestId) {
            this(requestId, false);
        }
    }

    /**
     * An operator adds, promotes or removes a member. Answered once the change is committed and
     * applied.
     */
    record ChangeMembership(long requestId, Change change) implements Event {}

    /**
     * An operator, or a node that is about to stop, asks the leader to transfer its leadership
     * (thesis §3.10).
     *
     * @param to the new leader; null for the reachable voter with the longest log
     */
    record TransferLeadership(long requestId, @Nullable NodeId to) implements Event {}

    /** An operator asks this node to start an election now. */
    record StartElection(long requestId) implements Event {}

    /** An operator asks for a snapshot of this node now. Answered once it is on the disk. */
    record TakeSnapshot(long requestId) implements Event {}

    /**
     * The disk has become full, or has space again. A disk that counts as full still has a reserve
     * for terms, votes, deletes and membership changes.
     */
    record DiskFull(boolean full) implements Event {}

    /** The snapshot that {@link Effect.CaptureState} asked for is durable. */
    record SnapshotSaved(Snapshot snapshot) implements Event {}

    /** The disk had no space for the snapshot that {@link Effect.CaptureState} asked for. */
    record SnapshotFailed() implements Event {}

    /**
     * All chunks that {@link Effect.KeepChunk} asked to store are durable and form a valid
     * snapshot.
     */
    record SnapshotReceived(Snapshot snapshot) implements Event {}

    /** The received snapshot was damaged or did not fit on the disk, and was discarded. */
    record SnapshotSpoilt(long index, long term) implements Event {}
}
