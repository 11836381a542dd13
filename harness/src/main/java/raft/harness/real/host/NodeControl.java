package raft.harness.real.host;

import org.jspecify.annotations.Nullable;

import raft.harness.support.files.OutputFile;

/**
 * Controls the process of one node. It proves nothing; {@link NodeProcess} does that. A method that
 * fails throws an unchecked exception.
 */
public interface NodeControl {
    /** Matches a line of /proc/PID/status if the process has a handler for SIGQUIT. */
    String HANDLES_QUIT = "^SigCgt:.*[4-7c-f]$";

    /**
     * @param running also true while the process is paused
     * @param exitCode of the last process; 128 plus the signal's number if a signal ended it
     * @param start differs for each start of the process
     * @param words the state for the user, for example "container is exited"
     */
    record State(
            boolean running,
            boolean paused,
            @Nullable Long exitCode,
            @Nullable Long pid,
            String start,
            boolean outOfMemory,
            String words) {}

    State state();

    void start();

    /** Sends SIGKILL. */
    void kill();

    /** Sends SIGTERM and waits for the end. Sends SIGKILL after this many seconds. */
    void stop(int seconds);

    void pause();

    void resume();

    /**
     * Sends SIGQUIT to the processes that handle it. Any other one would dump its core.
     *
     * @return false if no process has got the signal
     */
    boolean askForStacks();

    /** Returns a clause, beginning with a comma, with what the kernel says about a pause; or "". */
    String pauseEvidence();

    /**
     * Returns the node's text output.
     *
     * @param complete whether to wait for everything that an ended process has printed
     */
    OutputFile output(boolean complete);

    /** Returns the limits of processor time and memory, or null if they cannot be changed. */
    @Nullable Limits limits();
}
