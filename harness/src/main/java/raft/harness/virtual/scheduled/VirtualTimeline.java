package raft.harness.virtual.scheduled;

import com.google.common.math.LongMath;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Timeline;
import raft.harness.cluster.VirtualTimeException;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.LongUnaryOperator;

/**
 * Lets the lab's threads take turns in a fixed order. A thread that waits hands the turn to the
 * first one that can go on. If none can, it lets the time pass.
 *
 * <p>One thread from outside takes part too: the one that uses the cluster. Only the thread that
 * has the turn may call a method, except {@link #end}.
 */
final class VirtualTimeline implements Timeline {
    /** What the wall clocks show at the start, since 1970. */
    final long startNanos;

    private record Alarm(long dueNanos, long number, Runnable task) {}

    /** What a thread waits for. */
    private static final class Waiter {
        final Semaphore turn = new Semaphore(0);
        BooleanSupplier condition = () -> true;
        long dueNanos;
        boolean isInterruptible;
        volatile boolean isInterrupted;

        boolean canGoOn(long nowNanos) {
            return dueNanos <= nowNanos
                    || (isInterruptible && isInterrupted)
                    || condition.getAsBoolean();
        }
    }

    private final class TurnThread extends Thread {
        final Waiter waiter = new Waiter();
        private final Runnable work;

        TurnThread(String name, Runnable work) {
            super(name);
            this.work = work;
        }

        @Override
        public void run() {
            try {
                awaitTurn(waiter);
                work.run();
                waiters.remove(waiter);
                next().turn.release();
            } catch (RuntimeException | Error e) {
                fail(e);
            }
        }

        /** A real interrupt would take effect at an unknown moment. */
        @Override
        public void interrupt() {
            if (equals(currentThread())) {
                super.interrupt();
            } else {
                waiter.isInterrupted = true;
            }
        }
    }

    private final LongUnaryOperator advance;
    private final SplittableRandom random;
    private final Waiter outsider = new Waiter();

    /** The outsider is last, so it finds all that has happened at the same instant. */
    private final List<Waiter> waiters = new CopyOnWriteArrayList<>(List.of(outsider));

    private final Queue<Alarm> alarms =
            new PriorityQueue<>(
                    Comparator.comparingLong(Alarm::dueNanos).thenComparingLong(Alarm::number));
    private final AtomicReference<@Nullable VirtualTimeException> ending = new AtomicReference<>();
    private long alarmCount;
    private volatile long nowNanos;

    /**
     * @param advance runs the programs until a time or an event, and returns the new time
     */
    VirtualTimeline(long seed, Instant start, LongUnaryOperator advance) {
        this.startNanos = TimeUnit.SECONDS.toNanos(start.getEpochSecond());
        this.random = new SplittableRandom(seed);
        this.advance = advance;
    }

    // ---- Turns

    private long later(long nanos) {
        return LongMath.saturatedAdd(nowNanos, Math.max(0, nanos));
    }

    private Waiter next() {
        while (true) {
            requireRunning();
            while (!alarms.isEmpty() && alarms.element().dueNanos <= nowNanos) {
                alarms.remove().task.run();
            }
            long dueNanos = alarms.isEmpty() ? FOREVER : alarms.element().dueNanos;
            for (Waiter waiter : waiters) {
                if (waiter.canGoOn(nowNanos)) {
                    return waiter;
                }
                dueNanos = Math.min(dueNanos, waiter.dueNanos);
            }
            nowNanos = advance.applyAsLong(dueNanos);
        }
    }

    private void awaitTurn(Waiter own) {
        requireRunning();
        own.turn.acquireUninterruptibly();
        requireRunning();
        if (own.isInterrupted) {
            own.isInterrupted = false;
            Thread.currentThread().interrupt();
        }
    }

