package raft.harness.explain.why;

import com.google.common.base.Ascii;

import raft.checker.history.HistoryEvent;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the clients of a stuck cluster got. It tells reads from writes. */
final class StallClientOutcomes {
    private static final int ERROR_CHARS_MAX = 80;

    /** Whether the clients waited for reads, and not for writes. */
    final boolean isOfReads;

    /** The last change of a fault, or the last success of what they waited for. */
    final long sinceNanos;

    private final long endNanos;

    /** The operations that have ended since the last change of a fault. */
    private final List<HistoryEvent> ended;

    StallClientOutcomes(RecordedFacts facts, long calmNanos, long endNanos) {
        this.endNanos = endNanos;
        this.ended =
                facts.events().stream()
                        .filter(event ->
                                event.timeNanos() > calmNanos && event.timeNanos() <= endNanos)
                        .filter(event ->
                                event.process() != HistoryEvent.NEMESIS
                                        && event.type() != HistoryEvent.Type.INVOKE)
                        .toList();
        long readNanos =
                successes(true).mapToLong(HistoryEvent::timeNanos).reduce(calmNanos, Math::max);
        long writeNanos =
                successes(false).mapToLong(HistoryEvent::timeNanos).reduce(calmNanos, Math::max);
        this.isOfReads = waitedNanos(true, readNanos) > 2 * waitedNanos(false, writeNanos);
        long lastNanos = isOfReads ? readNanos : writeNanos;
        // A follower can be stuck although the clients are served.
        this.sinceNanos =
                lastNanos > endNanos - FailureDiagnoser.JUDGES_LAG_NANOS ? calmNanos : lastNanos;
    }

    private Stream<HistoryEvent> after(boolean ofReads, long nanos) {
        return ended.stream()
                .filter(event ->
                        event.timeNanos() > nanos && RecordedFacts.isRead(event) == ofReads);
    }

    private Stream<HistoryEvent> successes(boolean ofReads) {
        return after(ofReads, Long.MIN_VALUE).filter(event -> event.type() == HistoryEvent.Type.OK);
    }

    private long waitedNanos(boolean ofReads, long nanos) {
        return after(ofReads, nanos).mapToLong(event -> event.timeNanos() - nanos).max().orElse(0);
    }

    /** Returns whether the clients kept trying what they waited for. */
    boolean hasTried() {
        return after(isOfReads, sinceNanos).count() >= StallPeriod.REPEATS_MIN;
    }

    /** Returns the successes of the other kind of operation, during the outage. */
    List<HistoryEvent> otherSuccesses() {
        return successes(!isOfReads).filter(event -> event.timeNanos() > sinceNanos).toList();
    }

    NonOccurrenceClaim claim() {
        return (isOfReads ? NonOccurrenceClaim.Kind.NO_READ : NonOccurrenceClaim.Kind.NO_WRITE)
                .of("", "", sinceNanos, endNanos);
    }

    /** Counts reads and writes. It is true only if {@link #claim} is. */
    String words(String node) {
        long otherCount = after(!isOfReads, sinceNanos).count();
        String others =
                otherCount == 0
                        ? ""
                        : ", and %d of %d %s"
                                .formatted(
                                        otherSuccesses().size(),
                                        otherCount,
                                        isOfReads ? "writes" : "reads");
        String error = usualError(node);
        return "After %s, 0 of %d %s succeeded%s.%s"
                .formatted(
                        SentenceFormat.time(sinceNanos),
                        after(isOfReads, sinceNanos).count(),
                        isOfReads ? "reads" : "writes",
                        others,
                        error.isEmpty()
                                ? ""
                                : " The usual error"
                                        + (node.isEmpty() ? "" : " at " + node)
                                        + ": \""
                                        + Ascii.truncate(error, ERROR_CHARS_MAX, "…")
                                        + "\".");
    }

    /**
     * Returns the most frequent error of what the clients waited for, or "". The node "" stands for
     * all.
     */
    String usualError(String node) {
        return after(isOfReads, sinceNanos)
                .filter(event ->
                        event.node() != null && (node.isEmpty() || node.equals(event.node())))
                .map(HistoryEvent::error)
                .filter(Objects::nonNull)
                .collect(
                        Collectors.groupingBy(
                                SentenceFormat::harmless, TreeMap::new, Collectors.counting()))
                .entrySet()
                .stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse("");
    }
}
