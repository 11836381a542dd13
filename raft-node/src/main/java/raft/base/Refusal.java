package raft.base;

/** Why the server did not run a request. Clients receive the numeric codes, so never reuse one. */
public enum Refusal {
    /** Any other reason, or an unknown code. Like every refusal, it means "not applied". */
    OTHER(0),
    /** Only the leader can do this. The reply may name the leader. */
    NOT_LEADER(1),
    /** The node cannot take the request now; try again later. */
    BUSY(2),
    /** The request violates the protocol. */
    INVALID(3),
    /** A key, value or frame is too large, or the write would make stored data too large. */
    TOO_LARGE(4),
    /** This server does not know the operation or a flag. */
    UNSUPPORTED(5),
    /** The node is shutting down and accepts no new requests. */
    STOPPING(6),
    /** The key holds another type, for example a list instead of a counter. */
    WRONG_TYPE(7),
    /** The session does not exist, or no longer exists. */
    SESSION_EXPIRED(8),
    /** The node could not confirm in time that a majority still follows it. */
    NO_QUORUM(9),
    /** Another membership change or leadership transfer is still running. */
    CHANGE_IN_PROGRESS(10),
    /** The cluster has no such member. */
    NO_SUCH_MEMBER(11),
    /** The cluster's current state does not allow the request; the message says why. */
    NOT_POSSIBLE_NOW(12),
    /** The store or its disks are full. Reads and deletes still work; deleting makes room. */
    NO_SPACE(13);

    private final int code;

    Refusal(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    /** Returns the reason with this code, or {@link #OTHER} if this version does not know it. */
    public static Refusal ofCode(int code) {
        for (Refusal refusal : values()) {
            if (refusal.code == code) {
                return refusal;
            }
        }
        return OTHER;
    }
}
