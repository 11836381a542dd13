package raft.checker;

import java.io.Serial;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Tracks how much of its {@link Budget} a check has used. All threads of a check share one meter.
 * Each search uses a {@link Gauge} of its own.
 */
final class Meter {
    private static final int STEPS_BETWEEN_LOOKS = 256;
    private static final long PROGRESS_NANOS = 200_000_000;
    private static final long LEAST_BYTES = 1 << 20;

    /**
     * Minimum time between two forced garbage collections. A collection may take 0.2 s, so frequent
     * ones would use up the time budget.
     */
    private static final long COLLECTION_NANOS = 2_000_000_000;

    private static final AtomicLong LAST_COLLECTION_NANOS =
            new AtomicLong(System.nanoTime() - COLLECTION_NANOS);

    private final LongSupplier nanoClock;
    private final long startNanos;
    private final long timeNanos;
    private final long askedBytes;
    private volatile long memoryBytes;
    private final AtomicLong heldBytes = new AtomicLong();
    private volatile boolean spent;
    private volatile String what = "";
    private final Checker.Progress progress;
    private final AtomicLong judgedCount = new AtomicLong();
    private volatile long operationCount;
    private volatile long nextProgressNanos;

    /**
     * Aborts a computation that cannot return a partial result. Always caught inside this package.
     */
    static final class Spent extends RuntimeException {
        @Serial private static final long serialVersionUID = 1L;

        Spent() {
            super("the budget is spent", null, false, false);
        }
    }

    Meter(Budget budget, Checker.Progress progress) {
        this(budget, progress, System::nanoTime);
    }

    /** Creates a meter with a custom clock, which must never run backwards. */
    Meter(Budget budget, Checker.Progress progress, LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.startNanos = nanoClock.getAsLong();
        this.progress = progress;
        long nanos;
        try {
            nanos = budget.time().toNanos();
        } catch (ArithmeticException e) {
            nanos = Long.MAX_VALUE / 2;
        }
        timeNanos = nanos;
        askedBytes = Math.max(LEAST_BYTES, budget.memoryBytes());
        memoryBytes = bearable();
    }

    /**
     * Returns how much memory the search may hold now. The search must never fill the heap,
     * whatever the budget allows.
     */
    private long bearable() {
        Runtime runtime = Runtime.getRuntime();
        long free = runtime.maxMemory() - (runtime.totalMemory() - runtime.freeMemory());
        return Math.clamp(heldBytes.get() + free / 2, LEAST_BYTES, askedBytes);
    }

    /**
     * Returns whether the search may hold this many bytes. If the heap seems too full, this method
     * may collect garbage and measure again.
     */
    private boolean bears(long bytes) {
        if (bytes <= memoryBytes) {
            return true;
        }
        if (memoryBytes >= askedBytes) {
            return false;
        }
        long now = System.nanoTime();
        long last = LAST_COLLECTION_NANOS.get();
        if (now - last > COLLECTION_NANOS && LAST_COLLECTION_NANOS.compareAndSet(last, now)) {
            System.gc();
            memoryBytes = bearable();
        }
        return bytes <= memoryBytes;
    }

    /**
     * Creates a meter limited to {@code seconds} and to {@code most} bytes. The new meter reports
     * no progress, and the end of its budget does not stop this meter.
     */
    Meter within(double seconds, long most) {
        long nanos = (long) (Math.max(0, Math.min(seconds, secondsLeft())) * 1e9);
        var budget = new Budget(Duration.ofNanos(nanos), most);
        return new Meter(budget, Checker.Progress.NONE, nanoClock);
    }

    /** Sets the number of operations to check, after the history was prepared. */
    void begin(long allOperations) {
        operationCount = allOperations;
    }

    /** Counts operations as checked, for the progress report. */
    void judged(long operations) {
        judgedCount.addAndGet(operations);
    }

    /** Marks the budget as spent; {@code which} is "time" or "memory". */
    void stop(String which) {
        spend(which);
    }

    double secondsLeft() {
        return (timeNanos - elapsedNanos()) / 1e9;
    }

    /**
     * Returns how much memory the search may hold, as last measured. The real limit may be higher,
     * because garbage counts as used memory.
     */
    long memoryBytes() {
        return memoryBytes;
    }

