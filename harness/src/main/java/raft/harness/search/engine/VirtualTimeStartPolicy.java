package raft.harness.search.engine;

import org.jspecify.annotations.Nullable;

import raft.harness.search.RunPool;
import raft.harness.search.SearchOptions;
import raft.harness.search.warm.ProcessRunPool;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Keeps one cluster running for each processor. In virtual time, clusters cannot disturb each
 * other.
 */
final class VirtualTimeStartPolicy implements ClusterStartPolicy {

    private final SearchOptions options;
    private final ProcessRunPool pool;
    private final ClusterShapeRotation rota;
    private final List<RunPool.Job> started = new ArrayList<>();
    private boolean hasHadTrial;

    VirtualTimeStartPolicy(SearchOptions options, ProcessRunPool pool, ClusterShapeRotation rota) {
        this.options = options;
        this.pool = pool;
        this.rota = rota;
    }

    @Override
    public void adjust(Clusters clusters) {
        // Without a trial of virtual time, the first cluster must measure the timers for all.
        int width =
                options.repeatsIn(pool.mode()) || (!hasHadTrial && !clusters.hasStorm())
                        ? 1
                        : options.virtualWidth();
        if (clusters.budget().hasPassed() && pool.startSeconds() > 0) {
            clusters.running().forEach(job -> job.handle.finish());
        } else if (clusters.mayStart() && clusters.running().size() < width) {
            double startSeconds = options.repeatsIn(pool.mode()) ? 0 : pool.startSeconds();
            ClusterShapeRotation.Shape tiny =
                    clusters.hasStorm()
                            ? rota.nextTinyInstead(clusters.seconds(), startSeconds)
                            : null;
            started.retainAll(clusters.running());
            started.add(clusters.start(tiny == null ? rota.next(pool.startSeconds() > 0) : tiny));
        }
    }

    /**
     * Takes the end of a trial, which has measured the timers.
     *
     * @param continued its cluster, if that goes on
     */
    void afterTrial(RunPool.@Nullable Job continued) {
        hasHadTrial = true;
        Stream.ofNullable(continued).forEach(started::add);
    }

    /** Tells its clusters to finish, because the search leaves virtual time. */
    void finishAll() {
        started.forEach(job -> job.handle.finish());
    }

    @Override
    public int startsPerCluster(List<RunPool.Job> running) {
        return 1;
    }

    @Override
    public int replayWidth() {
        return options.virtualWidth();
    }

    @Override
    public boolean playsPastViolations() {
        return true;
    }

    @Override
    public String startWords() {
        return "starting the nodes";
    }
}
