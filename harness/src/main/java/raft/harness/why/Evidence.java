package raft.harness.why;

import org.jspecify.annotations.Nullable;

import raft.checker.WrongAnswer;
import raft.checker.WrongAnswer.Call;

import java.util.List;

/** The facts of a run, with what follows from them about its messages, logs and writes. */
record Evidence(Facts facts, Exchanges messages, Logs logs, Writes writes) {
    static Evidence of(Facts facts) {
        Exchanges messages = new Exchanges(facts.messages());
        Logs logs = new Logs(facts, messages);
        return new Evidence(facts, messages, logs, new Writes(facts.events(), logs));
    }

    /** Says what shows that an acknowledged write was never committed, or returns "". */
    String uncommitted(Call write) {
        List<Entry> entries = writes.entriesOf(write.invocation());
        if (entries.isEmpty()) {
            Sent later =
                    messages.stream()
                            .filter(sent -> sent.nanos() > write.end().timeNanos())
                            .findFirst()
                            .orElse(null);
            return writes.finds(write.invocation().f())
                            && facts.coverage().hasAllMessages()
                            && later != null
                            && later.isSure()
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
    @Nullable Entry cameBack(WrongAnswer wrong) {
        Call source = writes.of(wrong.first().invocation().key(), wrong.first().found());
        Call lacked = wrong.write();
        if (source == null || lacked == null || !source.invocation().f().equals("write")) {
            return null;
        }
        List<Entry> twins =
                writes.entriesOf(source.invocation()).stream()
                        .filter(
                                entry ->
                                        logs.isCommitted(entry)
                                                && logs.of(entry).getFirst().nanos()
                                                        < wrong.first().end().timeNanos())
                        .toList();
        boolean isBetween =
                twins.size() >= 2
                        && writes.entriesOf(lacked.invocation()).stream()
                                .filter(logs::isCommitted)
                                .anyMatch(
                                        entry ->
                                                entry.index() > twins.getFirst().index()
                                                        && entry.index() < twins.getLast().index());
        return isBetween ? twins.getLast() : null;
    }

    /** Returns whether a write was acknowledged by a node that could reach no majority. */
    boolean wasIsolated(Call write) {
        return write.isAcknowledged()
                && facts.isCutOff(
                        write.node(), write.invocation().timeNanos(), write.end().timeNanos());
    }

    /** Returns a fault that ended the processes of a majority between a write and its loss. */
    @Nullable FaultSpan wipedOut(Call write, Call answer) {
        long from = write.end().timeNanos();
        long to = answer.end().timeNanos();
        long count =
                facts.nodes().stream().filter(node -> facts.ending(node, from, to) != null).count();
        return count > facts.nodes().size() / 2 ? facts.ending(answer.node(), from, to) : null;
    }

    /** Returns whether the node that answered was cut off, or a leader that had been replaced. */
    boolean isOutOfTouch(Call answer) {
        long nanos = answer.end().timeNanos();
        Role role = facts.role(answer.node(), nanos);
        boolean isDeposed =
                role != null
                        && role.isLeader()
                        && role.term() > 0
                        && Leadership.upTo(facts.roles(), nanos / 1000).stream()
                                .anyMatch(
                                        other ->
                                                other.term() > role.term()
                                                        && !other.node().equals(answer.node()));
        return isDeposed || facts.isCutOff(answer.node(), answer.invocation().timeNanos(), nanos);
    }
}
