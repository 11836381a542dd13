package raft.harness.search;

import com.google.common.base.Throwables;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Offer;
import raft.harness.support.files.FileTools;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Plays runs side by side, and owns their folders. Only one thread may call it. */
public class RunPool implements AutoCloseable {
    /** After the budget, runs get this long to come to their end. */
    public static final Duration GRACE = Duration.ofSeconds(6);

    private static final long LOOK_MILLIS = 100;

    /** An aborted run may hold a violation, so only one that hangs is given up. */
    private static final Duration ABORT_TIME = Duration.ofSeconds(40);

    /** The same after Ctrl-C, unless the run has shown a violation. */
    private static final Duration STOP_TIME = Duration.ofSeconds(4);

    /** A run, from its start until the search has taken its result. */
    public static final class Job {
        public final RunHandle handle = new RunHandle();

        /** Whether the search goes on if its nodes or its client refuse to start. */
        public boolean mayFail;

        private volatile @Nullable RunResult result;
        private volatile @Nullable Throwable failure;
        private final Receiver receiver;

        private Job(Receiver receiver) {
            this.receiver = receiver;
        }

        /** Returns the first line of the reason why it has left no result, or "". */
        public String refusal() {
            Throwable cause = failure;
            return cause == null
                    ? ""
                    : String.valueOf(cause.getMessage()).lines().findFirst().orElse("");
        }
    }

    /** Takes the result of a run, on the pool's thread. */
    @FunctionalInterface
    public interface Receiver {
        void ended(RunResult result) throws IOException;
    }

    /** Plays one run, on a thread of its own. Returns null if it has left no folder. */
    @FunctionalInterface
    public interface Work {
        @Nullable RunResult run(RunHandle handle) throws IOException, InterruptedException;
    }

    /** Runs that go on while the caller plays and aborts others. */
    public interface Background {
        Background NONE = _ -> false;

        boolean owns(Job job);

        /** Starts and ends its runs. The pool calls this whenever it waits. */
        default void advance() {}
    }

    private final SearchListener observer;
    private final List<Job> running = new ArrayList<>();
    private final BlockingQueue<Job> ended = new LinkedBlockingQueue<>();
    private final Set<Path> folders = new HashSet<>();
    private Background background = Background.NONE;
    private Receiver witness = _ -> {};
    private int abandonedCount;

    public RunPool(SearchListener observer) {
        this.observer = observer;
    }

    public void setBackground(Background runs) {
        background = runs;
    }

    /** Sets who gets each run that ends, before its own receiver does. */
    public void setWitness(Receiver ofAllRuns) {
        witness = ofAllRuns;
    }

    /** Returns how many aborted runs have not ended in time. Nobody has judged them. */
    public int abandonedCount() {
        return abandonedCount;
    }

    public boolean isRunning(Job job) {
        return running.contains(job);
    }

    public boolean isAnyStarting() {
        return running.stream().anyMatch(job -> job.handle.isStarting());
    }

    /** Waits for a run, and aborts it if it is late. Returns null unless it has come to its end. */
    public @Nullable RunResult await(Job job, BooleanSupplier isLate, String progress)
            throws IOException, InterruptedException {
        while (isRunning(job) && !isLate.getAsBoolean() && !observer.isStopped()) {
            if (!progress.isEmpty()) {
                observer.progress(progress);
            }
            poll();
        }
        if (isRunning(job)) {
            abortAll();
            return null;
        }
        return job.result;
    }

    public Job start(Work task, Receiver receiver) {
        Job job = new Job(receiver);
        running.add(job);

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

    /** Waits a moment for a run to end, and hands its result to its receiver. */
    public void poll() throws IOException, InterruptedException {
        background.advance();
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
            witness.ended(result);
            job.receiver.ended(result);
        }
    }

    /** Aborts all runs but those of the background, and waits a limited time for their results. */
    public void abortAll() throws IOException, InterruptedException {
        List<Job> aborted = new ArrayList<>(running);
        aborted.removeIf(background::owns);
        aborted.forEach(job -> job.handle.abort());
        Deadline deadline = Deadline.after(ABORT_TIME);
        while (!aborted.isEmpty() && !deadline.hasPassed()) {
            if (observer.isStopped()
                    && aborted.stream().noneMatch(job -> job.handle.showsViolation())) {
                deadline = deadline.atMost(Deadline.after(STOP_TIME));
            }
            poll();
            aborted.retainAll(running);
        }
        if (!aborted.isEmpty()) {
            observer.tell("a cluster did not end in time");
            abandonedCount += aborted.size();
        }
        running.removeAll(aborted);
    }

    /** Deletes the folders of all ended runs but these. */
    public void keepOnly(Collection<RunResult> kept) throws IOException {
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
    }
}
