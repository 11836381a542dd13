package raft.harness.virtual.scheduled;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Timeline;
import raft.harness.support.os.OperatingSystem;
import raft.harness.support.os.Signal;
import raft.harness.virtual.scheduled.SchedulerPipes.Request;

import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A program under the scheduler, with all its children. It has no process ID on this machine. */
final class ScheduledProcess extends Process {
    final int number;
    final Inflow output;
    final ProgramLog log;

    private final Scheduler scheduler;
    private final Outflow input;
    private volatile @Nullable Integer exitStatus;

    ScheduledProcess(Scheduler scheduler, int number, ProgramLog log) {
        this.scheduler = scheduler;
        this.number = number;
        this.log = log;
        this.output = new Inflow(scheduler.timeline);
        this.input = new Outflow(bytes -> scheduler.feed(number, bytes));
    }

    void ended(int status) {
        exitStatus = status;
        output.end();
        log.close();
    }

    /**
     * @param leastDepth 0 for all its processes, 1 for all but the first, and so on
     */
    void signal(Signal signal, int leastDepth) {
        String depth = Integer.toString(leastDepth);
        switch (signal) {
            case STOP -> scheduler.send(Request.PAUSE, number, 1);
            case CONT -> scheduler.send(Request.PAUSE, number, 0);
            default ->
                    scheduler.send(
                            Request.SIGNAL,
                            number,
                            OperatingSystem.current().number(signal),
                            depth);
        }
    }

    /** Returns whether it is gone in time. An interrupt stays set. */
    boolean endsWithin(long nanos) {
        return scheduler.timeline.hasEnded()
                || scheduler.timeline.joinCondition(() -> !isAlive(), nanos);
    }

    @Override
    public OutputStream getOutputStream() {
        return input;
    }

    @Override
    public InputStream getInputStream() {
        return output;
    }

    @Override
    public InputStream getErrorStream() {
        return InputStream.nullInputStream();
    }

    @Override
    public boolean isAlive() {
        return exitStatus == null;
    }

    @Override
    public int waitFor() {
        endsWithin(Timeline.FOREVER);
        return exitValue();
    }

    @Override
    public boolean waitFor(long timeout, TimeUnit unit) {
        return endsWithin(unit.toNanos(timeout)) && !isAlive();
    }

    @Override
    public CompletableFuture<Process> onExit() {
        return CompletableFuture.runAsync(
                        this::waitFor, work -> scheduler.timeline.startThread("exit", work))
                .thenApply(_ -> this);
    }

    @Override
    public int exitValue() {
        Integer status = exitStatus;
        if (status == null) {
            throw new IllegalThreadStateException("the program is still running");
        }
        return status;
    }

    /** {@link #destroy} ends them too. */
    @Override
    public Stream<ProcessHandle> descendants() {
        return Stream.empty();
    }

    @Override
    public void destroy() {
        signal(Signal.KILL, 0);
    }
}
