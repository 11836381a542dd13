package raft.harness.explain.query;

import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.HistoryIndex;
import raft.checker.history.Value;
import raft.harness.explain.why.FaultSpan;
import raft.harness.support.text.Spelling;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What each field of a filter means in one history. A test gets the position of an invocation. A
 * name that the history lacks is a mistake, so a typo never looks like an empty answer.
 */
final class FilterFields {
    private static final List<String> FIELDS =
            List.of(
                    "client", "key", "op", "outcome", "node", "value", "time", "took", "during",
                    "error", "process");
    private static final List<String> OUTCOMES = List.of("ok", "failed", "unknown", "open");

    /** An operation that never ended has the type of its invocation. */
    private static final Map<String, Set<Type>> OUTCOME_TYPES =
            Map.of(
                    "ok", Set.of(Type.OK),
                    "failed", Set.of(Type.FAIL),
                    "fail", Set.of(Type.FAIL),
                    "unknown", Set.of(Type.INFO, Type.INVOKE),
                    "info", Set.of(Type.INFO),
                    "open", Set.of(Type.INVOKE));

    private final HistoryIndex history;
    private final ClientNames clients;

    FilterFields(HistoryIndex history, ClientNames clients) {
        this.history = history;
        this.clients = clients;
    }

    /**
     * @param field "" for a bare word
     */
    IntPredicate test(String field, String value) throws FilterException {
        return switch (field) {
            case "" -> value.matches("#\\d{1,18}") ? event(value) : word(value);
            case "client" -> client(lower(value));
            case "process", "p" -> process(value);
            case "key" -> key(value);
            case "op", "operation", "f" -> operation(lower(value));
            case "outcome" -> outcome(lower(value));
            case "node" -> node(lower(value));
            case "value" -> value(value);
            case "error" -> error(lower(value));
            case "time" -> time(TimeRange.ofTime(timed(value)));
            case "took", "duration" -> took(TimeRange.ofDuration(timed(value)));
            case "during", "fault" -> during(lower(value));
            default -> throw FilterException.unknown("field", field, FIELDS);
        };
    }

    private IntPredicate client(String name) throws FilterException {
        long[] all =
                operations()
                        .mapToLong(i -> clients.clientOf(history.process(i)))
                        .distinct()
                        .sorted()
                        .toArray();
        List<String> names = new ArrayList<>();
        for (long client : all) {
            if (clients.nameOf(client).equals(name)) {
                return i -> clients.clientOf(history.process(i)) == client;
            }
            names.add(clients.nameOf(client));
        }
        throw FilterException.unknown("client", name, names);
    }

    private IntPredicate process(String number) throws FilterException {
        if (!number.matches("\\d{1,18}")) {
            throw new FilterException("a process is a number; for a name, write client:" + number);
        }
        long process = Long.parseLong(number);
        return i -> history.process(i) == process;
    }

    private IntPredicate key(String name) throws FilterException {
        IntPredicate test = hasKey(name);
        if (operations().noneMatch(test)) {
            // Shorter names come first, so numbers are in their order.
            List<String> keys =
                    operations()
                            .map(history::key)
                            .distinct()
                            .mapToObj(number -> Value.plain(history.keys().get(number)))
                            .sorted(
                                    Comparator.comparingInt(String::length)
                                            .thenComparing(key -> key))
                            .toList();
            throw FilterException.unknown("key", name, keys);
        }
        return test;
    }

    private IntPredicate hasKey(String name) {
        BitSet keys = numbers(history.keys(), key -> unquoted(key).equals(name));
        return i -> keys.get(history.key(i));
    }

    /** A filter cannot contain a quote. */
    private static String unquoted(Value key) {
        return Value.plain(key).replace("\"", "");
    }

    /** The beginning of a name is enough. */
    private IntPredicate operation(String name) throws FilterException {
        List<String> names = operationNames();
        if (names.stream().noneMatch(one -> one.startsWith(name))) {
            throw FilterException.unknown("operation", name, names);
        }
        return hasOperation(names.contains(name) ? name::equals : one -> one.startsWith(name));
    }

    private IntPredicate hasOperation(Predicate<String> name) {
        BitSet functions = numbers(history.functions(), f -> name.test(lower(f)));
        return i -> functions.get(history.function(i));
    }

    private List<String> operationNames() {
        var used = new BitSet();
        operations().forEach(i -> used.set(history.function(i)));
        return used.stream().mapToObj(f -> lower(history.functions().get(f))).sorted().toList();
    }

    private IntPredicate outcome(String name) throws FilterException {
        Set<Type> types = OUTCOME_TYPES.get(name);
        if (types == null) {
            throw FilterException.unknown("outcome", name, OUTCOMES);
        }
        return i -> types.contains(history.outcome(i));
    }

