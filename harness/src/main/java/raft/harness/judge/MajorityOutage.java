package raft.harness.judge;

import com.google.common.collect.Range;
import com.google.common.collect.Sets;

import org.jspecify.annotations.Nullable;

import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.TxnStep;
import raft.harness.cluster.Outcomes;
import raft.harness.support.files.ShellWords;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A time in which clients wrote in vain at a majority that was healthy and connected. Basic Raft
 * allows that, for example while a leader with a hanging disk still sends heartbeats.
 *
 * @param nanos from the first to the last of those writes
 * @param faults what was done to the other nodes meanwhile
 */
public record MajorityOutage(Range<Long> nanos, SortedSet<String> majority, List<String> faults) {

    /** Without {@code --max-outage}, a longer one is a warning. */
    public static final Duration WARNED = Duration.ofSeconds(20);

    /** A single write may wait on a broken connection. */
    private static final int WRITES_MIN = 3;

    /** A write that was not decided. */
    private record Attempt(String node, long fromNanos, long toNanos) {}

    /** Returns the first outage that is longer than the limit, or null. */
    public static @Nullable MajorityOutage find(
            History history, RunRecord record, List<String> members, Duration limit) {
        HealthyPeriods periods = new HealthyPeriods(record.faults());
        for (List<Attempt> attempts : vainWrites(history, limit)) {
            MajorityOutage longest = null;
            for (Set<String> majority :
                    Sets.combinations(new TreeSet<>(members), members.size() / 2 + 1)) {
                for (Range<Long> healthy : periods.of(majority).asRanges()) {
                    Range<Long> nanos = longestSeries(attempts, majority, healthy, limit);
                    if (length(nanos)
                            > (longest == null ? limit.toNanos() : length(longest.nanos))) {
                        longest =
                                new MajorityOutage(
                                        nanos,
                                        new TreeSet<>(majority),
                                        periods.activeIn(nanos)
                                                .map(fault -> fault.resolved.kind())
                                                .distinct()
                                                .toList());
                    }
                }
            }
            if (longest != null) {
                return longest;
            }
        }
        return null;
    }

    /** Returns the writes of each long time without a decided one, in the order of their starts. */
    private static List<List<Attempt>> vainWrites(History history, Duration limit) {
        List<List<Attempt>> gaps = new ArrayList<>();
        List<Attempt> attempts = new ArrayList<>();
        Map<Long, HistoryEvent> open = new HashMap<>();
        long decidedNanos = -1;
        for (HistoryEvent event : history.events()) {
            if (event.type() == HistoryEvent.Type.INVOKE && isWrite(event)) {
                open.put(event.process(), event);
                continue;
            }
            HistoryEvent invocation = open.remove(event.process());
            if (invocation != null && RunRecord.isDecided(event)) {
                endGap(attempts, gaps, limit);
                decidedNanos = event.timeNanos();
            } else if (invocation != null
                    && invocation.node() != null
                    && decidedNanos >= 0
                    && invocation.timeNanos() >= decidedNanos
                    && !Outcomes.Ending.NOT_SUPPORTED.isIn(event.error())) {
                attempts.add(
                        new Attempt(invocation.node(), invocation.timeNanos(), event.timeNanos()));
            }
        }
        endGap(attempts, gaps, limit);
        return gaps;
    }

    private static boolean isWrite(HistoryEvent invocation) {
        return invocation.process() != HistoryEvent.NEMESIS
                && !Outcomes.isRead(invocation.f())
                && !TxnStep.onlyReads(invocation.f(), invocation.value());
    }

    private static void endGap(List<Attempt> attempts, List<List<Attempt>> gaps, Duration limit) {
        attempts.sort(Comparator.comparingLong(Attempt::fromNanos));
        if (!attempts.isEmpty()
                && attempts.getLast().fromNanos - attempts.getFirst().fromNanos > limit.toNanos()) {
            gaps.add(List.copyOf(attempts));
        }
        attempts.clear();
    }

    /** A series ends if nobody asks the majority for a while, because it might have served then. */
    private static Range<Long> longestSeries(
            List<Attempt> attempts, Set<String> majority, Range<Long> healthy, Duration limit) {
        Range<Long> longest = Range.singleton(0L);
        long fromNanos = 0;
        long askedUntilNanos = 0;
        int count = 0;
        for (Attempt attempt : attempts) {
            if (!majority.contains(attempt.node)
                    || !healthy.encloses(Range.closed(attempt.fromNanos, attempt.toNanos))) {
                continue;
            }
            if (count == 0 || attempt.fromNanos - askedUntilNanos > limit.toNanos() / 2) {
                fromNanos = attempt.fromNanos;
                count = 0;
            }
            askedUntilNanos = Math.max(askedUntilNanos, attempt.toNanos);
            if (++count >= WRITES_MIN && attempt.fromNanos - fromNanos > length(longest)) {
                longest = Range.closed(fromNanos, attempt.fromNanos);
            }
        }
        return longest;
    }

    private static long length(Range<Long> nanos) {
        return nanos.upperEndpoint() - nanos.lowerEndpoint();
    }

    /**
     * @param startMillis see {@link Evidence#startMillis}
     */
    public Judgment violation(Duration limit, long startMillis) {
        return Judgment.violation(
                        Rules.MAX_OUTAGE,
                        words() + ". --max-outage allows " + ShellWords.seconds(limit))
                .at(startMillis + nanos.upperEndpoint() / 1_000_000)
                .named();
    }

    public String warning() {
        return words() + ". Raft allows that; --max-outage DURATION makes it a violation";
    }

    private String words() {
        return String.format(
                Locale.ROOT,
                "No write succeeded for %.1f s from %.1f s on, although %s were healthy and"
                        + " connected%s",
                length(nanos) / 1e9,
                nanos.lowerEndpoint() / 1e9,
                String.join(", ", majority),
                faults.isEmpty() ? "" : " (faults: " + String.join(", ", faults) + ")");
    }
}
