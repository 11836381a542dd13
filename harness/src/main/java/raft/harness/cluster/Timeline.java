package raft.harness.cluster;

import org.jspecify.annotations.Nullable;

import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;

/**
 * The time in which the lab's own threads work for one cluster: real or virtual.
 *
 * <p>In virtual time, only one of these threads runs, and time passes only while all wait. So code
 * that serves both must take its threads, clocks and waits from here, and must hold no lock while
 * it waits.
 */
public interface Timeline {

    long FOREVER = Long.MAX_VALUE;

    /** Runs tasks later, one at a time. They must not wait. */
    interface Timer extends AutoCloseable {
        void after(long nanos, Runnable task);

        /** Drops the tasks that have not begun. */
        @Override
        void close();
    }

    static Timeline real() {
        return RealTimeline.INSTANCE;
    }

    /** Like {@link System#nanoTime}. */
    long nanoTime();

    /** Returns nanoseconds since 1970. */
    long utcNanos();

    /** In virtual time, the seed decides its numbers. */
    SplittableRandom newRandom();

    void startThread(String name, Runnable work);

    /** Returns threads that run each task at once. */
    ExecutorService newThreads(String name);

    /** Returns a thread that runs one task after another. */
    ExecutorService newSingleThread(String name);

    Timer newTimer(String name);

    void sleep(long millis) throws InterruptedException;

    /** Returns whether the future is done in time. */
    boolean await(Future<?> future, long nanos) throws InterruptedException;

    /** Like {@link BlockingQueue#poll(long, TimeUnit)}. */
    <T> @Nullable T poll(BlockingQueue<T> queue, long nanos) throws InterruptedException;

    /** Like {@link CompletableFuture#join}. */
    <T> T join(CompletableFuture<T> future);

    /** Like {@link CompletableFuture#completeOnTimeout}. */
    <T> CompletableFuture<T> orElse(CompletableFuture<T> future, T value, long millis);

    /** Like {@link #sleep}, but an interrupt stays set. */
    default void pause(long millis) {
        try {
            sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
