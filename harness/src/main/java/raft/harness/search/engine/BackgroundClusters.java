package raft.harness.search.engine;

import raft.harness.search.RunPool;
import raft.harness.search.triage.Triage;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Keeps a search going on half of the machine, while its {@link Triage} replays a finding on the
 * rest. The budget then runs at half speed. It stands still while no cluster runs.
 */
final class BackgroundClusters implements RunPool.Background, Triage.Room {

    private final ClusterStartPolicy.Clusters clusters;
    private final Supplier<ClusterStartPolicy> policy;
    private final int replayWidth;
    private final SearchBudget budget;
    private final BooleanSupplier mayGoOn;
    private long lookedNanos = System.nanoTime();

    /**
     * @param policy returns the one for new clusters
     * @param replayWidth how many replays could run on the whole machine
     * @param mayGoOn whether new clusters may start
     */
    BackgroundClusters(
            ClusterStartPolicy.Clusters clusters,
            Supplier<ClusterStartPolicy> policy,
            int replayWidth,
            SearchBudget budget,
            BooleanSupplier mayGoOn) {
        this.clusters = clusters;
        this.policy = policy;
        this.replayWidth = replayWidth;
        this.budget = budget;
        this.mayGoOn = mayGoOn;
    }

    @Override
    public boolean owns(RunPool.Job job) {
        return clusters.running().contains(job);
    }

    @Override
    public void advance() {
        postponeBudget();
        boolean hasRoom = clusters.running().size() < Math.max(1, policy.get().replayWidth() / 2);
        if (clusters.budget().hasPassed() || (hasRoom && mayGoOn.getAsBoolean())) {
            policy.get().adjust(clusters);
        }
    }

    /** Gives the search the time back that the replays have taken since the last call. */
    void postponeBudget() {
        long now = System.nanoTime();
        budget.postpone(
                Duration.ofNanos((now - lookedNanos) / (clusters.running().isEmpty() ? 1 : 2)));
        lookedNanos = now;
    }

    @Override
    public int width() {
        return Math.max(1, replayWidth - clusters.running().size());
    }

    @Override
    public Duration stretched(Duration time) {
        double sharedSeconds = mayGoOn.getAsBoolean() ? clusters.budget().secondsLeft() : 0;
        return time.plusSeconds(Math.clamp((long) sharedSeconds, 0, time.toSeconds()));
    }
}
