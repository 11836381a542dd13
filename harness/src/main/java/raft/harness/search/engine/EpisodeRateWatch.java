package raft.harness.search.engine;

import org.jspecify.annotations.Nullable;

import raft.harness.search.RunHandle;
import raft.harness.search.RunPool;
import raft.harness.search.warm.ProcessTreeTimer;
import raft.harness.search.warm.ProcessorTimer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * Notices if the first episodes of a search in virtual time are so dear that it would play almost
 * none. It counts processor time, so a busy machine changes nothing.
 */
final class EpisodeRateWatch implements AutoCloseable {

    /** A trial's episode is one of them. */
    private static final int WATCHED_EPISODES = 3;

    private static final double SECONDS_MAX = 45;

    private final boolean hasContainers;
    private final TrialCpuCost cost = new TrialCpuCost();
    private @Nullable ProcessorTimer timer;

    EpisodeRateWatch(boolean hasContainers) {
        this.hasContainers = hasContainers;
    }

    /** Returns why real time should take over, or "". */
    String look(List<RunPool.Job> clusters, long begunCount) throws IOException {
        if (begunCount > WATCHED_EPISODES) {
            close();
            return "";
        }
        if (timer == null) {
            timer = new ProcessTreeTimer(hasContainers);
        }
        if (timer.isDue()) {
            cost.add(timer.lapSeconds(), position(clusters));
        }
        return objection(cost.playSeconds(), begunCount);
    }

    /**
     * @param seconds the processor time so far, without the starts of nodes
     */
    static String objection(double seconds, long begunCount) {
        return begunCount > WATCHED_EPISODES || seconds <= SECONDS_MAX
                ? ""
                : "virtual time finished fewer than %d fault sequences in %d s of CPU time"
                        .formatted(WATCHED_EPISODES, Math.round(seconds));
    }

    private static RunHandle.Position position(List<RunPool.Job> clusters) {
        List<RunHandle.Position> all = clusters.stream().map(job -> job.handle.position()).toList();
        return new RunHandle.Position(
                all.stream().mapToLong(RunHandle.Position::nanos).sum(),
                all.isEmpty() || all.stream().anyMatch(RunHandle.Position::startsNode));
    }

    /** The time until the next look does not count. */
    @Override
    public void close() {
        ProcessorTimer open = timer;
        timer = null;
        try {
            if (open != null) {
                open.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
