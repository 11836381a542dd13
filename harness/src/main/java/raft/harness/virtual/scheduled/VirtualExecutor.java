package raft.harness.virtual.scheduled;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Timeline;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** Threads of a {@link VirtualTimeline} that take tasks in their order. */
final class VirtualExecutor extends AbstractExecutorService {
    private final VirtualTimeline timeline;
    private final String name;
    private final int threadsMax;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private int threadCount;
    private int busyCount;
    private volatile boolean isShutdown;

    VirtualExecutor(VirtualTimeline timeline, String name, int threadsMax) {
        this.timeline = timeline;
        this.name = name;
        this.threadsMax = threadsMax;
    }

    @Override
    public void execute(Runnable task) {
        if (isShutdown) {
            throw new RejectedExecutionException(name + " has ended");
        }
        tasks.add(task);
        keepOneFree();
    }

    private void keepOneFree() {
        if (!tasks.isEmpty() && busyCount == threadCount && threadCount < threadsMax) {
            threadCount++;
            timeline.startThread(name, this::work);
        }
    }

    private void work() {
        threads.add(Thread.currentThread());
        for (Runnable task = take(); task != null; task = take()) {
            busyCount++;
            keepOneFree();
            var _ = Thread.interrupted(); // It was meant for an earlier task.
            task.run();
            busyCount--;
        }
        threadCount--;
    }

    private @Nullable Runnable take() {
        timeline.joinCondition(() -> isShutdown || !tasks.isEmpty(), Timeline.FOREVER);
        return tasks.poll();
    }

    @Override
    public void shutdown() {
        isShutdown = true;
    }

    @Override
    public List<Runnable> shutdownNow() {
        shutdown();
        List<Runnable> dropped = List.copyOf(tasks);
        tasks.clear();
        threads.forEach(Thread::interrupt);
        return dropped;
    }

    @Override
    public boolean isShutdown() {
        return isShutdown;
    }

    @Override
    public boolean isTerminated() {
        return timeline.hasEnded() || (isShutdown && threadCount == 0);
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return isTerminated() || timeline.awaitCondition(this::isTerminated, unit.toNanos(timeout));
    }
}
