package raft.checker.history;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent.Type;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Suggests a model from the names of the operations and the shapes of their values, and notices if
 * the values do not fit that model.
 */
final class Shapes {
    private enum Shape {
        NUMBER("numbers"),
        TEXT("texts"),
        TRUTH("true or false"),
        COLLECTION("lists or maps");

        private final String words;

        Shape(String words) {
            this.words = words;
        }
    }

    /**
     * A text with a character that no notation of a value has. With a digit, a control character or
     * the mark of undecodable bytes, the text may still be a number in some encoding.
     */
    private static final Pattern GARBAGE =
            Pattern.compile("(?=.*[\\ufeff\\ufffe\\uffff])[^\\d\\x00-\\x1f\\p{Cs}\\ufffd]*+");

    private final Set<String> functions = new HashSet<>();
    private final Set<Shape> read = EnumSet.noneOf(Shape.class);
    private final Set<Shape> written = EnumSet.noneOf(Shape.class);
    private final Map<Long, Value> readArguments = new HashMap<>();
    private @Nullable Value readArgument;
    private @Nullable Value firstAdded;
    private boolean addsDiffer;
    private boolean tokens;
    private boolean keys;

    /** A result such as "not_found", and whether some write has such a value too. */
    private @Nullable Value wordRead;

    private boolean wordWritten;

    /** Whether every value that was read so far is {@link #GARBAGE}. */
    private boolean readsOnlyGarbage = true;

    /** Whether every write so far had a pair as its value. */
    private boolean writesPairs = true;

    /** Whether each of these pairs was [nil value], which leaves room for a version. */
    private boolean versioned = true;

    /** Whether there were only reads so far, and each returned a map to numbers. */
    private boolean readsBalances = true;

    void see(HistoryEvent event) {
        Value value = event.value();
        if (event.type() == Type.INVOKE) {
            functions.add(event.f());
            keys |= !(event.key() instanceof Value.Nil);
            invoked(event, value);
        } else if (event.f().equals("read") || event.f().equals("get")) {
            Value argument = readArguments.isEmpty() ? null : readArguments.remove(event.process());
            if (event.type() == Type.OK) {
                add(read, value);
                readsOnlyGarbage =
                        readsOnlyGarbage && (value instanceof Value.Nil || isGarbage(value));
                wordRead = wordRead == null && isWord(value) ? value : wordRead;
                readsBalances = readsBalances && functions.size() == 1 && isBalances(value);
                // Knossos copies the result of a read into its invocation.
                if (argument != null && !argument.equals(value)) {
                    readArgument = argument;
                }
            }
        } else if (event.type() == Type.OK && event.f().equals("acquire")) {
            tokens |= value instanceof Value.Int;
        }
    }

    private static boolean isWord(Value value) {
        return value instanceof Value.Text(String text) && ErrorWords.isInPlaceOfValue(text);
    }

    private static boolean isGarbage(Value value) {
        return value instanceof Value.Text(String text) && GARBAGE.matcher(text).matches();
    }

    private static boolean isBalances(Value value) {
        List<Value> entries = Json.elements(value);
        return !entries.isEmpty()
                && entries.stream()
                        .map(Json::elements)
                        .allMatch(pair -> pair.size() == 2 && pair.getLast() instanceof Value.Int);
    }

    private void invoked(HistoryEvent event, Value value) {
        switch (event.f()) {
            case "read", "get" -> {
                if (!(value instanceof Value.Nil)) {
                    readArguments.put(event.process(), value);
                }
            }
            case "write", "put" -> {
                add(written, value);
                wordWritten = wordWritten || isWord(value);
                List<Value> pair = Json.elements(value);
                writesPairs &= pair.size() == 2;
                versioned &= pair.size() == 2 && pair.getFirst() instanceof Value.Nil;
            }
            case "cas" -> {
                List<Value> pair = Json.elements(value);
                Value replacement = pair.isEmpty() ? value : pair.getLast();
                add(written, replacement);
                wordWritten = wordWritten || isWord(replacement);
            }
            case "add" -> {
                addsDiffer |= firstAdded != null && !firstAdded.equals(value);
                firstAdded = value;
            }
            default -> {}
        }
    }

