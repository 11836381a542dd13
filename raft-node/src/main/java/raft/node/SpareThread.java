package raft.node;

import raft.storage.DiskFailedException;
import raft.storage.DiskFullException;
import raft.storage.Wal;

import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Preallocates the next log segment while the storage thread continues to write. Because this
 * thread works ahead, it usually notices a full disk before the storage thread does. Never
 * interrupt this thread: Java would then close the segment's file.
 */
final class SpareThread implements Runnable {
    private final Mailbox<Boolean> wishes = new Mailbox<>();
    private final Wal wal;
    private final Consumer<Boolean> diskIsFull;
    private final Fatal fatal;

    /**
     * Prepares the thread; the caller starts it.
     *
     * @param diskIsFull called with true if there is no space for a segment, and with false when
     *     there is space again
     */
    SpareThread(Wal wal, Consumer<Boolean> diskIsFull, Fatal fatal) {
        this.wal = wal;
        this.diskIsFull = diskIsFull;
        this.fatal = fatal;
    }

    void wish() {
        if (wishes.itemCount() == 0) {
            wishes.put(true);
        }
    }

    void close() {
        wishes.close(true);
    }

    @Override
    public void run() {
        try {
            while (!wishes.take(Long.MAX_VALUE).isEmpty()) {
                prepare();
            }
        } catch (DiskFailedException e) {
            fatal.stop(Fatal.DISK, "the disk failed", e);
        } catch (InterruptedException | RuntimeException e) {
            fatal.stop(Fatal.BUG, "the preallocating thread failed", e);
        }
    }

    private void prepare() throws DiskFailedException {
        boolean full = false;
        while (!wishes.isClosed()) {
            try {
                wal.prepareSpare();
                if (full) {
                    diskIsFull.accept(false);
                }
                return;
            } catch (DiskFullException e) {
                if (!full) {
                    diskIsFull.accept(true);
                    full = true;
                }
                LockSupport.parkNanos(StorageThread.FULL_DISK_RETRY_NANOS);
            }
        }
    }
}
