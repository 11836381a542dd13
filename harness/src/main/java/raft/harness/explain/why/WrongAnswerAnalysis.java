package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.checker.WrongAnswer;
import raft.checker.WrongAnswer.Call;
import raft.harness.cluster.RaftFields.Kind;
import raft.harness.explain.why.ReconstructedRaftLogs.Deed;
import raft.harness.judge.Rules;

import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Traces a wrong answer to a client back to the node's action that caused it. It is used if no
 * check has found a broken invariant.
 */
final class WrongAnswerAnalysis {
    private final IndexedEvidence evidence;
    private final RecordedFacts facts;
    private final ReconstructedRaftLogs logs;
    private final WriteToEntryMatcher writeToEntryMatcher;

    /** The operation with the wrong answer. */
    private final Call answer;

    private final String node;
    private final long nanos;

    /** Null if the history does not show which write the answer lacks. */
    private final @Nullable WrongAnswer wrong;

    WrongAnswerAnalysis(IndexedEvidence evidence, Call answer, @Nullable WrongAnswer wrong) {
        this.evidence = evidence;
        this.facts = evidence.facts();
        this.logs = evidence.logs();
        this.writeToEntryMatcher = evidence.writes();
        this.answer = answer;
        this.node = answer.node();
        this.nanos = answer.end().timeNanos();
        this.wrong = wrong;
    }

    /** Tries the suspects in the order of how much the facts prove. Returns null if none fits. */
    @Nullable SuspectNodeAction find() {

        return suspects()
                .map(Supplier::get)
                .filter(Objects::nonNull)
                .filter(evidence.checker()::confirms)
                .findFirst()
                .orElse(null);
    }

    private Stream<Supplier<@Nullable SuspectNodeAction>> suspects() {
        Call write = write();
        MembershipChanges members =
                new MembershipChanges(
                        evidence,
                        (write == null ? answer : write).invocation().timeNanos(),
                        (write == null ? answer : write).end().timeNanos());
        if (members.isChanging() && wrong != null && wrong.kind() == WrongAnswer.Kind.LOST_WRITE) {
            // The other suspects count majorities, which are unknown while the members change.
            return Stream.of(this::writeAtSnapshot, members::overlappingChanges);
        }
        StaleReadAnalysis reads = new StaleReadAnalysis(evidence, answer, wrong, entry());
        return Stream.of(
                this::refusedWrite,
                this::lostByLeader,
                this::uncommittedWrite,
                this::writeAtSnapshot,
                this::repeatedWrite,
                new LogDivergenceAnalysis(evidence, nanos)::find,
                this::isolatedWrite,
                this::forgottenWrite,
                () -> answeredAtSnapshot(answer, "answered the " + answer.invocation().f()),
                this::answeredAfterDeposition,
                reads::readOfSoleVoter,
                reads::unconfirmedRead,
                reads::readBeforeReplay,
                this::earlyAcknowledgement,
                () -> new WrongAppendAnalysis(evidence, nanos).ofFollower(node),
                reads::writeInSnapshot,
                reads::unappliedWrite,
                reads::localAnswer);
    }

    private @Nullable SuspectNodeAction writeAtSnapshot() {
        Call write = write();
        return write != null
                        && wrong != null
                        && write.isAcknowledged()
                        && wrong.kind() == WrongAnswer.Kind.LOST_WRITE
                ? answeredAtSnapshot(write, "acknowledged " + WriteToEntryMatcher.words(write))
                : null;
    }

    /** A request was waiting when a snapshot came, and got its answer right away. */
    private @Nullable SuspectNodeAction answeredAtSnapshot(Call call, String deed) {
        long at = call.end().timeNanos();
        SentMessage snapshot =
                evidence.messages().lastReceived(call.node(), at, sent -> sent.is(Kind.SNAPSHOT));
        if (snapshot == null
                || snapshot.arrivedNanos() < call.invocation().timeNanos()
                || at - snapshot.arrivedNanos() > BrokenRuleCauseFinder.DELIVERY_LAG_NANOS) {
            return null;
        }
        String words =
                "%s %s just after it got a snapshot of %s, or a part of one. That message says nothing about the entries that %1$s had before."
                        .formatted(call.node(), deed, snapshot.from());
        return SuspectNodeAction.likely(call.node(), at, Rules.ANSWERS_AFTER_COMMIT, words)
                .shownBy(List.of(snapshot));
    }

