package raft.harness.cluster;

import java.io.IOException;

/** The nodes of a new cluster listen, but have served no request. The message is for the user. */
public final class UnservedException extends IOException {
    private static final long serialVersionUID = 1;

    private final String failure;
    private final boolean isSilent;
    private final boolean mayLackLeader;

    /**
     * @param failure which request has failed, and how
     * @param mayLackLeader whether a cluster without a leader would fail in this way
     */
    public UnservedException(String failure, String advice, boolean mayLackLeader) {
        this(failure + "; " + advice, failure, false, mayLackLeader);
    }

    private UnservedException(
            String message, String failure, boolean isSilent, boolean mayLackLeader) {
        super(message);
        this.failure = failure;
        this.isSilent = isSilent;
        this.mayLackLeader = mayLackLeader;
    }

    /**
     * Returns the exception for nodes that have not even talked to each other.
     *
     * @param failure as in {@link #failure}, or ""
     */
    public static UnservedException ofSilence(String failure) {
        return new UnservedException(
                "no node has sent a message, so there are no elections yet"
                        + (failure.isEmpty() ? "" : " (" + failure + ")")
                        + "; write them first, or check that each node knows its peers",
                failure,
                true,
                true);
    }

    public String failure() {
        return failure;
    }

    public boolean mayLackLeader() {
        return mayLackLeader;
    }

    public boolean isSilent() {
        return isSilent;
    }
}
