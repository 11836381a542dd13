package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.RaftFields.Kind;
import raft.harness.explain.why.Diagnosis.Line;
import raft.harness.faults.FaultEffect.Removal;
import raft.harness.judge.Rules;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The membership changes in a part of a run, and the nodes that the leaders counted. */
final class MembershipChanges {
    private static final int REQUESTS_TOLD = 2;

    private record Request(FaultSpan fault, Removal removal) {
        String words() {
            return (removal.via().isEmpty() ? "the cluster" : removal.via())
                    + " was asked to remove "
                    + (removal.node().equals(removal.via()) ? "itself" : removal.node());
        }
    }

    private final IndexedEvidence evidence;

    /** The removals that were not yet undone at the beginning of that part. */
    private final List<Request> requests = new ArrayList<>();

    MembershipChanges(IndexedEvidence evidence, long fromNanos, long toNanos) {
        this.evidence = evidence;
        for (FaultSpan fault : evidence.facts().faults()) {
            Removal removal = fault.effect().removal();
            boolean lasts =
                    fault.mayBeActive(fromNanos, toNanos)
                            || (!fault.healed() && fault.mayBeActive(fault.askedNanos(), toNanos));
            if (removal != null && lasts) {
                requests.add(new Request(fault, removal));
            }
        }
    }

    boolean isChanging() {
        return !requests.isEmpty();
    }

    List<String> leaving() {
        return requests.stream().map(one -> one.removal.node()).distinct().toList();
    }

    List<Line> lines() {
        return requests.stream()
                .map(one -> new Line(one.fault.askedNanos() / 1e9, one.removal.via(), one.words()))
                .toList();
    }

    /** Names the last requests, or returns "". */
    String words() {
        return requests.stream()
                .skip(Math.max(0, requests.size() - REQUESTS_TOLD))
                .map(one ->
                        "At %s, %s."
                                .formatted(
                                        SentenceFormat.time(one.fault.askedNanos()), one.words()))
                .collect(Collectors.joining(" "));
    }

    /** Says whose votes the sender of an append had for its term; "" if votes were not read. */
    String electors(SentMessage append) {
        List<SentMessage> votes =
                evidence.messages().stream()
                        .filter(sent ->
                                sent.is(Kind.VOTE_ANSWER)
                                        && sent.isYes()
                                        && sent.term() != SentMessage.NONE)
                        .toList();
        if (votes.isEmpty() || append.nanos() < 0) {
            return "";
        }
        List<String> voters =
                votes.stream()
                        .filter(vote ->
                                vote.to().equals(append.from())
                                        && vote.term() == append.term()
                                        && vote.arrivedNanos() <= append.nanos())
                        .map(SentMessage::from)
                        .distinct()
                        .sorted()
                        .toList();
        return "%s led term %d with %s."
                .formatted(
                        append.from(),
                        append.term(),
                        voters.isEmpty()
                                ? "no vote of another node"
                                : "its own vote and that of " + SentenceFormat.list(voters));
    }

    /**
     * After two removals, a leader served without the old majority. Ask only if a write was lost
     * then.
     */
    @Nullable SuspectNodeAction overlappingChanges() {
        RecordedFacts facts = evidence.facts();
        for (int i = 1; i < requests.size(); i++) {
            Request first = requests.get(i - 1);
            Request second = requests.get(i);
            String leader = second.removal.via();
            long nanos = second.fault.askedNanos();
            long untilNanos = second.fault.activeUntil(Long.MAX_VALUE);
            boolean hasServed =
                    facts.successes(nanos, untilNanos)
                            .anyMatch(event ->
                                    leader.equals(event.node())
                                            && !event.f().equals("read")
                                            && facts.mayLackMajority(leader, event.timeNanos()));
            if (hasServed && leader.equals(first.removal.via())) {
                String words =
                        "%s was asked to remove %s, and %s later %s too. It then acknowledged writes without a majority of the old members."
                                .formatted(
                                        leader,
                                        first.removal.node(),
                                        SentenceFormat.duration(nanos - first.fault.askedNanos()),
                                        second.removal.node());
                return SuspectNodeAction.likely(
                        leader, nanos, Rules.CONFIGURATIONS, words, SourcePattern.CHANGE_MEMBERS);
            }
        }
        return null;
    }
}