    /** A leader may end after its answer, and before any message shows the commit. */
    private @Nullable SuspectNodeAction lostByLeader() {
        Call write = write();
        LogEntryId entry = entry();
        if (write == null
                || entry == null
                || !write.isAcknowledged()
                || !logs.of(entry).getFirst().node().equals(write.node())) {
            return null;
        }
        return new LostCommitAnalysis(evidence, nanos)
                .ownCopyLost(
                        entry,
                        write.node(),
                        write.end().timeNanos(),
                        "acknowledged that write, which was " + entry);
    }

    private @Nullable Call write() {
        return wrong == null ? null : wrong.write();
    }

    private @Nullable LogEntryId entry() {
        Call write = write();
        List<LogEntryId> entries =
                write == null ? List.of() : writeToEntryMatcher.entriesOf(write.invocation());
        return entries.isEmpty() ? null : entries.getFirst();
    }

    private @Nullable SuspectNodeAction refusedWrite() {
        Call write = write();
        if (wrong == null
                || write == null
                || wrong.kind() != WrongAnswer.Kind.FAILED_WRITE
                || write.node().isEmpty()) {
            return null;
        }
        // A cas that fails its comparison was not refused: its entry is in the log.
        if (write.end().refusedCas() && answer.isRead()) {
            String dirty =
                    "%s returned the new value of %s, whose comparison failed. Either the read saw an entry that was not applied, or the answer to the cas was wrong."
                            .formatted(node, WriteToEntryMatcher.words(write));
            return SuspectNodeAction.likely(
                            node,
                            nanos,
                            Rules.ANSWERS,
                            dirty,
                            SourcePattern.READ,
                            SourcePattern.APPLY)
                    .about(entry());
        }
        FaultSpan ending = facts.ending(node, write.end().timeNanos(), nanos);
        LogEntryId entry = entry();
        if (ending != null
                && node.equals(write.node())
                && writeToEntryMatcher.finds(write.invocation().f())
                && (entry == null || logs.rivals(entry).anyMatch(logs::isCommitted))) {
            String back =
                    "%s had refused %s, but shows its value after a restart. That may have brought a removed entry back."
                            .formatted(node, WriteToEntryMatcher.words(write));
            return SuspectNodeAction.likely(
                            node,
                            nanos,
                            Rules.PERSISTENT_STATE,
                            back,
                            SourcePattern.LOAD,
                            SourcePattern.REFUSE_CLIENT)
                    .about(entry)
                    .after(ending);
        }
        String error = write.end().error();
        String words =
                "The client recorded that %s refused %s%s."
                        .formatted(
                                write.node(),
                                WriteToEntryMatcher.words(write),
                                error == null ? "" : " (" + SentenceFormat.harmless(error) + ")");
        return SuspectNodeAction.likely(
                        write.node(),
                        write.end().timeNanos(),
                        Rules.REFUSED_MEANS_NEVER,
                        words,
                        SourcePattern.REFUSE_CLIENT,
                        SourcePattern.ANSWER_CLIENT)
                .proven()
                .about(entry());
    }

    /** Returns the first write on the key that was acknowledged, but never got into the log. */
    private @Nullable SuspectNodeAction uncommittedWrite() {
        for (Call write : writeToEntryMatcher.acknowledged()) {
            if (write.end().timeNanos() > nanos
                    || !write.invocation().key().equals(answer.invocation().key())) {
                continue;
            }
            String fate = evidence.uncommitted(write);
            if (!fate.isEmpty()) {
                SuspectNodeAction snapshot =
                        answeredAtSnapshot(
                                write, "acknowledged " + WriteToEntryMatcher.words(write));
                if (snapshot != null) {
                    return snapshot;
                }
                // A deposed leader that accepts an unchecked append commits its own entries.
                SuspectNodeAction append =
                        new WrongAppendAnalysis(evidence, write.end().timeNanos())
                                .ofFollower(write.node());
                if (append != null && append.rule().equals(Rules.LOG_MATCHING)) {
                    return append;
                }
                SuspectNodeAction unchecked = answeredAtHigherCommit(write, fate);
                if (unchecked != null) {
                    return unchecked;
                }
                List<LogEntryId> entries = writeToEntryMatcher.entriesOf(write.invocation());
                LogEntryId entry = entries.isEmpty() ? null : entries.getFirst();
                SuspectNodeAction forOther = answeredForOtherEntry(write, entry, fate);
                return (forOther != null ? forOther : acknowledged(write, fate)).about(entry);
            }
        }
        return null;
    }