    /** Returns the memory that the budget allows, even if the heap has less at present. */
    long askedBytes() {
        return askedBytes;
    }

    boolean spent() {
        return spent;
    }

    /**
     * Returns which part of the budget ran out, "time" or "memory", or an empty text if neither
     * did.
     */
    String what() {
        return what;
    }

    /** Returns a clause that says that the budget ended, and {@code where}. */
    String ended(String where) {
        return String.format(
                Locale.ROOT,
                "the %s budget ended after %.1f s %s",
                what.isEmpty() ? "memory" : what,
                seconds(),
                where);
    }

    double seconds() {
        return elapsedNanos() / 1e9;
    }

    private long elapsedNanos() {
        return nanoClock.getAsLong() - startNanos;
    }

    Gauge gauge() {
        return new Gauge(false);
    }

    /**
     * Returns a gauge for one of several searches. If that search needs more than half of the
     * memory budget, or if no memory is left, only that search ends. The others continue.
     */
    Gauge racer() {
        return new Gauge(true);
    }

    /** Checks the time budget and reports progress. Returns the nanoseconds since the start. */
    private long look(long position) {
        long elapsed = elapsedNanos();
        if (elapsed > timeNanos) {
            spend("time");
        }
        if (elapsed > nextProgressNanos) {
            nextProgressNanos = elapsed + PROGRESS_NANOS;
            long judged = judgedCount.get() + position;
            progress.at(
                    operationCount == 0 ? judged : Math.min(operationCount, judged),
                    operationCount);
        }
        return elapsed;
    }

    private void spend(String which) {
        if (!spent) {
            what = which;
            spent = true;
        }
    }

    /** One search's access to the meter. */
    final class Gauge {
        private final boolean racing;
        private volatile boolean cancelled;
        private boolean full;
        private boolean paused;
        private long turnEndsNanos = Long.MAX_VALUE;
        private int steps;
        private long reportedBytes;
        private long position;

        private Gauge(boolean racing) {
            this.racing = racing;
        }

        /** Gives the search a turn of this length. The search then pauses until its next turn. */
        void turn(double seconds) {
            paused = false;
            turnEndsNanos =
                    seconds >= secondsLeft()
                            ? Long.MAX_VALUE
                            : elapsedNanos() + (long) (seconds * 1e9);
        }

        /** Returns whether the search may continue. */
        private boolean open() {
            return !spent && !cancelled && !paused && !full;
        }

        /** Ends the search for good because it needs too much memory. */
        void fill() {
            full = true;
        }

        /** Returns whether the search ended for good because it needs too much memory. */
        boolean full() {
            return full;
        }

        /** Sets how many operations this search has checked so far, for the progress report. */
        void at(long operations) {
            position = operations;
        }

        /**
         * Counts a step and throws {@link Spent} if the search must stop. Used in loops that have
         * no partial result.
         */
        void check() {
            if (!step()) {
                throw new Spent();
            }
        }

        /** Counts an elementary step. Returns false if the search must stop. */
        boolean step() {
            if (++steps >= STEPS_BETWEEN_LOOKS) {
                steps = 0;
                return lookNow();
            }
            return open();
        }

        /** Counts a step that takes as long as {@code count} elementary ones. */
        void steps(int count) {
            steps += count - 1;
            step();
        }

        /** Tells this gauge's search to stop. Any thread may call this method. */
        void cancel() {
            cancelled = true;
        }

        /**
         * Reads the clock now, for loops whose steps are long. Returns false if the search must
         * stop.
         */
        boolean lookNow() {
            paused |= look(position) > turnEndsNanos;
            return open();
        }

        /** Reports how much memory this search holds now. Returns false if it must stop. */
        boolean holds(long bytes) {
            boolean fits = bears(heldBytes.addAndGet(bytes - reportedBytes));
            reportedBytes = bytes;
            if (racing) {
                full |= !fits || bytes > askedBytes / 2;
            } else if (!fits) {
                spend("memory");
            }
            return open();
        }

        /** Returns whether the search could hold {@code more} additional bytes. */
        boolean allows(long more) {
            return bears(heldBytes.get() + more);
        }
    }
}
