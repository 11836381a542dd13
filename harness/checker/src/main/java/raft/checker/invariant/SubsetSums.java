package raft.checker.invariant;

import raft.checker.txn.Limits;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The sums that some of the given amounts can have. They are kept as sorted ranges. */
final class SubsetSums {
    private static final long RANGE_BYTES = 120;

    private record Range(long from, long to) {}

    private List<Range> ranges = List.of(new Range(0, 0));

    SubsetSums(List<Long> amounts, Limits limits) {
        // Small amounts come first, because they close the gaps between the ranges.
        Map<Long, Long> counts =
                new TreeMap<>(
                        Comparator.<Long>comparingLong(Math::abs)
                                .thenComparing(Comparator.naturalOrder()));
        amounts.forEach(amount -> counts.merge(amount, 1L, Long::sum));
        counts.forEach((amount, count) -> {
            // Groups of 1, 2, 4, … equal amounts can form each number of them.
            long left = count;
            for (long group = 1; left > 0; group *= 2) {
                allow(Math.multiplyExact(amount, Math.min(group, left)), limits);
                left -= group;
            }
        });
    }

    private void allow(long amount, Limits limits) {
        limits.holds(RANGE_BYTES * ranges.size());
        List<Range> all = new ArrayList<>(ranges);
        ranges.forEach(range ->
                all.add(
                        new Range(
                                Math.addExact(range.from, amount),
                                Math.addExact(range.to, amount))));
        all.sort(Comparator.comparingLong(Range::from));
        ranges = new ArrayList<>();
        for (Range next : all) {
            limits.step();
            if (!ranges.isEmpty() && next.from - 1 <= ranges.getLast().to) {
                Range before = ranges.removeLast();
                ranges.add(new Range(before.from, Math.max(before.to, next.to)));
            } else {
                ranges.add(next);
            }
        }
    }

    boolean contains(long sum) {
        int found =
                Collections.binarySearch(
                        ranges, new Range(sum, sum), Comparator.comparingLong(Range::from));
        int before = -found - 2;
        return found >= 0 || (before >= 0 && sum <= ranges.get(before).to);
    }
}
