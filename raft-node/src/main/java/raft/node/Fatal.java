package raft.node;

/** Ends the process after an error that it must not survive. */
@FunctionalInterface
public interface Fatal {
    /** Exit status after a broken invariant, which is a bug in this software. */
    int BUG = 70;

    /** Exit status after a failed write or fsync. */
    int DISK = 74;

    /**
     * Ends the process at once. Shutdown hooks do not run, because they would use the failed disk
     * or the corrupt state. Returns only in tests.
     *
     * @param status {@link #BUG} or {@link #DISK}
     */
    void stop(int status, String what, Throwable cause);
}
