package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.RaftFields.Kind;
import raft.harness.judge.Rules;

import java.util.Comparator;
import java.util.List;

/**
 * Looks for the leader that is to blame for the loss of a committed entry. A leader is responsible
 * for the copies that it counted towards a commit. If the entry is lost later, it had too few of
 * them, or its own was not durable. The next leader is then innocent.
 */
final class LostCommitAnalysis {
    private final IndexedEvidence evidence;
    private final RecordedFacts facts;
    private final MessageIndex messages;
    private final long untilNanos;

    LostCommitAnalysis(IndexedEvidence evidence, long untilNanos) {
        this.evidence = evidence;
        this.facts = evidence.facts();
        this.messages = evidence.messages();
        this.untilNanos = untilNanos;
    }

    /** Returns the step that lost the first committed entry, or null. */
    @Nullable SuspectNodeAction find() {
        LogEntryId entry = evidence.logs().firstContradicted();
        SentMessage commit =
                entry == null
                        ? null
                        : messages.stream()
                                .filter(sent ->
                                        sent.is(Kind.APPEND)
                                                && sent.term() >= entry.term()
                                                && sent.commit() >= entry.index())
                                .findFirst()
                                .orElse(null);
        if (entry == null
                || commit == null
                || commit.term() != entry.term()
                || commit.nanos() > untilNanos
                || !evidence.checker()
                        .hasAllMessages(
                                commit.from(),
                                evidence.logs().of(entry).getFirst().nanos(),
                                commit.nanos())) {
            return null;
        }
        List<String> reached =
                messages.stream()
                        .filter(sent ->
                                sent.arrivedNanos() <= commit.nanos()
                                        && sent.term() == entry.term())
                        .filter(sent ->
                                sent.is(Kind.APPEND)
                                        ? sent.end() >= entry.index()
                                        : sent.is(Kind.SNAPSHOT)
                                                && (sent.index() == SentMessage.NONE
                                                        || sent.index() >= entry.index()))
                        .map(SentMessage::to)
                        .distinct()
                        .sorted()
                        .toList();
        int fewestMembers =
                facts.nodes().size()
                        - new MembershipChanges(evidence, commit.nanos(), commit.nanos())
                                .leaving()
                                .size();
        if (2 * (reached.size() + 1) <= fewestMembers) {
            return tooFewCopies(entry, commit, reached);
        }
        return ownCopyLost(entry, commit.from(), commit.nanos(), "called " + entry + " committed");
    }

    /**
     * Returns the acknowledgement that a leader got last, if its sender has reported a log without
     * that entry.
     */
    @Nullable SuspectNodeAction falseAcknowledgement(String leader) {
        SentMessage answer =
                messages.lastReceived(
                        leader,
                        untilNanos + 999_999,
                        sent -> sent.is(Kind.APPEND_ANSWER) && sent.isYes());
        SentMessage request = answer == null ? null : messages.requestOf(answer);
        LogEntryId entry = request == null ? null : request.last();
        if (answer == null
                || request == null
                || entry == null
                || !facts.coverage().reportsLog()
                || !messages.accepted().contains(new MessageIndex.Exchange(request, answer))) {
            return null;
        }
        String follower = answer.from();
        boolean mayHaveIt =
                evidence.logs()
                                        .first(
                                                entry,
                                                event ->
                                                        event.node().equals(follower)
                                                                && event.nanos() <= answer.nanos())
                                != null
                        || messages.lastReceived(
                                        follower, answer.nanos(), sent -> sent.is(Kind.SNAPSHOT))
                                != null;
        String words =
                "%s acknowledged %s, which the log in its reports did not have."
                        .formatted(follower, entry);
        return mayHaveIt
                ? null
                : SuspectNodeAction.likely(
                                follower,
                                answer.nanos(),
                                Rules.LOG_MATCHING,
                                words,
                                SourcePattern.MATCH_CHECK)
                        .shownBy(List.of(request, answer))
                        .about(entry);
    }

    private static SuspectNodeAction tooFewCopies(
            LogEntryId entry, SentMessage commit, List<String> reached) {
        String words =
                "%s called %s committed when it had reached %s."
                        .formatted(
                                commit.from(),
                                entry,
                                reached.isEmpty()
                                        ? "no other node"
                                        : "only " + SentenceFormat.list(reached));
        return SuspectNodeAction.likely(
                        commit.from(),
                        commit.nanos(),
                        Rules.COMMITTED_ON_MAJORITY,
                        words,
                        SourcePattern.COMMIT,
                        SourcePattern.MAJORITY,
                        SourcePattern.APPEND_ANSWER)
                .shownBy(List.of(commit))
                .about(entry);
    }

    /**
     * Returns the step of a leader that has lost an entry whose majority needed it, or null.
     *
     * @param deed how the leader has shown the commit at that moment
     */
    @Nullable SuspectNodeAction ownCopyLost(
            LogEntryId entry, String leader, long nanos, String deed) {
        // A leader need not save an entry that a majority has without it (thesis §10.2.1).
        long otherCount =
                facts.nodes().stream()
                        .filter(node ->
                                !node.equals(leader) && evidence.logs().has(node, entry, nanos + 1))
                        .count();
        // Once another leader has changed its log, the loss may be that leader's work.
        SentMessage sign =
                messages.stream()
                        .filter(sent ->
                                sent.from().equals(leader)
                                        && sent.nanos() > nanos
                                        && sent.nanos() <= untilNanos)
                        .takeWhile(sent -> !(sent.is(Kind.APPEND_ANSWER) && sent.isYes()))
                        .filter(sent ->
                                messages.showsLackOf(entry, sent) || votesWithout(entry, sent))
                        .min(Comparator.comparing(sent -> sent.is(Kind.VOTE_ANSWER)))
                        .orElse(null);
        FaultSpan ending = sign == null ? null : facts.ending(leader, nanos, sign.nanos());
        if (sign == null || ending == null || otherCount != facts.nodes().size() / 2) {
            return null;
        }
        boolean isVote = sign.is(Kind.VOTE_ANSWER);
        String words =
                "At %s, %s %s. A majority needed its own copy. "
                                .formatted(SentenceFormat.time(nanos), leader, deed)
                        + (isVote
                                ? "After a restart, it voted for "
                                        + sign.to()
                                        + ", which lacked the entry. So it has lost it, or compares"
                                        + " logs wrongly."
                                : "It restarted without it.");
        SuspectNodeAction step =
                SuspectNodeAction.likely(
                                leader,
                                sign.nanos(),
                                Rules.PERSISTENT_STATE,
                                words,
                                ending.isPowerLoss() ? SourcePattern.UNSYNCED : SourcePattern.LOAD,
                                isVote ? SourcePattern.COMPARE_LOGS : SourcePattern.SAVE)
                        .shownBy(List.of(sign))
                        .about(entry)
                        .after(ending);
        return isVote
                ? step
                : step.claiming(
                        NonOccurrenceClaim.restartedWithout(leader, entry, nanos, sign.nanos()));
    }

    /**
     * Returns whether a vote went to a node that shows in the same term that it lacks the entry.
     */
    private boolean votesWithout(LogEntryId entry, SentMessage vote) {
        return vote.is(Kind.VOTE_ANSWER)
                && vote.isYes()
                && messages.stream()
                        .anyMatch(sent ->
                                sent.from().equals(vote.to())
                                        && sent.term() == vote.term()
                                        && messages.showsLackOf(entry, sent));
    }
}
