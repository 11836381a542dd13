package raft.harness.explain.why;

import raft.harness.cluster.LinkTraffic;
import raft.harness.cluster.RaftFields.Kind;

import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Tests a {@link NonOccurrenceClaim} against the raw records: the bytes on each link, all messages,
 * and the history. What the lab did not record or decode is unknown, and confirms nothing.
 */
record ClaimChecker(RecordedFacts facts, MessageIndex messages, HealthyBaseline healthy) {
    boolean confirms(SuspectNodeAction step) {
        return step.claims().stream().allMatch(this::confirms);
    }

    boolean confirms(NonOccurrenceClaim claim) {
        return switch (claim.kind()) {
            case SILENT ->
                    claim.toNanos() <= facts.links().seenUntilNanos()
                            && traffic(claim).findAny().isEmpty()
                            && sent(claim).findAny().isEmpty();
            case NO_MESSAGE ->
                    lacks(
                            claim,
                            sent ->
                                    List.of(sent.label(), sent.type()).contains(claim.subject())
                                            || isStrange(sent));
            case NO_ENTRIES -> lacks(claim, sent -> sent.carriesData() || isStrange(sent));
            case NO_ACKNOWLEDGEMENT ->
                    lacks(claim, sent -> messages.mayAnswerData(sent) || isStrange(sent));
            case NO_CANDIDACY ->
                    lacks(claim, sent -> messages.mayAskForVote(sent) || isStrange(sent));
            case NO_VOTE ->
                    lacks(
                            claim,
                            sent ->
                                    sent.is(Kind.VOTE_ANSWER)
                                            || (sent.is(Kind.PRE_VOTE)
                                                    && (sent.isYes()
                                                            || sent.isNo()
                                                            || !messages.readsPreVotes()))
                                            || isStrange(sent));
            case NO_LEADER ->
                    lacks(
                            claim,
                            sent ->
                                    sent.is(Kind.APPEND)
                                            || sent.is(Kind.SNAPSHOT)
                                            || sent.isUnknown());
            case NOT_RECEIVED -> lacks(claim, sent -> mayBring(sent, claim));
            case NO_RESTART -> !facts.restarted(claim.node(), claim.fromNanos(), claim.toNanos());
            case NO_WRITE -> lacksSuccess(claim, false);
            case NO_READ -> lacksSuccess(claim, true);
            case RESTARTED_WITHOUT ->
                    facts.restarted(claim.node(), claim.fromNanos(), claim.toNanos())
                            && showsShorterLog(claim);
        };
    }

    /**
     * A message that the lab does not know may be anything, unless the healthy cluster sends its
     * type too.
     */
    private boolean isStrange(SentMessage sent) {
        return sent.isUnknown()
                && (sent.gist() == null || sent.type().isEmpty() || !healthy.hasType(sent.label()));
    }

    /**
     * A follower may get a snapshot while the cluster is healthy, so no unknown type is harmless.
     */
    private static boolean mayBring(SentMessage sent, NonOccurrenceClaim claim) {
        return sent.arrivedNanos() <= claim.toNanos()
                && (sent.isUnknown()
                        || sent.is(Kind.SNAPSHOT)
                        || sent.entries().contains(ReconstructedRaftLogs.entry(claim.subject())));
    }

    /** Returns whether the lab knows the kind of each message that a node has sent in a period. */
    boolean knowsAllSentBy(String node, long fromNanos, long toNanos) {
        return lacks(
                NonOccurrenceClaim.Kind.NO_MESSAGE.of(node, "", fromNanos, toNanos),
                this::isStrange);
    }

    /** Returns whether the facts have all messages that a node has sent in a period. */
    boolean hasAllMessages(String node, long fromNanos, long toNanos) {
        return lacks(
                NonOccurrenceClaim.Kind.NO_MESSAGE.of(node, "", fromNanos, toNanos), _ -> false);
    }

    private boolean lacks(NonOccurrenceClaim claim, Predicate<SentMessage> refutes) {
        return claim.fromNanos() >= facts.links().keptFromNanos()
                && claim.toNanos() <= facts.links().keptUntilNanos()
                && traffic(claim).allMatch(LinkTraffic::isDecoded)
                && sent(claim).noneMatch(refutes);
    }

    private boolean lacksSuccess(NonOccurrenceClaim claim, boolean ofReads) {
        return !facts.events().isEmpty()
                && facts.successes(claim.fromNanos(), claim.toNanos())
                        .noneMatch(event -> RecordedFacts.isRead(event) == ofReads);
    }

    private boolean showsShorterLog(NonOccurrenceClaim claim) {
        LogEntryId entry = Objects.requireNonNull(ReconstructedRaftLogs.entry(claim.subject()));
        if (facts.coverage().reportsLog()) {
            long startNanos =
                    facts.starts().getOrDefault(claim.node(), List.of()).stream()
                            .filter(start -> start <= claim.toNanos())
                            .reduce(Long.MIN_VALUE, Math::max);
            return facts.reportsAt(claim.node(), startNanos)
                    && facts.changes().getOrDefault(claim.node(), List.of()).stream()
                            .noneMatch(change ->
                                    change.micros() * 1000 == startNanos
                                            && change.topic().equals("log")
                                            && change.value().equals(claim.subject()));
        }
        return sent(claim).anyMatch(sent -> messages.showsLackOf(entry, sent));
    }

    private Stream<LinkTraffic> traffic(NonOccurrenceClaim claim) {
        return facts.links().traffic().stream()
                .filter(one ->
                        claim.covers(
                                one.from(),
                                one.to(),
                                one.firstMicros() * 1000,
                                one.lastMicros() * 1000));
    }

    private Stream<SentMessage> sent(NonOccurrenceClaim claim) {
        return messages.stream()
                .filter(sent -> claim.covers(sent.from(), sent.to(), sent.nanos(), sent.nanos()));
    }
}
