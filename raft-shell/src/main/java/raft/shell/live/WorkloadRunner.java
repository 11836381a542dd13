package raft.shell.live;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.Invocation;
import raft.harness.explain.query.ClientNames;
import raft.harness.workload.Workload;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * Runs one {@link Background} workload at a time. Any thread may call {@link #tally}; the rest is
 * for the {@link OwnerThread}.
 */
final class WorkloadRunner {
    private final long firstProcess;
    private int count;
    private @Nullable Background running;

    /** The workload that was stopped last. It may still have pending operations. */
    private @Nullable Background ending;

    private volatile @Nullable Tally tally;

    /**
     * @param firstProcess the first process number of the {@link TypedClients}; workloads follow
     */
    WorkloadRunner(long firstProcess) {
        this.firstProcess = firstProcess;
    }

    @Nullable Tally tally() {
        return tally;
    }

    boolean isRunning() {
        return running != null;
    }

    void start(Workload workload, int concurrency, Duration timeout, long nowNanos) {
        count++;
        String prefix = workload.name() + (count == 1 ? "" : count) + "/";
        running =
                new Background(
                        workload,
                        concurrency,
                        prefix,
                        firstProcess + count * ClientNames.WORKLOAD_DISTANCE,
                        nowNanos,
                        timeout.toNanos());
        tally = running.tally();
    }

    /** Returns how long the pending operations may still take. */
    Duration stop() {
        ending = running;
        running = null;
        return Duration.ofNanos(ending == null ? 0 : ending.timeoutNanos);
    }

    /** Forgets the workloads and their pending operations. */
    void forget() {
        running = null;
        ending = null;
    }

    /** Starts the operations that are due. Returns the time of the next one. */
    long startDue(long nowNanos, Cluster cluster, Consumer<Invocation> invoke) {
        Background current = running;
        while (current != null) {
            switch (current.next(nowNanos, cluster.nodes())) {
                case Background.Wish.Do(Invocation invocation) -> {
                    invoke.accept(invocation);
                    tally = current.tally();
                }
                case Background.Wish.Wait(long untilNanos) -> {
                    return untilNanos;
                }
            }
        }
        return Long.MAX_VALUE;
    }

    void ended(HistoryEvent event) {
        Background current = running != null ? running : ending;
        if (current != null && current.owns(event.process())) {
            current.ended(event);
            tally = current.tally();
        }
    }
}
