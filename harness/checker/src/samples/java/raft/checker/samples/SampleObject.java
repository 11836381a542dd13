package raft.checker.samples;

import org.jspecify.annotations.Nullable;

import raft.checker.history.Value;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A correct implementation of each model, on which {@link RandomHistories} runs operations. It is
 * written independently of the models.
 */
final class SampleObject {
    private static final List<String> STORED =
            List.of("cas-register", "list-append", "counter", "set", "queue", "lock");

    private final String kind;

    /**
     * Whether this object is one key of the model "store". Then {@code kind} is the type of the
     * key, and reading an empty key returns nil.
     */
    private final boolean stored;

    /** The number of different values; 0 if each value is used only once. */
    private final int valueCount;

    /** Whether clients also call remove in the model "set", and append in "key-value". */
    private final boolean rich;

    private final int amount;
    private Value value = Value.NIL;
    private List<Value> elements = new ArrayList<>();
    private long number;
    private long holder = -1;
    private int[] next = {1};

    private SampleObject(String kind, boolean stored, int valueCount, boolean rich, int amount) {
        this.kind = kind;
        this.stored = stored;
        this.valueCount = valueCount;
        this.rich = rich;
        this.amount = amount;
    }

    static SampleObject of(String model, SplittableRandom random) {
        boolean stored = model.equals("store");
        int valueCount = random.nextBoolean() ? 0 : 3 + random.nextInt(20);
        return new SampleObject(
                stored ? STORED.get(random.nextInt(STORED.size())) : model,
                stored,
                valueCount,
                random.nextBoolean(),
                random.nextBoolean() ? 1 : 0);
    }

    SampleObject copy() {
        var copy = new SampleObject(kind, stored, valueCount, rich, amount);
        copy.value = value;
        copy.elements = new ArrayList<>(elements);
        copy.number = number;
        copy.holder = holder;
        copy.next = next;
        return copy;
    }

    /**
     * Returns the functions that clients pick from. Some are repeated so that they are picked more
     * often.
     */
    List<String> functions() {
        return switch (kind) {
            case "register" -> List.of("read", "write");
            case "cas-register" -> List.of("read", "read", "write", "cas");
            case "key-value" ->
                    rich
                            ? List.of("get", "get", "append", "append", "append", "put")
                            : List.of("get", "put");
            case "list-append" -> List.of("read", "append");
            case "counter" -> List.of("read", stored ? "increment" : "add", "increment");
            case "set" ->
                    rich && !stored ? List.of("read", "add", "remove") : List.of("read", "add");
            case "queue", "unordered-queue" -> List.of("enqueue", "dequeue");
            case "lock" -> List.of("acquire");
            case "versioned-register" -> List.of("read", "write", "cas");
            default -> throw new IllegalArgumentException("no sample object for the model " + kind);
        };
    }

    boolean heldBy(long process) {
        return holder == process;
    }

    private Value any(SplittableRandom random) {
        return Value.of(valueCount == 0 ? next[0]++ : 1 + random.nextInt(valueCount));
    }

    Value argument(String f, SplittableRandom random) {
        return switch (f) {
            case "read", "get", "dequeue", "acquire", "release" -> Value.NIL;
            case "add", "increment" ->
                    kind.equals("counter")
                            ? Value.of(amount == 1 ? 1 : 1 + random.nextInt(5))
                            : any(random);
            case "cas" -> {
                Value pair = Value.of(random.nextInt(4) == 0 ? any(random) : value, any(random));
                yield kind.equals("cas-register")
                        ? pair
                        : Value.of(random.nextBoolean() ? Value.NIL : Value.of(number), pair);
            }
            case "append", "put" ->
                    kind.equals("key-value") ? Value.of(any(random) + ";") : any(random);
            case "write" ->
                    kind.equals("versioned-register")
                            ? Value.of(Value.NIL, any(random))
                            : any(random);
            default -> any(random);
        };
    }

    /** Runs an operation and returns its answer, or null if it is refused. */
    @Nullable Value apply(long process, String f, Value argument) {
        return switch (f) {
            case "read", "get" -> read();
            case "write" -> {
                number++;
                value = kind.equals("versioned-register") ? second(argument) : argument;
                yield kind.equals("versioned-register")
                        ? Value.of(Value.of(number), value)
                        : argument;
            }
            case "put" -> {
                value = argument;
                yield argument;
            }
            case "cas" -> compareAndSet(argument);
            case "increment", "add" -> add(f, argument);
            case "remove" -> {
                elements.remove(argument);
                yield argument;
            }
            case "append", "enqueue" -> {
                if (kind.equals("key-value")) {
                    value = Value.of(text(value) + text(argument));
                } else {
                    elements.add(argument);
                }
                yield argument;
            }
            case "dequeue" -> {
                if (elements.isEmpty()) {
                    yield Value.NIL;
                }
                yield elements.remove(kind.equals("queue") ? 0 : elements.size() / 2);
            }
            case "acquire" -> {
                if (holder >= 0) {
                    yield null;
                }
                holder = process;
                yield Value.of(++number);
            }
            case "release" -> {
                if (holder != process) {
                    yield null;
                }
                holder = -1;
                yield argument;
            }
            default -> throw new IllegalArgumentException(f);
        };
    }

    private Value read() {
        return switch (kind) {
            case "list-append" ->
                    stored && elements.isEmpty() ? Value.NIL : new Value.Seq(elements);
            case "set" -> stored && elements.isEmpty() ? Value.NIL : new Value.Seq(elements);
            case "counter" -> stored && number == 0 ? Value.NIL : Value.of(number);
            case "versioned-register" -> Value.of(Value.of(number), value);
            default -> value;
        };
    }

    private Value add(String f, Value argument) {
        if (kind.equals("counter")) {
            number += ((Value.Int) argument).number();
            return f.equals("add") ? argument : Value.of(argument, Value.of(number));
        }
        if (!elements.contains(argument)) {
            elements.add(argument);
        }
        return argument;
    }

    private @Nullable Value compareAndSet(Value argument) {
        boolean versioned = kind.equals("versioned-register");
        Value pair = versioned ? second(argument) : argument;
        boolean fits =
                first(pair).equals(value)
                        && (!versioned
                                || first(argument) instanceof Value.Nil
                                || first(argument).equals(Value.of(number)));
        if (!fits) {
            return null;
        }
        number++;
        value = second(pair);
        return argument;
    }

    private static Value first(Value pair) {
        return ((Value.Seq) pair).values().get(0);
    }

    private static Value second(Value pair) {
        return ((Value.Seq) pair).values().get(1);
    }

    private static String text(Value value) {
        return value instanceof Value.Text(String text) ? text : "";
    }
}
