package raft.harness.explain.why;

import com.google.common.base.Ascii;

import raft.checker.history.HistoryEvent;
import raft.harness.cluster.Gist.Kind;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * The second half of the time in which a cluster was stuck, and the nodes that no fault kept away.
 */
final class Standstill {
    /** Fewer repetitions may be chance. */
    static final int REPEATS_MIN = 5;

    /** The end of a run may heal faults. */
    private static final long LAST_HEALS_NANOS = 1_000_000_000;

    private static final int ERROR_CHARS_MAX = 120;

    final long fromNanos;
    final long endNanos;
    final List<String> present;

    /** The messages between the present nodes. */
    final List<Sent> recent;

    private final Facts facts;

    Standstill(Evidence evidence, long endNanos) {
        this.facts = evidence.facts();
        this.endNanos = endNanos;
        this.fromNanos = (calmSince() + endNanos) / 2;
        List<String> leaving = new Membership(evidence, fromNanos, endNanos).leaving();
        this.present =
                facts.nodes().stream()
                        .filter(node -> !isKeptAway(node) && !leaving.contains(node))
                        .toList();
        this.recent =
                evidence.messages().stream()
                        .filter(sent -> sent.nanos() >= fromNanos && sent.nanos() <= endNanos)
                        .filter(
                                sent ->
                                        present.contains(sent.from())
                                                && present.contains(sent.to()))
                        .toList();
    }

    private long calmSince() {
        long untilNanos = endNanos - LAST_HEALS_NANOS;
        LongStream faults =
                facts.faults().stream()
                        .flatMapToLong(
                                fault ->
                                        LongStream.of(
                                                fault.askedNanos(),
                                                fault.healAskedNanos(),
                                                fault.healedNanos()));
        LongStream writes =
                facts.tookWrite(untilNanos, endNanos)
                        ? LongStream.empty()
                        : facts.writeNanos(0, untilNanos);
        return LongStream.concat(faults, writes)
                .filter(nanos -> nanos < untilNanos)
                .max()
                .orElse(0);
    }

    /** An unproven fault counts too: its victim must not be blamed. */
    private boolean isKeptAway(String node) {
        return facts.mayLackMajority(node, fromNanos)
                || facts.faults().stream()
                        .anyMatch(
                                fault ->
                                        fault.mayBeActive(fromNanos, fromNanos)
                                                && fault.effect().nodes().contains(node));
    }

    List<Sent> all(Predicate<Sent> fits) {
        return recent.stream().filter(fits).toList();
    }

    /** Returns the messages of one kind that one node has got from another. */
    List<Sent> between(String from, String to, Kind kind) {
        return all(
                sent ->
                        sent.is(kind)
                                && sent.hasArrived()
                                && sent.from().equals(from)
                                && sent.to().equals(to));
    }

    /** Says which error the clients of each node got most often, or returns "". */
    String clientErrors() {
        Map<String, List<String>> nodesByError = new LinkedHashMap<>();
        for (String node : present) {
            facts.events().stream()
                    .filter(event -> event.timeNanos() >= fromNanos && node.equals(event.node()))
                    .map(HistoryEvent::error)
                    .filter(Objects::nonNull)
                    .collect(
                            Collectors.groupingBy(
                                    error ->
                                            Ascii.truncate(
                                                    Words.harmless(error), ERROR_CHARS_MAX, "…"),
                                    TreeMap::new,
                                    Collectors.counting()))
                    .entrySet()
                    .stream()
                    .max(Map.Entry.comparingByValue())
                    .ifPresent(
                            usual ->
                                    nodesByError
                                            .computeIfAbsent(usual.getKey(), _ -> new ArrayList<>())
                                            .add(node));
        }
        return nodesByError.entrySet().stream()
                .map(
                        one ->
                                "The clients of %s mostly got \"%s\"."
                                        .formatted(Words.list(one.getValue()), one.getKey()))
                .collect(Collectors.joining(" "));
    }
}
