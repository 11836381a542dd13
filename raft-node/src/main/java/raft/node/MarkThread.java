package raft.node;

import raft.storage.DiskFailedException;
import raft.storage.Wal;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Syncs the {@code Mark} (the file that says how far the log is durable) soon after each write, so
 * that the storage thread does not have to wait for a second fsync. Never interrupt this thread:
 * Java would then close the file.
 */
final class MarkThread implements Runnable {
    /**
     * Pause before each sync. A power loss can undo the updates of the mark made during this pause.
     */
    private static final long PAUSE_MILLIS = 100;

    private final Mailbox<Boolean> writes = new Mailbox<>();
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Wal wal;
    private final Fatal fatal;

    MarkThread(Wal wal, Fatal fatal) {
        this.wal = wal;
        this.fatal = fatal;
    }

    /** Tells the thread that the log has been written. */
    void written() {
        if (writes.itemCount() == 0) {
            writes.put(true);
        }
    }

    void close() {
        writes.close(true);
        closing.countDown();
    }

    @Override
    public void run() {
        try {
            while (!writes.take(Long.MAX_VALUE).isEmpty()
                    && !closing.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
                wal.syncMark();
            }
        } catch (DiskFailedException e) {
            fatal.stop(Fatal.DISK, "the disk failed", e);
        } catch (InterruptedException | RuntimeException e) {
            fatal.stop(Fatal.BUG, "the thread that syncs the mark failed", e);
        }
    }
}
