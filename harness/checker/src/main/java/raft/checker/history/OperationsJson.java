package raft.checker.history;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reads and writes Porcupine's operations, as a JSON list or one object per line:
 *
 * <pre>{"clientId": 0, "call": 10, "return": 25,
 *  "input": {"op": "put", "key": "x", "value": "1"}, "output": {"value": "1", "ok": true}}</pre>
 *
 * <p>Field names are not case-sensitive. The outcome of an operation is unknown if "return" is
 * missing, null or negative, or if the output has "unknown": true.
 *
 * <p>The input may also be {@code {"op": "cas", "expected": 1, "new": 2}}, or have the fields
 * {@code f} and {@code value} of the lab's own format. A result that is not an object may be given
 * directly, as in {@code "output": 1}. A cas whose output has {@code "ok": false} did not find the
 * expected value. An acquire or release with that output had no effect.
 */
final class OperationsJson {
    private static final List<String> NUMBERED_KV = List.of("get", "put", "append");
    private static final List<String> NUMBERED_REGISTER = List.of("read", "write", "cas");
    private static final Set<String> LOCKING = Set.of("acquire", "release");

    /**
     * Sorts by time. At equal times, calls come before returns, so that their operations count as
     * concurrent.
     */
    static final Comparator<HistoryEvent> ORDER =
            Comparator.comparingLong(HistoryEvent::timeNanos)
                    .thenComparing(e -> e.type() != HistoryEvent.Type.INVOKE)
                    .thenComparingLong(HistoryEvent::process);

    private final Cursor in;
    private final Consumer<HistoryEvent> events;

    /** Maps each "clientId" to the process that its lock operations share. */
    private final Map<Value, Long> lockProcesses = new HashMap<>();

    /**
     * @param events receives the events in the order of the file, not sorted by time
     */
    OperationsJson(Cursor in, Consumer<HistoryEvent> events) {
        this.in = in;
        this.events = events;
    }

    void read() throws HistoryFormatException {
        Json.skipSpace(in);
        boolean list = in.peek() == '[';
        if (list) {
            in.next();
            Json.skipSpace(in);
        }
        long number = 0;
        boolean more = list ? in.peek() != ']' : !in.atEnd();
        while (more) {
            in.forget();
            operation(number++);
            if (list) {
                more = Json.more(in, ']');
            } else {
                Json.skipSpace(in);
                more = !in.atEnd();
            }
        }
    }

    /** Returns the event with another index. */
    static HistoryEvent renumbered(HistoryEvent e, long index) {
        return new HistoryEvent(
                index,
                e.timeNanos(),
                e.process(),
                e.type(),
                e.f(),
                e.key(),
                e.value(),
                null,
                e.error(),
                0,
                0);
    }

    private void operation(long number) throws HistoryFormatException {
        Json.skipSpace(in);
        int at = in.position();
        if (in.peek() != '{') {
            throw in.error("an operation was expected, not " + in.here());
        }
        List<Value> map = new ArrayList<>();
        // The parser returns a Seq for both objects and lists, so look at the output's first
        // character.
        boolean outputIsObject = false;
        for (boolean more = Json.open(in); more; more = Json.more(in, '}')) {
            String name = Json.name(in);
            outputIsObject |= name.equalsIgnoreCase("output") && in.peek() == '{';
            map.add(Value.of(Value.of(name), Json.value(in)));
        }
        Value input = field(map, "input");
        Value output = orNil(field(map, "output"));
        if (input == null) {
            throw in.errorAt(at, "this operation has no \"input\"");
        }
        long call = time(at, map, "call", -1);
        long end = time(at, map, "return", -1);
        if (call < 0) {
            throw in.errorAt(at, "this operation has no \"call\" time");
        }
        if (end >= 0 && end < call) {
            throw in.errorAt(at, "this operation returns before it is called");
        }
        List<Value> asked = pairs(input);
        List<Value> answer =
                outputIsObject ? pairs(output) : List.of(Value.of(Value.of("value"), output));
        String f = function(at, asked);
        long process = process(at, number, f, map);
        Value key = orNil(field(asked, "key"));
        Value argument = argument(f, asked);
        events.accept(event(call, process, HistoryEvent.Type.INVOKE, f, key, argument, null));
        if (end < 0) {
            return;
        }
        boolean denied = isFalse(outputIsObject ? field(answer, "ok") : output);
        boolean refused = denied && f.equals("cas");
        var type =
                isTrue(field(answer, "unknown"))
                        ? HistoryEvent.Type.INFO
                        : refused || (denied && LOCKING.contains(f))
                                ? HistoryEvent.Type.FAIL
                                : HistoryEvent.Type.OK;
        Value value = type == HistoryEvent.Type.OK ? result(at, f, argument, answer) : argument;
        events.accept(
                event(
                        end,
                        process,
                        type,
                        f,
                        key,
                        value,
                        refused ? HistoryEvent.COMPARE_FAILED : null));
    }

