package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.RaftFields.Kind;
import raft.harness.explain.why.ReconstructedRaftLogs.Deed;
import raft.harness.explain.why.ReconstructedRaftLogs.Event;
import raft.harness.judge.Rules;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Looks for the reason why a node's log has lost or changed entries, mostly after a restart. It is
 * a part of {@link LogDivergenceAnalysis}.
 */
final class RestartLossAnalysis {
    private static final int EXCHANGES_MAX = 100;

    private final IndexedEvidence evidence;
    private final RecordedFacts facts;
    private final MessageIndex messages;
    private final ReconstructedRaftLogs logs;
    private final long untilNanos;

    RestartLossAnalysis(IndexedEvidence evidence, long untilNanos) {
        this.evidence = evidence;
        this.facts = evidence.facts();
        this.messages = evidence.messages();
        this.logs = evidence.logs();
        this.untilNanos = untilNanos;
    }

    Stream<SuspectNodeAction> suspects() {
        return Stream.of(forgotten(), exchanged(), lengthened(), overstated(), returned())
                .filter(Objects::nonNull);
    }

    /** A node has restarted without a committed entry that it had. */
    private @Nullable SuspectNodeAction forgotten() {
        Event event =
                logs.events(Deed.FORGETS, untilNanos)
                        .filter(one ->
                                logs.first(
                                                one.entry(),
                                                other ->
                                                        other.deed() == Deed.COMMITS
                                                                && other.nanos() < one.nanos())
                                        != null)
                        .findFirst()
                        .orElse(null);
        if (event == null) {
            return null;
        }
        String words =
                "%s had the committed %s, but restarted without it."
                        .formatted(event.node(), event.entry());
        long aliveNanos =
                logs.events()
                        .filter(one ->
                                one.node().equals(event.node()) && one.nanos() < event.nanos())
                        .mapToLong(Event::nanos)
                        .max()
                        .orElse(0);
        FaultSpan ending = facts.ending(event.node(), aliveNanos, event.nanos() + 1_000_000);
        boolean lostPower = ending != null && ending.isPowerLoss();
        return SuspectNodeAction.likely(
                        event.node(),
                        event.nanos(),
                        Rules.PERSISTENT_STATE,
                        words,
                        lostPower ? SourcePattern.UNSYNCED : SourcePattern.SAVE,
                        lostPower ? SourcePattern.SAVE : SourcePattern.LOAD)
                .about(event.entry())
                .after(ending)
                .claiming(
                        NonOccurrenceClaim.restartedWithout(
                                event.node(), event.entry(), aliveNanos, event.nanos()));
    }

    /** A node shows an older entry in the place of a committed one that it seemed to have. */
    private @Nullable SuspectNodeAction exchanged() {
        Map<Long, LogEntryId> committed = new HashMap<>();
        logs.events(Deed.COMMITS, untilNanos)
                .forEach(event -> committed.putIfAbsent(event.entry().index(), event.entry()));
        Stream<Event> sent =
                messages.stream()
                        .filter(append -> append.is(Kind.APPEND) && append.nanos() < untilNanos)
                        .flatMap(append ->
                                Stream.concat(
                                                Stream.ofNullable(append.named()),
                                                append.entries().stream())
                                        .map(entry ->
                                                new Event(
                                                        append.nanos(),
                                                        append.from(),
                                                        Deed.SHOWS,
                                                        entry)));
        Set<List<Object>> seen = new HashSet<>();
        // One entry that the node is known to have stored settles the cause for all.
        return Stream.concat(logs.events(Deed.SHOWS, untilNanos), sent)
                .filter(shown ->
                        isExchanged(shown, committed.get(shown.entry().index()))
                                && seen.add(List.of(shown.node(), shown.entry())))
                .limit(EXCHANGES_MAX)
                .map(shown ->
                        exchanged(
                                shown,
                                Objects.requireNonNull(committed.get(shown.entry().index()))))
                .filter(Objects::nonNull)
                .min(
                        Comparator.comparing((SuspectNodeAction step) -> step.ending() == null)
                                .thenComparingLong(SuspectNodeAction::nanos))
                .orElse(null);
    }

    private boolean isExchanged(Event shown, @Nullable LogEntryId committed) {
        return committed != null
                && shown.entry().term() < committed.term()
                && logs.has(shown.node(), committed, shown.nanos());
    }

    private @Nullable SuspectNodeAction exchanged(Event shown, LogEntryId committed) {
        String node = shown.node();
        Event gain =
                Objects.requireNonNull(
                        logs.first(committed, event -> event.gains() && event.node().equals(node)));
        boolean hasRestarted = facts.restarted(node, gain.nanos(), shown.nanos());
        if (wasStored(node, committed, shown.nanos())) {
            String words =
                    "%s had the committed %s, but one of term %d in its place after a restart."
                            .formatted(node, committed, shown.entry().term());
            return hasRestarted ? wronglyRestored(gain, shown, words) : null;
        }
        String words =
                "%s had acknowledged its log up to the committed %s, but now shows one of term %d in that place. %s"
                        .formatted(
                                node,
                                committed,
                                shown.entry().term(),
                                hasRestarted
                                        ? "It has never replaced that entry, or a restart has"
                                                + " brought it back."
                                        : "It may never have replaced that entry.");
        SourcePattern second = hasRestarted ? SourcePattern.LOAD : SourcePattern.MATCH_CHECK;
        return SuspectNodeAction.likely(
                        node,
                        shown.nanos(),
                        Rules.LOG_MATCHING,
                        words,
                        SourcePattern.TRUNCATE,
                        second)
                .about(committed);
    }

