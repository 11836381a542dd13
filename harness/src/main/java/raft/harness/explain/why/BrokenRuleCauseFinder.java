package raft.harness.explain.why;

import static raft.harness.explain.why.SourcePattern.ADOPT_TERM;
import static raft.harness.explain.why.SourcePattern.APPEND_ANSWER;
import static raft.harness.explain.why.SourcePattern.APPLY;
import static raft.harness.explain.why.SourcePattern.CLEAR_VOTE;
import static raft.harness.explain.why.SourcePattern.COMMIT;
import static raft.harness.explain.why.SourcePattern.COUNT_VOTES;
import static raft.harness.explain.why.SourcePattern.FOLLOWER_COMMIT;
import static raft.harness.explain.why.SourcePattern.GRANT_VOTE;
import static raft.harness.explain.why.SourcePattern.LOAD;
import static raft.harness.explain.why.SourcePattern.MATCH_CHECK;
import static raft.harness.explain.why.SourcePattern.SAVE;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.RaftFields.Kind;
import raft.harness.judge.Rule;
import raft.harness.judge.Rules;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Turns a broken invariant into the {@link SuspectNodeAction} that broke it, and decides in which
 * parts of a Raft such mistakes are made.
 */
final class BrokenRuleCauseFinder {
    private static final long MILLI = 1_000_000;

    /** A node delivers what a message has brought within about this time. */
    static final long DELIVERY_LAG_NANOS = 500 * MILLI;

    /** A node that loses no older entries than these has probably answered before its write. */
    private static final long LATE_WRITE_NANOS = 100 * MILLI;

    /** A race lets a deposed leader send a few appends to each node. */
    private static final int STRAY_APPENDS_PER_NODE = 2;

    private static final Map<Rule, List<SourcePattern>> USUAL =
            Map.ofEntries(
                    Map.entry(
                            Rules.UP_TO_DATE,
                            List.of(
                                    SourcePattern.COMPARE_LOGS,
                                    GRANT_VOTE,
                                    SourcePattern.HANDLE_VOTE)),
                    Map.entry(
                            Rules.ONE_VOTE,
                            List.of(
                                    CLEAR_VOTE,
                                    SourcePattern.UNRECORDED_VOTE,
                                    SourcePattern.UNGUARDED_CLEAR,
                                    GRANT_VOTE,
                                    SourcePattern.START_ELECTION)),
                    Map.entry(Rules.ONE_LEADER, List.of(COUNT_VOTES, GRANT_VOTE)),
                    Map.entry(
                            Rules.ELECTION,
                            List.of(COUNT_VOTES, SourcePattern.MAJORITY, ADOPT_TERM)),
                    Map.entry(Rules.ELECTION_TIMER, List.of(SourcePattern.START_ELECTION)),
                    Map.entry(Rules.TERMS, List.of(ADOPT_TERM)),
                    Map.entry(Rules.LOG_MATCHING, List.of(MATCH_CHECK, SourcePattern.TRUNCATE)),
                    Map.entry(
                            Rules.ACKNOWLEDGED_ARE_KEPT,
                            List.of(SourcePattern.TRUNCATE, MATCH_CHECK)),
                    Map.entry(
                            Rules.COMMITTED_STAY, List.of(SourcePattern.TRUNCATE, FOLLOWER_COMMIT)),
                    Map.entry(Rules.COMMIT_INDEX, List.of(FOLLOWER_COMMIT, COMMIT)),
                    Map.entry(Rules.COMMIT_RULE, List.of(COMMIT)),
                    Map.entry(Rules.COMMITTED_ON_MAJORITY, List.of(COMMIT, APPEND_ANSWER)),
                    Map.entry(
                            Rules.LEADER_COMPLETENESS,
                            List.of(SourcePattern.COMPARE_LOGS, GRANT_VOTE, COMMIT)),
                    Map.entry(
                            Rules.STATE_MACHINE_SAFETY,
                            List.of(SourcePattern.COMPARE_LOGS, FOLLOWER_COMMIT, COMMIT)),
                    Map.entry(
                            Rules.SNAPSHOT,
                            List.of(
                                    SourcePattern.DROPPED_SNAPSHOT,
                                    SourcePattern.DELIVER_SNAPSHOT,
                                    SourcePattern.INSTALL_SNAPSHOT,
                                    SourcePattern.SNAPSHOT)),
                    Map.entry(Rules.SAME_STATE, List.of(APPLY, SourcePattern.SNAPSHOT)),
                    Map.entry(Rules.ENTRY_IN_EACH_TERM, List.of(SourcePattern.BECOME_LEADER)),
                    Map.entry(Rules.ANSWERS_AFTER_COMMIT, List.of(SourcePattern.ANSWER_CLIENT)),
                    Map.entry(Rules.PERSISTENT_STATE, List.of(LOAD, SAVE)));

