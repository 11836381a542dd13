package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.RaftFields.Kind;
import raft.harness.explain.why.ReconstructedRaftLogs.Deed;
import raft.harness.explain.why.ReconstructedRaftLogs.Event;
import raft.harness.judge.Rule;
import raft.harness.judge.Rules;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Looks for the action after which the nodes' logs or state machines differ. No check may count
 * such an action as a violation, because a correct Raft can look the same from outside. After a
 * violation, these actions are the best suspects.
 */
final class LogDivergenceAnalysis {
    /** The side of {@link Rules#TERMS} that is about a sender's term. */
    private static final Rule OLDER_TERM =
            new Rule(
                    Rules.TERMS.name(),
                    "A node must reject a request of an older term (Raft paper, section 5.1).",
                    false);

    private final IndexedEvidence evidence;
    private final RecordedFacts facts;
    private final MessageIndex messages;
    private final ReconstructedRaftLogs logs;
    private final long untilNanos;

    LogDivergenceAnalysis(IndexedEvidence evidence, long untilNanos) {
        this.evidence = evidence;
        this.facts = evidence.facts();
        this.messages = evidence.messages();
        this.logs = evidence.logs();
        this.untilNanos = untilNanos + 1_000_000;
    }

    /** Returns the first step that explains why logs or states differ, or null. */
    @Nullable SuspectNodeAction find() {
        return Stream.concat(
                        new RestartLossAnalysis(evidence, untilNanos).suspects(),
                        Stream.of(
                                        committedUnchecked(),
                                        acceptedOlderTerm(),
                                        votedForOlderLog(),
                                        new LostCommitAnalysis(evidence, untilNanos).find())
                                .filter(Objects::nonNull))
                .filter(evidence.checker()::confirms)
                .min(Comparator.comparingLong(SuspectNodeAction::nanos))
                .orElse(null);
    }

    /** A deposed leader's append may overwrite a committed entry. A later vote is then right. */
    private @Nullable SuspectNodeAction acceptedOlderTerm() {
        LogEntryId entry = logs.firstContradicted();
        if (entry == null) {
            return null;
        }
        for (SentMessage answer :
                messages.stream()
                        .filter(sent -> sent.is(Kind.APPEND_ANSWER) && sent.isYes())
                        .toList()) {
            SentMessage append = messages.requestOf(answer);
            if (append != null
                    && append.carriesData()
                    && answer.nanos() < untilNanos
                    && append.term() != SentMessage.NONE
                    && append.term() < entry.term()
                    && append.index() < entry.index()
                    && logs.has(answer.from(), entry, append.arrivedNanos())) {
                String words =
                        "%s had %s, but accepted entries of %s, a leader of the older term %d."
                                .formatted(answer.from(), entry, append.from(), append.term());
                return SuspectNodeAction.likely(answer.from(), answer.nanos(), OLDER_TERM, words)
                        .shownBy(List.of(append, answer))
                        .about(entry);
            }
        }
        return null;
    }

    /** A node has a committed entry, and elects a leader that lacks it. */
    private @Nullable SuspectNodeAction votedForOlderLog() {
        LogEntryId entry = logs.firstContradicted();
        if (entry == null) {
            return null;
        }
        for (SentMessage vote :
                messages.stream()
                        .filter(sent ->
                                sent.is(Kind.VOTE_ANSWER)
                                        && sent.isYes()
                                        && sent.nanos() < untilNanos)
                        .toList()) {
            String candidate = vote.to();
            SentMessage request =
                    messages.lastReceived(
                            vote.from(),
                            vote.nanos(),
                            sent -> sent.is(Kind.VOTE_REQUEST) && sent.from().equals(candidate));
            FaultSpan ending =
                    facts.ending(vote.from(), logs.of(entry).getFirst().nanos(), vote.nanos());
            if (request == null
                    || !logs.has(vote.from(), entry, vote.nanos())
                    || (ending != null && ending.isPowerLoss())) {
                continue;
            }
            var last = logs.before(candidate, vote.nanos()).lastEntry();
            boolean wins =
                    messages.lastSent(
                                    candidate,
                                    untilNanos,
                                    sent -> sent.is(Kind.APPEND) && sent.term() == request.term())
                            != null;
            boolean hasRival =
                    logs.rivals(entry)
                            .anyMatch(rival ->
                                    logs.first(rival, event -> event.node().equals(candidate))
                                            != null);
            // A snapshot gives the candidate entries that no append has shown.
            boolean hadSnapshot =
                    messages.lastReceived(candidate, vote.nanos(), sent -> sent.is(Kind.SNAPSHOT))
                            != null;
            LogEntryId claimed = request.named();
            if (claimed == null ? hadSnapshot : LogEntryId.BY_AGE.compare(claimed, entry) >= 0) {
                continue;
            }
            if (wins
                    && hasRival
                    && request.term() > entry.term()
                    && last != null
                    && LogEntryId.BY_AGE.compare(
                                    new LogEntryId(last.getKey(), last.getValue()), entry)
                            < 0
                    && !logs.has(candidate, entry, Long.MAX_VALUE)) {
                String words =
                        "%s had the committed %s, but voted for %s, which lacked it.%s"
                                .formatted(
                                        vote.from(),
                                        entry,
                                        candidate,
                                        request.named() == null
                                                ? " The lab saw no last entry in the request."
                                                : "");
                return SuspectNodeAction.likely(
                                vote.from(),
                                vote.nanos(),
                                Rules.UP_TO_DATE,
                                words,
                                SourcePattern.COMPARE_LOGS,
                                SourcePattern.GRANT_VOTE,
                                SourcePattern.HANDLE_VOTE)
                        .shownBy(List.of(request, vote))
                        .about(entry);
            }
        }
        return null;
    }

    /** A follower reports the commit of an entry that no leader had committed. */
    private @Nullable SuspectNodeAction committedUnchecked() {
        if (!facts.coverage().reportsLog()) {
            return null;
        }
        for (Event commit : logs.events(Deed.COMMITS, untilNanos).toList()) {
            ObservedRole role = facts.role(commit.node(), commit.nanos());
            if (!commit.equals(logs.first(commit.entry(), event -> event.deed() == Deed.COMMITS))
                    || role == null
                    || role.isLeader()) {
                continue;
            }
            SentMessage append =
                    messages.lastReceived(
                            commit.node(),
                            commit.nanos() + 999_999,
                            sent -> sent.is(Kind.APPEND) && sent.arrivedNanos() >= commit.nanos());
            if (append != null
                    && append.end() != SentMessage.NONE
                    && append.end() < commit.entry().index()) {
                String words =
                        "%s committed %s, but the leader's append confirmed its log only up to index %d."
                                .formatted(commit.node(), commit.entry(), append.end());
                return SuspectNodeAction.likely(
                                commit.node(),
                                commit.nanos(),
                                Rules.COMMIT_INDEX,
                                words,
                                SourcePattern.FOLLOWER_COMMIT)
                        .proven()
                        .shownBy(List.of(append))
                        .about(commit.entry());
            }
        }
        return null;
    }
}
