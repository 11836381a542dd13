package raft.harness.workload;

/** Whether a client retries an operation whose outcome is unknown. */
public enum Retry {
    /** No retries: the operation ends with its only attempt. */
    NEVER(1),
    /** Retries in a session: the operation takes effect at most once, however often it arrives. */
    IN_SESSION(6),
    /** Retries without a session: the operation may take effect twice, even in a correct system. */
    BLINDLY(6);

    /** The timeout of the whole operation, as a multiple of one attempt's timeout. */
    public final int attempts;

    Retry(int attempts) {
        this.attempts = attempts;
    }
}
