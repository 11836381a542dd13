package raft.checker;

import org.jspecify.annotations.Nullable;

import raft.checker.Outcome.Fits;
import raft.checker.Outcome.Impossible;
import raft.checker.collect.IntList;
import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.checker.model.Model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks grow-only sets and append-only lists whose elements are all different, without a search.
 *
 * <p>The collection only grows, so a read with fewer elements must come before a read with more.
 * This divides the operations into stages: groups that must take effect one after another. Reads
 * with the same elements share a stage. An addition comes before the first read that shows its
 * element and after the last read that does not. In a list, the reads also give the order of the
 * additions. Additions that no read shows come last, or are left out if their outcome is unknown.
 *
 * <p>Operations of one stage may be in any order that real time allows. So a linearization exists
 * if and only if no operation of a later stage ended before one of an earlier stage began.
 */
final class Stages {
    private Stages() {}

    private record Read(int operation, List<Value> elements) {
        boolean repeats() {
            return new HashSet<>(elements).size() < elements.size();
        }
    }

    /**
     * Returns the outcome, or null if a search must decide, for example because elements are
     * removed. Repeated elements also need a search, unless {@link #tooOften} finds a violation in
     * a list.
     */
    static @Nullable Outcome judge(
            Part part, List<HistoryEvent> events, Model.Shape shape, Meter.Gauge gauge) {
        boolean ordered = shape == Model.Shape.APPEND_LIST;
        Map<Value, Integer> adders = new HashMap<>();
        List<Read> reads = new ArrayList<>();
        boolean repeats = false;
        for (int i = 0; i < part.operationCount(); i++) {
            HistoryEvent call = events.get(part.invocations()[i]);
            switch (call.f()) {
                case "read" -> {
                    // Reads can be long, so check the time limit at each one.
                    if (!gauge.lookNow()) {
                        throw new Meter.Spent();
                    }
                    Read read = read(i, events.get(part.completions()[i]).value());
                    if (read == null) {
                        return null;
                    }
                    repeats |= read.repeats();
                    reads.add(read);
                }
                case "add", "append" -> repeats |= adders.put(call.value(), i) != null;
                default -> {
                    return null;
                }
            }
        }
        if (repeats) {
            return ordered ? tooOften(part, events, reads, gauge) : null;
        }
        reads.sort(Comparator.comparingInt(r -> r.elements().size()));
        int[] stage = new int[part.operationCount()];
        Arrays.fill(stage, -1);
        return stagesOf(part, adders, reads, ordered, stage, gauge);
    }

    private static @Nullable Read read(int operation, Value answer) {
        if (!(answer instanceof Value.Seq(List<Value> values))) {
            return answer instanceof Value.Nil ? new Read(operation, List.of()) : null;
        }
        return new Read(operation, values);
    }

    /**
     * Looks for a read that shows an appended element more often than it was appended. Returns the
     * violation, or null.
     */
    private static @Nullable Outcome tooOften(
            Part part, List<HistoryEvent> events, List<Read> reads, Meter.Gauge gauge) {
        Map<Value, IntList> appends = new HashMap<>();
        for (int i = 0; i < part.operationCount(); i++) {
            HistoryEvent call = events.get(part.invocations()[i]);
            if (call.f().equals("append")) {
                appends.computeIfAbsent(call.value(), element -> new IntList(1)).add(i);
            }
        }
        for (Read read : reads) {
            if (!gauge.lookNow()) {
                throw new Meter.Spent();
            }
            int end = part.completions()[read.operation()];
            Map<Value, Integer> times = new HashMap<>();
            for (Value element : read.elements()) {
                int count = times.merge(element, 1, Integer::sum);
                IntList all = appends.get(element);
                if (all == null || count == 1) {
                    continue;
                }
                int[] begun =
                        Arrays.stream(all.toArray())
                                .filter(append -> part.invocations()[append] < end)
                                .toArray();
                if (begun.length > 0 && count > begun.length) {
                    int[] culprits = new int[begun.length + 1];
                    culprits[0] = read.operation();
                    System.arraycopy(begun, 0, culprits, 1, begun.length);
                    return impossible(part, Contradiction.HOLDS_IT_TOO_OFTEN, culprits);
                }
            }
        }
        return null;
    }

    private static @Nullable Outcome stagesOf(
            Part part,
            Map<Value, Integer> adders,
            List<Read> reads,
            boolean ordered,
            int[] stage,
            Meter.Gauge gauge) {
        Set<Value> seen = new HashSet<>();
        List<Value> longest = List.of();
        int readBefore = -1;
        int now = 0;
        for (Read read : reads) {
            if (!gauge.lookNow()) {
                throw new Meter.Spent();
            }
            List<Value> elements = read.elements();
            boolean includes =
                    ordered
                            ? elements.subList(0, longest.size()).equals(longest)
                            : elements.equals(longest)
                                    || new HashSet<>(elements).containsAll(longest);
            if (!includes) {
                return impossible(
                        part, Contradiction.DO_NOT_EXTEND_EACH_OTHER, readBefore, read.operation());
            }
            if (elements.size() > longest.size()) {
                now += ordered ? 0 : 1;
                for (Value element : ordered ? fresh(elements, longest.size()) : elements) {
                    Integer adder = adders.get(element);
                    if (adder == null) {
                        return impossible(part, Contradiction.WAS_NEVER_ADDED, read.operation());
                    }
                    if (seen.add(element)) {
                        now += ordered ? 1 : 0;
                        stage[adder] = now;
                    }
                }
                now++;
                longest = elements;
                readBefore = read.operation();
            }
            stage[read.operation()] = now;
        }
        now++;
        for (int adder : adders.values()) {
            if (stage[adder] < 0 && !part.crashed(adder)) {
                stage[adder] = now;
            }
        }
        return inOrder(part, stage);
    }

    private static List<Value> fresh(List<Value> elements, int from) {
        return elements.subList(from, elements.size());
    }

    /**
     * Checks that no operation ended before one of an earlier stage began. Operations with a
     * negative stage are left out.
     */
    static Outcome inOrder(Part part, int[] stage) {
        int count = part.operationCount();
        Places places = Places.of(part.events(), count);
        int[] calls = places.calls();
        int[] returns = places.returns();
        long[] keys = new long[count];
        int length = 0;
        for (int i = 0; i < count; i++) {
            if (stage[i] >= 0) {
                keys[length++] = (long) stage[i] << 32 | i;
            }
        }
        Arrays.sort(keys, 0, length);
        int[] order = new int[length];
        int latest = -1;
        int latestBefore = -1;
        for (int i = 0; i < length; i++) {
            int operation = (int) keys[i];
            order[i] = operation;
            if (i > 0 && keys[i] >>> 32 != keys[i - 1] >>> 32) {
                latestBefore = latest;
            }
            if (latestBefore >= 0 && returns[operation] < calls[latestBefore]) {
                return impossible(part, Contradiction.ENDED_TOO_EARLY, operation, latestBefore);
            }
            if (latest < 0 || calls[operation] > calls[latest]) {
                latest = operation;
            }
        }
        return new Fits(order);
    }

    /**
     * Returns a violation in which the culprits contradict each other. The violation is reported at
     * the event where the last culprit completes.
     */
    static Outcome impossible(Part part, Contradiction reason, int... culprits) {
        int at = 0;
        for (int i = 0; i < part.events().length; i++) {
            int operation = part.events()[i] >> 1;
            for (int culprit : culprits) {
                at = (part.events()[i] & 1) == 1 && culprit == operation ? i : at;
            }
        }
        return new Impossible(at, reason, culprits);
    }
}
