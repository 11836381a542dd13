package raft.harness.search;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.FaultKind;
import raft.harness.judge.RunRecord.FaultRecord;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Compares a node that has a planted bug (the edited node) with the correct one: how long do
 * clients and operators wait under the same faults? This finds bugs that break no rule but make the
 * service poor, for example repeated split votes or a transfer of leadership that never succeeds.
 *
 * <p>One run says little, because a small difference changes everything that follows. So this class
 * collects the waits for each kind of fault over many runs, and compares the two nodes with the
 * Mann-Whitney U test.
 */
final class Service {
    /** Minimum number of faults of one kind for a meaningful comparison. */
    private static final int FAULTS_MIN = 15;

    /** Required z-score. Chance alone exceeds it once in 3 million comparisons. */
    private static final double CERTAIN = 5;

    /**
     * Required effect size: the probability that a random wait with the edited node is longer than
     * a random wait with the correct node.
     */
    private static final double CLEAR = 0.65;

    private static final long NEVER = Long.MAX_VALUE;

    private final Map<String, List<Wait>> waits = new TreeMap<>();
    private final Map<String, List<Wait>> rightWaits = new TreeMap<>();

    /**
     * How long a fault kept clients or an operator waiting.
     *
     * @param fault its kind, and perhaps its parameters
     * @param nanos if the fault is an operator's request, such as a transfer of leadership, the
     *     time until the request took effect; otherwise the longest time in which no client
     *     operation succeeded
     */
    record Wait(String fault, boolean ofOperator, long seed, long nanos) {}

    /**
     * A kind of fault that the edited node handles clearly worse than the correct one.
     *
     * @param seed the run with the longest wait
     */
    record Worse(long seed, String words) {}

    /**
     * Returns the waits in a run. A fault with parameters appears twice, under its kind alone and
     * under its kind plus parameters. Some bugs show only with an extreme parameter. Others show
     * only in the large sample of a whole kind.
     */
    static List<Wait> waits(long seed, List<FaultRecord> faults) {
        List<Wait> waits = new ArrayList<>();
        for (FaultRecord fault : faults) {
            if (fault.injected == null || fault.wasSkipped()) {
                continue;
            }
            FaultKind kind = fault.planned.kind();
            boolean ofOperator =
                    kind.family() == FaultKind.Family.MEMBERSHIP
                            || kind.family() == FaultKind.Family.RAFT;
            long nanos =
                    !ofOperator
                            ? fault.outages.any().longestNanos()
                            : fault.wasInstalled()
                                    ? fault.installedNanos - fault.askedNanos
                                    : NEVER;
            waits.add(new Wait(kind.label(), ofOperator, seed, nanos));
            if (!fault.planned.parameters().isEmpty()) {
                String named = kind.label() + " " + fault.planned.parameters();
                waits.add(new Wait(named, ofOperator, seed, nanos));
            }
        }
        return waits;
    }

    /**
     * Adds the waits from two runs of the same scenario: one with the edited node, one with the
     * correct node.
     */
    void add(List<Wait> run, List<Wait> rightRun) {
        run.forEach(wait -> waits.computeIfAbsent(wait.fault, _ -> new ArrayList<>()).add(wait));
        rightRun.forEach(
                wait -> rightWaits.computeIfAbsent(wait.fault, _ -> new ArrayList<>()).add(wait));
    }

    /**
     * Returns the kind of fault during which the wait is most clearly longer than with the correct
     * node, or null if there is none.
     */
    @Nullable Worse worse() {
        Worse worst = null;
        double greatest = CERTAIN;
        for (Map.Entry<String, List<Wait>> entry : waits.entrySet()) {
            long[] here = sorted(entry.getValue());
            long[] right = sorted(rightWaits.getOrDefault(entry.getKey(), List.of()));
            if (Math.min(here.length, right.length) < FAULTS_MIN) {
                continue;
            }
            double share = longerShare(here, right);
            double pairs = (double) here.length * right.length;
            double deviation = Math.sqrt((here.length + right.length + 1) / (12 * pairs));
            if (share >= CLEAR && (share - 0.5) / deviation > greatest) {
                greatest = (share - 0.5) / deviation;
                worst = worse(entry.getValue(), median(here), median(right));
            }
        }
        return worst;
    }

    /**
     * Pairs each of {@code these} with each of {@code others}, and returns the share of pairs in
     * which the first wait is longer. A tie counts half.
     */
    private static double longerShare(long[] these, long[] others) {
        double count = 0;
        for (long one : these) {
            for (long other : others) {
                count += one > other ? 1 : one == other ? 0.5 : 0;
            }
        }
        return count / these.length / others.length;
    }

    private static long[] sorted(List<Wait> waits) {
        return waits.stream().mapToLong(Wait::nanos).sorted().toArray();
    }

    private static long median(long[] sorted) {
        return sorted[sorted.length / 2];
    }

    private static Worse worse(List<Wait> waits, long here, long right) {
        Wait longest = waits.stream().max(Comparator.comparingLong(Wait::nanos)).orElseThrow();
        return new Worse(
                longest.seed,
                "under "
                        + longest.fault
                        + (longest.ofOperator ? ", operators wait " : ", clients wait ")
                        + seconds(here)
                        + " for a success; with the correct node, they wait "
                        + seconds(right)
                        + " (median of "
                        + waits.size()
                        + " faults)");
    }

    private static String seconds(long nanos) {
        return nanos == NEVER ? "forever" : String.format("%.2f s", nanos / 1e9);
    }
}
