package raft.harness.explain.why;

/**
 * A recorded change of a node's state other than its role, such as a vote, an append or a commit.
 *
 * @param micros since the start of the run, in whole milliseconds
 * @param topic "vote", "log", "commit", "truncate", "snapshot" or "config"
 * @param term the node's own term
 * @param value for "vote", the candidate; for "log", the new entry's index and term ("17/3"); for
 *     "commit", the commit index; for "truncate", the first removed index
 */
public record LogOrVoteChange(long micros, String topic, long term, String value, String words) {}
