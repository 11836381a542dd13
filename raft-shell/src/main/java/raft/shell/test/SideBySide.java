package raft.shell.test;

import raft.harness.explain.report.Results;
import raft.harness.judge.Outcome;
import raft.harness.run.RunFolder;
import raft.harness.support.files.FileTools;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.stream.Stream;

/**
 * Runs a test in real time, and more of them with other seeds while the processor is idle. The
 * first violation ends all runs. Only the run whose results count is kept.
 */
final class SideBySide {
    private static final int OTHERS_MAX = 3;
    private static final double IDLE_LOAD_MAX = 0.6;

    /** One run. */
    interface Test {
        /**
         * @param number 0 for the run that the user asked for
         * @param isOver whether another run has made this one needless
         */
        Results run(int number, BooleanSupplier isOver) throws IOException, InterruptedException;
    }

    /**
     * @param otherCount how many runs were started beside the first
     */
    record Ending(Results results, int otherCount) {}

    private final Test test;
    private final AtomicBoolean over = new AtomicBoolean();
    private final CountDownLatch firstEnded = new CountDownLatch(1);
    private final List<Results> others = new CopyOnWriteArrayList<>();

    private SideBySide(Test test) {
        this.test = test;
    }

    /**
     * @param lookEvery the time between two looks at the load; each may start one run
     * @param load returns the share of the processors that was busy since its last call
     */
    static Ending run(Test test, Path root, Duration lookEvery, DoubleSupplier load)
            throws IOException, InterruptedException {
        SideBySide all = new SideBySide(test);
        Results first;
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            threads.execute(() -> all.startOthers(threads, lookEvery, load));
            try {
                first = test.run(0, all.over::get);
            } finally {
                all.over.set(true);
                all.firstEnded.countDown();
            }
        }
        Results kept =
                isViolation(first)
                        ? first
                        : all.others.stream()
                                .filter(SideBySide::isViolation)
                                .findFirst()
                                .orElse(first);
        for (Results one : Stream.concat(Stream.of(first), all.others.stream()).toList()) {
            if (!one.run().equals(kept.run())) {
                FileTools.deleteTree(Path.of(one.run()));
            }
        }
        if (!all.others.isEmpty()) {
            RunFolder.pointLatest(root.toAbsolutePath(), Path.of(kept.run()).toAbsolutePath());
        }
        return new Ending(kept, all.others.size());
    }

    private static boolean isViolation(Results results) {
        return results.verdict().equals(Outcome.VIOLATION.label());
    }

    private void startOthers(ExecutorService threads, Duration lookEvery, DoubleSupplier load) {
        var _ = load.getAsDouble();
        try {
            int started = 0;
            while (started < OTHERS_MAX
                    && !firstEnded.await(lookEvery.toMillis(), TimeUnit.MILLISECONDS)) {
                if (load.getAsDouble() < IDLE_LOAD_MAX) {
                    int own = ++started;
                    threads.execute(() -> runOther(own));
                }
            }
        } catch (InterruptedException | RejectedExecutionException e) {
            // The first run has ended.
        }
    }

    private void runOther(int number) {
        try {
            Results results = test.run(number, over::get);
            others.add(results);
            over.compareAndSet(false, isViolation(results));
        } catch (IOException | InterruptedException e) {
            // This run was only a bonus. The first one reports such problems.
        }
    }
}
