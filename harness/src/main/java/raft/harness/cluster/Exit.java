package raft.harness.cluster;

/**
 * The end of a node's process that the lab did not cause with a signal.
 *
 * @param logFrom the size of the node's log file when the process started
 * @param logTo the size of that file when the process had ended
 * @param provoked whether this is instead a time in which a fault gave the node a reason to print
 *     errors and to end
 */
public record Exit(String node, long logFrom, long logTo, boolean provoked) {
    public Exit(String node, long logFrom, long logTo) {
        this(node, logFrom, logTo, false);
    }

    /** Returns whether this process printed the byte at this offset of the node's log. */
    public boolean printed(long offset) {
        return offset >= logFrom && offset < logTo;
    }
}