    /**
     * Returns the process of an operation. In Porcupine, a client's operations may overlap. In the
     * lab's histories, the operations of a process must not. So each operation gets a process of
     * its own. Only the lock operations of a client share one process, because a lock must know its
     * holder. The checker refuses the history if these lock operations overlap.
     */
    private long process(int at, long number, String f, List<Value> operation)
            throws HistoryFormatException {
        if (!LOCKING.contains(f)) {
            return number;
        }
        Value client = orNil(field(operation, "clientId"));
        if (client instanceof Value.Nil) {
            throw in.errorAt(
                    at, "this " + f + " has no \"clientId\", so the lock's holder is unknown");
        }
        return lockProcesses.computeIfAbsent(client, first -> number);
    }

    private static HistoryEvent event(
            long nanos,
            long process,
            HistoryEvent.Type type,
            String f,
            Value key,
            Value value,
            @Nullable String error) {
        return new HistoryEvent(0, nanos, process, type, f, key, value, null, error, 0, 0);
    }

    /** Returns the value of a successful operation's completion, as the models expect it. */
    private Value result(int at, String f, Value argument, List<Value> answer)
            throws HistoryFormatException {
        return switch (f) {
            case "read", "lease-read", "stale-read", "keys", "get", "dequeue", "acquire", "echo" ->
                    answered(at, answer);
            case "increment" -> {
                Value total = answered(at, answer);
                yield argument instanceof Value.Int && total instanceof Value.Int
                        ? Value.of(argument, total)
                        : total;
            }
            // A versioned register answers [new version, value].
            case "write" ->
                    argument instanceof Value.Seq
                                    && field(answer, "value") instanceof Value.Seq versioned
                            ? versioned
                            : argument;
            default -> argument;
        };
    }

    private Value answered(int at, List<Value> answer) throws HistoryFormatException {
        // A missing "value" means nil, because Go may omit an empty value. But refuse an output
        // that has only unrecognized fields, because one of them may hold the result.
        if (!answer.isEmpty() && first(answer, "value", "exists", "ok", "unknown") == null) {
            throw in.errorAt(
                    at, "the output is an object without \"value\"; write {\"value\": RESULT}");
        }
        return isFalse(field(answer, "exists")) ? Value.NIL : orNil(field(answer, "value"));
    }

    private String function(int at, List<Value> input) throws HistoryFormatException {
        Value f = field(input, "f");
        Value op = f == null ? field(input, "op") : f;
        if (op instanceof Value.Text(String text)) {
            return text.toLowerCase(Locale.ROOT);
        }
        if (op instanceof Value.Int(long number) && number >= 0 && number <= 2) {
            boolean register = field(input, "arg1") != null;
            return (register ? NUMBERED_REGISTER : NUMBERED_KV).get((int) number);
        }
        throw in.errorAt(at, "the input needs an \"op\" that names the operation, such as \"get\"");
    }

    private static Value argument(String f, List<Value> input) {
        Value expected = first(input, "expected", "old", "from", "arg1");
        Value changed = first(input, "new", "to", "arg2");
        if (f.equals("cas") && expected != null && changed != null) {
            return Value.of(expected, changed);
        }
        if (f.equals("read") || f.equals("get")) {
            return Value.NIL;
        }
        return orNil(first(input, "value", "arg1"));
    }

