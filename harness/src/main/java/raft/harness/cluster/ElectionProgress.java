package raft.harness.cluster;

/** What the messages show of a cluster's first election. */
public enum ElectionProgress {
    UNKNOWN,
    /** The nodes have asked for votes again and again, and none has acted as a leader. */
    FAILING,
    WON
}
