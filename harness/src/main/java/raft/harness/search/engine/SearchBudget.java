package raft.harness.search.engine;

import raft.harness.search.Deadline;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The end of a search on warm clusters. If the user has set no limit, it moves until the running
 * clusters have played their simple cases. Thread-safe.
 */
final class SearchBudget {
    /** Without this limit, a cluster that hangs would keep the search going. */
    private static final Duration EXTENSION_MAX = Duration.ofMinutes(30);

    /** An estimate from fewer cases is mostly chance. */
    private static final int CASES_FOR_ESTIMATE = 3;

    private final boolean isElastic;

    /** The cases that each cluster could still play, with its present one, by its number. */
    private final Map<Integer, Integer> casesLeft = new HashMap<>();

    private Deadline latest = Deadline.NEVER;
    private Deadline usual;
    private Deadline extended;
    private int endedCount;
    private int begunCount;
    private long firstCaseNanos;
    private boolean hasTold;

    private SearchBudget(Deadline usual, boolean isElastic) {
        this.usual = usual;
        this.extended = usual;
        this.isElastic = isElastic;
    }

    static SearchBudget fixed(Deadline end) {
        return new SearchBudget(end, false);
    }

    /**
     * @param caseCount stands in for the cases of the first cluster, until that has started
     */
    static SearchBudget elastic(Deadline usual, int caseCount) {
        var budget = new SearchBudget(usual, true);
        budget.casesLeft.put(0, caseCount);
        return budget;
    }

    synchronized Deadline end() {
        return (extended.secondsLeft() > usual.secondsLeft() ? extended : usual).atMost(latest);
    }

    /** Sets the moment beyond which nothing moves the end. */
    synchronized void limit(Deadline moment) {
        latest = moment;
    }

    /** Adds time that the search has spent on something else. */
    synchronized void postpone(Duration time) {
        usual = usual.plus(time);
        extended = extended.plus(time);
        firstCaseNanos += time.toNanos();
    }

    /**
     * Takes a cluster that begins a simple case.
     *
     * @param count that case, and the others that the cluster could still play
     */
    synchronized void beginsCase(int cluster, int count) {
        if (begunCount++ == 0) {
            firstCaseNanos = System.nanoTime();
        }
        casesLeft.put(cluster, count);
    }

    synchronized void endedCase() {
        endedCount++;
    }

    /** Takes a cluster for which no simple case is left. */
    synchronized void hasNoCase(int cluster) {
        if (casesLeft.remove(cluster) != null && casesLeft.isEmpty()) {
            extended = Deadline.after(Duration.ZERO);
        }
    }

    /** The cases that this cluster has left keep their time, so another cluster can play them. */
    synchronized void clusterEnded(int cluster) {
        casesLeft.remove(cluster);
    }

    /**
     * Moves the end, and says once how long the simple cases will take.
     *
     * @param startSeconds how long a cluster needs to start
     */
    synchronized void update(double startSeconds, Consumer<String> notices) {
        if (!isElastic || casesLeft.isEmpty()) {
            return;
        }
        // Many cases restart nodes, so a start is the first guess.
        double caseSeconds =
                endedCount == 0
                        ? startSeconds
                        : (System.nanoTime() - firstCaseNanos) / 1e9 / endedCount;
        double needed = Collections.max(casesLeft.values()) * caseSeconds;
        // A cluster in real time finishes a part of a start before the end.
        double seconds =
                Math.min(
                        Math.max(needed, startSeconds / 2),
                        usual.plus(EXTENSION_MAX).secondsLeft());
        extended = Deadline.after(Duration.ofMillis((long) (1e3 * seconds)));
        boolean isDue = endedCount >= CASES_FOR_ESTIMATE || usual.hasPassed();
        if (!hasTold && isDue && needed > 0 && seconds > usual.secondsLeft()) {
            hasTold = true;
            notices.accept(
                    "the nodes are slow, so the search takes about %d min more to run its simple cases; --budget sets a limit"
                            .formatted(Math.max(1, Math.round(seconds / 60))));
        }
    }
}
