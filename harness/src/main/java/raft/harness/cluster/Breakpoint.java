package raft.harness.cluster;

import java.util.Set;

/**
 * The system call of a node at which a replay in virtual time stops: the first one that fits.
 *
 * @param peer the other end of a send or a read: a node, or one of the constants
 * @param utcNanos no earlier call counts. For a read, this is when the message left its link
 * @param number for a change, its {@link FileChange#number}; for a read, how many datagrams of that
 *     moment come before it
 * @param runNanos about when that is in the run
 */
public record Breakpoint(
        String node, Set<Call> calls, String peer, long utcNanos, long number, long runNanos) {
    public static final String ANY_NODE = "";
    public static final String ANYONE = "nodes and clients";
    public static final String CLIENTS = "the clients";

    /** In the order of the scheduler's bits. */
    public enum Call {
        SEND,
        CHANGE,
        READ,
        /** The node looks at a file that it has changed before. */
        LOAD,
        /** Like a read, but only of what left the link at the very time of the breakpoint. */
        MESSAGE
    }
}
