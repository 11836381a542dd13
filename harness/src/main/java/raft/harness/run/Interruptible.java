package raft.harness.run;

import org.jspecify.annotations.Nullable;

/**
 * A part of a run that may be interrupted. The rest of the run must not see the interrupt, because
 * it would close the files that are being written.
 */
public final class Interruptible {
    /** Leaves the part. */
    public interface Inside extends AutoCloseable {
        @Override
        void close();
    }

    private @Nullable Thread inside;

    public synchronized Inside enter() {
        inside = Thread.currentThread();
        return this::leave;
    }

    private synchronized void leave() {
        inside = null;
        var _ = Thread.interrupted();
    }

    /** Interrupts the thread that is inside, but only once, so that it can clean up. */
    public synchronized void interrupt() {
        if (inside != null) {
            inside.interrupt();
            inside = null;
        }
    }
}
