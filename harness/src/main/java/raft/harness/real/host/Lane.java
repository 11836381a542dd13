package raft.harness.real.host;

import raft.harness.cluster.Timeline;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * One thread that runs tasks one after another. Tasks in the same lane never overlap, so they need
 * no locks.
 */
final class Lane implements AutoCloseable {
    private final ExecutorService thread;

    Lane(String name, Timeline timeline) {
        this.thread = timeline.newSingleThread(name);
    }

    <T> CompletableFuture<T> submit(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, thread);
    }

    /**
     * Drops waiting tasks, interrupts the current one, and waits up to two seconds for it to end.
     */
    @Override
    public void close() {
        thread.shutdownNow();
        try {
            boolean ended = thread.awaitTermination(2, TimeUnit.SECONDS);
            assert ended || thread.isShutdown();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
