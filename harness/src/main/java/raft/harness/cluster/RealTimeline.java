package raft.harness.cluster;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The threads and clocks of this machine. */
final class RealTimeline implements Timeline {
    static final Timeline INSTANCE = new RealTimeline();

    private RealTimeline() {}

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long utcNanos() {
        Instant now = Instant.now();
        return now.getEpochSecond() * 1_000_000_000 + now.getNano();
    }

    @Override
    public SplittableRandom newRandom() {
        return new SplittableRandom();
    }

    /** The Docker client's socket calls would pin a virtual thread. */
    private static ThreadFactory named(String name) {
        return Thread.ofPlatform().name(name).daemon().factory();
    }

    @Override
    public void startThread(String name, Runnable work) {
        named(name).newThread(work).start();
    }

    @Override
    public ExecutorService newThreads(String name) {
        return Executors.newCachedThreadPool(named(name));
    }

    @Override
    public ExecutorService newSingleThread(String name) {
        return Executors.newSingleThreadExecutor(named(name));
    }

    @Override
    public Timer newTimer(String name) {
        ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(named(name));
        return new Timer() {
            @Override
            public void after(long nanos, Runnable task) {
                var _ = thread.schedule(task, nanos, TimeUnit.NANOSECONDS);
            }

            @Override
            public void close() {
                thread.shutdownNow();
            }
        };
    }

    @Override
    public void sleep(long millis) throws InterruptedException {
        Thread.sleep(millis);
    }

    @Override
    public boolean await(Future<?> future, long nanos) throws InterruptedException {
        try {
            future.get(nanos, TimeUnit.NANOSECONDS);
            return true;
        } catch (ExecutionException | CancellationException | TimeoutException e) {
            return future.isDone();
        }
    }

    @Override
    public <T> @Nullable T poll(BlockingQueue<T> queue, long nanos) throws InterruptedException {
        return queue.poll(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public <T> T join(CompletableFuture<T> future) {
        return future.join();
    }

    @Override
    public <T> CompletableFuture<T> orElse(CompletableFuture<T> future, T value, long millis) {
        return future.completeOnTimeout(value, millis, TimeUnit.MILLISECONDS);
    }
}
