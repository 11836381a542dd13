package raft.harness.search;

import com.google.common.base.Throwables;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Offer;
import raft.harness.judge.CoverageTotals;
import raft.harness.plan.Scenario;
import raft.harness.support.files.FileTools;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Runs scenarios side by side, and owns their folders. Only one thread may call it. */
final class RunPool implements AutoCloseable {
    static final long LOOK_MILLIS = 100;

    /** An aborted run may hold a violation, so only one that hangs is given up. */
    private static final Duration ABORT_TIME = Duration.ofSeconds(40);

    /** The same after Ctrl-C. */
    private static final Duration STOP_TIME = Duration.ofSeconds(4);

    /** A cluster that starts faster leaves enough of the processor to start others at once. */
    static final double CHEAP_START_SECONDS = 3;

    /** A run, from its start until the search has taken its result. */
    static final class Job {
        final RunHandle handle = new RunHandle();

        /** Whether the search goes on if its nodes or its client refuse to start. */
        boolean mayFail;

        private volatile @Nullable RunResult result;
        private volatile @Nullable Throwable failure;
        private final Receiver receiver;

        private Job(Receiver receiver) {
            this.receiver = receiver;
        }
    }

    /** Takes the result of a run, on the pool's thread. */
    @FunctionalInterface
    interface Receiver {
        void ended(RunResult result) throws IOException;
    }

    private interface Work {
        @Nullable RunResult run(RunHandle handle) throws IOException, InterruptedException;
    }

    private final Runner real;
    private final @Nullable RealRunner scheduled;

    /** The one of these two that runs new storms. */
    private Runner runner;

    private long seedCount;
    private final SearchListener observer;
    private final List<Job> running = new ArrayList<>();
    private final BlockingQueue<Job> ended = new LinkedBlockingQueue<>();
    private final Set<Path> folders = new HashSet<>();
    private Deadline booted = Deadline.after(Duration.ZERO);
    private CoverageTotals replayed = CoverageTotals.NONE;

    /**
     * @param scheduled null if the nodes cannot run in virtual time
     */
    RunPool(Runner real, @Nullable RealRunner scheduled, SearchListener observer) {
        this.observer = observer;
        this.real = real;
        this.scheduled = scheduled;
        this.runner = real;
    }

    boolean hasVirtualTime() {
        return scheduled != null;
    }

    /** Returns whether new storms run in virtual time. */
    boolean isVirtual() {
        return runner.equals(scheduled);
    }

    void setVirtual(boolean isVirtual) {
        runner = isVirtual ? Objects.requireNonNull(scheduled) : real;
    }

    double startSeconds() {
        return runner.startSeconds();
    }

    boolean startsCheaply() {
        return runner.bootSeconds() < CHEAP_START_SECONDS;
    }

    /** Returns whether the newest cluster has had the time to boot. */
    boolean hasBooted() {
        return booted.hasPassed();
    }

    boolean isRunning(Job job) {
        return running.contains(job);
    }

    boolean isAnyStarting() {
        return running.stream().anyMatch(job -> job.handle.isStarting());
    }

    Job start(
            Scenario first,
            Runner.EpisodeSource more,
            Runner.Conditions conditions,
            Receiver receiver) {
        Runner present = runner;
        return start(handle -> present.run(first, more, conditions, handle), receiver);
    }

    /** Starts a run in virtual time. */
    Job play(Playback playback, Runner.Conditions conditions, Receiver receiver) {
        return start(
                handle -> Objects.requireNonNull(scheduled).play(playback, conditions, handle),
                counting(receiver));
    }

    /** Returns null if the run has not come to its end in time. */
    @Nullable RunResult playToEnd(
            Playback playback, Runner.Conditions conditions, Deadline end, String progress)
            throws IOException, InterruptedException {
        Job job = play(playback, conditions, _ -> {});
        return await(job, end::hasPassed, progress);
    }

    /** Waits for a run, and aborts it if it is late. Returns null unless it has come to its end. */
    @Nullable RunResult await(Job job, BooleanSupplier isLate, String progress)
            throws IOException, InterruptedException {
        while (isRunning(job) && !isLate.getAsBoolean() && !observer.isStopped()) {
            observer.progress(progress);
            poll();
        }
        if (isRunning(job)) {
            abortAll();
            return null;
        }
        return job.result;
    }

    private Job start(Work task, Receiver receiver) {
        Job job = new Job(receiver);
        running.add(job);
        booted = Deadline.after(Duration.ofMillis((long) (1e3 * runner.bootSeconds())));
        Runnable work =
                () -> {
                    try {
                        job.result = task.run(job.handle);
                    } catch (IOException | InterruptedException | RuntimeException | Error e) {
                        job.failure = e;
                    }
                    ended.add(job);
                };
        Thread.ofPlatform().daemon().name("search-run").start(work);
        return job;
    }

    /** Starts a run that tries to show a finding again, in the same kind of time. */
    Job replay(Scenario scenario, Finding finding, boolean atTrueSpeed, Receiver receiver) {
        Runner.Conditions conditions = Runner.Conditions.ofReplay(finding, atTrueSpeed);
        return finding.run().isVirtual()
                ? play(Playback.of(scenario, true).withLaterSeed(++seedCount), conditions, receiver)
                : start(
                        handle -> real.run(scenario, Runner.EpisodeSource.NONE, conditions, handle),
                        counting(receiver));
    }

    private Receiver counting(Receiver receiver) {
        return result -> {
            replayed = replayed.plus(CoverageTotals.ofAuxiliary(result.results().messages()));
            receiver.ended(result);
        };
    }

    /** Returns what the messages of all replays have shown. */
    CoverageTotals replayedMessages() {
        return replayed;
    }

    /** Waits a moment for a run to end, and hands its result to its receiver. */
    void poll() throws IOException, InterruptedException {
        Job job = ended.poll(LOOK_MILLIS, TimeUnit.MILLISECONDS);
        if (job == null) {
            return;
        }
        running.remove(job);
        Throwable failure = job.failure;
        boolean isRefusal =
                failure instanceof IOException || failure instanceof Offer.RefusedException;
        if (failure != null && !(job.mayFail && isRefusal)) {
            Throwables.throwIfUnchecked(failure);
            Throwables.throwIfInstanceOf(failure, IOException.class);
            throw new IOException("a run failed: " + failure, failure);
        }
        RunResult result = job.result;
        if (result != null) {
            folders.add(result.folder());
            job.receiver.ended(result);
        }
    }

    /** Aborts all runs, and waits a limited time for their results. */
    void abortAll() throws IOException, InterruptedException {
        running.forEach(job -> job.handle.abort());
        Deadline deadline = Deadline.after(ABORT_TIME);
        while (!running.isEmpty() && !deadline.hasPassed()) {
            if (observer.isStopped() && deadline.secondsLeft() > STOP_TIME.toSeconds()) {
                deadline = Deadline.after(STOP_TIME);
            }
            poll();
        }
        if (!running.isEmpty()) {
            observer.tell("a cluster did not end in time, so the result leaves it out");
        }
        running.clear();
    }

    /** Deletes the folders of all ended runs but these. */
    void keepOnly(Collection<RunResult> kept) throws IOException {
        for (Path folder : List.copyOf(folders)) {
            if (kept.stream().noneMatch(one -> one.folder().equals(folder))) {
                folders.remove(folder);
                FileTools.deleteTree(folder);
            }
        }
    }

    @Override
    public void close() {
        running.forEach(job -> job.handle.abort());
        real.cleanUp();
    }
}
