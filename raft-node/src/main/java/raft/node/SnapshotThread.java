package raft.node;

import raft.core.Effect;
import raft.storage.DiskFailedException;
import raft.storage.SnapshotStore;

import java.util.List;

/**
 * Runs {@link SnapshotWork} in its own thread, so that neither the event loop nor the log's fsyncs
 * wait for snapshots. Jobs run in order. Never interrupt this thread: Java would close the snapshot
 * file that the thread is using.
 */
final class SnapshotThread implements Runnable {
    private final Mailbox<Job> queue = new Mailbox<>();
    private final SnapshotWork work;
    private final Fatal fatal;

    /** A job of this thread. */
    private interface Job {
        void run() throws DiskFailedException;
    }

    /** Prepares the thread; the caller starts it. */
    SnapshotThread(SnapshotWork work, Fatal fatal) {
        this.work = work;
        this.fatal = fatal;
    }

    void save(Effect.CaptureState capture, SnapshotStore.State state) {
        queue.put(() -> work.save(capture, state));
    }

    void send(Effect.SendChunk chunk) {
        queue.put(() -> work.send(chunk));
    }

    void keep(Effect.KeepChunk chunk) {
        queue.put(() -> work.keep(chunk));
    }

    void delete(long index) {
        queue.put(() -> work.delete(index));
    }

    /**
     * Tells the thread to end, and drops the jobs that it has not taken from the queue yet. This is
     * safe because the node has not acknowledged anything that depends on those jobs.
     */
    void close() {
        queue.close(true);
    }

    @Override
    public void run() {
        try {
            while (true) {
                List<Job> jobs = queue.take(Long.MAX_VALUE);
                if (jobs.isEmpty()) {
                    return;
                }
                for (Job job : jobs) {
                    job.run();
                }
            }
        } catch (DiskFailedException e) {
            fatal.stop(Fatal.DISK, "the disk failed", e);
        } catch (InterruptedException | RuntimeException e) {
            fatal.stop(Fatal.BUG, "the snapshot thread failed", e);
        }
    }
}
