package raft.harness.real.docker.engine;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ScaledClock;
import raft.harness.real.host.Shell;
import raft.harness.real.launcher.Launcher;

import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;

/** The control folder of a pod's launcher, which the lab reaches through the pod's shell. */
final class LauncherFolder implements Launcher.Folder {
    static final String PATH = Containers.CONTROL_FOLDER + "/launcher";
    static final String PROGRAM = Containers.CONTROL_FOLDER + "/lib/launcher";

    private static final long COMMAND_MILLIS = 10_000;
    private static final int CLOCK_READINGS = 5;

    private final Shell shell;
    private final AtomicReference<ScaledClock.@Nullable Segment> unsent = new AtomicReference<>();

    LauncherFolder(Shell shell) {
        this.shell = shell;
    }

    @Override
    public void write(String name, String line) throws IOException {
        shell.check(
                "echo %s >%2$s.new && mv %2$s.new %2$s".formatted(line, PATH + "/" + name),
                COMMAND_MILLIS);
    }

    @Override
    public String read(String name) throws IOException {
        return shell.run("cat " + PATH + "/" + name + " 2>/dev/null", COMMAND_MILLIS).output();
    }

    /**
     * Returns how far the engine's monotonic clock is ahead of ours. It may run in a virtual
     * machine.
     */
    long clockOffsetNanos() throws IOException {
        long least = Long.MIN_VALUE;
        long most = Long.MAX_VALUE;
        for (int i = 0; i < CLOCK_READINGS; i++) {
            long asked = System.nanoTime();
            long there = Long.parseLong(shell.check(PROGRAM + " now", COMMAND_MILLIS).strip());
            least = Math.max(least, there - System.nanoTime());
            most = Math.min(most, there - asked);
        }
        return least <= 0 && most >= 0 ? 0 : (least + most) / 2;
    }

    /**
     * Keeps the node's clocks in step with this one. A change of speed does not wait for the pod.
     */
    void follow(ScaledClock clock, long offsetNanos, Executor workers) {
        clock.follow(now -> {
            unsent.set(
                    new ScaledClock.Segment(
                            now.speed(), now.sinceNanos() + offsetNanos, now.leadNanos()));
            try {
                workers.execute(this::sendNewest);
            } catch (RejectedExecutionException e) {
                // The cluster has ended.
            }
        });
        sendNewest();
    }

    private synchronized void sendNewest() {
        ScaledClock.Segment newest = unsent.getAndSet(null);
        if (newest != null) {
            Launcher.sendSpeed(this, newest);
        }
    }
}
