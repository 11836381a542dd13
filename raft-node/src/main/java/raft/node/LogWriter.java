package raft.node;

import raft.core.Effect;
import raft.core.LogWrite;
import raft.storage.DiskFailedException;
import raft.storage.DiskFullException;
import raft.storage.Wal;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Makes Raft's log writes durable. It combines waiting writes into a group of up to about 4 MiB,
 * and syncs the group with one fsync. Writes that arrive during the fsync form the next group
 * (group commit). In production, {@link StorageThread} runs this class. The simulator runs it in
 * virtual time.
 */
public final class LogWriter {
    private static final int GROUP_BYTES_MAX = 4 << 20;

    private final Wal wal;
    private final Outputs outputs;
    private final ArrayDeque<Effect.Persist> waiting = new ArrayDeque<>();
    private final List<LogWrite> group = new ArrayList<>();
    private long ticket;
    private boolean begun;

    /** Receives the writer's progress. None of these methods may block. */
    public interface Outputs {
        /** All writes up to the {@link Effect.Persist} with this ticket are durable. */
        void persisted(long ticket);

        /**
         * The log has grown. Call {@link Wal#syncMark} soon, to record on disk how far the log is
         * durable.
         */
        void written();

        /** The next segment should be prepared, see {@link Wal#prepareSpare}. */
        void spareUsed();
    }

    public LogWriter(Wal wal, Outputs outputs) {
        this.wal = wal;
        this.outputs = outputs;
    }

    /** Queues writes; {@link #begin} puts them into a group. */
    public void add(List<Effect.Persist> writes) {
        waiting.addAll(writes);
    }

    /** Returns whether a group was begun and is not finished. */
    public boolean isBusy() {
        return begun;
    }

    /** Returns whether any queued write is not in a group yet. */
    public boolean isWaiting() {
        return !waiting.isEmpty();
    }

    /** Returns the writes of the group that was begun and is not finished. */
    public List<LogWrite> group() {
        return Collections.unmodifiableList(group);
    }

    /**
     * Writes and syncs the next group. If the disk is full, nothing is acknowledged; call this
     * again later.
     *
     * @return the number of bytes written
     */
    public int begin() throws DiskFullException, DiskFailedException {
        if (!begun) {
            begun = true;
            while (!waiting.isEmpty() && wal.pendingBytes() < GROUP_BYTES_MAX) {
                Effect.Persist next = waiting.remove();
                wal.append(next.writes());
                group.addAll(next.writes());
                ticket = next.ticket();
            }
        }
        return wal.sync();
    }

    /**
     * Reports the group as durable, then deletes the segments that the log no longer needs. Call
     * this after {@link #begin} has succeeded.
     *
     * @return the number of deleted segments
     */
    public int finish() throws DiskFailedException {
        begun = false;
        group.clear();
        outputs.persisted(ticket);
        outputs.written();
        int deletedCount = wal.dropUnneeded();
        if (wal.spareWanted()) {
            outputs.spareUsed();
        }
        return deletedCount;
    }
}