    private void handOver(BooleanSupplier condition, long nanos, boolean isInterruptible) {
        Waiter own = Thread.currentThread() instanceof TurnThread thread ? thread.waiter : outsider;
        own.condition = condition;
        own.dueNanos = later(nanos);
        own.isInterruptible = isInterruptible;
        // This thread may now write files for others, which an interrupt would close.
        own.isInterrupted |= Thread.interrupted();
        try {
            next().turn.release();
        } catch (RuntimeException e) {
            fail(e);
        }
        awaitTurn(own);
    }

    /** Returns whether the condition holds in time. It must be cheap, and change nothing. */
    boolean awaitCondition(BooleanSupplier condition, long nanos) throws InterruptedException {
        requireRunning();
        if (!condition.getAsBoolean()) {
            handOver(condition, nanos, true);
        }
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        return condition.getAsBoolean();
    }

    /** Like {@link #awaitCondition}, but an interrupt stays set. */
    boolean joinCondition(BooleanSupplier condition, long nanos) {
        requireRunning();
        if (!condition.getAsBoolean()) {
            handOver(condition, nanos, false);
        }
        return condition.getAsBoolean();
    }

    // ---- The end

    private void fail(Throwable cause) {
        end(
                cause instanceof VirtualTimeException known
                        ? known
                        : new VirtualTimeException("the harness failed: " + cause, cause));
    }

    /** From now on, each wait throws the first such reason. */
    void end(VirtualTimeException reason) {
        if (ending.compareAndSet(null, reason)) {
            waiters.forEach(waiter -> waiter.turn.release());
        }
    }

    boolean hasEnded() {
        return ending.get() != null;
    }

    private void requireRunning() {
        VirtualTimeException reason = ending.get();
        if (reason != null) {
            throw new VirtualTimeException(String.valueOf(reason.getMessage()), reason);
        }
    }

    // ---- Timeline

    @Override
    public long nanoTime() {
        return nowNanos;
    }

    @Override
    public long utcNanos() {
        return startNanos + nowNanos;
    }

    @Override
    public SplittableRandom newRandom() {
        return random.split();
    }

    @Override
    public void startThread(String name, Runnable work) {
        if (!hasEnded()) {
            TurnThread thread = new TurnThread(name, work);
            waiters.add(waiters.size() - 1, thread.waiter);
            thread.setDaemon(true);
            thread.start();
        }
    }

    @Override
    public ExecutorService newThreads(String name) {
        return new VirtualExecutor(this, name, Integer.MAX_VALUE);
    }

    @Override
    public ExecutorService newSingleThread(String name) {
        return new VirtualExecutor(this, name, 1);
    }

    private void schedule(long nanos, Runnable task) {
        if (!hasEnded()) {
            alarms.add(new Alarm(later(nanos), alarmCount++, task));
        }
    }

    @Override
    public Timer newTimer(String name) {
        return new Timer() {
            private volatile boolean isClosed;

            @Override
            public void after(long nanos, Runnable task) {
                schedule(
                        nanos,
                        () -> {
                            if (!isClosed) {
                                task.run();
                            }
                        });
            }

            @Override
            public void close() {
                isClosed = true;
            }
        };
    }

    @Override
    public void sleep(long millis) throws InterruptedException {
        awaitCondition(() -> false, millis * 1_000_000);
    }

    @Override
    public boolean await(Future<?> future, long nanos) throws InterruptedException {
        return awaitCondition(future::isDone, nanos);
    }

    @Override
    public <T> @Nullable T poll(BlockingQueue<T> queue, long nanos) throws InterruptedException {
        awaitCondition(() -> !queue.isEmpty(), nanos);
        return queue.poll();
    }

    @Override
    public <T> T join(CompletableFuture<T> future) {
        joinCondition(future::isDone, FOREVER);
        return future.join();
    }

    @Override
    public <T> CompletableFuture<T> orElse(CompletableFuture<T> future, T value, long millis) {
        if (!future.isDone()) {
            schedule(millis * 1_000_000, () -> future.complete(value));
        }
        return future;
    }
}