    /** These rules break on one node because of a step that may have been another node's. */
    private static final List<Rule> CONSEQUENCES =
            List.of(
                    Rules.STATE_MACHINE_SAFETY,
                    Rules.LEADER_COMPLETENESS,
                    Rules.SAME_STATE,
                    Rules.COMMITTED_STAY,
                    Rules.ACKNOWLEDGED_WRITES);

    /** The side of {@link Rules#ELECTION} that a leader without a candidacy has broken. */
    private static final Rule STEP_DOWN =
            new Rule(
                    Rules.ELECTION.name(),
                    "A leader that adopts a higher term must step down. It may send appends of that"
                        + " term only if it wins its election (Raft paper, sections 5.1 and 5.2).",
                    false);

    private final IndexedEvidence evidence;
    private final RecordedFacts facts;
    private final MessageIndex messages;
    private final DetectedFailure failure;
    private final String node;
    private final List<SentMessage> shown;

    /** The end of the millisecond in which the rule broke. */
    private final long nanos;

    private BrokenRuleCauseFinder(IndexedEvidence evidence, DetectedFailure failure) {
        this.evidence = evidence;
        this.facts = evidence.facts();
        this.messages = evidence.messages();
        this.failure = failure;
        this.node = failure.node();
        List<SentMessage> proof = messages.numbered(failure.proof());
        this.nanos = (proof.isEmpty() ? failure.toNanos() : proof.getLast().nanos()) + MILLI - 1;
        this.shown =
                failure.isOfDelivery()
                        ? Stream.ofNullable(recentSnapshot()).toList()
                        : failure.proof().isEmpty()
                                        && !failure.rule().equals(Rules.PERSISTENT_STATE)
                                ? messages.handledIn(node, failure.toNanos(), nanos)
                                : proof;
    }

    private @Nullable SentMessage recentSnapshot() {
        return messages.lastReceived(
                node,
                nanos,
                sent -> sent.is(Kind.SNAPSHOT) && sent.arrivedNanos() > nanos - DELIVERY_LAG_NANOS);
    }

    static SuspectNodeAction of(IndexedEvidence evidence, DetectedFailure failure) {
        return new BrokenRuleCauseFinder(evidence, failure).step();
    }

    /** Returns whether an earlier step may be the cause of this failure. */
    static boolean mayBeConsequence(DetectedFailure failure) {
        return mayBeConsequence(failure.rule())
                || (failure.rule().equals(Rules.LOG_MATCHING) && failure.proof().isEmpty());
    }

    static boolean mayBeConsequence(Rule rule) {
        return CONSEQUENCES.contains(rule);
    }

