package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.RaftFields.Kind;
import raft.harness.explain.why.MessageIndex.Exchange;
import raft.harness.explain.why.ReconstructedRaftLogs.Event;
import raft.harness.judge.Rules;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Looks for an AppendEntries request that one node has handled wrongly. The node's messages do not
 * show whether it did, so only later harm on that node makes the request a suspect.
 */
final class WrongAppendAnalysis {
    /** An exception is stamped at most this long after the message that caused it. */
    private static final long CRASH_LAG_NANOS = 200_000_000;

    private final RecordedFacts facts;
    private final MessageIndex messages;
    private final ReconstructedRaftLogs logs;
    private final ClaimChecker checker;
    private final long untilNanos;

    WrongAppendAnalysis(IndexedEvidence evidence, long untilNanos) {
        this.facts = evidence.facts();
        this.messages = evidence.messages();
        this.logs = evidence.logs();
        this.checker = evidence.checker();
        this.untilNanos = untilNanos + 1_000_000;
    }

    /** Returns a step that may have left a node in the state in which it crashed, or null. */
    @Nullable SuspectNodeAction beforeCrash(String node) {
        SuspectNodeAction unchecked = isComplete(node) ? crashedAtMismatch(node) : null;
        if (unchecked != null) {
            return unchecked;
        }
        // A wrong commit index gives wrong answers, but no crash.
        SuspectNodeAction append = ofFollower(node);
        SuspectNodeAction follower =
                append != null && append.rule().equals(Rules.LOG_MATCHING) ? append : null;
        ObservedRole role = facts.role(node, untilNanos - 2_000_000);
        if (follower != null || role == null || !role.isLeader()) {
            return follower;
        }
        SentMessage late =
                messages.lastReceived(
                        node,
                        untilNanos,
                        sent ->
                                sent.is(Kind.APPEND_ANSWER)
                                        && sent.isYes()
                                        && sent.term() > 0
                                        && sent.term() < role.term()
                                        && sent.arrivedNanos() > role.micros() * 1000);
        if (late == null) {
            return null;
        }
        String words =
                "%s led term %d when it got a success of term %d, which says nothing about its present log."
                        .formatted(node, role.term(), late.term());
        return SuspectNodeAction.likely(
                        node,
                        late.arrivedNanos(),
                        Rules.COMMITTED_ON_MAJORITY,
                        words,
                        SourcePattern.APPEND_ANSWER)
                .shownBy(List.of(late));
    }

    private @Nullable SuspectNodeAction crashedAtMismatch(String node) {
        Map<LogEntryId, Long> arrivals = arrivals(node);
        List<SentMessage> unanswered =
                messages.stream()
                        .filter(sent -> sent.to().equals(node) && sent.is(Kind.APPEND))
                        .filter(sent ->
                                sent.arrivedNanos() > untilNanos - CRASH_LAG_NANOS
                                        && sent.arrivedNanos() < untilNanos)
                        .filter(sent ->
                                messages.stream()
                                        .noneMatch(
                                                answer -> sent.equals(messages.requestOf(answer))))
                        .toList();
        for (SentMessage append : unanswered.reversed()) {
            LogEntryId unknown = unknownPrevious(append, append.arrivedNanos(), arrivals);
            if (unknown != null) {
                String words =
                        "%s got an append after %s, which had not reached it, and crashed instead of rejecting it."
                                .formatted(node, unknown);
                return SuspectNodeAction.likely(
                                node,
                                append.arrivedNanos(),
                                Rules.LOG_MATCHING,
                                words,
                                SourcePattern.MATCH_CHECK)
                        .shownBy(List.of(append))
                        .claiming(notReceived(node, unknown, append.arrivedNanos()));
            }
        }
        return null;
    }

    /**
     * Returns the last append that may have made a node commit a wrong entry in its present life,
     * or null.
     */
    @Nullable SuspectNodeAction ofFollower(String node) {
        return isComplete(node) ? suspect(node, arrivals(node), Long.MIN_VALUE) : null;
    }

    /**
     * As {@link #ofFollower}, but only for a recent commit index. A snapshot does not hide that.
     */
    @Nullable SuspectNodeAction uncheckedCommit(String node) {
        return suspect(node, null, untilNanos - BrokenRuleCauseFinder.DELIVERY_LAG_NANOS);
    }

