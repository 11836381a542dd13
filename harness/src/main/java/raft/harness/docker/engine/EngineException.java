package raft.harness.docker.engine;

import java.io.IOException;

/**
 * The environment does not allow the request: there is no engine or no permission, an image cannot
 * be built, or the disk is full. The message is one sentence for the user.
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
