package raft.harness.search.warm;

import java.io.Closeable;

/** Measures the processor time that a search and its nodes use. */
public interface ProcessorTimer extends Closeable {
    boolean isDue();

    /**
     * Returns the time since the last call. Call it whenever it {@link #isDue}, because a process
     * that has ended shows no time.
     */
    double lapSeconds();
}
