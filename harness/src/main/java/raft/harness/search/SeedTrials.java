package raft.harness.search;

import raft.harness.judge.FindingSignature;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/** Plays the same episodes with one seed after another, and counts how often a finding shows. */
final class SeedTrials {
    static final int USUAL_COUNT = 50;

    /** If a bug that is still there passes more often than this, the passes show no fix. */
    private static final double CHANCE_MAX = 0.05;

    /** The seeds of shrinking are lower, so the count is not biased by its choice. */
    private static final long FIRST_DIFFERENCE = 10_000;

    private final ClusterPool pool;
    private final SearchListener listener;
    private final FindingSignature finding;
    private final List<RunResult> failed = new ArrayList<>();
    private final List<RunResult> passed = new ArrayList<>();

    /** The runs that say nothing about the finding. */
    private final List<RunResult> others = new ArrayList<>();

    SeedTrials(ClusterPool pool, FindingSignature finding, SearchListener listener) {
        this.pool = pool;
        this.finding = finding;
        this.listener = listener;
    }

    /**
     * A run that has begun comes to its end, because failures may take longer than passes.
     *
     * @param goesOn whether to start another run, if so many have started
     */
    void play(
            Playback playback,
            Runner.Conditions conditions,
            int width,
            IntPredicate goesOn,
            Deadline end)
            throws IOException, InterruptedException {
        List<RunPool.Job> jobs = new ArrayList<>();
        int startedCount = 0;
        do {
            while (jobs.size() < width && goesOn.test(startedCount)) {
                jobs.add(
                        pool.play(
                                playback.withLaterSeed(FIRST_DIFFERENCE + startedCount++),
                                conditions,
                                this::ended));
            }
            listener.progress(
                    "other seeds: failed in %d of %d runs".formatted(failed.size(), runCount()));
            pool.poll();
            jobs.removeIf(job -> !pool.isRunning(job));
        } while ((!jobs.isEmpty() || goesOn.test(startedCount))
                && !end.hasPassed()
                && !listener.isStopped());
        pool.abortAll();
    }

    private void ended(RunResult run) {
        if (run.wasAborted()) {
            return;
        }
        if (finding.isAmong(run.results().signatures())) {
            failed.add(run);
        } else {
            (run.hasTested(finding) ? passed : others).add(run);
        }
    }

    List<RunResult> failed() {
        return failed;
    }

    List<RunResult> all() {
        return Stream.of(failed, passed, others).flatMap(List::stream).toList();
    }

    int runCount() {
        return failed.size() + passed.size();
    }

    /** Compares the runs of a changed program with those of the plan's search. */
    record Comparison(int failedBefore, int before, int failedNow, int now) {
        boolean showsFix() {
            // Fisher's exact test: the chance that all failures fall among the earlier runs.
            double chance = 1;
            for (int i = 0; i < failedBefore; i++) {
                chance *= (double) (before - i) / (before + now - i);
            }
            return failedNow == 0 && chance <= CHANCE_MAX;
        }

        String words() {
            String counts =
                    before == 0
                            ? "With other seeds, it failed in %d of %d runs now; the search has made no such count."
                                    .formatted(failedNow, now)
                            : "With other seeds, it failed in %d of %d runs before, and in %d of %d now."
                                    .formatted(failedBefore, before, failedNow, now);
            if (failedNow > 0 || showsFix()) {
                return counts;
            }
            return counts
                    + " That does not show a fix; "
                    + (failedBefore == 0 ? "search again." : "raise --budget for more runs.");
        }
    }
}
