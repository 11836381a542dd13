package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.checker.LiveChecker;
import raft.checker.Verdict;
import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.checker.model.Model;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Checks the history in a separate thread during the run, so that a violation is reported
 * immediately.
 *
 * <p>The whole history is checked again after the run. A violation found here counts only if that
 * later check reaches no verdict. If the thread cannot keep up, it stops checking instead of
 * slowing down the run.
 */
final class LiveWatch implements AutoCloseable {
    private static final int QUEUE_LENGTH = 1 << 17;
    private static final long MEMORY_BYTES = 128L << 20;
    private static final long CATCH_UP_NANOS = 100_000;
    private static final long JOIN_MILLIS = 5_000;

    /** A run continues this long after a violation, so that its report shows what came next. */
    private static final long AFTERWARDS_NANOS = 1_000_000_000;

    private static final HistoryEvent END =
            new HistoryEvent(
                    -1,
                    0,
                    HistoryEvent.NEMESIS,
                    HistoryEvent.Type.INFO,
                    "end",
                    Value.NIL,
                    Value.NIL,
                    null,
                    null,
                    0,
                    0);

    private final Consumer<String> progress;
    private final BlockingQueue<HistoryEvent> queue = new ArrayBlockingQueue<>(QUEUE_LENGTH);
    private final LiveChecker live;
    private final Thread thread;
    private long lookNanos;
    private boolean wasFoundAtLook;
    private long acceptedCount;
    private volatile long checkedCount;
    private volatile boolean fellBehind;
    private volatile @Nullable Long violationNanos;

    // These fields belong to the watching thread until it ends.
    private boolean said;
    private @Nullable RuntimeException crash;

    LiveWatch(Model model, Consumer<String> progress) {
        this.progress = progress;
        live = new LiveChecker(model, MEMORY_BYTES);
        thread = new Thread(this::watch, "live-checker");
        thread.setDaemon(true);
        thread.start();
    }

    /** Adds the next event of the history. Never blocks. */
    void accept(HistoryEvent event) {
        acceptedCount++;
        if (!fellBehind && !queue.offer(event)) {
            fellBehind = true;
        }
    }

    private void watch() {
        long count = 0;
        try {
            for (HistoryEvent next = queue.take(); !next.equals(END); next = queue.take()) {
                live.add(next);
                if (!said && live.verdict() instanceof Verdict.Violation) {
                    said = true;
                    violationNanos = System.nanoTime();
                    progress.accept(
                            "VIOLATION at event " + next.index() + ", found during the run");
                }
                checkedCount = ++count;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            crash = e;
        }
    }

    /**
     * Waits until the check has seen all events so far. The answer then does not depend on its
     * speed.
     */
    boolean findsViolationSoFar() {
        while (checkedCount < acceptedCount && thread.isAlive() && !fellBehind) {
            LockSupport.parkNanos(CATCH_UP_NANOS);
        }
        return hasFoundViolation();
    }

    boolean hasFoundViolation() {
        return violationNanos != null;
    }

    /** Returns whether a violation was found, a moment ago or earlier. */
    boolean hasShownViolation() {
        Long found = violationNanos;
        return found != null && System.nanoTime() - found > AFTERWARDS_NANOS;
    }

    /** Like {@link #hasShownViolation}, in virtual time. */
    boolean hasShownViolationAt(long nowNanos) {
        if (nowNanos >= lookNanos && !wasFoundAtLook) {
            wasFoundAtLook = findsViolationSoFar();
            lookNanos = nowNanos + AFTERWARDS_NANOS;
        }
        return nowNanos >= lookNanos;
    }

    /** Returns the violation found during the run, or null. Call it after {@link #close}. */
    Verdict.@Nullable Violation violation() {
        return !thread.isAlive() && live.verdict() instanceof Verdict.Violation found
                ? found
                : null;
    }

    /** Waits up to 5 s for the check to finish. If it finishes, reports the result. */
    @Override
    public void close() {
        if (!queue.offer(END)) {
            fellBehind = true;
            thread.interrupt();
        }
        try {
            thread.join(JOIN_MILLIS);
        } catch (InterruptedException e) {
            // The run is being stopped, and the history is on disk anyway.
            Thread.currentThread().interrupt();
            return;
        }
        if (thread.isAlive()) {
            thread.interrupt();
            return;
        }
        if (crash != null) {
            progress.accept(
                    "the check during the run crashed, please report it: "
                            + crash
                            + "; the check after the run still counts");
        } else if (fellBehind) {
            progress.accept("the check during the run fell behind and stopped");
        } else if (live.verdict() instanceof Verdict.Valid) {
            progress.accept(
                    "checked during the run: the clients' "
                            + live.judgedCount()
                            + " operations are linearizable");
        } else if (live.verdict() instanceof Verdict.Unknown unknown) {
            progress.accept("the check during the run gave up: " + unknown.reason());
        }
    }
}
