package raft.harness.virtual.scheduled;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** The running scheduler, wherever it is. */
interface SchedulerProcess extends AutoCloseable {
    /** The variable with the date of the start, in seconds since 1970. */
    String START = "SCHEDULER_START";

    OutputStream requests();

    InputStream events();

    /** Returns whether it shares the processors with the lab. */
    boolean isOnThisKernel();

    /** Returns a sentence if the container in which it ran has gone, or "". */
    default String whyLost() {
        return "";
    }

    /** Returns why it has ended, or "". */
    String lastWords() throws IOException;

    /** Waits until all programs are gone. */
    @Override
    void close();
}
