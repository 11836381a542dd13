package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.checker.WrongAnswer;
import raft.checker.WrongAnswer.Call;
import raft.checker.history.HistoryEvent;
import raft.harness.cluster.RaftFields.Kind;
import raft.harness.explain.why.ReconstructedRaftLogs.Deed;
import raft.harness.explain.why.ReconstructedRaftLogs.Event;
import raft.harness.judge.Rules;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Looks for the reason why a node has answered from a stale or wrong state. It is a part of {@link
 * WrongAnswerAnalysis}.
 */
final class StaleReadAnalysis {
    private final IndexedEvidence evidence;
    private final RecordedFacts facts;
    private final ReconstructedRaftLogs logs;
    private final Call answer;
    private final String node;
    private final long nanos;
    private final @Nullable WrongAnswer wrong;

    /** The entry of the write that the answer lacks. */
    private final @Nullable LogEntryId entry;

    StaleReadAnalysis(
            IndexedEvidence evidence,
            Call answer,
            @Nullable WrongAnswer wrong,
            @Nullable LogEntryId entry) {
        this.evidence = evidence;
        this.facts = evidence.facts();
        this.logs = evidence.logs();
        this.answer = answer;
        this.node = answer.node();
        this.nanos = answer.end().timeNanos();
        this.wrong = wrong;
        this.entry = entry;
    }

    private boolean isStaleRead() {
        return answer.isRead() && wrong != null && wrong.kind() == WrongAnswer.Kind.STALE_READ;
    }

    /** A node has answered right after a restart of the majority. */
    @Nullable SuspectNodeAction readBeforeReplay() {
        Call write = wrong == null ? null : wrong.write();
        FaultSpan ending =
                write == null || !isStaleRead()
                        ? null
                        : evidence.restartBeforeReplay(write, answer);
        if (wrong == null || ending == null) {
            return null;
        }
        String words =
                node
                        + " answered the read after its restart, before any new write had"
                        + " succeeded. "
                        + (wrong.seenAgain() == null
                                ? "Either it had not applied its log yet, or it has lost the write."
                                : "It may not have applied its log yet.");
        return SuspectNodeAction.likely(
                        node, nanos, Rules.READS, words, SourcePattern.READ, SourcePattern.LOAD)
                .about(entry)
                .after(ending);
    }

    @Nullable SuspectNodeAction readOfSoleVoter() {
        List<String> staying = new ArrayList<>(facts.nodes());
        boolean hasLeft =
                staying.removeAll(new MembershipChanges(evidence, nanos, nanos).leaving());
        return isStaleRead() && hasLeft && staying.equals(List.of(node))
                ? read(
                        node
                                + " answered from an old state, while it became the only voter. A"
                                + " sole voter too must first commit an entry of its own term.")
                : null;
    }

    /** A leader has answered although it was deposed, or before it knew what is committed. */
    @Nullable SuspectNodeAction unconfirmedRead() {
        ObservedRole role = facts.role(node, nanos);
        // An old state has only values that were written.
        boolean isInvented = wrong != null && wrong.kind() == WrongAnswer.Kind.INVENTED_VALUE;
        if (!answer.isRead() || isInvented || role == null || !role.isLeader()) {
            return null;
        }
        if (evidence.isOutOfTouch(answer)) {
            List<SentMessage> last = lastConfirmation();
            long began = answer.invocation().timeNanos();
            boolean isOutdated =
                    last.stream()
                            .anyMatch(sent -> sent.nanos() < began && sent.arrivedNanos() > began);
            return read(node
                            + " answered the read as if it were still the leader."
                            + (isOutdated
                                    ? " Its last confirmation was sent before the read began."
                                    : ""))
                    .shownBy(last);
        }
        boolean hasCommitted =
                logs.events()
                        .anyMatch(event ->
                                event.deed() == Deed.COMMITS
                                        && event.node().equals(node)
                                        && event.entry().term() == role.term()
                                        && event.nanos() <= answer.invocation().timeNanos());

        boolean lacksEntry = entry != null && !logs.has(node, entry, nanos);
        return hasCommitted
                        || lacksEntry
                        || logs.events().findAny().isEmpty()
                        || knewOfCommit()
                        || staysWrong()
                ? null
                : read(
                        "%s got the read before it had shown the commit of any entry of its term %d. Until then, a leader may lag behind."
                                .formatted(node, role.term()));
    }

    /**
     * Returns whether the node still lacked old writes after it had served a new one. Then it did
     * not just lag.
     */
    private boolean staysWrong() {
        long servedNanos =
                facts.successes(nanos, Long.MAX_VALUE)
                        .filter(event -> node.equals(event.node()) && !RecordedFacts.isRead(event))
                        .mapToLong(HistoryEvent::timeNanos)
                        .findFirst()
                        .orElse(Long.MAX_VALUE);
        return facts.wrongAnswers().stream()
                .anyMatch(other ->
                        other.first().node().equals(node)
                                && other.first().invocation().timeNanos() > servedNanos
                                && other.write() != null
                                && other.write().end().timeNanos() < nanos
                                && !facts.restarted(node, nanos, other.first().end().timeNanos()));
    }