    private SuspectNodeAction step() {
        long since = promisedAt();
        FaultSpan ending = facts.ending(node, since, nanos);
        boolean forgot =
                failure.rule().equals(Rules.PERSISTENT_STATE)
                        || (facts.restarted(node, since, nanos) && isForgetting(ending));
        // After a power loss, a wrong vote may be right for what is left of the log.
        boolean mayHaveLost =
                failure.rule().equals(Rules.UP_TO_DATE) && ending != null && ending.isPowerLoss();
        long at =
                shown.isEmpty()
                        ? failure.toNanos()
                        : Math.max(
                                shown.getLast().nanos(),
                                failure.proof().isEmpty() ? failure.toNanos() : Long.MIN_VALUE);
        SentMessage earlier = appendBeforeAdoption();
        if (earlier != null) {
            String words =
                    "%s never asked for votes in term %d. It had led term %d, adopted the new term, and %s."
                            .formatted(
                                    node,
                                    ledTerm(),
                                    earlier.term(),
                                    hasStopped(ledTerm())
                                            ? "still sent an append"
                                            : "went on sending appends");
            return new SuspectNodeAction(
                    node,
                    at,
                    STEP_DOWN,
                    words,
                    true,
                    shown,
                    concerns(),
                    null,
                    null,
                    null,
                    List.of());
        }
        List<SentMessage> cut = forgot ? List.of() : truncation();
        if (!cut.isEmpty()) {
            return truncatedBy(cut);
        }
        return new SuspectNodeAction(
                node,
                at,
                forgot ? Rules.PERSISTENT_STATE : failure.rule(),
                failure.claim(),
                true,
                withVotes(),
                forgot
                        ? ofForgetting(ending)
                        : mayHaveLost
                                ? List.of(SourcePattern.COMPARE_LOGS, SourcePattern.UNSYNCED, SAVE)
                                : concerns(),
                entry(),
                forgot || failure.rule().equals(Rules.UP_TO_DATE) ? ending : null,
                null,
                List.of());
    }

    /** Returns the message that has cut the node's log and its answer, or nothing. */
    private List<SentMessage> truncation() {
        SentMessage longest = acknowledged();
        if (longest == null || facts.restarted(node, lastHeld(longest), nanos)) {
            return List.of();
        }
        // The judge may have seen it already. A node can handle two appends in either order.
        return shown.stream()
                .filter(sent -> sent.is(Kind.APPEND) && sent.to().equals(node))
                .filter(sent ->
                        sent.end() < longest.end()
                                && failure.rule().equals(Rules.ACKNOWLEDGED_ARE_KEPT))
                .filter(sent ->
                        shown.stream()
                                .noneMatch(answer ->
                                        answer.isNo() && sent.equals(messages.requestOf(answer))))
                .findFirst()
                .map(List::of)
                .orElseGet(() -> new LogTruncationFinder(messages, longest).find(nanos));
    }

    /** Returns when the node last showed that it had the entries of an append. */
    private long lastHeld(SentMessage append) {
        return messages.accepted().stream()
                .filter(one ->
                        one.request().to().equals(node)
                                && one.request().term() == append.term()
                                && one.request().end() >= append.end())
                .mapToLong(one -> one.answer().nanos())
                .filter(answered -> answered <= nanos)
                .reduce(append.arrivedNanos(), Math::max);
    }

    /** Returns the append whose entries the node has lost or disregarded, or null. */
    private @Nullable SentMessage acknowledged() {
        return List.of(Rules.ACKNOWLEDGED_ARE_KEPT, Rules.UP_TO_DATE).contains(failure.rule())
                ? shown.stream()
                        .filter(sent -> sent.to().equals(node) && sent.carriesData())
                        .filter(sent ->
                                shown.stream()
                                        .anyMatch(answer ->
                                                answer.isYes()
                                                        && sent.equals(messages.requestOf(answer))))
                        .max(Comparator.comparingLong(SentMessage::end))
                        .orElse(null)
                : null;
    }