    private static void add(Set<Shape> shapes, Value value) {
        switch (value) {
            case Value.Nil ignored -> {}
            case Value.Int ignored -> shapes.add(Shape.NUMBER);
            case Value.Text ignored -> shapes.add(Shape.TEXT);
            case Value.Bool ignored -> shapes.add(Shape.TRUTH);
            case Value.Seq ignored -> shapes.add(Shape.COLLECTION);
        }
    }

    /**
     * @param jepsen whether the file has one of Jepsen's formats
     */
    Guess guess(boolean jepsen) {
        String model = model();
        String rival =
                switch (model) {
                    case "queue" -> "unordered-queue";
                    case "lock" -> jepsen && !tokens ? "mutex" : null;
                    case "cas-register" ->
                            functions.equals(Set.of("read")) && !read.isEmpty() && readsBalances
                                    ? "bank"
                                    : null;
                    default -> null;
                };
        return new Guess(
                model,
                rival,
                functions.stream().sorted().toList(),
                doubt(model),
                null,
                null,
                List.of(),
                0,
                false,
                false);
    }

    private String model() {
        boolean lists = read.contains(Shape.COLLECTION);
        if (any(TxnStep.FUNCTION)) {
            return Guess.OF_TRANSACTIONS.model();
        }
        if (any("transfer")) {
            return "bank";
        }
        if (any("generate")) {
            return "unique-ids";
        }
        if (any("broadcast")) {
            return "set-full";
        }
        if (any(EtcdTxn.FUNCTION)) {
            return "etcd";
        }
        if (any("get", "put", "delete")) {
            return "key-value";
        }
        if (any("append")) {
            return read.contains(Shape.TEXT) && !lists ? "key-value" : "list-append";
        }
        if (any("enqueue", "dequeue")) {
            return "queue";
        }
        if (any("acquire", "release")) {
            return "lock";
        }
        if (any("echo")) {
            return "echo";
        }
        if (any("increment")) {
            return "counter";
        }
        if (any("add")) {
            boolean counts = read.isEmpty() && !addsDiffer && Value.of(1).equals(firstAdded);
            return counts || (read.contains(Shape.NUMBER) && !lists) ? "counter" : "set";
        }
        if (lists && any("write") && versioned) {
            return "versioned-register";
        }
        return any("write", "cas", "read") ? "cas-register" : "";
    }

    /** Returns a clause that says why the model may be the wrong one, or null. */
    private @Nullable String doubt(String model) {
        boolean register = model.equals("cas-register") || model.equals("key-value");
        if (register && !any("write", "put", "cas", "append")) {
            return "the history has no write that shows what kind of object its reads come from";
        }
        if (register && !keys && writesPairs && any("write", "put")) {
            return "every write has a pair as its value, which may be [key value]; if so, invoke"
                    + " each read with [key nil]";
        }
        if (readArgument != null && !model.equals("versioned-register")) {
            return "a read is invoked with %s, which may be a key; if so, write every value as [key value]"
                    .formatted(Value.shown(readArgument));
        }
        if (register && wordRead != null && !wordWritten) {
            return "a read returns %s, which no client wrote; if that is an error or means \"no value\", record it as an error or as nil"
                    .formatted(Value.shown(wordRead));
        }
        Set<Shape> possible =
                switch (model) {
                    case "list-append", "set", "set-full" -> EnumSet.of(Shape.COLLECTION);
                    case "counter" -> EnumSet.of(Shape.NUMBER);
                    default -> EnumSet.copyOf(written);
                };
        if (model.equals("key-value") && any("append")) {
            possible.add(Shape.TEXT);
        }
        // One odd answer among many is the store's mistake. If all are odd, the model is wrong,
        // unless no other model could explain them either.
        if (!readsOnlyGarbage
                && !possible.isEmpty()
                && read.stream().noneMatch(possible::contains)) {
            return "the reads return %s, but %s were expected"
                    .formatted(read.iterator().next().words, possible.iterator().next().words);
        }
        return null;
    }

    private boolean any(String... names) {
        return Stream.of(names).anyMatch(functions::contains);
    }
}