    /** A store that has heartbeats of their own type confirms its reads with those. */
    private List<SentMessage> lastConfirmation() {
        SentMessage beat =
                evidence.messages().lastReceived(node, nanos, SentMessage::answersHeartbeat);
        if (beat != null && beat.arrivedNanos() >= answer.invocation().timeNanos()) {
            return List.of(beat);
        }
        return Stream.ofNullable(
                        evidence.messages()
                                .lastReceived(node, nanos, sent -> sent.is(Kind.APPEND_ANSWER)))
                .toList();
    }

    /** Returns whether the node had committed the write in its present life, before the request. */
    private boolean knewOfCommit() {

        Event commit =
                entry == null
                        ? null
                        : logs.first(
                                entry,
                                event -> event.deed() == Deed.COMMITS && event.node().equals(node));
        // A request that is older than the leadership has waited, or has come from another node.
        ObservedRole role = facts.role(node, nanos);
        long ledNanos =
                role != null && role.isLeader() && !role.sampled()
                        ? role.micros() * 1000 + 1_000_000
                        : 0;
        return commit != null
                && commit.nanos() < Math.max(answer.invocation().timeNanos(), ledNanos)
                && !facts.restarted(node, commit.nanos(), nanos);
    }

    /** The node lacks a write that a snapshot should have brought. */
    @Nullable SuspectNodeAction writeInSnapshot() {
        Call write = wrong == null ? null : wrong.write();
        SentMessage snapshot =
                evidence.messages().lastReceived(node, nanos, sent -> sent.is(Kind.SNAPSHOT));
        ObservedRole role = facts.role(node, nanos);
        if (write == null
                || snapshot == null
                || snapshot.nanos() < write.end().timeNanos()
                || facts.restarted(node, snapshot.arrivedNanos(), nanos)
                || (isStaleRead() && (role == null || !role.isLeader()))) {
            return null;
        }
        FaultSpan ending = facts.ending(snapshot.from(), write.end().timeNanos(), snapshot.nanos());
        String words =
                "%s got a snapshot of %s after that write, but its answer lacks the effect. Either the snapshot lacked it, or %1$s has installed it wrongly.%s"
                        .formatted(
                                node,
                                snapshot.from(),
                                ending == null
                                        ? ""
                                        : " " + snapshot.from() + " had restarted in between.");
        return SuspectNodeAction.likely(
                        node,
                        nanos,
                        Rules.SNAPSHOT,
                        words,
                        SourcePattern.INSTALL_SNAPSHOT,
                        SourcePattern.SNAPSHOT)
                .shownBy(List.of(snapshot))
                .about(entry);
    }

    @Nullable SuspectNodeAction unappliedWrite() {

        if (entry == null || !(knewOfCommit() || staysWrong())) {
            return null;
        }
        String words =
                knewOfCommit()
                        ? "%s had committed the write as %s, but its answer lacks the effect."
                                .formatted(node, entry)
                        : node
                                + " lacks that write, and still lacked old writes after it had"
                                + " served a new one.";
        long bornNanos = logs.of(entry).getFirst().nanos();
        FaultSpan ending = facts.ending(node, bornNanos, nanos);
        // A mistake in applying would mostly show without a restart.
        if (ending != null) {
            return SuspectNodeAction.likely(
                            node,
                            nanos,
                            Rules.PERSISTENT_STATE,
                            words
                                    + " It has restarted since that write. So it has restored"
                                    + " a wrong log or snapshot, or applies wrongly.",
                            SourcePattern.LOAD,
                            SourcePattern.APPLY)
                    .about(entry)
                    .after(ending);
        }
        return SuspectNodeAction.likely(
                        node, nanos, Rules.APPLY, words, SourcePattern.APPLY, SourcePattern.READ)
                .about(entry);
    }

    /** The last suspect is the node that gave the answer. */
    @Nullable SuspectNodeAction localAnswer() {
        ObservedRole role = facts.role(node, nanos);
        if (role == null || role.role().isEmpty() || role.isSilence()) {
            return null;
        }
        if (!role.isLeader()) {
            return isStaleRead() ? read(ofFollower()) : null;
        }
        // An answer that lacks a lost write is right for the log that the node has.
        if (logs.events().findAny().isEmpty() || (entry != null && !logs.has(node, entry, nanos))) {
            return null;
        }
        String words =
                "%s gave the wrong answer to this %s, and the lab found no cause in the logs."
                        .formatted(node, answer.invocation().f());
        return SuspectNodeAction.likely(
                node, nanos, Rules.ANSWERS, words, SourcePattern.APPLY, SourcePattern.READ);
    }

    /** A follower may pass a read on, in messages that the lab does not understand. */
    private String ofFollower() {
        for (String other : facts.nodes()) {
            ObservedRole role = facts.role(other, answer.invocation().timeNanos());
            if (role != null
                    && role.isLeader()
                    && !other.equals(node)
                    && !facts.maySeparate(node, other, nanos)
                    && facts.mayLackMajority(other, nanos)) {
                return "%s either read its own state, or asked %s, which still led without a majority."
                        .formatted(node, other);
            }
        }
        return node + " answered the read from an old state.";
    }

    private SuspectNodeAction read(String words) {
        return SuspectNodeAction.likely(node, nanos, Rules.READS, words, SourcePattern.READ)
                .about(entry);
    }
}
