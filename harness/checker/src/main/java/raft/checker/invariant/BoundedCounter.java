package raft.checker.invariant;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Jepsen's checker counter: a read has all adds that were acknowledged before it began, and at most
 * those that began before it ended and did not fail. Jepsen allows no negative amounts. Here, they
 * move the bounds in the opposite way.
 */
final class BoundedCounter implements Judge {
    /** Sums the adds of a list up to an event. */
    private static final class RunningSums {
        private final long[] events;
        private final long[] positive;
        private final long[] negative;

        /**
         * @param event when an add begins to count; grows along the list
         */
        RunningSums(List<Call> adds, ToLongFunction<Call> event) {
            events = adds.stream().mapToLong(event).toArray();
            positive = new long[adds.size() + 1];
            negative = new long[adds.size() + 1];
            for (int i = 0; i < adds.size(); i++) {
                long amount = CounterCalls.amount(adds.get(i));
                positive[i + 1] = Math.addExact(positive[i], Math.max(0, amount));
                negative[i + 1] = Math.addExact(negative[i], Math.min(0, amount));
            }
        }

        int countBefore(long eventOfRead) {
            return -Arrays.binarySearch(events, eventOfRead) - 1;
        }
    }

    private record Outlier(Call read, long lower, long upper) {}

    private final List<Call> attempted = new ArrayList<>();
    private final List<Call> acknowledged = new ArrayList<>();
    private final List<Call> reads = new ArrayList<>();

    @Override
    public void invoked(Call call) {
        if (!call.isRead()) {
            attempted.add(call);
        }
    }

    @Override
    public void succeeded(Call call) {
        (call.isRead() ? reads : acknowledged).add(call);
    }

    @Override
    public Finding finish() {
        if (reads.isEmpty()) {
            return new Finding.NoEvidence(
                    "no read succeeded, so nothing shows the counter's value");
        }
        attempted.removeIf(Call::hasFailed);
        var possible = new RunningSums(attempted, Call::begin);
        var certain = new RunningSums(acknowledged, Call::end);
        Outlier first = null;
        int count = 0;
        for (Call read : reads) {
            int ended = certain.countBefore(read.begin());
            int begun = possible.countBefore(read.end());
            long lower = certain.positive[ended] + possible.negative[begun];
            long upper = possible.positive[begun] + certain.negative[ended];
            long total = CounterCalls.total(read);
            if ((total < lower || total > upper) && count++ == 0) {
                first = new Outlier(read, lower, upper);
            }
        }
        return first == null ? new Finding.Holds(List.of()) : broken(first, count);
    }

    private Finding broken(Outlier outlier, int count) {
        Call read = outlier.read;
        boolean isLow = CounterCalls.total(read) < outlier.lower;
        List<String> details = new ArrayList<>();
        details.add(
                "A read must have the adds that were acknowledged before it began, and may have"
                        + " those that began before it ended and did not fail.");
        details.add("Reads outside their bounds: " + count + " of " + reads.size() + ".");
        List<Call> shown =
                CounterCalls.shown(
                        attempted.stream().filter(add -> add.begin() < read.end()).toList(),
                        details);
        return new Finding.Broken(
                isLow ? "Total too low" : "Total too high",
                "%s returned %s, but the adds up to then sum to %s"
                        .formatted(
                                read,
                                read.result(),
                                isLow ? "at least " + outlier.lower : "at most " + outlier.upper),
                details,
                read,
                shown);
    }
}
