package raft.harness.cluster;

import java.io.IOException;

/** The nodes of a new cluster listen, but have served no request. The message is for the user. */
public final class UnservedException extends IOException {
    private static final long serialVersionUID = 2;

    /** What the lab knows about the cause. */
    public enum Obstacle {
        /** A cluster without a leader would fail in this way. */
        MAYBE_NO_LEADER,
        /** The nodes have not even talked to each other. */
        SILENCE,
        FAILED_ELECTIONS,
        OTHER
    }

    private final String failure;
    private final Obstacle obstacle;

    /**
     * @param failure which request has failed, and how
     */
    public UnservedException(String failure, String advice, Obstacle obstacle) {
        this(obstacle, failure + "; " + advice, failure);
    }

    private UnservedException(Obstacle obstacle, String message, String failure) {
        super(message);
        this.failure = failure;
        this.obstacle = obstacle;
    }

    /**
     * @param failure as in {@link #failure}, or ""
     */
    public static UnservedException ofSilence(String failure) {
        return new UnservedException(
                Obstacle.SILENCE,
                "no node has sent a message, so there are no elections yet"
                        + (failure.isEmpty() ? "" : " (" + failure + ")")
                        + "; write them first, or check that each node knows its peers",
                failure);
    }

    public static UnservedException ofElections(String failure) {
        return new UnservedException(
                Obstacle.FAILED_ELECTIONS,
                "the nodes talk but elect nobody, so the cluster has stalled at its start",
                failure);
    }

    /** Adds the advice for nodes that may only be slow. */
    public UnservedException orStillStarting() {
        return new UnservedException(
                obstacle,
                getMessage()
                        + ", or give the node more time with --startup if it is still starting",
                failure);
    }

    public String failure() {
        return failure;
    }

    public Obstacle obstacle() {
        return obstacle;
    }
}
