package raft.harness.cluster;

/**
 * A change of a node's state, as the node reported it.
 *
 * @param number sequence number of the change; may begin again at 1 when the node restarts
 * @param millis time on the node's clock: UTC, or the virtual time of a simulated cluster
 * @param topic "role", "term", "vote", "log", "commit", "config", "truncate", "snapshot" or "state"
 * @param term the node's term, or 0 if unknown
 * @param value the new role ("down" after a crash; may be "" after a restart), the candidate that
 *     got the vote, the index and term of a new log entry ("17/3"), the commit index, or the first
 *     index that was removed from the log; "" for other topics
 * @param words a short description of the change
 */
public record Transition(
        String node,
        long number,
        long millis,
        String topic,
        long term,
        String value,
        String words) {}