    private SuspectNodeAction truncatedBy(List<SentMessage> cut) {
        SentMessage message = cut.getFirst();
        SentMessage longest = Objects.requireNonNull(acknowledged());
        Stream<SentMessage> promise =
                shown.stream()
                        .filter(sent ->
                                sent.equals(longest) || longest.equals(messages.requestOf(sent)));
        String words =
                "%s had index %d until it handled this %s; its later messages show the loss."
                        .formatted(
                                node,
                                longest.end(),
                                message.is(Kind.SNAPSHOT) ? "snapshot" : "shorter append");
        return SuspectNodeAction.likely(
                        node,
                        message.arrivedNanos(),
                        Rules.ACKNOWLEDGED_ARE_KEPT,
                        words,
                        message.is(Kind.SNAPSHOT)
                                ? SourcePattern.INSTALL_SNAPSHOT
                                : SourcePattern.TRUNCATE)
                .proven()
                .shownBy(Stream.concat(promise, cut.stream()).toList())
                .claiming(NonOccurrenceClaim.Kind.NO_RESTART.of(node, "", lastHeld(longest), nanos))
                .about(entry());
    }

    /** A wrong count of votes shows only with the answers that should not have counted. */
    private List<SentMessage> withVotes() {
        boolean isOfCount =
                List.of(Rules.ELECTION, Rules.ONE_LEADER).contains(failure.rule())
                        && !shown.isEmpty()
                        && shown.getLast().is(Kind.APPEND);
        return isOfCount
                ? Stream.concat(messages.votesBefore(shown.getLast()).stream(), shown.stream())
                        .distinct()
                        .toList()
                : shown;
    }

    /**
     * Returns the last append of the node's earlier term, if it leads now without a candidacy; or
     * null.
     */
    private @Nullable SentMessage appendBeforeAdoption() {
        long term = ledTerm();
        return isUnelected()
                ? messages.lastSent(node, nanos, sent -> sent.is(Kind.APPEND) && sent.term() < term)
                : null;
    }

    private boolean isUnelected() {
        return failure.rule().equals(Rules.ELECTION)
                && messages.areUnderstood()
                && sentIn(ledTerm(), Kind.VOTE_REQUEST) == 0;
    }

    private long ledTerm() {
        ObservedRole role = facts.role(node, nanos);
        return !shown.isEmpty() && shown.getLast().is(Kind.APPEND)
                ? shown.getLast().term()
                : role == null ? SentMessage.NONE : role.term();
    }

    private boolean hasStopped(long term) {
        return sentIn(term, Kind.APPEND) <= (long) STRAY_APPENDS_PER_NODE * facts.nodes().size();
    }

    /** Returns when the node made the promise that it broke; the breach, if that is unknown. */
    private long promisedAt() {
        if (!failure.proof().isEmpty()) {
            return shown.stream()
                    .filter(sent -> sent.from().equals(node))
                    .findFirst()
                    .map(SentMessage::nanos)
                    .orElse(nanos);
        }
        return failure.rule().equals(Rules.TERMS) ? facts.higherTermAt(node, nanos) : nanos;
    }

    /** Returns whether a restart between a promise and its breach explains the breach. */
    private boolean isForgetting(@Nullable FaultSpan ending) {
        Rule rule = failure.rule();
        if (rule.equals(Rules.ACKNOWLEDGED_ARE_KEPT)) {
            return (ending != null && (ending.isPowerLoss() || !showsLogAfter(ending)))
                    || !showsShorterAppend();
        }
        if (rule.equals(Rules.UP_TO_DATE)) {
            // The vote is right for a shorter log. Only a report or another finding shows that.
            LogEntryId entry = entry();
            boolean isReported =
                    entry != null
                            && evidence.logs()
                                            .first(
                                                    entry,
                                                    event ->
                                                            event.deed()
                                                                            == ReconstructedRaftLogs
                                                                                    .Deed.FORGETS
                                                                    && event.node().equals(node))
                                    != null;
            return isReported
                    || facts.failures().stream()
                            .anyMatch(other ->
                                    other.node().equals(node)
                                            && other.rule().equals(Rules.ACKNOWLEDGED_ARE_KEPT));
        }
        return rule.equals(Rules.ONE_VOTE) || (rule.equals(Rules.TERMS) && !hasKeptTerm(ending));
    }

