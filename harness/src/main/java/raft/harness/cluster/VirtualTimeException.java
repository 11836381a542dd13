package raft.harness.cluster;

import org.jspecify.annotations.Nullable;

/** Virtual time cannot go on. This says nothing about the nodes. The message is for the user. */
public final class VirtualTimeException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public VirtualTimeException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
