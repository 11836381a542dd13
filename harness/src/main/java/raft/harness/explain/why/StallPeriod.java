package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.RaftFields.Kind;
import raft.harness.explain.why.Diagnosis.Behaviour;
import raft.harness.judge.Rule;

import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The period in which a cluster was stuck, with the nodes that no fault kept away, and their
 * messages.
 */
final class StallPeriod {
    /** Fewer repetitions may be chance. */
    static final int REPEATS_MIN = 5;

    /** The end of a run may heal faults. */
    private static final long LAST_HEALS_NANOS = 1_000_000_000;

    final StallClientOutcomes clients;

    /** The second half begins here. By then, the nodes have had time to recover. */
    final long fromNanos;

    /** The end of the stall, or of the recorded messages. */
    final long endNanos;

    final long failureNanos;

    /** The members that are not being removed. */
    final List<String> present;

    final List<String> leaving;

    /** The messages of the second half, between the nodes that are present or leaving. */
    final List<SentMessage> recent;

    final List<MessagesDuringStall> flows;

    private final IndexedEvidence evidence;
    private final RecordedFacts facts;

    StallPeriod(IndexedEvidence evidence, long failureNanos) {
        this.evidence = evidence;
        this.failureNanos = failureNanos;
        this.facts = evidence.facts();
        this.clients = new StallClientOutcomes(facts, calmSince(), failureNanos);
        // A tight loop fills the record. What follows is no silence.
        long keptNanos =
                facts.coverage().isFull() && !facts.messages().isEmpty()
                        ? facts.messages().getLast().nanos()
                        : failureNanos;
        this.endNanos =
                keptNanos > clients.sinceNanos ? Math.min(keptNanos, failureNanos) : failureNanos;
        this.fromNanos = (clients.sinceNanos + endNanos) / 2;
        this.leaving = new MembershipChanges(evidence, fromNanos, endNanos).leaving();
        List<String> reachable = facts.nodes().stream().filter(node -> !isKeptAway(node)).toList();
        this.present = reachable.stream().filter(node -> !leaving.contains(node)).toList();
        Set<Long> numbers = new HashSet<>();
        List<SentMessage> all =
                evidence.messages().stream()
                        .filter(sent ->
                                sent.nanos() > clients.sinceNanos && sent.nanos() <= endNanos)
                        .filter(sent ->
                                reachable.contains(sent.from()) && reachable.contains(sent.to()))
                        .filter(sent -> sent.gist() == null || numbers.add(sent.gist().number()))
                        .toList();
        this.recent = all.stream().filter(sent -> sent.nanos() > fromNanos).toList();
        this.flows =
                all.stream()
                        .collect(
                                Collectors.groupingBy(
                                        sent -> List.of(sent.from(), sent.to(), sent.label()),
                                        LinkedHashMap::new,
                                        Collectors.toList()))
                        .values()
                        .stream()
                        .map(MessagesDuringStall::new)
                        .filter(flow -> flow.last().nanos() > fromNanos)
                        .toList();
    }

    private long calmSince() {
        return facts.faults().stream()
                .flatMapToLong(fault ->
                        LongStream.of(
                                fault.askedNanos(), fault.healAskedNanos(), fault.healedNanos()))
                .filter(nanos -> nanos < failureNanos - LAST_HEALS_NANOS)
                .reduce(0, Math::max);
    }

    /** An unproven fault counts too: its victim must not be blamed. */
    private boolean isKeptAway(String node) {
        return facts.mayLackMajority(node, fromNanos)
                || facts.faults().stream()
                        .anyMatch(fault ->
                                fault.mayBeActive(fromNanos, fromNanos)
                                        && fault.effect().nodes().contains(node));
    }

    /** Returns some of the recent messages between the present nodes. */
    List<SentMessage> all(Predicate<SentMessage> fits) {
        return recent.stream().filter(this::isAmongPresent).filter(fits).toList();
    }

    boolean isAmongPresent(SentMessage sent) {
        return present.contains(sent.from()) && present.contains(sent.to());
    }

    /** Returns the repeating flows between the present nodes whose last message fits. */
    Stream<MessagesDuringStall> loops(Predicate<SentMessage> fits) {
        return flows.stream()
                .filter(flow ->
                        flow.repeats() && isAmongPresent(flow.last()) && fits.test(flow.last()));
    }

    /**
     * Returns the usual message of the leader with the highest term; null if no leader keeps
     * sending.
     */
    @Nullable SentMessage lastOfLeader() {
        return flows.stream()
                .filter(MessagesDuringStall::repeats)
                .sorted(Comparator.comparingInt(flow -> -flow.all().size()))
                .map(MessagesDuringStall::last)
                .filter(sent -> present.contains(sent.to()))
                .filter(sent ->
                        sent.is(Kind.APPEND)
                                || sent.is(Kind.SNAPSHOT)
                                || evidence.healthy().isOnlyOfLeaders(sent.label()))
                .max(Comparator.comparingLong(sent -> ledTerm(sent.from())))
                .orElse(null);
    }

    /** Returns the term of a node's last append. */
    long ledTerm(String node) {
        SentMessage last =
                evidence.messages()
                        .lastSent(
                                node,
                                endNanos,
                                sent -> sent.is(Kind.APPEND) || sent.is(Kind.SNAPSHOT));
        return last == null ? SentMessage.NONE : last.term();
    }

    /** Returns a claim that holds from a moment to the end of the stall. */
    NonOccurrenceClaim claim(
            NonOccurrenceClaim.Kind kind, String node, String peer, long sinceNanos) {
        return kind.of(node, peer, sinceNanos, failureNanos);
    }

    SuspectNodeAction step(
            String node, Rule rule, Behaviour behaviour, String words, SourcePattern... concerns) {
        return SuspectNodeAction.likely(node, endNanos, rule, words, concerns).stalling(behaviour);
    }
}
