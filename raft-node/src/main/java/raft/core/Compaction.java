package raft.core;

import raft.base.Refusal;

import java.util.List;

/**
 * Log compaction with snapshots (Raft paper §7, Ongaro's thesis §5): decides when to take a
 * snapshot, sends and receives snapshots in chunks, and removes the log entries that a snapshot
 * covers. {@link Snapshots} knows which snapshots exist.
 */
final class Compaction {
    private final State state;
    private final Transitions transitions;
    private final RaftConfig config;
    private final RaftLog log;
    private final Membership membership;
    private final Snapshots snapshots;
    private final Durability durability;

    Compaction(State state, Transitions transitions) {
        this.state = state;
        this.transitions = transitions;
        this.config = state.config;
        this.log = state.log;
        this.membership = state.membership;
        this.snapshots = state.snapshots;
        this.durability = state.durability;
    }

    /**
     * Takes a snapshot if one is due. It covers only entries that are on this node's own disk, so
     * it is never ahead of the durable log.
     */
    void considerSnapshot() {
        if (state.appliedIndex() == snapshots.newestIndex()) {
            snapshots.coversAll();
            snapshots.takeRequests().forEach(id -> state.emit(new Effect.Done(id)));
            state.space.snapshotEnded(true);
        } else if (membership.committed().members().isEmpty()) {
            // A node that was added does not know the initial members. Its snapshot would tell its
            // receivers that the cluster has none.
            snapshots.postpone();
            for (long requestId : snapshots.takeRequests()) {
                state.refuse(
                        requestId,
                        Refusal.NOT_POSSIBLE_NOW,
                        "This node does not know the committed members yet.");
            }
        } else if ((snapshots.isDue(state.appliedIndex(), config.limits().snapshotLogBytes())
                        || state.space.wantsSnapshot(state.nowNanos()))
                && state.appliedIndex() <= durability.durableIndex()) {
            state.space.snapshotBegins(state.nowNanos());
            snapshots.capturing(state.appliedIndex());
            state.emit(
                    new Effect.CaptureState(
                            state.appliedIndex(),
                            log.termAt(state.appliedIndex()),
                            membership.committedIndex(),
                            membership.committed()));
        }
    }

    /**
     * Handles a snapshot that did not fit on the disk. This node tries again later, because clients
     * may have deleted keys by then.
     */
    void snapshotFailed() {
        for (long requestId : snapshots.captured()) {
            state.refuse(requestId, Refusal.NO_SPACE, "The disk has no space for a snapshot.");
        }
        state.space.snapshotEnded(false);
    }

    void snapshotSaved(Snapshot snapshot) {
        state.space.snapshotEnded(true);
        snapshots.captured().forEach(id -> state.emit(new Effect.Done(id)));
        adopt(snapshot);
    }

    /** Adopts a snapshot of committed entries that is now on the disk, and compacts the log. */
    private void adopt(Snapshot snapshot) {
        if (snapshot.index() == snapshots.newestIndex()) {
            // This node has both taken this snapshot and received it from the leader. Both copies
            // were written to the same path, so that file must not be deleted.
            return;
        }
        if (snapshot.index() < snapshots.newestIndex()) {
            // A newer snapshot arrived from the leader in the meantime.
            state.emit(new Effect.DeleteSnapshot(snapshot.index()));
            return;
        }
        snapshots.add(snapshot);
        long bytesMax = config.limits().snapshotLogBytes();
        // Keep some entries, so that a follower that is only a little behind needs no snapshot.
        // Entries that are not applied yet must stay, too.
        long index =
                Math.min(log.indexBehind(snapshot.index(), bytesMax / 4), state.appliedIndex());
        if (state.role() instanceof Role.Leader leader
                && log.sizeBytes() < Space.LOG_GROWTH_MAX * bytesMax) {
            // Keep the entries after a snapshot that is being sent: its receiver needs them next.
            for (Progress follower : leader.progress.values()) {
                Snapshot pinned = follower.snapshot();
                index = pinned == null ? index : Math.min(index, pinned.index());
            }
        }
        if (index > log.baseIndex()) {
            log.compact(index);
            durability.writeStart(index, log.termAt(index), true);
        }
        deleteUnneededSnapshots();
    }

    void deleteUnneededSnapshots() {
        List<Progress> followers =
                state.role() instanceof Role.Leader leader
                        ? List.copyOf(leader.progress.values())
                        : List.of();
        snapshots
                .unneeded(followers)
                .forEach(index -> state.emit(new Effect.DeleteSnapshot(index)));
    }

