package raft.harness.traffic.messages;

import raft.harness.traffic.messages.MessageFieldPredicate.Sort;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Counts the shapes of a run's messages, and what the program did after each shape. It tells which
 * {@link MessageFieldPredicate}s set a message apart, and whether the program's behaviour has shown
 * what they mean.
 */
final class MessageShapeStatistics {
    /** A field with more values is a counter or an ID, and not a choice between meanings. */
    private static final int VALUES_MAX = 12;

    private static final int PATHS_MAX = 300;

    /** What can be known about a message. */
    enum Sign {
        SEEN,
        /** An append came from the leader of its term, and fitted between its neighbours. */
        IN_SEQUENCE,
        /** After an append, its link was further than all entries that the lab had seen there. */
        OVERSHOT,
        /** After an answer, the leader went back in its log. */
        STEPPED_BACK,
        /** After an answer, the leader went on in its log. */
        WENT_ON,
        /** The state that the sender then reported does not fit the message. */
        CONTRADICTED
    }

    private static final class Tally {
        final Map<Sign, Long> counts = new EnumMap<>(Sign.class);

        void add(Sign sign) {
            counts.merge(sign, 1L, Long::sum);
        }

        long of(Sign sign) {
            return counts.getOrDefault(sign, 0L);
        }
    }

    /** One field in the messages of one sort. */
    private static final class Column {
        final Tally present = new Tally();
        final Map<String, Tally> values = new LinkedHashMap<>();
    }

    /** Tests whether a field only names something, such as the process that sends it. */
    private static final class Bijection {
        final Map<Object, String> values = new HashMap<>();
        final Map<String, ObservedNode> nodes = new HashMap<>();
        boolean holds = true;

        void see(ObservedNode node, int life, String value) {
            holds =
                    holds
                            && values.computeIfAbsent(List.of(node, life), _ -> value).equals(value)
                            && nodes.computeIfAbsent(value, _ -> node).equals(node);
        }
    }

    private final Map<Sort, Tally> totals = new HashMap<>();
    private final Map<Sort, Map<String, Column>> columns = new LinkedHashMap<>();
    private final Map<String, Bijection> bySender = new HashMap<>();
    private final Map<String, Bijection> byReceiver = new HashMap<>();

    void see(Rpc rpc) {
        count(Sort.of(rpc), rpc.marks, Sign.SEEN);
        if (rpc.life == rpc.lifeWhenSeen && bySender.size() < PATHS_MAX) {
            rpc.marks.forEach((path, value) -> {
                bySender.computeIfAbsent(path, _ -> new Bijection()).see(rpc.from, rpc.life, value);
                byReceiver.computeIfAbsent(path, _ -> new Bijection()).see(rpc.to, 0, value);
            });
        }
    }

    void count(Sort sort, Map<String, String> marks, Sign sign) {
        totals.computeIfAbsent(sort, _ -> new Tally()).add(sign);
        Map<String, Column> own = columns.computeIfAbsent(sort, _ -> new TreeMap<>());
        marks.forEach((path, value) -> {
            if (own.size() < PATHS_MAX || own.containsKey(path)) {
                Column column = own.computeIfAbsent(path, _ -> new Column());
                column.present.add(sign);
                if (column.values.size() <= VALUES_MAX || column.values.containsKey(value)) {
                    column.values.computeIfAbsent(value, _ -> new Tally()).add(sign);
                }
            }
        });
    }

    /** Returns how many messages with a trait have shown a sign. */
    long countOf(MessageFieldPredicate trait, Sign sign) {
        Column column = columnsOf(trait.sort()).getOrDefault(trait.path(), new Column());
        Tally tally =
                trait.value().equals(MessageFieldPredicate.ANY)
                        ? column.present
                        : column.values.getOrDefault(trait.value(), new Tally());
        return trait.isNegated() ? total(trait.sort(), sign) - tally.of(sign) : tally.of(sign);
    }

    private long total(Sort sort, Sign sign) {
        return totals.getOrDefault(sort, new Tally()).of(sign);
    }

    private Map<String, Column> columnsOf(Sort sort) {
        return columns.getOrDefault(sort, Map.of());
    }

    /** Returns whether every message of its sort has a trait. */
    boolean isUniversal(MessageFieldPredicate trait) {
        return countOf(trait, Sign.SEEN) == total(trait.sort(), Sign.SEEN);
    }

    /** Returns whether a refusal has a flag or a word that no success has, such as "busy". */
    boolean givesReason(Rpc refusal) {
        Map<String, Column> ofSuccesses = columnsOf(new Sort(refusal.kind, true));
        for (String path : refusal.unexplained.keySet()) {
            Map<String, Tally> usual = ofSuccesses.getOrDefault(path, new Column()).values;
            if (!refusal.numbers.containsKey(path)
                    && usual.size() <= VALUES_MAX
                    && !usual.containsKey(refusal.marks.get(path))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the traits of a message that could carry a meaning. */
    List<MessageFieldPredicate> traitsOf(Rpc rpc) {
        return traitsOf(Sort.of(rpc)).stream().filter(trait -> trait.matches(rpc)).toList();
    }

    /** Returns the traits that messages of a sort have had, the more general ones first. */
    List<MessageFieldPredicate> traitsOf(Sort sort) {
        Set<MessageFieldPredicate> traits = new LinkedHashSet<>();
        columnsOf(sort)
                .forEach((path, column) -> {
                    MessageFieldPredicate present =
                            new MessageFieldPredicate(sort, path, MessageFieldPredicate.ANY, false);
                    if (present.isOfField()) {
                        traits.add(present);
                        traits.add(
                                new MessageFieldPredicate(
                                        sort, path, MessageFieldPredicate.ANY, true));
                    }
                    if (!namesNode(path)) {
                        addValues(present, column, traits);
                    }
                });
        return traits.stream().filter(trait -> countOf(trait, Sign.SEEN) > 0).toList();
    }

    private static void addValues(
            MessageFieldPredicate present, Column column, Set<MessageFieldPredicate> traits) {
        boolean isChoice = column.values.size() <= VALUES_MAX;
        column.values.forEach((value, tally) -> {
            if (isChoice || !present.isOfField() || value.equals(MessageFieldPredicate.BULK)) {
                traits.add(new MessageFieldPredicate(present.sort(), present.path(), value, false));
            }
            // A status may be "ok", or else a text that is never the same.
            if (!isChoice && 2 * tally.of(Sign.SEEN) > column.present.of(Sign.SEEN)) {
                traits.add(new MessageFieldPredicate(present.sort(), present.path(), value, true));
            }
        });
    }

    /** Two values are no proof: one node may have got only yes, and another only no. */
    private boolean namesNode(String path) {
        return Stream.of(bySender.get(path), byReceiver.get(path))
                .anyMatch(naming -> naming != null && naming.holds && naming.nodes.size() > 2);
    }
}
