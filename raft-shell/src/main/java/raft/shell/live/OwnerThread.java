package raft.shell.live;

import com.google.common.util.concurrent.Uninterruptibles;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The only thread that may use a cluster. Other threads send it their requests. */
final class OwnerThread {
    private final LinkedBlockingQueue<Runnable> todo = new LinkedBlockingQueue<>();
    private final Thread thread;
    private volatile boolean ended;

    /** What the thread does besides the requests. */
    interface Job {
        /** Runs whenever no request waits. It must return soon. */
        void turn() throws InterruptedException;

        /** Reports the exception that ends the thread. */
        void failed(RuntimeException problem);

        /** Runs when the thread ends. It must fail all open requests with this answer. */
        void end(RuntimeException answer);
    }

    OwnerThread(Job job) {
        thread = Thread.ofPlatform().daemon().name("cluster").unstarted(() -> work(job));
    }

    void start() {
        thread.start();
    }

    /** Runs {@code work} in the owner thread and returns its result. */
    <T> T ask(Supplier<T> work) throws InterruptedException {
        return await(answer -> {
            try {
                answer.complete(work.get());
            } catch (RuntimeException e) {
                answer.completeExceptionally(e);
            }
        });
    }

    /** Runs {@code begin} in the owner thread, and waits for the answer, which may come later. */
    <T> T await(Consumer<CompletableFuture<T>> begin) throws InterruptedException {
        if (ended) {
            throw down();
        }
        CompletableFuture<T> answer = new CompletableFuture<>();
        post(() -> begin.accept(answer));
        return result(answer);
    }

    /** Runs {@code work} in the owner thread, and does not wait. */
    void post(Runnable work) {
        todo.add(work);
    }

    static <T> T result(CompletableFuture<T> answer) throws InterruptedException {
        try {
            return answer.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException known) {
                throw known;
            }
            throw new IllegalStateException(e.getCause());
        }
    }

    /** Lets the owner thread sleep, unless a request arrives in that time. */
    void idle(long nanos) throws InterruptedException {
        Runnable next = todo.poll(nanos, TimeUnit.NANOSECONDS);
        if (next != null) {
            next.run();
        }
    }

    private void work(Job job) {
        try {
            while (!ended) {
                Runnable next = todo.poll();
                if (next == null) {
                    job.turn();
                } else {
                    next.run();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            job.failed(e);
        } finally {
            ended = true;
            job.end(down());
            for (Runnable late = todo.poll(); late != null; late = todo.poll()) {
                late.run();
            }
        }
    }

    private static UsageException down() {
        return new UsageException("the cluster is down");
    }

    /** Returns whether the thread has ended, so that the caller may use the cluster. */
    boolean stop() {
        ended = true;
        Uninterruptibles.joinUninterruptibly(thread, Duration.ofSeconds(5));
        return !thread.isAlive();
    }
}
