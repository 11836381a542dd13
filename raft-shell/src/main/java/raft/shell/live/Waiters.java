package raft.shell.live;

import raft.harness.cluster.NodeStatus;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * The commands that wait until the status of the nodes fulfils a condition. Only the {@link
 * OwnerThread} may use this class.
 */
final class Waiters {
    private record Waiter(
            Predicate<List<NodeStatus>> holds,
            long deadlineNanos,
            CompletableFuture<Boolean> answer) {}

    private final List<Waiter> waiters = new ArrayList<>();

    void add(
            Predicate<List<NodeStatus>> holds,
            long deadlineNanos,
            CompletableFuture<Boolean> answer) {
        waiters.add(new Waiter(holds, deadlineNanos, answer));
    }

    boolean isAwaited() {
        return !waiters.isEmpty();
    }

    /** Returns the earliest deadline, or Long.MAX_VALUE. */
    long deadlineNanos() {
        return waiters.stream().mapToLong(Waiter::deadlineNanos).min().orElse(Long.MAX_VALUE);
    }

    /**
     * Answers each command whose condition holds, or whose deadline is {@code nanos} or earlier.
     */
    void settle(List<NodeStatus> statuses, long nanos) {
        waiters.removeIf(waiter -> {
            boolean held = waiter.holds.test(statuses);
            boolean isSettled = held || nanos >= waiter.deadlineNanos;
            if (isSettled) {
                waiter.answer.complete(held);
            }
            return isSettled;
        });
    }

    void failAwaited(RuntimeException problem) {
        waiters.forEach(waiter -> waiter.answer.completeExceptionally(problem));
        waiters.clear();
    }
}
