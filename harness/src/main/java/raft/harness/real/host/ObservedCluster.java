package raft.harness.real.host;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Cluster;
import raft.harness.cluster.ClusterKind;
import raft.harness.cluster.ClusterTraits;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Inspection;
import raft.harness.cluster.LogWindow;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.ScaledClock;
import raft.harness.cluster.Timeline;
import raft.harness.cluster.Transition;

import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * A cluster of real nodes, of this or another process. It observes the nodes and queues all results
 * for {@link #poll}.
 */
public abstract class ObservedCluster implements Cluster, Inspection {
    /** A node that has not answered after this time counts as unreachable. */
    static final long OBSERVE_MILLIS = 800;

    private final ScaledClock clock;
    private final long originNanos;
    private final Inspection statuses;
    private final BlockingQueue<Completion> completions = new LinkedBlockingQueue<>();

    protected ObservedCluster(Inspection statuses) {
        this(statuses, ScaledClock.TRUE);
    }

    protected ObservedCluster(Inspection statuses, ScaledClock clock) {
        this.statuses = statuses;
        this.clock = clock;
        this.originNanos = clock.nanoTime();
    }

    @Override
    public int speed() {
        return clock.speed();
    }

    @Override
    public long utcMillis() {
        return clock.utcMillis();
    }

    /** Returns whether {@link #poll} has nothing to report. */
    protected final boolean isQuiet() {
        return completions.isEmpty();
    }

    /** See {@link ClusterTraits#kind}. */
    public abstract ClusterKind kind();

    @Override
    public ClusterTraits traits() {
        return ClusterTraits.of(kind(), ClusterTraits.Flag.STARTS_SLOWLY);
    }

    @Override
    public long nowNanos() {
        return clock.nanoTime() - originNanos;
    }

    /** Reports the result of an operation, fault or observation. Any thread may call it. */
    protected final void complete(Completion completion) {
        completions.add(completion);
    }

    @Override
    public @Nullable Completion poll(long deadlineNanos) throws InterruptedException {
        return clock.timeline()
                .poll(completions, clock.trueNanos(Math.max(0, deadlineNanos - nowNanos())));
    }

    @Override
    public void observe() {
        var reported =
                statuses.statuses(OBSERVE_MILLIS)
                        .thenAccept(seen -> complete(new Completion.Observation(seen)));
        assert reported != null;
    }

    @Override
    public CompletableFuture<List<NodeStatus>> statuses(long timeoutMillis) {
        return statuses.statuses(timeoutMillis);
    }

    @Override
    public CompletableFuture<List<LogWindow>> logs(long fromIndex, int count, long timeoutMillis) {
        return statuses.logs(fromIndex, count, timeoutMillis);
    }

    @Override
    public CompletableFuture<List<Transition>> transitions(
            Map<String, Transition> after, long timeoutMillis) {
        return statuses.transitions(after, timeoutMillis);
    }

    @Override
    public Timeline timeline() {
        return clock.timeline();
    }

    @Override
    public boolean isSampled() {
        return statuses.isSampled();
    }
}
