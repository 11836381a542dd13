package raft.client;

import raft.base.Refusal;

import java.io.IOException;

/**
 * The other side violated the protocol. The message is one sentence that says how.
 *
 * <p>A server answers with a refusal that carries {@link #requestId} and {@link #reason}. If the id
 * is 0, the error concerns the whole connection, and the server closes it after the answer.
 */
public final class ProtocolException extends IOException {
    private static final long serialVersionUID = 1;

    private final long requestId;
    private final Refusal reason;

    /**
     * Creates an exception for one request or for the connection.
     *
     * @param requestId the id of the invalid request; 0 for the connection
     */
    public ProtocolException(long requestId, Refusal reason, String message) {
        super(message);
        this.requestId = requestId;
        this.reason = reason;
    }

    public long requestId() {
        return requestId;
    }

    public Refusal reason() {
        return reason;
    }

    /** Returns the refusal that the server sends back. */
    public Answer answer() {
        return new Answer(requestId, new Reply.Refused(reason, null, String.valueOf(getMessage())));
    }
}
