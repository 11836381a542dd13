package raft.harness.search.engine;

import org.jspecify.annotations.Nullable;

import raft.harness.search.RunHandle;
import raft.harness.search.RunPool;
import raft.harness.search.SearchListener;
import raft.harness.search.SearchOptions;
import raft.harness.search.warm.ProcessRunPool;

import java.util.List;
import java.util.stream.Collectors;

/**
 * Runs as many clusters in real time as the {@link ParallelismTuner} allows. A start takes most of
 * the processor, and would slow the other clusters down, so only one starts at a time.
 */
final class RealTimeStartPolicy implements ClusterStartPolicy {

    private final ProcessRunPool pool;
    private final ClusterShapeRotation rota;
    private final SearchListener listener;
    private final int widthMax;
    private final ParallelismTuner parallelism;

    private RunPool.@Nullable Job tiny;
    private double lookedSeconds;

    RealTimeStartPolicy(
            SearchOptions options,
            ProcessRunPool pool,
            ClusterShapeRotation rota,
            SearchListener listener) {
        this.pool = pool;
        this.rota = rota;
        this.listener = listener;
        this.widthMax =
                options.jobs() > 0
                        ? options.jobs()
                        : 2 * Runtime.getRuntime().availableProcessors();
        this.parallelism = new ParallelismTuner(widthMax);
    }

    @Override
    public void adjust(Clusters clusters) {
        List<RunHandle> active =
                clusters.running().stream()
                        .filter(job -> !job.equals(tiny))
                        .map(job -> job.handle)
                        .filter(one -> !one.isFinishing())
                        .toList();
        measure(active, clusters.seconds());
        // The first start may end with its own error, which says more than "out of time".
        // Nodes that start slowly also need long for their final reads.
        if (clusters.budget().secondsLeft() <= pool.startSeconds() / 3 && pool.startSeconds() > 0) {
            clusters.running().forEach(job -> job.handle.finish());
        } else if (active.size() > parallelism.width()) {
            active.getFirst().finish();
        } else if (clusters.mayStart() && !isStartBlocked(active)) {
            startIfRoom(clusters, active);
        }
    }

    private void measure(List<RunHandle> active, double now) {
        double load = listener.load();
        if (active.size() == parallelism.width() && !pool.isAnyStarting()) {
            parallelism.saw(
                    now - lookedSeconds,
                    active.stream().mapToInt(RunHandle::speed).sum(),
                    load,
                    pool.startSeconds());
        }
        lookedSeconds = now;
    }

    private boolean isStartBlocked(List<RunHandle> active) {
        // A confirmation starts at true speed, which may take long.
        return (pool.startsCheaply() || active.isEmpty())
                ? active.stream().anyMatch(RunHandle::isStarting)
                : pool.isAnyStarting();
    }

    private void startIfRoom(Clusters clusters, List<RunHandle> active) {
        boolean hasTiny = clusters.running().contains(tiny);
        // If starts are slow, a tiny cluster counts towards the limit.
        int taken = active.size() + (hasTiny && !active.isEmpty() && !pool.startsCheaply() ? 1 : 0);
        boolean hasRoom = taken < parallelism.width();
        boolean fitsTiny =
                widthMax > 1
                        && clusters.hasStorm()
                        && !active.isEmpty()
                        && !hasTiny
                        && (hasRoom
                                || pool.startsCheaply()
                                || (taken == 1 && !clusters.isConfirming()));
        ClusterShapeRotation.Shape shape = fitsTiny ? rota.nextTiny(clusters.seconds()) : null;
        if (shape != null) {
            tiny = clusters.start(shape);
        } else if (hasRoom) {
            var _ = clusters.start(rota.next(pool.startSeconds() > 0));
        }
    }

    @Override
    public int startsPerCluster(List<RunPool.Job> running) {
        return running.stream().allMatch(job -> job.equals(tiny))
                ? 1
                : EpisodeFeeder.STARTS_PER_LIFE;
    }

    @Override
    public int replayWidth() {
        return pool.startsCheaply() ? Math.min(widthMax, parallelism.width() + 2) : 1;
    }

    @Override
    public boolean playsPastViolations() {
        return false;
    }

    @Override
    public String startWords() {
        return pool.startSeconds() == 0 ? "starting the nodes" : "measuring the nodes' timers";
    }

    @Override
    public String clusterWords(List<RunPool.Job> running) {
        String speeds =
                running.stream()
                        .map(job -> job.handle.isStarting() ? "starting" : "×" + job.handle.speed())
                        .collect(Collectors.joining(" "));
        return speeds.isEmpty() ? "" : ", clusters: " + speeds;
    }

    @Override
    public void resumeAt(double seconds) {
        lookedSeconds = seconds;
    }
}
