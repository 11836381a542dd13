package raft.peer;

import java.io.IOException;

/**
 * The connection must be closed, because the peer broke the protocol or one side refused the other.
 * The message gives the reason in one sentence.
 */
public final class PeerProtocolException extends IOException {
    private static final long serialVersionUID = 1;

    private final boolean isChecksum;

    public PeerProtocolException(String message) {
        this(message, false);
    }

    PeerProtocolException(String message, boolean isChecksum) {
        super(message);
        this.isChecksum = isChecksum;
    }

    /** Returns whether the checksum was wrong, which means that bytes were damaged on the way. */
    public boolean isChecksum() {
        return isChecksum;
    }
}
