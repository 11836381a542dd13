package raft.harness.explain.report;

import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.HistoryIndex;
import raft.checker.history.Surrogates;
import raft.harness.explain.query.Unavailability;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The statistics of a history: outcomes, latencies, errors and periods without a success.
 *
 * @param operations number of operations that clients started
 * @param seconds from the start of the run to the last event
 * @param functions outcomes of each kind of operation
 * @param latencies for each kind of operation and outcome that occurred
 * @param errors how often each error occurred, most frequent first
 * @param overlappedShare share of operations that began while another one was running, 0 to 1
 * @param gaps the outages of 100 ms or more, longest first, at most ten
 * @param keyCount number of different keys
 * @param processCount number of different client processes
 */
public record Statistics(
        long operations,
        double seconds,
        Map<String, Counts> functions,
        List<Latency> latencies,
        Map<String, Long> errors,
        double overlappedShare,
        List<Gap> gaps,
        int keyCount,
        long processCount) {

    private static final int GAPS_MAX = 10;
    private static final long SHORTEST_GAP_NANOS = 100_000_000;

    /**
     * Outcomes of one kind of operation.
     *
     * @param unknown number of operations that ended with "info": they may or may not have happened
     * @param open number of operations that never ended: they may or may not have happened
     */
    public record Counts(long invoked, long ok, long failed, long unknown, long open) {}

    /** Latency quantiles in milliseconds; {@code outcome} is ok, fail or info. */
    public record Latency(
            String f, String outcome, long count, double p50, double p90, double p99, double max) {}

    /** An {@link Unavailability}, in milliseconds since the start of the run. */
    public record Gap(long fromMillis, long toMillis) {
        public long millis() {
            return toMillis - fromMillis;
        }
    }

    public static Statistics of(HistoryIndex history) {
        return new Counting(history).statistics();
    }

    /** Collects counts and latencies in one pass over the history. */
    private static final class Counting {
        private final HistoryIndex history;
        private final long[][] counts;
        private final Doubles[] latencies;
        private final long[] errors;
        private final java.util.BitSet keys = new java.util.BitSet();
        // A history of Porcupine has one process per operation, too many for a HashSet.
        private final java.util.BitSet lowProcesses = new java.util.BitSet();
        private final java.util.HashSet<Long> highProcesses = new java.util.HashSet<>();
        private long operations;
        private long overlapped;
        private long open;

        Counting(HistoryIndex history) {
            this.history = history;
            int functions = history.functions().size();
            counts = new long[functions][5];
            latencies = new Doubles[functions * 4];
            errors = new long[history.errors().size()];
            Arrays.setAll(latencies, i -> new Doubles());
        }

        Statistics statistics() {
            for (int i = 0; i < history.size(); i++) {
                if (history.process(i) >= 0) {
                    event(i);
                }
            }
            return new Statistics(
                    operations,
                    history.endNanos() / 1e9,
                    functions(),
                    quantiles(),
                    sortedErrors(),
                    operations == 0 ? 0 : (double) overlapped / operations,
                    gaps(),
                    keys.cardinality(),
                    (long) lowProcesses.cardinality() + highProcesses.size());
        }

        private void event(int i) {
            Type type = history.type(i);
            int function = history.function(i);
            if (type == Type.INVOKE) {
                operations++;
                counts[function][0]++;
                if (history.partner(i) < 0) {
                    counts[function][4]++;
                }
                overlapped += open > 0 ? 1 : 0;
                open++;
                keys.set(history.key(i));
                long process = history.process(i);
                if (process < history.size()) {
                    lowProcesses.set((int) process);
                } else {
                    highProcesses.add(process);
                }
                return;
            }
            open--;
            counts[function][type.ordinal()]++;
            int error = history.error(i);
            if (error >= 0) {
                errors[error]++;
            }
            int invocation = history.partner(i);
            if (invocation >= 0) {
                latencies[function * 4 + type.ordinal()].add(
                        (history.timeNanos(i) - history.timeNanos(invocation)) / 1e6);
            }
        }

        private List<Gap> gaps() {
            return Unavailability.of(history, SHORTEST_GAP_NANOS).stream()
                    .map(one -> new Gap(one.fromNanos() / 1_000_000, one.toNanos() / 1_000_000))
                    .sorted(Comparator.comparingLong(Gap::millis).reversed())
                    .limit(GAPS_MAX)
                    .toList();
        }

        private Map<String, Counts> functions() {
            Map<String, Counts> found = new LinkedHashMap<>();
            for (int f = 0; f < counts.length; f++) {
                long[] c = counts[f];
                if (c[0] > 0) {
                    found.put(history.functions().get(f), new Counts(c[0], c[1], c[2], c[3], c[4]));
                }
            }
            return found;
        }

        private List<Latency> quantiles() {
            List<Latency> found = new ArrayList<>();
            for (int i = 0; i < latencies.length; i++) {
                double[] sorted = latencies[i].sorted();
                if (sorted.length > 0) {
                    found.add(
                            new Latency(
                                    history.functions().get(i / 4),
                                    Type.values()[i % 4].name().toLowerCase(java.util.Locale.ROOT),
                                    sorted.length,
                                    quantile(sorted, 0.5),
                                    quantile(sorted, 0.9),
                                    quantile(sorted, 0.99),
                                    sorted[sorted.length - 1]));
                }
            }
            return found;
        }

        private Map<String, Long> sortedErrors() {
            Map<String, Long> found = new LinkedHashMap<>();
            java.util.stream.IntStream.range(0, errors.length)
                    .filter(i -> errors[i] > 0)
                    .boxed()
                    .sorted((a, b) -> Long.compare(errors[b], errors[a]))
                    .forEach(i ->
                            found.put(Surrogates.encodable(history.errors().get(i)), errors[i]));
            return found;
        }
    }

    /** Returns a quantile by the nearest-rank method. A {@code share} of 0.5 gives the median. */
    static double quantile(double[] sorted, double share) {
        int rank = (int) Math.ceil(share * sorted.length);
        return sorted[Math.clamp(rank - 1, 0, sorted.length - 1)];
    }

    private static final class Doubles {
        private double[] values = new double[16];
        private int count;

        void add(double value) {
            if (count == values.length) {
                values = Arrays.copyOf(values, count * 2);
            }
            values[count++] = value;
        }

        double[] sorted() {
            double[] sorted = Arrays.copyOf(values, count);
            Arrays.sort(sorted);
            return sorted;
        }
    }
}
