package raft.core;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * This node's snapshots (Raft paper §7): those on its disk, the one being taken and the one being
 * received. {@link Compaction} decides what to do with them.
 */
final class Snapshots {
    /** Snapshots on the disk, by index. */
    private final TreeMap<Long, Snapshot> onDisk = new TreeMap<>();

    /** Index of the snapshot being taken; 0 if there is none. */
    private long capturingIndex;

    private @Nullable Receipt receipt;

    /** Size of the entries applied since the last snapshot was begun. */
    private long appliedBytes;

    /**
     * Ids of operators' snapshot requests that wait for the next snapshot. When that snapshot
     * begins, they move to {@link #capturingFor}.
     */
    private List<Long> requests = new ArrayList<>();

    private List<Long> capturingFor = List.of();

    /** A new member needs a snapshot that covers at least this index. */
    private long wantedIndex;

    /**
     * A snapshot that is being received in chunks. All chunks must be from the same leader's file,
     * because nodes may write the same state as different bytes.
     */
    static final class Receipt {
        final NodeId from;
        final long leaderTerm;
        final long index;
        final long term;
        final long sizeBytes;

        /** Offset of the next chunk; equals {@link #sizeBytes} once all chunks have arrived. */
        long offsetBytes;

        Receipt(NodeId from, Message.InstallSnapshot first) {
            this.from = from;
            this.leaderTerm = first.term();
            this.index = first.index();
            this.term = first.snapshotTerm();
            this.sizeBytes = first.sizeBytes();
        }

        boolean isOf(NodeId sender, Message.InstallSnapshot piece) {
            return from.equals(sender)
                    && leaderTerm == piece.term()
                    && index == piece.index()
                    && term == piece.snapshotTerm()
                    && sizeBytes == piece.sizeBytes();
        }
    }

    Snapshots(@Nullable Snapshot recovered) {
        if (recovered != null) {
            onDisk.put(recovered.index(), recovered);
        }
    }

    /** Returns the newest snapshot on the disk, or null if there is none. */
    @Nullable Snapshot newest() {
        return onDisk.isEmpty() ? null : onDisk.lastEntry().getValue();
    }

    /** Returns the index of the newest snapshot on the disk; 0 if there is none. */
    long newestIndex() {
        return onDisk.isEmpty() ? 0 : onDisk.lastKey();
    }

    void add(Snapshot snapshot) {
        onDisk.put(snapshot.index(), snapshot);
    }

    /**
     * Forgets all snapshots except the newest and those that are being sent to followers. Returns
     * the indexes of the forgotten snapshots.
     */
    List<Long> unneeded(Iterable<Progress> followers) {
        if (onDisk.size() < 2) {
            return List.of();
        }
        List<Long> indexes = new ArrayList<>(onDisk.headMap(onDisk.lastKey()).keySet());
        for (Progress follower : followers) {
            Snapshot pinned = follower.snapshot();
            if (pinned != null) {
                indexes.remove(pinned.index());
            }
        }
        indexes.forEach(onDisk::remove);
        return List.copyOf(indexes);
    }

    // ---- Taking a snapshot ----

    void applied(Entry entry) {
        appliedBytes += entry.sizeBytes();
    }

    void request(long requestId) {
        requests.add(requestId);
    }

    void wanted(long index) {
        wantedIndex = Math.max(wantedIndex, index);
    }

    boolean isDue(long appliedIndex, long snapshotLogBytes) {
        boolean wanted = newestIndex() < wantedIndex && wantedIndex <= appliedIndex;
        return capturingIndex == 0
                && (wanted || !requests.isEmpty() || appliedBytes >= snapshotLogBytes);
    }

    boolean isCapturing() {
        return capturingIndex != 0;
    }

    /**
     * Returns whether a snapshot is being taken, or enough bytes have been applied to trigger the
     * next one.
     */
    boolean isOverdue(long snapshotLogBytes) {
        return isCapturing() || appliedBytes >= snapshotLogBytes;
    }

    /** Notes that the newest snapshot covers all applied entries. */
    void coversAll() {
        appliedBytes = 0;
    }

    /** Lets the log grow, because no snapshot is possible before more entries have arrived. */
    void postpone() {
        appliedBytes = 0;
    }

    void capturing(long index) {
        capturingIndex = index;
        appliedBytes = 0;
        capturingFor = requests;
        requests = new ArrayList<>();
    }

    /**
     * Notes that the snapshot being taken is on the disk or has failed. Returns the requests that
     * waited for it.
     */
    List<Long> captured() {
        capturingIndex = 0;
        List<Long> answered = capturingFor;
        capturingFor = List.of();
        return answered;
    }

    /** Removes and returns the requests that wait for the next snapshot. */
    List<Long> takeRequests() {
        List<Long> all = requests;
        requests = new ArrayList<>();
        return all;
    }

    // ---- Receiving a snapshot ----

    @Nullable Receipt receipt() {
        return receipt;
    }

    void receipt(@Nullable Receipt next) {
        receipt = next;
    }
}