    /**
     * @param arrivals null if they are not complete
     */
    private @Nullable SuspectNodeAction suspect(
            String node, @Nullable Map<LogEntryId, Long> arrivals, long sinceNanos) {
        List<Event> own = logs.events().filter(event -> event.node().equals(node)).toList();
        NavigableMap<Long, Long> log = new TreeMap<>();
        Set<LogEntryId> checked = new HashSet<>();
        SuspectNodeAction suspect = null;
        int next = 0;
        for (Exchange exchange : messages.accepted()) {
            SentMessage answer = exchange.answer();
            if (!answer.from().equals(node)
                    || answer.nanos() >= untilNanos
                    || answer.nanos() < sinceNanos
                    || !answer.isSure()) {
                continue;
            }
            for (; next < own.size() && own.get(next).nanos() <= answer.nanos(); next++) {
                own.get(next).applyTo(log);
            }
            SuspectNodeAction step = arrivals == null ? null : mismatch(exchange, arrivals);
            step = step != null ? step : beyond(exchange, log, checked);
            if (step != null
                    && (suspect == null || !Objects.equals(suspect.entry(), step.entry()))
                    && !facts.restarted(node, answer.nanos(), untilNanos)) {
                suspect =
                        suspect != null && suspect.rule().equals(Rules.LOG_MATCHING)
                                ? suspect
                                : step;
            }
        }
        return suspect;
    }

    /** Returns whether the recorded appends show all entries that have reached a node. */
    private boolean isComplete(String node) {
        return facts.coverage().hasAllMessages()
                && messages.lastReceived(
                                node,
                                untilNanos,
                                sent -> sent.is(Kind.SNAPSHOT) || sent.isUnknown())
                        == null;
    }

    /** Returns when each entry first reached a node. */
    private Map<LogEntryId, Long> arrivals(String node) {
        Map<LogEntryId, Long> arrivals = new HashMap<>();
        messages.stream()
                .filter(sent -> sent.to().equals(node))
                .forEach(sent ->
                        sent.entries()
                                .forEach(entry ->
                                        arrivals.merge(entry, sent.arrivedNanos(), Math::min)));
        return arrivals;
    }

    /** Returns the previous entry of an append, if its receiver cannot have it at a moment. */
    private @Nullable LogEntryId unknownPrevious(
            SentMessage append, long nanos, Map<LogEntryId, Long> arrivals) {
        String node = append.to();
        LogEntryId previous = append.named();
        boolean mayHaveIt =
                previous == null
                        || !append.isSure()
                        || !logs.wasSent(previous)
                        || arrivals.getOrDefault(previous, SentMessage.LOST) <= nanos
                        || messages.stream()
                                .filter(sent ->
                                        sent.is(Kind.APPEND) && sent.term() == previous.term())
                                .findFirst()
                                .map(sent -> sent.from().equals(node))
                                .orElse(true);
        return previous == null
                        || mayHaveIt
                        || !checker.confirms(notReceived(node, previous, nanos))
                ? null
                : previous;
    }

    private NonOccurrenceClaim notReceived(String node, LogEntryId entry, long nanos) {
        return NonOccurrenceClaim.notReceived(
                node, entry, logs.of(entry).getFirst().nanos() - 1, nanos);
    }

    /** The node accepts an append although it cannot have the previous entry. */
    private @Nullable SuspectNodeAction mismatch(
            Exchange exchange, Map<LogEntryId, Long> arrivals) {
        String node = exchange.answer().from();
        LogEntryId previous =
                unknownPrevious(exchange.request(), exchange.answer().nanos(), arrivals);
        if (previous == null) {
            return null;
        }
        String words =
                "%s accepted an append after %s, which had never reached it."
                        .formatted(node, previous);
        return SuspectNodeAction.likely(
                        node,
                        exchange.answer().nanos(),
                        Rules.LOG_MATCHING,
                        words,
                        SourcePattern.MATCH_CHECK)
                .shownBy(exchange.both())
                .about(previous)
                .claiming(notReceived(node, previous, exchange.answer().nanos()));
    }

    /**
     * The append's commit index covers a wrong entry of the node, which the append does not reach.
     */
    private @Nullable SuspectNodeAction beyond(
            Exchange exchange, NavigableMap<Long, Long> log, Set<LogEntryId> checked) {
        SentMessage append = exchange.request();
        var after = log.higherEntry(append.end());
        if (append.end() == SentMessage.NONE || after == null || after.getKey() > append.commit()) {
            return null;
        }
        for (var place : log.subMap(append.end(), false, append.commit(), true).entrySet()) {
            LogEntryId entry = new LogEntryId(place.getKey(), place.getValue());
            if (!logs.isCommitted(entry)
                    && checked.add(entry)
                    && logs.rivals(entry).anyMatch(logs::isCommitted)) {
                String node = exchange.answer().from();
                String words =
                        "%s held %s, which was never committed. An append told it the commit index %d, but confirmed its log only up to index %d."
                                .formatted(node, entry, append.commit(), append.end());
                return SuspectNodeAction.likely(
                                node,
                                exchange.answer().nanos(),
                                Rules.COMMIT_INDEX,
                                words,
                                SourcePattern.FOLLOWER_COMMIT)
                        .shownBy(exchange.both())
                        .about(entry);
            }
        }
        return null;
    }
}
