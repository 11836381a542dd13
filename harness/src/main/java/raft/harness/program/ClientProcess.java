package raft.harness.program;

import org.jspecify.annotations.Nullable;

import raft.harness.os.Signal;
import raft.harness.program.ClientPool.Problem;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;

/** One copy of the user's client program, with the thread that starts it and reads its output. */
final class ClientProcess {
    /** Called by the process's thread. */
    interface Listener {
        /**
         * Returns how the message breaks the protocol, or "". A broken protocol ends the process.
         */
        String received(Message message);

        /** Called once, also if the lab has ended the process. */
        void ended(Problem problem);
    }

    private final Program program;
    private final Path folder;
    private final Listener listener;
    private volatile @Nullable NodeProcess process;
    private volatile boolean isEnded;

    ClientProcess(Program program, Path folder, Listener listener) {
        this.program = program;
        this.folder = folder;
        this.listener = listener;
    }

    /** Starts the program, and returns at once. */
    void start(Message init) {
        Thread.ofPlatform()
                .name("client-" + init.to())
                .daemon(true)
                .start(() -> listener.ended(run(init)));
    }

    private Problem run(Message init) {
        NodeProcess started;
        try {
            started = NodeProcess.client(program, init.to(), folder);
        } catch (IOException e) {
            return new Problem("could not be started: " + e.getMessage(), true);
        }
        process = started;
        try {
            send(init);
            while (!isEnded) {
                Message message = started.output.next();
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
            started.kill();
        }
    }

    /** Sends a message to a program that has started. */
    void send(Message message) {
        NodeProcess running = Objects.requireNonNull(process);
        try {
            running.write(message.line());
            running.flush();
        } catch (IOException e) {
            // The program has ended. Its thread notices that.
        }
    }

    /** Kills the program, and returns at once. */
    void end() {
        isEnded = true;
        NodeProcess running = process;
        if (running != null && running.isAlive()) {
            running.signal(Signal.KILL);
        }
    }

    /** Kills the program, and waits a few seconds at most until it is gone. */
    void awaitEnd() {
        NodeProcess running = process;
        if (running != null) {
            running.kill();
        }
    }
}
