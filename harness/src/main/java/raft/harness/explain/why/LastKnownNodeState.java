package raft.harness.explain.why;

import raft.harness.cluster.RaftFields.Kind;

import java.util.ArrayList;
import java.util.List;

/**
 * Describes the last state that a node had reported or shown in its messages, before its suspected
 * mistake.
 */
final class LastKnownNodeState {
    private LastKnownNodeState() {}

    /** Returns "" if nothing is known. */
    static String before(IndexedEvidence evidence, SuspectNodeAction step) {
        String node = step.node();
        RecordedFacts facts = evidence.facts();
        boolean asks =
                !step.messages().isEmpty()
                        && step.messages().getLast().from().equals(node)
                        && (step.messages().getLast().is(Kind.VOTE_REQUEST)
                                || step.messages().getLast().is(Kind.APPEND));
        // A request is a step of its own. An answer belongs to the message that came last.
        long began =
                step.messages().stream()
                        .filter(_ -> !asks)
                        .filter(sent ->
                                sent.to().equals(node)
                                        && sent.arrivedNanos() <= step.nanos() + 999_999)
                        .mapToLong(SentMessage::arrivedNanos)
                        .max()
                        .orElse(step.nanos());
        // Reports have whole milliseconds, so those of the step itself may look earlier.
        long nanos = began - 1_000_000;
        ObservedRole role = facts.role(node, nanos);
        if (began < step.nanos() - FailureDiagnoser.JUDGES_LAG_NANOS
                || role == null
                || role.term() == 0
                || role.role().isEmpty()
                || role.sampled()) {
            return "";
        }
        // The lab does not see every change of role, but the messages may show that it has missed
        // one.
        if (evidence.messages()
                        .lastSent(
                                node,
                                nanos,
                                sent -> !sent.is(Kind.PRE_VOTE) && sent.term() > role.term())
                != null) {
            return "";
        }
        // A refusal in a new term does not show whether its sender is a follower.
        boolean isShown =
                !role.role().equals("follower")
                        || facts.coverage().reportsLog()
                        || !evidence.messages().areUnderstood()
                        || evidence.messages()
                                        .lastSent(
                                                node,
                                                nanos,
                                                sent -> sent.isYes() && sent.term() == role.term())
                                != null;
        List<String> parts =
                new ArrayList<>(
                        List.of((isShown ? role.role() + " in term " : "term ") + role.term()));
        SentMessage vote =
                evidence.messages()
                        .lastSent(
                                node,
                                nanos,
                                sent ->
                                        sent.is(Kind.VOTE_ANSWER)
                                                && sent.isYes()
                                                && sent.term() == role.term());
        if (vote != null) {
            parts.add("voted for " + vote.to());
        }
        var last = evidence.logs().before(node, nanos).lastEntry();
        if (last != null && last.getValue() > role.term()) {
            return "";
        }
        if (last != null && !hasNewerSnapshot(evidence, node, nanos)) {
            parts.add("log up to " + new LogEntryId(last.getKey(), last.getValue()));
        }
        return isShown || parts.size() > 1 ? String.join(", ", parts) : "";
    }

    private static boolean hasNewerSnapshot(IndexedEvidence evidence, String node, long nanos) {
        SentMessage snapshot =
                evidence.messages().lastReceived(node, nanos, sent -> sent.is(Kind.SNAPSHOT));
        return snapshot != null
                && evidence.logs()
                        .events()
                        .noneMatch(event ->
                                event.node().equals(node)
                                        && event.nanos() > snapshot.arrivedNanos()
                                        && event.nanos() < nanos);
    }
}