    private IntPredicate node(String name) throws FilterException {
        if (!nodeNames().contains(name)) {
            throw FilterException.unknown("node", name, nodeNames());
        }
        return hasNode(name);
    }

    /** Tests the node that got the request, and the one that answered. */
    private IntPredicate hasNode(String name) {
        BitSet nodes = numbers(history.nodes(), node -> lower(node).equals(name));
        IntPredicate isAt = event -> history.node(event) >= 0 && nodes.get(history.node(event));
        return i -> isAt.test(i) || isAt.test(lastEvent(i));
    }

    private List<String> nodeNames() {
        return Stream.concat(history.header().nodes().stream(), history.nodes().stream())
                .map(FilterFields::lower)
                .distinct()
                .sorted()
                .toList();
    }

    /** Tests the result of a success, and the argument of any other operation. */
    private IntPredicate value(String text) {
        IntPredicate holds = history.holding(text);
        if (text.equals("nil")) {
            // A read without an answer has not seen nil.
            return i -> history.outcome(i) == Type.OK && holds.test(lastEvent(i));
        }
        return i -> holds.test(history.outcome(i) == Type.OK ? lastEvent(i) : i);
    }

    private IntPredicate error(String part) {
        BitSet errors = numbers(history.errors(), error -> lower(error).contains(part));
        return i -> history.error(lastEvent(i)) >= 0 && errors.get(history.error(lastEvent(i)));
    }

    private String timed(String value) throws FilterException {
        if (!history.hasTimes()) {
            throw new FilterException("this history has no times; leave out 'time' and 'took'");
        }
        return lower(value);
    }

    private IntPredicate time(TimeRange range) {
        return i -> range.overlaps(history.timeNanos(i) / 1000, history.endNanos(i) / 1000);
    }

    private IntPredicate took(TimeRange range) {
        return i -> range.contains(history.endNanos(i) / 1000 - history.timeNanos(i) / 1000);
    }

    private IntPredicate during(String label) throws FilterException {
        List<FaultSpan> faults = FaultSpan.of(history);
        List<List<String>> labels = FaultLabels.of(faults);
        List<FaultSpan> chosen =
                IntStream.range(0, faults.size())
                        .filter(i -> labels.get(i).contains(label))
                        .mapToObj(faults::get)
                        .toList();
        if (chosen.isEmpty()) {
            throw FilterException.unknown("fault", label, suggested(label, labels));
        }
        return new FaultPeriods(history, chosen)::overlaps;
    }

    /** Returns the faults of the same kind, or else all kinds. */
    private static List<String> suggested(String label, List<List<String>> labels) {
        String kind = label.replaceFirst("[:#@]?\\d*$", "");
        List<String> all = labels.stream().flatMap(List::stream).distinct().toList();
        List<String> sameKind = all.stream().filter(one -> one.startsWith(kind + ":")).toList();
        return sameKind.isEmpty()
                ? all.stream().filter(one -> !one.matches(".*\\d")).toList()
                : sameKind;
    }

    private IntPredicate event(String word) {
        int position = history.positionOf(Long.parseLong(word.substring(1)));
        return i -> i == position || lastEvent(i) == position;
    }

    /** A bare word is an outcome. Otherwise it may be in any field that has text. */
    private IntPredicate word(String word) throws FilterException {
        String name = lower(word);
        if (OUTCOME_TYPES.containsKey(name)) {
            return outcome(name);
        }
        IntPredicate test =
                hasOperation(name::equals)
                        .or(hasKey(word))
                        .or(hasNode(name))
                        .or(error(name))
                        .or(value(word));
        if (FilterException.canBeMistyped(name) && operations().noneMatch(test)) {
            List<String> known = new ArrayList<>(OUTCOMES);
            known.addAll(operationNames());
            FIELDS.forEach(field -> known.add(field + ":"));
            List<String> similar = Spelling.similar(name, known);
            if (!similar.isEmpty()) {
                throw FilterException.unknown("term", name, similar);
            }
        }
        return test;
    }

    private int lastEvent(int invocation) {
        return Math.max(invocation, history.partner(invocation));
    }

    private IntStream operations() {
        return IntStream.range(0, history.size()).filter(history::isOperation);
    }

    private static <T> BitSet numbers(List<T> names, Predicate<T> isWanted) {
        var numbers = new BitSet();
        for (int i = 0; i < names.size(); i++) {
            numbers.set(i, isWanted.test(names.get(i)));
        }
        return numbers;
    }

    private static String lower(String text) {
        return text.toLowerCase(Locale.ROOT);
    }
}
