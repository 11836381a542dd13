package raft.harness.search.nightly;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Fits the tests of a nightly run into its time budget.
 *
 * <p>The combinations that still wait in this round share the time that is left. If their shares
 * are small, the tests get shorter first. Then only some tests begin with a search, because a short
 * search is mostly the start of its clusters. At last, tests are left out.
 */
final class TimePlanner {
    /** A test with all faults needs about two seconds for each family. */
    private static final long TEST_MILLIS_MIN = 20_000;

    /** Searches leave this much for each test that takes longer than the last one. */
    private static final long MARGIN_MILLIS = 1_000;

    /** A search takes at most as long as this many tests. */
    private static final int TESTS_PER_SEARCH = 10;

    /** A shortened test leaves two thirds of its share to its search. */
    private static final int SHARE_PER_TEST = 3;

    /** The first search on a kind of cluster may take a quarter of the night from the tests. */
    private static final int NIGHT_PER_FIRST_SEARCH = 4;

    /** At most this part of a night is kept free to repeat its last test. */
    private static final int NIGHT_PER_RESERVE = 10;

    /**
     * @param testMillis how long clients send requests
     * @param searchMillis 0 for a test without a search
     * @param expectedMillis with the starts of the clusters, and the check
     */
    record Lengths(long testMillis, long searchMillis, long expectedMillis) {}

    private final NightOptions options;
    private final boolean mayShorten;

    /** How much longer than planned the last test on each kind of cluster took. */
    private final Map<String, Long> overheads = new HashMap<>();

    private final Set<String> searchedClusters = new HashSet<>();

    /**
     * @param mayShorten false if the user has named the length of the tests
     */
    TimePlanner(NightOptions options, boolean mayShorten) {
        this.options = options;
        this.mayShorten = mayShorten;
    }

    /**
     * Returns the lengths for the first of the cells that still wait in this round.
     *
     * @param isNeeded whether to plan the shortest test even if it does not fit
     * @return null if it does not fit
     */
    @Nullable Lengths next(List<Cell> waiting, long leftMillis, boolean isNeeded) {
        Cell cell = waiting.getFirst();
        long plannedMillis = leftMillis - reserveMillis(waiting.getLast());
        long share = plannedMillis / waiting.size();
        long testMillis = testMillis(cell, share);
        long cost = cost(cell, testMillis);
        if (cost >= leftMillis && !isNeeded) {
            return null;
        }
        long slack =
                plannedMillis
                        - waiting.stream()
                                .mapToLong(one -> cost(one, testMillis(one, share)) + MARGIN_MILLIS)
                                .sum();
        long searchMillis =
                options.subject().searches()
                        ? searchMillis(cell, slack, waiting.size(), leftMillis)
                        : 0;
        return new Lengths(testMillis, searchMillis, cost + searchMillis);
    }

    /**
     * Returns the lengths for the repetition of an inconclusive test, or null if it does not fit.
     */
    @Nullable Lengths repetition(Cell cell, long leftMillis, boolean needsSearch) {
        long testMillis =
                testMillis(
                        cell,
                        Math.min(leftMillis, options.budgetMillis() / options.cells().size()));
        long cost = cost(cell, testMillis);
        if (cost >= leftMillis) {
            return null;
        }
        long searchMillis =
                needsSearch && cost + usualSearchMillis(cell) < leftMillis
                        ? usualSearchMillis(cell)
                        : 0;
        return new Lengths(testMillis, searchMillis, cost + searchMillis);
    }

    /** Returns when the clients of a test must stop, however long its search has taken. */
    long endOfTest(Cell cell, long leftMillis) {
        return Math.max(1, leftMillis - usualOverhead(cell));
    }

    private long reserveMillis(Cell last) {
        long cost = cost(last, testMillis(last, 0)) + MARGIN_MILLIS;
        return cost
                * Math.min(
                        NightResults.REPETITIONS_MAX,
                        options.budgetMillis() / NIGHT_PER_RESERVE / cost);
    }

    private long testMillis(Cell cell, long share) {
        long usual = options.timeMillis();
        if (!mayShorten || cell.isSimulated()) {
            return usual;
        }
        long fitting =
                (share - overhead(cell)) / (options.subject().searches() ? SHARE_PER_TEST : 1);
        return Math.clamp(fitting / 1_000 * 1_000, Math.min(usual, TEST_MILLIS_MIN), usual);
    }

    /**
     * @param slack what the tests of all waiting cells leave; negative if they do not fit
     */
    private long searchMillis(Cell cell, long slack, int waitingCount, long leftMillis) {
        long usual = usualSearchMillis(cell);
        if (slack / waitingCount >= usual || cell.isSimulated()) {
            return Math.clamp(slack / waitingCount, usual, Math.max(usual, searchMillisMax()));
        }
        long granted =
                searchedClusters.contains(cell.cluster()) ? 0 : leftMillis / NIGHT_PER_FIRST_SEARCH;
        long millis = Math.min(usual, Math.max(slack, granted));
        return millis < Math.min(usual, cell.isInContainers() ? 60_000 : 30_000) ? 0 : millis;
    }

    /** Returns the time in which a search usually sees enough elections. */
    private long usualSearchMillis(Cell cell) {
        if (cell.isSimulated()) {
            return 1_000;
        }
        return cell.isInContainers()
                ? Math.max(90_000, 2 * options.timeMillis())
                : options.timeMillis();
    }

    private long searchMillisMax() {
        long testsPerCell = options.budgetMillis() / options.cells().size() / options.timeMillis();
        // A night of a few rounds is meant to end long before its budget.
        return (options.roundsMax() < testsPerCell / TESTS_PER_SEARCH ? 1 : TESTS_PER_SEARCH)
                * options.timeMillis();
    }

    /** A simulated test is all overhead. */
    private long cost(Cell cell, long testMillis) {
        return overhead(cell) + (cell.isSimulated() ? 0 : testMillis);
    }

    private long overhead(Cell cell) {
        return overheads.getOrDefault(cell.cluster(), usualOverhead(cell));
    }

    private static long usualOverhead(Cell cell) {
        return cell.isInContainers() ? 12_000L : 5_000L;
    }

    /**
     * Learns from a test that has ended.
     *
     * @param wasWhole false after a violation, which ends a test early and makes a search longer
     */
    void took(Cell cell, Lengths planned, long wallMillis, boolean wasWhole) {
        if (planned.searchMillis > 0) {
            searchedClusters.add(cell.cluster());
        }
        if (wasWhole || cell.isSimulated()) {
            overheads.put(
                    cell.cluster(),
                    Math.max(0, overhead(cell) + wallMillis - planned.expectedMillis));
        }
    }
}
