package raft.harness.explain.why;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;

import raft.harness.cluster.RaftFields.Kind;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The healthy periods of a run, as a baseline for comparisons. They have no fault, election or log
 * repair; every node took part, and writes succeeded.
 */
final class HealthyBaseline {
    private final RangeSet<Long> periods = TreeRangeSet.create();
    private final Multiset<String> types = HashMultiset.create();
    private final Set<String> typesOfLeaders = new HashSet<>();
    private final Set<String> typesOfFollowers = new HashSet<>();

    HealthyBaseline(RecordedFacts facts) {
        RangeSet<Long> calm =
                TreeRangeSet.create(List.of(Range.closed(Long.MIN_VALUE, Long.MAX_VALUE)));
        for (FaultSpan fault : facts.faults()) {
            if (!fault.status().equals("skipped")) {
                calm.remove(
                        Range.closed(
                                fault.askedNanos(),
                                fault.healedNanos() < fault.askedNanos()
                                        ? Long.MAX_VALUE
                                        : fault.healedNanos()));
            }
        }
        NavigableSet<Long> writes =
                facts.writeNanos(0, Long.MAX_VALUE)
                        .boxed()
                        .collect(Collectors.toCollection(TreeSet::new));
        // A run begins only after its probes have succeeded.
        if (!writes.isEmpty()) {
            writes.add(0L);
        }
        Map<Range<Long>, List<SentMessage>> messages =
                facts.messages().stream()
                        .filter(sent -> calm.contains(sent.nanos()))
                        .collect(Collectors.groupingBy(sent -> calm.rangeContaining(sent.nanos())));
        for (Range<Long> gap : calm.asRanges()) {
            Long last = writes.lower(gap.upperEndpoint());
            if (last != null && gap.contains(last)) {
                Range<Long> served =
                        Range.closed(
                                Objects.requireNonNull(writes.higher(gap.lowerEndpoint())), last);
                add(
                        served,
                        messages.getOrDefault(gap, List.of()).stream()
                                .filter(sent -> sent.nanos() <= last)
                                .toList(),
                        facts.nodes());
            }
        }
        // A slow start may never become steady. The time before the first fault is then the best
        // there is.
        Long last =
                writes.lower(
                        facts.faults().isEmpty()
                                ? Long.MAX_VALUE
                                : facts.faults().getFirst().askedNanos());
        if (periods.isEmpty() && last != null) {
            addWhole(Range.closed(0L, last), facts.messages());
        }
    }

    private void addWhole(Range<Long> served, List<SentMessage> messages) {
        periods.add(served);
        messages.stream()
                .filter(sent -> served.contains(sent.nanos()))
                .forEach(sent -> types.add(sent.label()));
    }

    private void add(Range<Long> served, List<SentMessage> messages, List<String> nodes) {
        List<SentMessage> steady =
                messages.reversed().stream()
                        .takeWhile(sent -> !isRecovery(sent))
                        .toList()
                        .reversed();
        List<SentMessage> entries = steady.stream().filter(SentMessage::carriesData).toList();
        if (messages.stream().allMatch(SentMessage::isUnknown)) {
            addWhole(served, messages);
        } else if (!entries.isEmpty()
                && entries.stream().map(SentMessage::to).distinct().count() >= nodes.size() - 1) {
            periods.add(
                    Range.closed(
                            Math.min(
                                    served.upperEndpoint(),
                                    Math.max(
                                            served.lowerEndpoint(),
                                            steady.getFirst().nanos()
                                                    + NodeOutputExcerpts.STAMP_NANOS)),
                            served.upperEndpoint()));
            for (SentMessage sent : steady) {
                types.add(sent.label());
                (sent.from().equals(entries.getLast().from()) ? typesOfLeaders : typesOfFollowers)
                        .add(sent.label());
            }
        }
    }

    private static boolean isRecovery(SentMessage sent) {
        return sent.isOfElection()
                || sent.is(Kind.SNAPSHOT)
                || sent.is(Kind.SNAPSHOT_ANSWER)
                || (sent.is(Kind.APPEND_ANSWER) && sent.isNo());
    }

    /** Returns whether the run has such a period. */
    boolean exists() {
        return !periods.isEmpty();
    }

    boolean contains(long nanos) {
        return periods.contains(nanos);
    }

    /**
     * @param type see {@link SentMessage#label}
     */
    boolean hasType(String type) {
        return types.contains(type);
    }

    /** Returns whether messages of a type are so frequent that their end means something. */
    boolean isRegular(String type) {
        return types.count(type) >= StallPeriod.REPEATS_MIN;
    }

    boolean isOnlyOfLeaders(String type) {
        return typesOfLeaders.contains(type) && !typesOfFollowers.contains(type);
    }
}