    /**
     * A deposed leader may have taken its successor's commit index for its own entries, if it has
     * not got the successor's entries yet.
     */
    private @Nullable SuspectNodeAction answeredAtHigherCommit(Call write, String fate) {
        long at = write.end().timeNanos();
        MessageIndex.Exchange accepted =
                evidence.messages().accepted().stream()
                        .filter(one ->
                                one.request().to().equals(write.node())
                                        && one.request().arrivedNanos()
                                                > write.invocation().timeNanos()
                                        && one.request().arrivedNanos() <= at)
                        .reduce((_, last) -> last)
                        .orElse(null);
        SentMessage append = accepted == null ? null : accepted.request();
        SentMessage entries =
                evidence.messages().lastReceived(write.node(), at, SentMessage::carriesData);
        if (append == null
                || (entries != null && entries.arrivedNanos() > write.invocation().timeNanos())
                || append.end() == SentMessage.NONE
                || !append.isHeartbeat()
                || append.commit() <= append.end()) {
            return null;
        }
        String words =
                "%s acknowledged %s, but %s. Before, an append had told it the commit index %d, but confirmed its log only up to index %d."
                        .formatted(
                                write.node(),
                                WriteToEntryMatcher.words(write),
                                fate,
                                append.commit(),
                                append.end());
        return SuspectNodeAction.likely(
                        write.node(),
                        at,
                        Rules.COMMIT_INDEX,
                        words,
                        SourcePattern.FOLLOWER_COMMIT,
                        SourcePattern.ANSWER_CLIENT)
                .shownBy(List.of(append));
    }

    /**
     * A deposed leader has acknowledged its write just after it learned that its successor's entry
     * at that index is committed.
     *
     * @param entry null if no message has carried the write
     */
    private @Nullable SuspectNodeAction answeredForOtherEntry(
            Call write, @Nullable LogEntryId entry, String fate) {
        long began = write.invocation().timeNanos();
        long at = write.end().timeNanos();
        ObservedRole then = facts.role(write.node(), began);
        long ledTerm =
                entry != null ? entry.term() : then != null && then.isLeader() ? then.term() : 0;
        List<SentMessage> appends =
                evidence.messages()
                        .received(write.node(), began, at)
                        .filter(sent -> sent.is(Kind.APPEND) && sent.term() > ledTerm)
                        .toList();
        for (SentMessage append : ledTerm > 0 ? appends : List.<SentMessage>of()) {
            LogEntryId other =
                    append.entries().stream()
                            .filter(one ->
                                    one.term() != ledTerm
                                            && (entry == null
                                                    ? one.term() > ledTerm
                                                    : one.index() == entry.index()))
                            .findFirst()
                            .orElse(null);
            SentMessage commit =
                    appends.stream()
                            .filter(sent ->
                                    other != null
                                            && sent.commit() >= other.index()
                                            && sent.arrivedNanos() >= append.arrivedNanos())
                            .findFirst()
                            .orElse(null);
            if (commit != null) {
                String words =
                        "%s acknowledged %s, but %s. It had led term %d, and answered after it had learned that %s is committed. It seems to confirm a write when any entry commits at its index."
                                .formatted(
                                        write.node(),
                                        WriteToEntryMatcher.words(write),
                                        fate,
                                        ledTerm,
                                        other);
                return SuspectNodeAction.likely(
                                write.node(),
                                at,
                                Rules.ANSWERS_AFTER_COMMIT,
                                words,
                                SourcePattern.ANSWER_CLIENT,
                                SourcePattern.APPLY)
                        .shownBy(Stream.of(append, commit).distinct().toList());
            }
        }
        return null;
    }

