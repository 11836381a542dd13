package raft.node;

import raft.core.Effect;
import raft.core.Entry;
import raft.core.LogWrite;
import raft.storage.DiskFailedException;
import raft.storage.DiskFullException;
import raft.storage.Wal;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The thread of {@link LogWriter}. If the disk is full, the thread waits and acknowledges nothing.
 * Never interrupt this thread: Java would then close the open log file.
 */
final class StorageThread implements Runnable {
    /** Pause before trying a full disk again. */
    static final long FULL_DISK_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Mailbox<Effect.Persist> queue = new Mailbox<>();
    private final Wal wal;
    private final LogWriter writer;
    private final NodeClock clock;
    private final Counters counters;
    private final Timings timings;
    private final Fatal fatal;

    /** Prepares the thread; the caller starts it. */
    StorageThread(
            Wal wal,
            LogWriter.Outputs outputs,
            NodeClock clock,
            Counters counters,
            Timings timings,
            Fatal fatal) {
        this.wal = wal;
        this.writer = new LogWriter(wal, outputs);
        this.clock = clock;
        this.counters = counters;
        this.timings = timings;
        this.fatal = fatal;
    }

    void persist(Effect.Persist persist) {
        queue.put(persist);
    }

    int queuedCount() {
        return queue.itemCount();
    }

    /**
     * Tells the thread to end.
     *
     * @param discard whether to drop the waiting writes instead of writing them
     */
    void close(boolean discard) {
        queue.close(discard);
    }

    @Override
    public void run() {
        try {
            while (true) {
                List<Effect.Persist> group = queue.take(Long.MAX_VALUE);
                if (group.isEmpty()) {
                    break;
                }
                if (!write(group)) {
                    break;
                }
            }
            wal.close();
        } catch (DiskFailedException e) {
            fatal.stop(Fatal.DISK, "the disk failed", e);
        } catch (IOException e) {
            fatal.stop(Fatal.DISK, "cannot close the log", e);
        } catch (InterruptedException | RuntimeException e) {
            fatal.stop(Fatal.BUG, "the storage thread failed", e);
        }
    }

    /**
     * Writes and syncs all {@code writes}, and reports them as durable. Returns false if the node
     * stops while the disk is full. The remaining writes are then never acknowledged.
     */
    private boolean write(List<Effect.Persist> writes) throws DiskFailedException {
        writer.add(writes);
        while (writer.isWaiting()) {
            long start = clock.nanoTime();
            int bytes;
            while (true) {
                try {
                    bytes = writer.begin();
                    break;
                } catch (DiskFullException e) {
                    if (queue.isClosed()) {
                        return false;
                    }
                    LockSupport.parkNanos(FULL_DISK_RETRY_NANOS);
                }
            }
            if (bytes > 0) {
                long nanos = clock.nanoTime() - start;
                counters.countFsync(nanos, bytes);
                timings.fsync.record(nanos);
                timings.fsyncBytes.record(bytes);
                timings.fsyncEntries.record(entryCount());
            }
            writer.finish();
        }
        return true;
    }

    private int entryCount() {
        int count = 0;
        for (LogWrite write : writer.group()) {
            count += write instanceof LogWrite.Append(List<Entry> entries) ? entries.size() : 0;
        }
        return count;
    }
}
