package raft.harness.search;

import raft.harness.cluster.ExecutionMode;
import raft.harness.explain.report.Results;
import raft.harness.faults.GoalCounts;
import raft.harness.faults.Promise;
import raft.harness.judge.CoverageTotals;
import raft.harness.judge.FaultTotals;
import raft.harness.plan.coverage.Coverage;
import raft.harness.plan.episodes.EpisodeSelector;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Sums up the clusters of a search. Replays of findings do not count. */
public final class SearchStatistics {
    /**
     * What one cluster has played.
     *
     * @param isExtra whether it is a tiny one, which the user has not asked for
     * @param beganNanos when its first storm began, by {@link System#nanoTime}
     * @param recoveredCount how many episodes ended with a cluster that took writes
     */
    public record ClusterWork(
            boolean isExtra,
            long beganNanos,
            int stormCount,
            int episodeCount,
            int recoveredCount) {}

    public final Coverage coverage = new Coverage();
    private final EpisodeSelector agenda;
    private final long startNanos = System.nanoTime();
    private final Set<Integer> sizes = new TreeSet<>();
    private CoverageTotals messages = CoverageTotals.NONE;
    private RunResult.Cost cost = RunResult.Cost.NONE;
    private FaultTotals provenFaults = FaultTotals.NONE;
    private FaultTotals virtualFaults = FaultTotals.NONE;
    private ExecutionMode mode = ExecutionMode.REAL;
    private long clusterCount;
    private long stormCount;
    private long episodeCount;
    private long virtualEpisodeCount;
    private long leaderCount;

    private boolean hasCompleteStorm;
    private boolean sawLeader;
    private double nodeSeconds;
    private double firstStormSeconds = Double.MAX_VALUE;

    public SearchStatistics(EpisodeSelector agenda) {
        this.agenda = agenda;
    }

    /** See {@link EpisodeSelector#lacksSnapshots}. */
    public boolean lacksSnapshots() {
        return agenda.lacksSnapshots();
    }

    /** Takes a run without a storm. */
    public void addTrial(RunResult run) {
        add(run, true);
    }

    /** Takes the episode that a trial has played. */
    public void addTrialEpisode(ExecutionMode played) {
        episodeCount++;
        virtualEpisodeCount += played.repeatsExactly() ? 1 : 0;
    }

    private void add(RunResult run, boolean isAuxiliary) {
        Results results = run.results();
        mode = run.mode().usesScheduler() ? run.mode() : mode;
        cost = cost.plus(run.cost());
        addFaults(run);
        messages =
                messages.plus(
                        results.faults().isEmpty() || isAuxiliary
                                ? CoverageTotals.ofAuxiliary(results.messages())
                                : CoverageTotals.of(results.messages()));
        // The cuts that measure the timers can already show a bug.
        coverage.goals().addAll(GoalCounts.of(results.situations()));
    }

    public void add(ClusterWork work, RunResult run) {
        Results results = run.results();
        add(run, work.isExtra());
        if (work.episodeCount() == 0) {
            return;
        }
        clusterCount++;
        stormCount += work.stormCount();
        episodeCount += work.episodeCount();
        virtualEpisodeCount += run.mode().repeatsExactly() ? work.episodeCount() : 0;
        nodeSeconds += results.seconds();
        firstStormSeconds = Math.min(firstStormSeconds, (work.beganNanos() - startNanos) / 1e9);
        sizes.add(run.scenario().options().nodeCount());

        sawLeader |= !results.leaders().isEmpty();
        if (run.isChecked() && !work.isExtra()) {
            leaderCount += Math.max(0, results.leaders().size() - 1);
            hasCompleteStorm |=
                    run.isComplete()
                            || work.stormCount() > 1
                            || (work.recoveredCount() > 0
                                    && run.waived().contains(Promise.PROGRESS));
        }
    }

    private void addFaults(RunResult run) {
        FaultTotals own = run.results().provenFaults();
        provenFaults = provenFaults.plus(own);
        virtualFaults = run.mode().usesScheduler() ? virtualFaults.plus(own) : virtualFaults;
    }

    /** Returns the true time since the search began. */
    public double seconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    public CoverageTotals messages() {
        return messages;
    }

    FaultTotals provenFaults() {
        return provenFaults;
    }

    /** Returns those proven faults that only a simulation has had. */
    public FaultTotals virtualFaults() {
        return virtualFaults;
    }

    /** Returns the mode that reaches more situations, if the search has used both. */
    public ExecutionMode mode() {
        return mode;
    }

    public boolean hasVirtualEpisode() {
        return virtualEpisodeCount > 0;
    }

    public boolean hasRealEpisode() {
        return episodeCount > virtualEpisodeCount;
    }

    public boolean hasCompleteStorm() {
        return hasCompleteStorm;
    }

    public long clusterCount() {
        return clusterCount;
    }

    public long stormCount() {
        return stormCount;
    }

    /** Returns the changes of leader in the runs whose history was checked. */
    public long leaderCount() {
        return leaderCount;
    }

    public boolean sawLeader() {
        return sawLeader;
    }

    public double nodeSeconds() {
        return nodeSeconds;
    }

    /** Returns the fields that campaign.json has only in real time. */
    public Map<String, Object> figures() {
        Map<String, Object> figures = new TreeMap<>();
        figures.put("leaderChanges", leaderCount);

        figures.put("constellations", coverage.constellationCount());
        figures.put("clusters", clusterCount);
        figures.put("episodesInVirtualTime", virtualEpisodeCount);
        figures.put("sizes", sizes);
        figures.put("episodes", episodeCount);

        figures.put("secondsToFirstStorm", stormCount == 0 ? -1 : firstStormSeconds);
        figures.put("clusterSeconds", cost.seconds());
        figures.put("startSeconds", cost.startSeconds());
        figures.put("restartSeconds", cost.restartSeconds());
        return figures;
    }
}
