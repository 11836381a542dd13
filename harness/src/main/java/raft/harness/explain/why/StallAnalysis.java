package raft.harness.explain.why;

import com.google.common.collect.Streams;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.harness.cluster.Outcomes;
import raft.harness.cluster.RaftFields.Kind;
import raft.harness.explain.why.Diagnosis.Behaviour;
import raft.harness.judge.Rules;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds the node that a stuck cluster waits for. That node is silent, is in a loop that the healthy
 * cluster does not have, or has stopped its part of a write. The result is the first suspect whose
 * {@link NonOccurrenceClaim}s the records confirm.
 */
final class StallAnalysis {
    private final IndexedEvidence evidence;
    private final StallPeriod stall;

    StallAnalysis(IndexedEvidence evidence, StallPeriod stall) {
        this.evidence = evidence;
        this.stall = stall;
    }

    /** The stacks of a node may show a deadlock where the messages show nothing. */
    @Nullable SuspectNodeAction find(Function<String, List<Diagnosis.Stack>> stacksOf) {
        Stream<SuspectNodeAction> deadlocks =
                stall.present.stream().flatMap(node -> deadlock(node, stacksOf.apply(node)));
        SentMessage led = stall.lastOfLeader();
        Stream<SuspectNodeAction> suspects;
        if (led == null) {
            suspects =
                    Streams.concat(
                            silentNodes(),
                            hasAbsentLeader()
                                    ? Stream.empty()
                                    : new ElectionStallAnalysis(evidence, stall).suspects(),
                            deadlocks,
                            unservedReads(null));
        } else {
            var writes = new StalledWriteAnalysis(evidence, stall, led);
            suspects =
                    Streams.concat(
                            writes.uncommitted(),
                            silentNodes(),
                            new ReplicationLoopAnalysis(evidence, stall, led).suspects(),
                            deadlocks,
                            unservedReads(led),
                            writes.suspects());
        }
        return suspects.filter(evidence.checker()::confirms).findFirst().orElse(null);
    }

    private Stream<SuspectNodeAction> deadlock(String node, List<Diagnosis.Stack> stacks) {
        int count =
                stacks.stream()
                        .filter(Diagnosis.Stack::awaitsLock)
                        .mapToInt(Diagnosis.Stack::count)
                        .sum();
        return count < StallPeriod.REPEATS_MIN || ThreadDumpParser.blockers(stacks).isEmpty()
                ? Stream.empty()
                : Stream.of(
                        stall.step(
                                node,
                                Rules.LIVENESS,
                                Behaviour.STOPS,
                                "%d threads of %s wait for a lock.".formatted(count, node)));
    }

    /** A leader that can only send keeps the others from electing. */
    private boolean hasAbsentLeader() {
        return evidence.messages().stream()
                .anyMatch(sent ->
                        sent.is(Kind.APPEND)
                                && sent.nanos() >= stall.fromNanos
                                && sent.arrivedNanos()
                                        < stall.endNanos - FailureDiagnoser.JUDGES_LAG_NANOS
                                && !stall.present.contains(sent.from())
                                && stall.present.contains(sent.to()));
    }

    /**
     * Even a node that hears nothing must ask for votes. Those that owe the most answers come
     * first.
     */
    private Stream<SuspectNodeAction> silentNodes() {
        List<String> silent =
                stall.present.stream()
                        .filter(node ->
                                lastSentNanos(node) > Long.MIN_VALUE
                                        && lastSentNanos(node) < stall.fromNanos
                                        && !needsNoAnswer(node)
                                        && !mayBeLearner(node))
                        .sorted(
                                Comparator.comparingInt((String node) ->
                                                -unanswered(node).size() / StallPeriod.REPEATS_MIN)
                                        .thenComparing(node ->
                                                !evidence.facts().threadDumps().containsKey(node))
                                        .thenComparingLong(this::lastSentNanos))
                        .toList();
        if (silent.isEmpty()) {
            return Stream.empty();
        }
        String node = silent.getFirst();
        List<SentMessage> unanswered = unanswered(node);
        FaultSpan ending = evidence.facts().ending(node, lastSentNanos(node), stall.endNanos);
        String words =
                "%s has sent no byte to another node since %s%s.%s"
                        .formatted(
                                node,
                                SentenceFormat.time(lastSentNanos(node)),
                                unanswered.size() > 1
                                        ? ", although " + unanswered.size() + " messages reached it"
                                        : "",
                                silent.size() == 1
                                        ? ""
                                        : " Also silent: "
                                                + SentenceFormat.list(
                                                        new TreeSet<>(
                                                                silent.subList(1, silent.size())))
                                                + ".");
        return Stream.of(
                stall.step(
                                node,
                                stall.lastOfLeader() == null
                                        ? Rules.LIVENESS_OF_ELECTIONS
                                        : Rules.LIVENESS_OF_REPLICATION,
                                Behaviour.SILENT,
                                words,
                                ofSilence(node, ending))
                        .after(ending)
                        .shownBy(unanswered.stream().limit(1).toList())
                        .claiming(
                                silent.stream()
                                        .map(one ->
                                                stall.claim(
                                                        NonOccurrenceClaim.Kind.SILENT,
                                                        one,
                                                        "",
                                                        lastSentNanos(one)))
                                        .toArray(NonOccurrenceClaim[]::new)));
    }

