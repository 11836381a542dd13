package raft.harness.virtual.scheduled;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Breakpoint;
import raft.harness.cluster.VirtualTimeException;

import java.time.Instant;

/**
 * Takes over when a replay reaches its breakpoint. The whole cluster stands still during each call.
 * A method ends the run by throwing a {@link VirtualTimeException}.
 */
public interface Debugger {
    /**
     * A thread at the end of the breakpoint's call. One call of a method without a result, or of
     * {@link #handOver}, decides what becomes of it.
     */
    interface Stop {
        String node();

        /** The ID of its process, as the lab sees it. */
        long pid();

        /** Its own ID, as the scheduler sees it. */
        long thread();

        /** The time since the start of the cluster. */
        long nanos();

        boolean isDatagram();

        /** Lets the cluster run until this node reads from a node or a client. */
        void runToInput();

        /** Lets the cluster run until this node sends something or changes a file. */
        void runToOutput();

        /** Lets the cluster run on, after the process has handled this signal. */
        void signal(int number);

        /**
         * Ends the replay, and lets another tracer attach. The thread goes on once that resumes it,
         * or after {@link #release}.
         *
         * @param agentPort where a debug agent in the process listens, or 0
         * @return the port of this machine's 127.0.0.1 that leads to that agent
         */
        int handOver(int agentPort);

        void release();
    }

    /** Returns null if only the program's own breakpoints stop it. */
    @Nullable Breakpoint breakpoint();

    /** Returns the start of the run that the breakpoint is from. */
    Instant originalDate();

    void stopped(Stop stop);

    /** Takes the output of a debugger inside a node. */
    void print(String node, byte[] text);

    /** Returns the next bytes for that debugger, at least one and at most so many. */
    byte[] read(String node, int sizeMax);

    /** The user has left that debugger. */
    void leave();
}