    /**
     * Returns whether the first append that the node has accepted after a restart names an entry.
     */
    private boolean showsLogAfter(FaultSpan ending) {
        return messages.accepted().stream()
                .filter(one ->
                        one.request().to().equals(node)
                                && one.answer().nanos() > ending.installedNanos())
                .findFirst()
                .map(one -> one.request().named() != null)
                .orElse(false);
    }

    /** Returns whether the node still showed the higher term after its restart. */
    private boolean hasKeptTerm(@Nullable FaultSpan ending) {
        if (ending == null
                || ending.healAskedNanos() < 0
                || failure.proof().isEmpty()
                || shown.isEmpty()) {
            return false;
        }
        long older = shown.getLast().term();
        long startNanos =
                facts.starts().getOrDefault(node, List.of()).stream()
                        .filter(start -> start <= nanos)
                        .reduce(Long.MIN_VALUE, Math::max);
        ObservedRole restored = facts.role(node, startNanos);
        return (restored != null && facts.reportsAt(node, startNanos) && restored.term() > older)
                || messages.lastSent(
                                node,
                                shown.getLast().nanos() - 1,
                                sent ->
                                        sent.nanos()
                                                        > Math.max(
                                                                        startNanos,
                                                                        ending.healAskedNanos())
                                                                + MILLI
                                                && !sent.is(Kind.PRE_VOTE)
                                                && sent.term() > older)
                        != null;
    }

    /**
     * Returns whether the node has reported a restart without only the entries that it got last.
     */
    private boolean lostOnlyNewest() {
        ReconstructedRaftLogs logs = evidence.logs();
        List<ReconstructedRaftLogs.Event> own =
                logs.events()
                        .filter(event -> event.node().equals(node) && event.nanos() <= nanos)
                        .toList();
        ReconstructedRaftLogs.Event lost =
                own.stream()
                        .filter(event ->
                                event.deed() == ReconstructedRaftLogs.Deed.FORGETS
                                        && event.nanos() >= failure.toNanos())
                        .findFirst()
                        .orElse(null);
        long lastNanos =
                own.stream()
                        .filter(event -> event.gains() && event.nanos() < failure.toNanos())
                        .mapToLong(ReconstructedRaftLogs.Event::nanos)
                        .max()
                        .orElse(0);
        return lost != null && !logs.has(node, lost.entry(), lastNanos - LATE_WRITE_NANOS);
    }

    private boolean showsShorterAppend() {
        return shown.stream().filter(sent -> sent.is(Kind.APPEND)).count()
                > shown.stream().filter(sent -> sent.is(Kind.APPEND_ANSWER)).count();
    }

    private List<SourcePattern> ofForgetting(@Nullable FaultSpan ending) {
        SourcePattern unsaved =
                failure.rule().equals(Rules.TERMS)
                        ? SourcePattern.UNSAVED_TERM
                        : failure.rule().equals(Rules.ONE_VOTE) || !lostEntries()
                                ? SourcePattern.UNSAVED_VOTE
                                : SourcePattern.UNSAVED_ENTRIES;
        List<SourcePattern> concerns =
                new ArrayList<>(List.of(SourcePattern.RESET_AFTER_LOAD, unsaved));
        if (ending != null && ending.isPowerLoss()) {
            concerns.addAll(List.of(SourcePattern.UNSYNCED, SAVE));
        }
        if (lostOnlyNewest()) {
            concerns.addAll(List.of(SourcePattern.TAKE_ENTRIES, SAVE));
        }
        concerns.add(LOAD);
        // The restart between two votes may be chance.
        if (failure.rule().equals(Rules.ONE_VOTE)) {
            concerns.add(CLEAR_VOTE);
        }
        concerns.addAll(List.of(SourcePattern.FRESH_STATE, SAVE));
        return concerns;
    }