    private static @Nullable Value first(List<Value> map, String... names) {
        for (String name : names) {
            Value value = field(map, name);
            if (value != null) {
                return value;
            }
        }
        return null;
    }

    private long time(int at, List<Value> map, String name, long otherwise)
            throws HistoryFormatException {
        Value value = field(map, name);
        if (value == null || value instanceof Value.Nil) {
            return otherwise;
        }
        if (value instanceof Value.Int(long number)) {
            return number;
        }
        throw in.errorAt(at, "\"" + name + "\" must be a whole number, not " + value);
    }

    private static boolean isTrue(@Nullable Value value) {
        return value instanceof Value.Bool(boolean truth) && truth;
    }

    private static boolean isFalse(@Nullable Value value) {
        return value instanceof Value.Bool(boolean truth) && !truth;
    }

    private static Value orNil(@Nullable Value value) {
        return value == null ? Value.NIL : value;
    }

    private static @Nullable Value field(List<Value> map, String name) {
        for (Value pair : map) {
            if (pair instanceof Value.Seq(List<Value> entry)
                    && entry.size() == 2
                    && entry.getFirst() instanceof Value.Text(String text)
                    && text.equalsIgnoreCase(name)) {
                return entry.get(1);
            }
        }
        return null;
    }

    private static List<Value> pairs(Value value) {
        return value instanceof Value.Seq(List<Value> pairs) ? pairs : List.of();
    }

    static String write(History history) {
        var out = new StringBuilder("[");
        List<HistoryEvent> events = history.events();
        var open = new HashMap<Long, HistoryEvent>();
        var ends = new HashMap<Long, HistoryEvent>();
        for (HistoryEvent event : events) {
            if (event.process() == HistoryEvent.NEMESIS) {
                continue;
            }
            if (event.type() == HistoryEvent.Type.INVOKE) {
                open.put(event.process(), event);
            } else {
                HistoryEvent invocation = open.remove(event.process());
                if (invocation != null) {
                    ends.put(invocation.index(), event);
                }
            }
        }
        for (HistoryEvent event : events) {
            if (event.process() != HistoryEvent.NEMESIS
                    && event.type() == HistoryEvent.Type.INVOKE) {
                write(out, event, ends.get(event.index()));
            }
        }
        return out.append("\n]\n").toString();
    }

    /**
     * Writes one operation. A cas that found another value is written with "ok": false. All other
     * failed operations are left out.
     */
    private static void write(StringBuilder out, HistoryEvent call, @Nullable HistoryEvent end) {
        boolean refused = end != null && end.refusedCas();
        if (end != null && end.type() == HistoryEvent.Type.FAIL && !refused) {
            return;
        }
        out.append(out.length() > 1 ? ",\n" : "\n");
        out.append("{\"clientId\":").append(call.process());
        // Write indexes instead of times: events with equal times would lose their order.
        out.append(",\"call\":").append(call.index());
        out.append(",\"input\":{\"op\":");
        Json.write(out, call.f());
        if (!(call.key() instanceof Value.Nil)) {
            out.append(",\"key\":");
            Json.write(out, call.key());
        }
        if (call.f().equals("cas") && call.value() instanceof Value.Seq(List<Value> pair)) {
            out.append(",\"expected\":");
            Json.write(out, pair.get(0));
            out.append(",\"new\":");
            Json.write(out, pair.get(1));
        } else {
            out.append(",\"value\":");
            Json.write(out, call.value());
        }
        out.append('}');
        if (end != null && end.type() != HistoryEvent.Type.INFO) {
            out.append(",\"return\":").append(end.index()).append(",\"output\":{\"value\":");
            // If an increment's completion just repeats the amount, write null. Otherwise the
            // amount would be read back as the counter's total.
            boolean noTotal =
                    call.f().equals("increment")
                            && call.value() instanceof Value.Int
                            && end.value() instanceof Value.Int;
            Json.write(out, noTotal ? Value.NIL : end.value());
            out.append(",\"ok\":").append(!refused).append('}');
        }
        out.append('}');
    }
}
