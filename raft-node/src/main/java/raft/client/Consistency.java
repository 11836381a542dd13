package raft.client;

/**
 * How fresh the answer to a read must be. A request carries the {@link #code()} in bits 0 and 1 of
 * its flags.
 */
public enum Consistency {
    /** The newest value: the leader confirms that it still leads before it answers (§8). */
    LINEARIZABLE(0),
    /**
     * Linearizable as long as clocks drift no more than the cluster's configured limit (thesis
     * §6.4.1). A server without leases treats it as {@link #LINEARIZABLE}.
     */
    LEASE(1),
    /**
     * What the contacted node has applied so far, which may be arbitrarily old. Any member answers.
     */
    STALE(2);

    private final int code;

    Consistency(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }
}