    /**
     * An acknowledgement is only a promise. A node has an entry if it sends it, or accepts an
     * append behind it.
     */
    private boolean wasStored(String node, LogEntryId entry, long nanos) {
        return !facts.changes().isEmpty()
                || messages.lastSent(
                                node,
                                nanos,
                                sent ->
                                        sent.is(Kind.APPEND)
                                                && (entry.equals(sent.named())
                                                        || sent.entries().contains(entry)))
                        != null
                || messages.accepted().stream()
                        .anyMatch(one ->
                                one.answer().from().equals(node)
                                        && one.answer().nanos() < nanos
                                        && entry.equals(one.request().named()));
    }

    /**
     * After a restart, a new leader has more entries of another leader's term than that one has
     * sent.
     */
    private @Nullable SuspectNodeAction lengthened() {
        Map<Long, SentMessage> furthest = new HashMap<>();
        for (SentMessage append :
                messages.stream()
                        .filter(sent -> sent.is(Kind.APPEND) && sent.nanos() < untilNanos)
                        .toList()) {
            boolean isFirst = !furthest.containsKey(append.term());
            furthest.merge(
                    append.term(), append, (old, next) -> next.end() > old.end() ? next : old);
            LogEntryId last = append.named();
            SentMessage source = last == null ? null : furthest.get(last.term());
            if (!isFirst
                    || last == null
                    || source == null
                    || last.index() <= source.end()
                    || source.from().equals(append.from())
                    || !append.isSure()) {
                continue;
            }
            FaultSpan ending = facts.ending(append.from(), source.nanos(), append.nanos());
            if (ending == null
                    || logs.wasSent(last)
                    || !facts.coverage().hasAllMessages()
                    || messages.lastReceived(
                                    append.from(), append.nanos(), sent -> sent.is(Kind.SNAPSHOT))
                            != null) {
                continue;
            }
            String words =
                    "After a restart, %s has %s. But %s, which led that term, had sent entries only up to index %d."
                            .formatted(append.from(), last, source.from(), source.end());
            return SuspectNodeAction.likely(
                            append.from(),
                            append.nanos(),
                            Rules.PERSISTENT_STATE,
                            words,
                            SourcePattern.LOAD,
                            SourcePattern.SAVE)
                    .shownBy(List.of(source, append))
                    .after(ending);
        }
        return null;
    }

    /** A candidate wins with a last entry of a later term than its first append then shows. */
    private @Nullable SuspectNodeAction overstated() {
        Map<List<Object>, SentMessage> requests = new HashMap<>();
        for (SentMessage sent :
                messages.stream().filter(one -> one.nanos() < untilNanos).toList()) {
            List<Object> candidacy = List.of(sent.from(), sent.term());
            if (sent.is(Kind.VOTE_REQUEST)) {
                requests.putIfAbsent(candidacy, sent);
            }
            LogEntryId shown = sent.is(Kind.APPEND) ? sent.named() : null;
            SentMessage request = shown == null ? null : requests.remove(candidacy);
            LogEntryId told = request == null ? null : request.named();
            if (shown != null
                    && request != null
                    && told != null
                    && told.index() == shown.index()
                    && told.term() > shown.term()) {
                String words =
                        "%s asked for votes with the last %s, but its first append shows term %d there."
                                .formatted(sent.from(), told, shown.term());
                FaultSpan ending =
                        facts.ending(
                                sent.from(),
                                evidence.lastWorkNanos(sent.from(), request.nanos()),
                                request.nanos());
                return SuspectNodeAction.likely(
                                sent.from(),
                                request.nanos(),
                                Rules.UP_TO_DATE,
                                words + (ending == null ? "" : " It had restarted before."),
                                ending == null ? SourcePattern.START_ELECTION : SourcePattern.LOAD)
                        .shownBy(List.of(request, sent));
            }
        }
        return null;
    }

    /** After a restart, a node has an entry that it had removed and that nobody has sent again. */
    private @Nullable SuspectNodeAction returned() {
        return logs.events(Deed.DROPS, untilNanos)
                .map(this::returned)
                .filter(Objects::nonNull)
                .min(Comparator.comparingLong(SuspectNodeAction::nanos))
                .orElse(null);
    }

    private @Nullable SuspectNodeAction returned(Event drop) {
        String node = drop.node();
        Event again =
                logs.first(
                        drop.entry(),
                        event ->
                                event.gains()
                                        && event.node().equals(node)
                                        && event.nanos() > drop.nanos());
        if (again == null
                || again.nanos() >= untilNanos
                || !facts.restarted(node, drop.nanos(), again.nanos())) {
            return null;
        }
        SentMessage resent =
                messages.lastReceived(
                        node,
                        again.nanos() + 1_000_000,
                        sent ->
                                sent.arrivedNanos() >= drop.nanos()
                                        && (sent.is(Kind.SNAPSHOT)
                                                || sent.entries().contains(drop.entry())));
        if (resent != null || !messages.areUnderstood() || !facts.coverage().hasAllMessages()) {
            return null;
        }
        String words =
                "%s had removed %s at %s, but has it again after a restart."
                        .formatted(node, drop.entry(), SentenceFormat.time(drop.nanos()));
        return wronglyRestored(drop, again, words);
    }

    /** A restart between two events of a node has undone the first of them. */
    private SuspectNodeAction wronglyRestored(Event before, Event after, String words) {
        return SuspectNodeAction.likely(
                        after.node(),
                        after.nanos(),
                        Rules.PERSISTENT_STATE,
                        words,
                        SourcePattern.LOAD,
                        SourcePattern.SAVE,
                        SourcePattern.TRUNCATE)
                .about(before.entry())
                .after(facts.ending(after.node(), before.nanos(), after.nanos()));
    }
}
