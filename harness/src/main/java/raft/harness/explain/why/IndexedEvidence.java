package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.checker.WrongAnswer;
import raft.checker.WrongAnswer.Call;
import raft.checker.history.HistoryEvent;
import raft.harness.cluster.RaftFields;
import raft.harness.faults.FaultEffect;

import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * The recorded {@link RecordedFacts} of a run, with the indexes that are derived from them: of its
 * messages, Raft logs and writes.
 */
record IndexedEvidence(
        RecordedFacts facts,
        MessageIndex messages,
        ReconstructedRaftLogs logs,
        WriteToEntryMatcher writes,
        HealthyBaseline healthy) {
    static IndexedEvidence of(RecordedFacts facts) {
        MessageIndex messages = new MessageIndex(facts.messages());
        ReconstructedRaftLogs logs = new ReconstructedRaftLogs(facts, messages);
        return new IndexedEvidence(
                facts,
                messages,
                logs,
                new WriteToEntryMatcher(facts.events(), logs),
                new HealthyBaseline(facts));
    }

    ClaimChecker checker() {
        return new ClaimChecker(facts, messages, healthy);
    }

    /** Says what shows that an acknowledged write was never committed, or returns "". */
    String uncommitted(Call write) {
        List<LogEntryId> entries = writes.entriesOf(write.invocation());
        if (entries.isEmpty()) {
            SentMessage later =
                    messages.stream()
                            .filter(sent -> sent.nanos() > write.end().timeNanos())
                            .findFirst()
                            .orElse(null);
            return writes.finds(write.invocation().f())
                            && facts.coverage().hasAllMessages()
                            && later != null
                            && later.isSure()
                            && checker()
                                    .knowsAllSentBy(
                                            write.node(),
                                            write.invocation().timeNanos(),
                                            later.nanos())
                    ? "no message ever carried it to another node"
                    : "";
        }
        return entries.stream().noneMatch(logs::isCommitted)
                        && entries.stream()
                                .allMatch(entry -> logs.rivals(entry).anyMatch(logs::isCommitted))
                ? "another entry was committed in its place"
                : "";
    }

    /**
     * Returns the second committed entry of a write, if that brought an old value back; or null.
     */
    @Nullable LogEntryId cameBack(WrongAnswer wrong) {
        Call source = writes.of(wrong.first().invocation().key(), wrong.first().found());
        Call lacked = wrong.write();
        if (source == null || lacked == null || !source.invocation().f().equals("write")) {
            return null;
        }
        List<LogEntryId> twins =
                writes.entriesOf(source.invocation()).stream()
                        .filter(entry ->
                                logs.isCommitted(entry)
                                        && logs.of(entry).getFirst().nanos()
                                                < wrong.first().end().timeNanos())
                        .toList();
        boolean isBetween =
                twins.size() >= 2
                        && writes.entriesOf(lacked.invocation()).stream()
                                .filter(logs::isCommitted)
                                .anyMatch(entry ->
                                        entry.index() > twins.getFirst().index()
                                                && entry.index() < twins.getLast().index());
        return isBetween ? twins.getLast() : null;
    }

    /**
     * Returns whether the answering node's last candidacy since a write has shown a log without it.
     */
    boolean hasShownLackOf(Call write, Call answer) {
        SentMessage last =
                messages.lastSent(
                        answer.node(),
                        answer.end().timeNanos(),
                        sent ->
                                sent.is(RaftFields.Kind.VOTE_REQUEST)
                                        || (sent.is(RaftFields.Kind.APPEND_ANSWER)
                                                && sent.isYes()));
        return last != null
                && last.nanos() > write.end().timeNanos()
                && writes.entriesOf(write.invocation()).stream()
                        .anyMatch(entry -> messages.showsLackOf(entry, last));
    }

    /** Returns whether a write was acknowledged by a node that could reach no majority. */
    boolean wasIsolated(Call write) {
        return write.isAcknowledged()
                && facts.isCutOff(
                        write.node(), write.invocation().timeNanos(), write.end().timeNanos());
    }

    /**
     * Returns a fault that ended the processes of a majority between a write and its loss. Single
     * restarts between partitions do not count, because many other mistakes lose a write then.
     */
    @Nullable FaultSpan wipedOut(Call write, Call answer) {
        long from = write.end().timeNanos();
        long to = answer.end().timeNanos();
        List<FaultSpan> endings =
                facts.nodes().stream()
                        .map(node -> facts.ending(node, from, to))
                        .filter(Objects::nonNull)
                        .toList();
        boolean hadPartition =
                facts.faults().stream()
                        .anyMatch(fault ->
                                fault.mayBeActive(from, to)
                                        && fault.effect().sort() == FaultEffect.Sort.CUT);
        boolean hitMajority =
                endings.stream()
                        .anyMatch(one ->
                                endings.stream()
                                                .filter(other ->
                                                        !hadPartition
                                                                || other.mayBeActive(
                                                                        one.askedNanos(),
                                                                        one.askedNanos()))
                                                .count()
                                        > facts.nodes().size() / 2);
        return hitMajority ? facts.ending(answer.node(), from, to) : null;
    }

    /**
     * Returns the restart after which a node may have answered a read before it had applied its
     * log; or null. That is ruled out once a read lacks an old write although a new one has
     * succeeded.
     */
    @Nullable FaultSpan restartBeforeReplay(Call write, Call answer) {
        FaultSpan ending = wipedOut(write, answer);
        if (ending == null || !answer.isRead()) {
            return null;
        }
        long restartNanos = Math.max(ending.installedNanos(), ending.healAskedNanos());
        long writtenNanos =
                facts.writeNanos(restartNanos, Long.MAX_VALUE).findFirst().orElse(Long.MAX_VALUE);
        boolean persists =
                facts.wrongAnswers().stream()
                        .filter(wrong ->
                                wrong.write() != null
                                        && wrong.write().end().timeNanos() < restartNanos)
                        .map(WrongAnswer::first)
                        .anyMatch(first ->
                                !first.isRead()
                                        || facts.successes(writtenNanos, Long.MAX_VALUE)
                                                .anyMatch(event ->
                                                        event.key().equals(first.end().key())
                                                                && event.value()
                                                                        .equals(first.found())));
        return persists ? null : ending;
    }

    /** Returns whether the cluster took a write between two moments, and this node did its part. */
    boolean wasWell(String node, long fromNanos, long toNanos) {
        return facts.tookWrite(fromNanos, toNanos)
                && lastWorkNanos(node, toNanos, this::mayConfirmEntries) > fromNanos;
    }

    /** A node that fails each append with entries may still answer heartbeats. */
    private boolean mayConfirmEntries(SentMessage success) {
        return messages.pairsAnswers()
                ? messages.confirmsEntries(success)
                : messages.mayAnswerData(success);
    }

    /** Returns when a node last served a client or accepted an append, up to a moment; or 0. */
    long lastWorkNanos(String node, long nanos) {
        return lastWorkNanos(node, nanos, _ -> true);
    }

    private long lastWorkNanos(String node, long nanos, Predicate<SentMessage> counts) {
        SentMessage accepted =
                messages.lastSent(
                        node,
                        nanos,
                        sent ->
                                sent.is(RaftFields.Kind.APPEND_ANSWER)
                                        && sent.isYes()
                                        && counts.test(sent));
        long servedNanos =
                facts.successes(0, nanos)
                        .filter(event -> node.equals(event.node()))
                        .mapToLong(HistoryEvent::timeNanos)
                        .max()
                        .orElse(0);
        return Math.max(servedNanos, accepted == null ? 0 : accepted.nanos());
    }

    /** Returns whether the node that answered was cut off, or a leader that had been replaced. */
    boolean isOutOfTouch(Call answer) {
        long nanos = answer.end().timeNanos();
        ObservedRole role = facts.role(answer.node(), nanos);
        boolean isDeposed =
                role != null
                        && role.isLeader()
                        && role.term() > 0
                        && LeadershipPeriod.upTo(facts.roles(), nanos / 1000).stream()
                                .anyMatch(other ->
                                        other.term() > role.term()
                                                && !other.node().equals(answer.node()));
        return isDeposed || facts.isCutOff(answer.node(), answer.invocation().timeNanos(), nanos);
    }
}
