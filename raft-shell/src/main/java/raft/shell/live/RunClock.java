package raft.shell.live;

import raft.harness.cluster.Transition;
import raft.harness.explain.report.SavedRun;

import java.nio.file.Path;
import java.util.OptionalLong;

/** Puts the time of a real node's {@link Transition} on the clock of the history. Thread-safe. */
final class RunClock {
    private final Path runFolder;
    private final long estimateMillis;
    private OptionalLong beginMillis = OptionalLong.empty();

    /**
     * @param estimateMillis counts as the run's beginning as long as its files name none
     */
    RunClock(Path runFolder, long estimateMillis) {
        this.runFolder = runFolder;
        this.estimateMillis = estimateMillis;
    }

    /** Returns 0 for a change from before the run began. */
    synchronized long nanos(long utcMillis) {
        if (beginMillis.isEmpty()) {
            beginMillis = new SavedRun(runFolder).beginMillis();
        }
        return Math.max(0, utcMillis - beginMillis.orElse(estimateMillis)) * 1_000_000;
    }
}
