package raft.harness.real.docker.engine;

import com.github.dockerjava.api.exception.DockerException;

import java.time.Duration;

/**
 * Pauses containers.
 *
 * <p>With cgroups of version 1, a thread freezes only when it next gets a processor. runc waits for
 * that very briefly, then thaws the container and leaves the next attempt to its caller. Such
 * attempts often fail on a busy machine, and mostly fail for a container with a processor quota.
 */
public final class Freezer {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    /** The words of runc. The engine's answer has no code for this case. */
    private static final String GAVE_UP = "unable to freeze";

    private Freezer() {}

    /** Returns when the container is paused, or throws the engine's last error. */
    public static void pause(Engine engine, String container) {
        pause(engine, container, PATIENCE);
    }

    static void pause(Engine engine, String container, Duration patience) {
        long deadline = System.nanoTime() + patience.toNanos();
        while (true) {
            try {
                engine.commands().pauseContainerCmd(container).exec();
                return;
            } catch (DockerException e) {
                if (!Engine.rootMessage(e).contains(GAVE_UP)
                        || System.nanoTime() - deadline >= 0
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
        }
    }
}
