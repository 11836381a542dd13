package raft.harness.explain.report;

import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.HistoryIndex;
import raft.harness.explain.query.FaultPeriods;
import raft.harness.explain.query.Unavailability;
import raft.harness.explain.why.FaultSpan;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * What the faults of one kind did to the clients of a run. A figure is -1 if there is none.
 *
 * @param count how often the fault was injected
 * @param outageMillis the longest time without a success
 * @param recoveryMillis the longest time from a heal to the next success; -1 if one had none
 * @param p50Millis the median latency of the successes that overlapped one of these faults
 */
public record FaultImpact(
        int count, long outageMillis, long recoveryMillis, double p50Millis, double p99Millis) {
    /** Stands for the operations that overlapped no fault. */
    public static final String NO_FAULT = "no fault";

    private static final long MILLI = 1_000_000;

    /**
     * Returns the impact of each kind of fault.
     *
     * @param recorded the run's own figures, which are preferred because they tell writes from
     *     reads; the history has to do for imported and unfinished runs
     */
    public static SortedMap<String, FaultImpact> byKind(
            HistoryIndex history, List<Results.FaultResult> recorded) {
        List<FaultSpan> faults =
                FaultSpan.of(history).stream().filter(fault -> !fault.isSkipped()).toList();
        Map<String, List<FaultSpan>> kinds = new TreeMap<>();
        faults.forEach(
                fault -> kinds.computeIfAbsent(fault.kind(), _ -> new ArrayList<>()).add(fault));
        List<Unavailability> outages = Unavailability.of(history, MILLI);
        SortedMap<String, FaultImpact> impacts = new TreeMap<>();
        kinds.forEach((kind, all) -> {
            List<Results.Outage> figures =
                    all.stream().map(fault -> figures(fault, recorded, history, outages)).toList();
            impacts.put(kind, of(figures, history, new FaultPeriods(history, all)::overlaps));
        });
        var periods = new FaultPeriods(history, faults);
        impacts.put(NO_FAULT, of(List.of(), history, i -> !periods.overlaps(i)));
        return impacts;
    }

    private static FaultImpact of(
            List<Results.Outage> faults, HistoryIndex history, IntPredicate isAffected) {
        double[] latencies =
                IntStream.range(0, history.size())
                        .filter(i -> succeeds(history, i) && isAffected.test(i))
                        .mapToDouble(i -> (history.endNanos(i) - history.timeNanos(i)) / 1e6)
                        .sorted()
                        .toArray();
        var recoveries =
                faults.stream().mapToLong(Results.Outage::recoveryMillis).summaryStatistics();
        return new FaultImpact(
                faults.size(),
                faults.stream()
                        .mapToLong(Results.Outage::longestUnavailableMillis)
                        .max()
                        .orElse(-1),
                faults.isEmpty() || recoveries.getMin() < 0 ? -1 : recoveries.getMax(),
                latencies.length == 0 ? -1 : Statistics.quantile(latencies, 0.5),
                latencies.length == 0 ? -1 : Statistics.quantile(latencies, 0.99));
    }

    private static Results.Outage figures(
            FaultSpan fault,
            List<Results.FaultResult> recorded,
            HistoryIndex history,
            List<Unavailability> outages) {
        return recorded.stream()
                .filter(one -> fault.name().equals(one.kind() + " #" + one.id()))
                .filter(one -> one.longestUnavailableMillis() >= 0)
                .map(Results.FaultResult::worst)
                .findFirst()
                .orElseGet(() -> measured(fault, history, outages));
    }

    private static Results.Outage measured(
            FaultSpan fault, HistoryIndex history, List<Unavailability> outages) {
        long healed = fault.healedNanos();
        long recovered =
                IntStream.range(
                                healed < 0 ? history.size() : history.firstAt(healed),
                                history.size())
                        .filter(i -> succeeds(history, i))
                        .mapToLong(history::endNanos)
                        .min()
                        .orElse(-1);
        long until = recovered < 0 ? history.endNanos() : recovered;
        long longest = 0;
        long waited = 0;
        for (Unavailability outage : outages) {
            long end = Math.min(outage.toNanos(), until);
            longest = Math.max(longest, end - Math.max(outage.fromNanos(), fault.askedNanos()));
            waited += Math.max(0, end - Math.max(outage.fromNanos(), healed));
        }
        return new Results.Outage(longest / MILLI, recovered < 0 ? -1 : waited / MILLI);
    }

    private static boolean succeeds(HistoryIndex history, int event) {
        return history.isOperation(event) && history.outcome(event) == Type.OK;
    }
}