    /**
     * Starts to send the newest snapshot to this follower.
     *
     * @return false if a newer snapshot must be taken first: the snapshot must include the entry
     *     that added the follower to the cluster
     */
    boolean beginSnapshot(Progress progress) {
        Snapshot newest = snapshots.newest();
        if (snapshots.newestIndex() < log.baseIndex()) {
            throw new IllegalStateException(
                    "the log begins after index "
                            + log.baseIndex()
                            + ", but the newest snapshot is "
                            + newest);
        }
        if (newest == null || newest.index() < progress.addedIndex()) {
            snapshots.wanted(progress.addedIndex());
            return false;
        }
        progress.startSnapshot(newest);
        return true;
    }

    void sendChunk(NodeId peer, Progress progress, Snapshot pinned) {
        state.emit(
                new Effect.SendChunk(
                        peer,
                        state.term(),
                        pinned,
                        progress.snapshotOffsetBytes(),
                        config.limits().chunkBytes()));
        progress.chunkSent(state.nowNanos());
    }

    void snapshotReply(NodeId from, Message.SnapshotReply reply) {
        Progress progress = state.progressOf(from);
        if (progress != null) {
            progress.heard(state.nowNanos());
            progress.chunkWanted(reply.index(), reply.wantedOffsetBytes());
        }
    }

    void installSnapshot(NodeId from, Message.InstallSnapshot piece) {
        transitions.followLeader(from);
        if (piece.index() <= state.commitIndex()) {
            state.acknowledge(from, piece.index());
            return;
        }
        // Ignore the chunk until the current term is durable. Otherwise a crash could leave a
        // snapshot with a later term than the one that this node remembers.
        if (!durability.isHardStateDurable()) {
            return;
        }
        Snapshots.Receipt receipt = snapshots.receipt();
        if (receipt == null || !receipt.isOf(from, piece)) {
            receipt = new Snapshots.Receipt(from, piece);
            snapshots.receipt(receipt);
        }
        if (piece.offsetBytes() == receipt.offsetBytes
                && receipt.offsetBytes + piece.data().sizeBytes() <= receipt.sizeBytes) {
            receipt.offsetBytes += piece.data().sizeBytes();
            boolean last = receipt.offsetBytes == receipt.sizeBytes;
            state.emit(
                    new Effect.KeepChunk(
                            piece.index(),
                            piece.snapshotTerm(),
                            piece.offsetBytes(),
                            piece.data(),
                            last));
        }
        if (receipt.offsetBytes < receipt.sizeBytes) {
            durability.sendAfterHardState(
                    from,
                    new Message.SnapshotReply(state.term(), piece.index(), receipt.offsetBytes));
        }
    }

    void snapshotReceived(Snapshot snapshot) {
        Snapshots.Receipt receipt = snapshots.receipt();
        boolean expected = receipt != null && snapshot.isOf(receipt.index, receipt.term);
        if (expected) {
            snapshots.receipt(null);
        }
        if (snapshot.index() <= state.commitIndex()) {
            // The same entries have already arrived through the log.
            adopt(snapshot);
        } else if (state.role() instanceof Role.Leader) {
            // A leader has all these entries in its log and will commit them without the snapshot.
            state.emit(new Effect.DeleteSnapshot(snapshot.index()));
        } else {
            restore(snapshot);
            if (expected
                    && receipt != null
                    && state.role() instanceof Role.Follower follower
                    && receipt.from.equals(follower.leader)) {
                state.acknowledge(receipt.from, snapshot.index());
            }
        }
    }

    /**
     * Installs a snapshot that is ahead of this node's commit index. Later entries are kept only if
     * the log matches the snapshot's last entry.
     */
    private void restore(Snapshot snapshot) {
        boolean keepsSuffix = log.matches(snapshot.index(), snapshot.term());
        if (keepsSuffix) {
            log.compact(snapshot.index());
        } else {
            log.restart(snapshot.index(), snapshot.term());
            membership.truncated(snapshot.configurationIndex() + 1);
        }
        durability.writeStart(snapshot.index(), snapshot.term(), keepsSuffix);
        membership.restored(snapshot.configurationIndex(), snapshot.configuration());
        state.commitIndex(snapshot.index());
        state.appliedIndex(snapshot.index());
        snapshots.add(snapshot);
        state.emit(new Effect.Restore(snapshot));
        state.membershipChanged();
        deleteUnneededSnapshots();
    }

    void snapshotSpoilt(long index, long term) {
        Snapshots.Receipt receipt = snapshots.receipt();
        if (receipt != null && receipt.index == index && receipt.term == term) {
            // The snapshot was discarded. The leader gets no answer, so it resends the final chunk.
            // This node then asks for the snapshot from its beginning.
            snapshots.receipt(null);
        }
    }
}