    private SuspectNodeAction acknowledged(Call write, String although) {
        String words =
                "%s acknowledged %s, but %s."
                        .formatted(write.node(), WriteToEntryMatcher.words(write), although);
        boolean hasCommitted =
                writeToEntryMatcher.entriesOf(write.invocation()).stream()
                        .anyMatch(entry ->
                                logs.first(
                                                entry,
                                                event ->
                                                        event.deed() == Deed.COMMITS
                                                                && event.node().equals(write.node())
                                                                && event.nanos()
                                                                        < write.end().timeNanos()
                                                                                + 1_000_000_000)
                                        != null);
        long at = write.end().timeNanos();
        return hasCommitted
                ? SuspectNodeAction.likely(
                        write.node(),
                        at,
                        Rules.COMMITTED_ON_MAJORITY,
                        words,
                        SourcePattern.COMMIT,
                        SourcePattern.APPEND_ANSWER)
                : SuspectNodeAction.likely(
                        write.node(),
                        at,
                        Rules.ANSWERS_AFTER_COMMIT,
                        words,
                        SourcePattern.ANSWER_CLIENT,
                        SourcePattern.COMMIT);
    }

    private @Nullable SuspectNodeAction repeatedWrite() {
        LogEntryId second = wrong == null ? null : evidence.cameBack(wrong);
        if (second == null) {
            return null;
        }
        String words =
                "The log has that write a second time, as %s, and %s applied it."
                        .formatted(second, node);
        return SuspectNodeAction.likely(node, nanos, Rules.ONCE, words, SourcePattern.APPLY)
                .about(second);
    }

    private @Nullable SuspectNodeAction isolatedWrite() {
        Call write = write();
        return write != null && evidence.wasIsolated(write)
                ? acknowledged(write, "could not reach a majority").about(entry())
                : null;
    }

    /** A leader lacks a write that was acknowledged, but not yet committed. */
    private @Nullable SuspectNodeAction earlyAcknowledgement() {
        Call write = write();
        LogEntryId entry = entry();
        ObservedRole role = facts.role(node, nanos);
        if (write == null
                || entry == null
                || !write.isAcknowledged()
                || role == null
                || !role.isLeader()
                || logs.has(node, entry, nanos)) {
            return null;
        }
        return logs.first(entry, event -> event.deed() == Deed.COMMITS && event.nanos() <= nanos)
                        == null
                ? acknowledged(write, "no node had called it committed").about(entry)
                : null;
    }

    private @Nullable SuspectNodeAction forgottenWrite() {
        Call write = write();
        if (wrong == null || write == null || wrong.kind() != WrongAnswer.Kind.LOST_WRITE) {
            return null;
        }
        FaultSpan ending = evidence.wipedOut(write, answer);
        LogEntryId entry = entry();
        if (ending == null || (entry != null && logs.has(node, entry, nanos))) {
            return null;
        }
        SourcePattern first = ending.isPowerLoss() ? SourcePattern.UNSYNCED : SourcePattern.LOAD;
        return SuspectNodeAction.likely(
                        node,
                        nanos,
                        Rules.PERSISTENT_STATE,
                        node
                                + " lacked the write after a restart."
                                + (evidence.restartBeforeReplay(write, answer) == null
                                        ? ""
                                        : " Either it has lost the write, or it read before it had"
                                                + " applied its log."),
                        first,
                        SourcePattern.SAVE,
                        SourcePattern.FRESH_STATE)
                .about(entry)
                .after(ending);
    }

    /** A request that waited for its entry got the result of the entry that replaced it. */
    private @Nullable SuspectNodeAction answeredAfterDeposition() {
        long began = answer.invocation().timeNanos();
        ObservedRole then = facts.role(node, began);
        if (then == null || !then.isLeader() || then.sampled()) {
            return null;
        }
        MessageIndex.Exchange accepted =
                evidence.messages().accepted().stream()
                        .filter(one ->
                                one.answer().from().equals(node)
                                        && one.request().term() > then.term())
                        .filter(one ->
                                one.request().arrivedNanos() > began
                                        && one.request().arrivedNanos() <= nanos)
                        .reduce((_, last) -> last)
                        .orElse(null);
        if (accepted == null) {
            return null;
        }
        String words =
                "%s took the request as the leader of term %d, and answered it after an append of %s, the leader of term %d."
                        .formatted(
                                node,
                                then.term(),
                                accepted.request().from(),
                                accepted.request().term());
        return SuspectNodeAction.likely(
                        node, nanos, Rules.ANSWERS_AFTER_COMMIT, words, SourcePattern.ANSWER_CLIENT)
                .shownBy(List.of(accepted.request()));
    }
}