    /**
     * @param ending a restart since the node's last byte, or null
     */
    private SourcePattern[] ofSilence(String node, @Nullable FaultSpan ending) {
        List<SourcePattern> concerns =
                new ArrayList<>(ending == null ? List.of() : List.of(SourcePattern.LOAD));
        if (stall.recent.stream().noneMatch(sent -> sent.to().equals(node))) {
            concerns.addAll(List.of(SourcePattern.ELECTION_TIMER, SourcePattern.START_ELECTION));
        }
        return concerns.toArray(SourcePattern[]::new);
    }

    private long lastSentNanos(String node) {
        SentMessage last = evidence.messages().lastSent(node, stall.endNanos, _ -> true);
        return evidence.facts().links().traffic().stream()
                .filter(one ->
                        one.from().equals(node) && one.firstMicros() * 1000 <= stall.endNanos)
                .mapToLong(one -> one.lastMicros() * 1000)
                .reduce(last == null ? Long.MIN_VALUE : last.nanos(), Math::max);
    }

    private List<SentMessage> unanswered(String node) {
        long sinceNanos = lastSentNanos(node);
        return evidence.messages().stream()
                .filter(sent ->
                        sent.to().equals(node)
                                && sent.arrivedNanos() > sinceNanos
                                && sent.arrivedNanos() <= stall.endNanos)
                .toList();
    }

    /** A removed node may have returned without a vote. Then no candidate asks it. */
    private boolean mayBeLearner(String node) {
        List<SentMessage> requests =
                stall.recent.stream().filter(evidence.messages()::mayAskForVote).toList();
        return !requests.isEmpty()
                && requests.stream().noneMatch(sent -> sent.to().equals(node))
                && new MembershipChanges(evidence, 0, stall.endNanos).leaving().contains(node);
    }

    private boolean needsNoAnswer(String node) {
        boolean answersHeartbeats = evidence.messages().areHeartbeatsAnswered();
        List<SentMessage> got =
                stall.recent.stream().filter(sent -> sent.to().equals(node)).toList();
        return !got.isEmpty()
                && got.stream()
                        .allMatch(sent ->
                                !answersHeartbeats && (sent.isUnknown() || sent.isHeartbeat()));
    }

    private Stream<SuspectNodeAction> unservedReads(@Nullable SentMessage led) {
        List<HistoryEvent> writes = stall.clients.otherSuccesses();
        String node = led != null ? led.from() : reportedLeader();
        if (!stall.clients.isOfReads
                || !stall.clients.hasTried()
                || writes.isEmpty()
                || node.isEmpty()) {
            return Stream.empty();
        }
        String words =
                "%s leads, and a write succeeded at %s. But no read succeeds."
                        .formatted(node, SentenceFormat.time(writes.getLast().timeNanos()));
        boolean refuses = Outcomes.Ending.REFUSED.isIn(stall.clients.usualError(node));
        return Stream.of(
                stall.step(
                                node,
                                Rules.LIVENESS,
                                refuses ? Behaviour.REFUSES : Behaviour.STOPS,
                                words,
                                SourcePattern.READ)
                        .claiming(stall.clients.claim()));
    }

    /** Returns "" unless exactly one node says that it leads. */
    private String reportedLeader() {
        List<String> leaders =
                LeadershipPeriod.upTo(evidence.facts().roles(), stall.endNanos / 1000).stream()
                        .filter(LeadershipPeriod::isCurrent)
                        .map(LeadershipPeriod::node)
                        .filter(stall.present::contains)
                        .toList();
        return leaders.size() == 1 && !evidence.messages().areUnderstood()
                ? leaders.getFirst()
                : "";
    }
}
