package raft.harness.docker.engine;

import java.io.IOException;

/**
 * Docker cannot do what the lab asked: there is no Docker engine, a permission is missing, an image
 * cannot be built, or the disk is full. The message is one sentence for the user.
 */
public final class EngineException extends IOException {
    private static final long serialVersionUID = 1L;

    public EngineException(String message) {
        super(message);
    }

    public EngineException(String message, Throwable cause) {
        super(message, cause);
    }
}
