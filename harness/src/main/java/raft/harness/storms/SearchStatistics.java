package raft.harness.storms;

import raft.harness.faults.FaultKind;
import raft.harness.faults.Promise;
import raft.harness.judge.CoverageTotals;
import raft.harness.report.Results;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sums up the clusters of a search. Replays of findings do not count. */
public final class SearchStatistics {
    private final long startNanos = System.nanoTime();
    private final Set<Integer> sizes = new TreeSet<>();
    private final Set<FaultKind> kinds = EnumSet.noneOf(FaultKind.class);
    private CoverageTotals messages = CoverageTotals.NONE;
    private RunResult.Cost cost = RunResult.Cost.NONE;
    private long clusterCount;
    private long stormCount;
    private long episodeCount;
    private long leaderCount;
    private boolean hasCompleteStorm;
    private boolean sawLeader;
    private double nodeSeconds;
    private double firstStormSeconds = Double.MAX_VALUE;

    void add(StormFeed feed, RunResult run) {
        Results results = run.results();
        cost = cost.plus(run.cost());
        messages =
                messages.plus(
                        results.faults().isEmpty()
                                ? CoverageTotals.ofAuxiliary(results.messages())
                                : CoverageTotals.of(results.messages()));
        if (feed.episodeCount() == 0) {
            return;
        }
        clusterCount++;
        stormCount += feed.stormCount();
        episodeCount += feed.episodeCount();
        nodeSeconds += results.seconds();
        firstStormSeconds = Math.min(firstStormSeconds, (feed.beganNanos() - startNanos) / 1e9);
        sizes.add(run.scenario().options().nodeCount());
        Set<String> injected =
                results.faults().stream()
                        .map(Results.FaultResult::kind)
                        .collect(Collectors.toSet());
        Stream.of(FaultKind.values())
                .filter(kind -> injected.contains(kind.label()))
                .forEach(kinds::add);
        sawLeader |= !results.leaders().isEmpty();
        if (run.isChecked()) {
            leaderCount += Math.max(0, results.leaders().size() - 1);
            hasCompleteStorm |=
                    run.isComplete()
                            || feed.stormCount() > 1
                            || (feed.recoveredCount() > 0
                                    && run.waived().contains(Promise.PROGRESS));
        }
    }

    /** Returns the true time since the search began. */
    double seconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    CoverageTotals messages() {
        return messages;
    }

    boolean hasCompleteStorm() {
        return hasCompleteStorm;
    }

    public RunResult.Cost cost() {
        return cost;
    }

    public long clusterCount() {
        return clusterCount;
    }

    public long stormCount() {
        return stormCount;
    }

    public long episodeCount() {
        return episodeCount;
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

    /** Returns the true time until the first storm began, or -1. */
    public double firstStormSeconds() {
        return stormCount == 0 ? -1 : firstStormSeconds;
    }

    /** Returns the sizes of the clusters that had storms. */
    public Set<Integer> sizes() {
        return Collections.unmodifiableSet(sizes);
    }

    /** Returns the kinds of the faults in the storms. */
    public Set<FaultKind> kinds() {
        return Collections.unmodifiableSet(kinds);
    }
}
