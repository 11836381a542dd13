package raft.shell.test;

import org.jline.utils.Signals;
import org.jspecify.annotations.Nullable;

import raft.harness.run.Interruptible;
import raft.harness.subject.Subject;
import raft.shell.command.ExitStatus;
import raft.shell.command.ShutdownHook;
import raft.shell.live.Session;

import java.io.PrintWriter;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;

/**
 * Lets Ctrl-C end a run early, but only after its record is complete and its containers are
 * removed.
 */
final class Stopping implements AutoCloseable {
    /** The start of containers, which includes pulls of any length. */
    final Interruptible starting = new Interruptible();

    private final AtomicBoolean requested = new AtomicBoolean();
    private final CountDownLatch finished = new CountDownLatch(1);
    private final @Nullable Session shell;
    private final IntSupplier status;
    private @Nullable Object signalBefore;
    private final Thread hook = new Thread(this::stopAndWait, "stop");

    /**
     * @param shell inside it, Ctrl-C ends the run and not the shell
     * @param status the exit status so far
     */
    Stopping(@Nullable Session shell, IntSupplier status) {
        this.shell = shell;
        this.status = status;
        Runtime.getRuntime().addShutdownHook(hook);
        if (shell != null) {
            shell.onInterrupt(this::request);
        }
    }

    /** Returns the kind of stop that suits these nodes. */
    static Stopping of(
            Subject subject, @Nullable Session shell, PrintWriter err, IntSupplier status) {
        return subject.mode().runsInMemory() ? bySignal(err) : new Stopping(shell, status);
    }

    /** For runs in memory, whose processes a shutdown would end at once. A second Ctrl-C quits. */
    private static Stopping bySignal(PrintWriter err) {
        Stopping stop = new Stopping(null, () -> ExitStatus.FAILURE);
        ShutdownHook.remove(stop.hook);
        stop.signalBefore =
                Signals.register(
                        "INT",
                        () -> {
                            if (stop.requested.getAndSet(true)) {
                                System.exit(ExitStatus.FAILURE);
                            }
                            SimOutput.print(
                                    err,
                                    "waiting for the last runs; press Ctrl-C again to quit now");
                        });
        return stop;
    }

    boolean isRequested() {
        return requested.get();
    }

    private void request() {
        requested.set(true);
        starting.interrupt();
    }

    private void stopAndWait() {
        request();
        try {
            boolean saved = finished.await(30, TimeUnit.SECONDS);
            if (!saved) {
                System.err.println(
                        "raft: the run did not end in time; './raft clean' removes its containers");
            }
            // Without this, the JVM would return the signal's status and hide a violation.
            Runtime.getRuntime().halt(status.getAsInt());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        if (shell != null) {
            shell.onInterrupt(null);
        }
        if (signalBefore != null) {
            Signals.unregister("INT", signalBefore);
        }
        finished.countDown();
        ShutdownHook.remove(hook);
    }
}
