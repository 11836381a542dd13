package raft.harness.search.triage;

import raft.harness.judge.FindingSignature;
import raft.harness.plan.FailureRate;
import raft.harness.search.Deadline;
import raft.harness.search.EpisodeScript;
import raft.harness.search.RunPool;
import raft.harness.search.RunResult;
import raft.harness.search.SearchListener;
import raft.harness.search.warm.ProcessRunPool;
import raft.harness.search.warm.ScenarioRunner;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.IntSupplier;

/** Measures how often a finding shows, by playing its faults with one seed after another. */
final class FailureRateSampler {
    static final int USUAL_COUNT = 50;

    private final ProcessRunPool pool;
    private final SearchListener listener;
    private final FindingSignature finding;
    private final List<RunResult> failed = new ArrayList<>();
    private final List<RunResult> passed = new ArrayList<>();

    FailureRateSampler(ProcessRunPool pool, FindingSignature finding, SearchListener listener) {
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
            EpisodeScript episodeScript,
            ScenarioRunner.Conditions conditions,
            IntSupplier width,
            IntPredicate goesOn,
            Deadline end)
            throws IOException, InterruptedException {
        List<RunPool.Job> jobs = new ArrayList<>();
        int startedCount = 0;
        do {
            while (jobs.size() < width.getAsInt() && goesOn.test(startedCount)) {
                jobs.add(
                        pool.play(
                                episodeScript.withLaterSeed(
                                        EpisodeScript.FIRST_COUNTED_SEED + startedCount++),
                                conditions,
                                this::ended));
            }
            listener.progress(
                    "other seeds",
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
        } else if (run.hasTested(finding)) {
            passed.add(run);
        }
    }

    List<RunResult> failed() {
        return failed;
    }

    FailureRate rate() {
        return new FailureRate(failed.size(), runCount());
    }

    int runCount() {
        return failed.size() + passed.size();
    }
}