    private boolean lostEntries() {
        return !failure.proof().isEmpty()
                || evidence.logs()
                        .events()
                        .anyMatch(event -> event.deed() == ReconstructedRaftLogs.Deed.FORGETS);
    }

    private List<SourcePattern> concerns() {
        Rule rule = failure.rule();
        ObservedRole role = facts.role(node, nanos);
        long term = role == null ? SentMessage.NONE : role.term();
        if (isUnelected()) {
            return ofUnelected(ledTerm());
        }
        if ((rule.equals(Rules.ONE_LEADER) || mayBeConsequence(failure))
                && new MembershipChanges(evidence, nanos, nanos).isChanging()) {
            return List.of(SourcePattern.CHANGE_MEMBERS, SourcePattern.MAJORITY, COUNT_VOTES);
        }
        if (rule.equals(Rules.UP_TO_DATE) && mayHaveTruncated()) {
            return facts.failures().stream()
                            .anyMatch(other -> other.rule().equals(Rules.ACKNOWLEDGED_ARE_KEPT))
                    ? List.of(SourcePattern.TRUNCATE, SourcePattern.COMPARE_LOGS, GRANT_VOTE)
                    : List.of(SourcePattern.COMPARE_LOGS, SourcePattern.TRUNCATE, GRANT_VOTE);
        }
        if (rule.equals(Rules.LEADER_COMPLETENESS) && hadLostEntry()) {
            return List.of(SourcePattern.TRUNCATE, MATCH_CHECK, SourcePattern.COMPARE_LOGS);
        }
        if (failure.isOfDelivery()) {
            return ofDelivery();
        }
        if (rule.equals(Rules.STATE_MACHINE_SAFETY) && isUnseenInMessages()) {
            return List.of(
                    FOLLOWER_COMMIT,
                    SourcePattern.TRUNCATE,
                    SourcePattern.DELIVER_COMMAND,
                    SourcePattern.SEND_APPEND);
        }
        if (rule.equals(Rules.TERMS) && shown.stream().anyMatch(sent -> sent.is(Kind.APPEND))) {
            return List.of(MATCH_CHECK, ADOPT_TERM);
        }
        if (rule.equals(Rules.COMMITTED_ON_MAJORITY)) {
            return ofEarlyCommit(term);
        }
        if (rule.equals(Rules.SAME_STATE)
                && facts.restarted(node, failure.toNanos() - MILLI, nanos)) {
            return List.of(LOAD, APPLY);
        }
        return USUAL.getOrDefault(rule, List.of());
    }

    /**
     * Returns whether a shorter append may have cut the voter's log, so that its vote was right.
     */
    private boolean mayHaveTruncated() {
        SentMessage acknowledged =
                shown.stream().filter(sent -> sent.is(Kind.APPEND)).findFirst().orElse(null);
        return acknowledged != null
                && messages.lastReceived(
                                node,
                                nanos,
                                sent ->
                                        sent.is(Kind.APPEND)
                                                && sent.term() == acknowledged.term()
                                                && sent.arrivedNanos()
                                                        >= acknowledged.arrivedNanos()
                                                && sent.end() < acknowledged.end())
                        != null;
    }

    /** Returns whether the leader once had the committed entry, so that it must have removed it. */
    private boolean hadLostEntry() {
        LogEntryId entry = entry();
        return entry != null
                && evidence.logs()
                                .first(
                                        entry,
                                        event ->
                                                event.gains()
                                                        && event.node().equals(node)
                                                        && event.nanos() < nanos)
                        != null;
    }

    private long sentIn(long term, Kind kind) {
        return messages.stream()
                .filter(sent -> sent.from().equals(node) && sent.is(kind) && sent.term() == term)
                .count();
    }

