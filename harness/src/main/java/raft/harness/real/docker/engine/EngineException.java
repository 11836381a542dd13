package raft.harness.real.docker.engine;

import org.jspecify.annotations.Nullable;

import java.io.IOException;

/**
 * Docker cannot do what the lab asked: there is no Docker engine, a permission is missing, an image
 * cannot be built, or the disk is full. The message is one sentence for the user.
 */
public class EngineException extends IOException {
    private static final long serialVersionUID = 1L;

    private final String problem;
    private final String remedy;

    public EngineException(String message) {
        this(message, "", null);
    }

    public EngineException(String message, Throwable cause) {
        this(message, "", cause);
    }

    /**
     * @param remedy what the user can do, or "" if the problem says it
     */
    public EngineException(String problem, String remedy, @Nullable Throwable cause) {
        super(remedy.isEmpty() ? problem : problem + ": " + remedy, cause);
        this.problem = problem;
        this.remedy = remedy;
    }

    public String problem() {
        return problem;
    }

    public String remedy() {
        return remedy;
    }

    /** No engine runs on this machine. That is normal for users who only simulate. */
    public static final class NotRunning extends EngineException {
        private static final long serialVersionUID = 1L;

        NotRunning(String problem, String remedy, Throwable cause) {
            super(problem, remedy, cause);
        }
    }
}
