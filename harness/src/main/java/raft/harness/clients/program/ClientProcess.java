package raft.harness.clients.program;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.ClientPool.Problem;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;

/** One client of the pool, with the thread that starts it and reads its messages. */
final class ClientProcess {
    /** Called by the client's thread. */
    interface Listener {
        /**
         * Returns how the message breaks the protocol, or "". A broken protocol ends the process.
         */
        String received(Message message);

        /** Called once, also if the lab has ended the process. */
        void ended(Problem problem);
    }

    private final ClientLauncher launcher;
    private final Path folder;
    private final Listener listener;
    private volatile @Nullable RunningClient client;
    private volatile boolean isEnded;

    ClientProcess(ClientLauncher launcher, Path folder, Listener listener) {
        this.launcher = launcher;
        this.folder = folder;
        this.listener = listener;
    }

    /** Starts the client of a node, and returns at once. */
    void start(String node) {
        launcher.timeline().startThread("client-" + node, () -> listener.ended(masked(run(node))));
    }

    private Problem masked(Problem problem) {
        return new Problem(launcher.secrets().mask(problem.words()), problem.isLasting());
    }

    private Problem run(String node) {
        RunningClient started;
        try {
            started = launcher.start(node, folder);
        } catch (IOException e) {
            return new Problem("could not be started: " + e.getMessage(), true);
        }
        client = started;
        try {
            while (!isEnded) {
                Message message = started.next();
                if (message == null) {
                    break;
                }
                String broken = listener.received(message);
                if (!broken.isEmpty()) {
                    return new Problem(
                            "was ended by the lab, because it broke the protocol: %s: %s"
                                    .formatted(broken, Excerpt.of(message.line())),
                            true);
                }
            }
            return new Problem(started.epitaph(), false);
        } catch (Message.NotAMessageException e) {
            return new Problem("was ended by the lab, because it " + e.getMessage(), true);
        } catch (IOException e) {
            return new Problem(started.epitaph(), false);
        } finally {
            started.awaitEnd();
        }
    }

    /** Sends a message to a client that has started. */
    void send(Message message) {
        Objects.requireNonNull(client).send(message);
    }

    /** Ends the client, and returns at once. */
    void end() {
        isEnded = true;
        RunningClient running = client;
        if (running != null) {
            running.end();
        }
    }

    /** Ends the client, and waits a few seconds at most until it is gone. */
    void awaitEnd() {
        RunningClient running = client;
        if (running != null) {
            running.awaitEnd();
        }
    }
}