    /** A node that leads without a candidacy has a faulty sender, or has not stepped down. */
    private List<SourcePattern> ofUnelected(long term) {
        return hasStopped(term)
                ? List.of(
                        SourcePattern.UNCHECKED_SENDER,
                        SourcePattern.KEPT_ROLE,
                        SourcePattern.SEND_APPEND,
                        ADOPT_TERM)
                : List.of(
                        SourcePattern.KEPT_ROLE,
                        SourcePattern.UNCHECKED_SENDER,
                        ADOPT_TERM,
                        COUNT_VOTES);
    }

    private List<SourcePattern> ofDelivery() {
        if (!shown.isEmpty()) {
            return List.of(
                    SourcePattern.DELIVER_SNAPSHOT,
                    SourcePattern.DELIVER_COMMAND,
                    SourcePattern.INSTALL_SNAPSHOT);
        }
        return facts.restarted(node, nanos - 4 * DELIVERY_LAG_NANOS, nanos)
                ? List.of(
                        LOAD,
                        SourcePattern.DROPPED_SNAPSHOT,
                        SourcePattern.SNAPSHOT,
                        SourcePattern.DELIVER_COMMAND)
                : List.of(
                        SourcePattern.DELIVER_COMMAND,
                        FOLLOWER_COMMIT,
                        SourcePattern.DELIVER_SNAPSHOT);
    }

    /** Wrong votes and a leader's wrong commits would have shown in the messages. */
    private boolean isUnseenInMessages() {
        return failure.proof().isEmpty()
                && messages.areUnderstood()
                && !facts.coverage().reportsLog();
    }

    /** A leader counts wrongly, or believes too much of a follower. */
    private List<SourcePattern> ofEarlyCommit(long term) {
        SentMessage last =
                messages.lastReceived(
                        node, nanos, sent -> sent.is(Kind.APPEND_ANSWER) && sent.isYes());
        ObservedRole then =
                last == null || last.term() == SentMessage.NONE || last.term() >= term
                        ? null
                        : facts.role(node, last.arrivedNanos());
        boolean ledBefore =
                messages.lastSent(node, nanos, sent -> sent.is(Kind.APPEND) && sent.term() < term)
                        != null;
        boolean cameLate = then != null && then.isLeader() && then.term() == term;
        List<SourcePattern> concerns =
                new ArrayList<>(ledBefore ? List.of(SourcePattern.KEPT_MATCH) : List.of());
        concerns.add(SourcePattern.GUESSED_MATCH);
        concerns.addAll(cameLate ? List.of(APPEND_ANSWER, COMMIT) : List.of(COMMIT, APPEND_ANSWER));
        concerns.add(SourcePattern.MAJORITY);
        return concerns;
    }

    /** Returns the entry that was committed too early, acknowledged, or lost after its commit. */
    private @Nullable LogEntryId entry() {
        ReconstructedRaftLogs logs = evidence.logs();
        Rule rule = failure.rule();
        if (rule.equals(Rules.COMMIT_RULE) || rule.equals(Rules.COMMITTED_ON_MAJORITY)) {
            return logs.events()
                    .filter(event ->
                            event.deed() == ReconstructedRaftLogs.Deed.COMMITS
                                    && event.node().equals(node))
                    .filter(event -> event.nanos() <= nanos + MILLI)
                    .map(ReconstructedRaftLogs.Event::entry)
                    .reduce((_, last) -> last)
                    .filter(last -> !isCommittedBeyond(last))
                    .orElse(null);
        }
        if (rule.equals(Rules.UP_TO_DATE) || rule.equals(Rules.ACKNOWLEDGED_ARE_KEPT)) {
            return shown.stream()
                    .filter(sent -> !sent.entries().isEmpty())
                    .findFirst()
                    .map(SentMessage::last)
                    .orElse(null);
        }
        return mayBeConsequence(failure) ? logs.firstContradicted() : null;
    }

    /** A leader may commit an entry that it has never sent. The one before it is innocent then. */
    private boolean isCommittedBeyond(LogEntryId entry) {
        return !shown.isEmpty()
                && shown.getLast().is(Kind.APPEND)
                && shown.getLast().commit() > entry.index();
    }
}
