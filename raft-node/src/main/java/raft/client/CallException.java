package raft.client;

import java.io.IOException;

/** A request got no reply. {@link #fate} says whether the server may have run it. */
public final class CallException extends IOException {
    private static final long serialVersionUID = 1;

    /** Whether the request may have reached the server. */
    public enum Fate {
        /** The server never received the whole request, so it will never run the request. */
        NOT_SENT,
        /** The request may have been sent. The server may run it, now or later. */
        MAYBE_RECEIVED
    }

    private final Fate fate;

    public CallException(Fate fate, String message, Throwable cause) {
        super(message, cause);
        this.fate = fate;
    }

    public CallException(Fate fate, String message) {
        super(message);
        this.fate = fate;
    }

    public Fate fate() {
        return fate;
    }
}
