package raft.checker.history;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent.Type;

import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Gives the inputs and outputs of Porcupine's operations their meaning. Porcupine itself leaves
 * both to each user, so this class knows the usual fields:
 *
 * <pre>"input": {"op": "put", "key": "x", "value": "1"}, "output": {"value": "1", "ok": true}</pre>
 *
 * <p>The input may also be {@code {"op": "cas", "expected": 1, "new": 2}}, or have the fields
 * {@code f} and {@code value} of the lab's own format. A result that is not an object may be given
 * directly, as in {@code "output": 1}.
 *
 * <p>A cas whose output has only {@code "ok": false} did not find the expected value. An acquire or
 * release with that output had no effect. For other operations, it is unclear whether they
 * happened. {@link ErrorWords} interprets the text of an error.
 *
 * <p>An input with a numbered operation and a version belongs to the key-value server of MIT's
 * course 6.5840. There, a put succeeds only if the key has that version.
 */
final class PorcupineRequests {
    private static final List<String> NUMBERED_KV = List.of("get", "put", "append");
    private static final List<String> NUMBERED_REGISTER = List.of("read", "write", "cas");
    private static final Set<String> LOCKING = Set.of("acquire", "release");
    private static final Set<String> READING = Set.of("read", "get");

    private static final String[] SUCCESS = {"ok", "success", "succeeded", "swapped", "applied"};
    private static final String[] ERROR = {"err", "error", "errmsg", "errormessage"};
    private static final String[] STATUS = {"status", "outcome"};
    private static final String[] UNKNOWN = {"unknown", "timeout", "timedout", "indeterminate"};

    /**
     * What an output says about the end of its operation.
     *
     * @param field the field that says so, as the file has it
     * @param bare whether the output only denies success, without a text
     */
    private record Ending(ErrorWords words, String field, boolean bare) {
        static final Ending SUCCEEDED = new Ending(ErrorWords.NONE, "", false);
    }

    private final Reading reading;
    private final Remarks remarks;
    private final UnknownFields unknownFields;

    PorcupineRequests(Reading reading, Remarks remarks, UnknownFields unknownFields) {
        this.reading = reading;
        this.remarks = remarks;
        this.unknownFields = unknownFields;
    }

    static boolean isLocking(String f) {
        return LOCKING.contains(f);
    }

    /**
     * @param operation the object around the input and the output, which may report an error too
     * @param output null if the operation never returned
     */
    Request of(
            Cursor in, int at, JsonObject operation, JsonObject input, @Nullable JsonObject output)
            throws HistoryFormatException {
        Value op = input.take("f", "op", "operation", "optype", "type", "kind");
        String f = function(in, at, op, input);
        Value key = input.takeOrNil("key");
        Value version = op instanceof Value.Int ? input.take("version") : null;
        Value given = input.take("value", "arg1");
        Value argument = argument(f, input, given);
        if (!(op instanceof Value.Text) && READING.contains(f) && !isZero(given)) {
            throw misnumbered(in, at, op, f, "input");
        }
        List<String> unknown = input.rest();
        if (key instanceof Value.Nil) {
            unknownFields.missing(in, at, "key", unknown);
        }
        unknownFields.value(in, at, Type.INVOKE, f, given != null, unknown);
        unknownFields.ignore(unknown);

        Request request = new Request(f, key, argument, Type.INFO, argument, null);
        if (output != null) {
            if (!(op instanceof Value.Text)
                    && !READING.contains(f)
                    && isZero(given)
                    && output.take("value") instanceof Value.Text(String text)
                    && !text.isEmpty()) {
                throw misnumbered(in, at, op, f, "output");
            }
            request = ended(in, at, request, ending(f, operation, output), output, version != null);
        }
        if (version != null) {
            request = versioned(in, at, request, version, output);
        }
        unknownFields.ignore(output == null ? List.of() : output.rest());
        return request;
    }

    private String function(Cursor in, int at, @Nullable Value op, JsonObject input)
            throws HistoryFormatException {
        if (op instanceof Value.Text(String text)) {
            return text.toLowerCase(Locale.ROOT);
        }
        if (op instanceof Value.Bool(boolean gets)) {
            remarks.assume("\"op\": true is assumed to mean get, and false to mean put.");
            return gets ? "get" : "put";
        }
        if (op instanceof Value.Int(long number) && number >= 0 && number <= 2) {
            boolean register = input.take("arg1") != null;
            remarks.assume(
                    register
                            ? "The operations 0, 1 and 2 are assumed to be read, write and cas."
                            : "The operations 0, 1 and 2 are assumed to be get, put and append.");
            return (register ? NUMBERED_REGISTER : NUMBERED_KV).get((int) number);
        }
        throw in.errorAt(at, "the input needs an \"op\" that names the operation, such as \"get\"");
    }

    private static HistoryFormatException misnumbered(
            Cursor in, int at, @Nullable Value op, String f, String part) {
        return in.errorAt(
                at,
                "\"op\": %s usually means %s, but only this operation's %s has a value; write the names of the operations, such as \"op\": \"put\""
                        .formatted(op, f, part));
    }

    /** Returns whether Go would write this value for a field that was never set. */
    private static boolean isZero(@Nullable Value value) {
        return value == null
                || value instanceof Value.Nil
                || value.equals(Value.of(0))
                || value.equals(Value.of(""));
    }

    private static Value argument(String f, JsonObject input, @Nullable Value given) {
        Value expected = input.take("expected", "expect", "old", "oldvalue", "from", "arg1");
        Value changed = input.take("new", "newvalue", "to", "arg2");
        if (f.equals("cas") && expected != null && (changed != null || given != null)) {
            return Value.of(expected, changed != null ? changed : orNil(given));
        }
        return READING.contains(f) ? Value.NIL : orNil(given);
    }

    private static Ending ending(String f, JsonObject operation, JsonObject output) {
        Ending inner = ending(output);
        Ending outer = ending(operation);
        Ending ending =
                inner.words() == ErrorWords.NONE
                                || (inner.bare() && outer.words() != ErrorWords.NONE)
                        ? outer
                        : inner;
        if (ending.words() != ErrorWords.NONE) {
            return ending;
        }
        // An operation without a result may report its outcome in place of one.
        boolean changes = UnknownFields.writes(f) || f.equals("cas") || f.equals("delete");
        Value value = orNil(output.peek("value"));
        if (isFalse(value)
                && (isLocking(f)
                        || f.equals("cas")
                        || (output.isBare() && UnknownFields.writes(f)))) {
            return new Ending(ErrorWords.UNCLEAR, "the output false", true);
        }
        if (changes && output.isBare() && value instanceof Value.Text(String text)) {
            ErrorWords words = ErrorWords.of(text);
            if (words != ErrorWords.UNCLEAR || text.matches("(?is)(err|fail).*")) {
                return new Ending(words, "the output " + Value.shown(value), false);
            }
        }
        return ending;
    }

    private static Ending ending(JsonObject object) {
        Value success = object.take(SUCCESS);
        Value failed = object.take("failed");
        Value error = object.take(ERROR);
        Value status = object.take(STATUS);
        if (isTrue(object.take(UNKNOWN))) {
            return new Ending(ErrorWords.UNKNOWN, object.describe(UNKNOWN), false);
        }
        if (!isZero(error) && !isFalse(error)) {
            ErrorWords words = ErrorWords.of(Value.plain(orNil(error)));
            if (words != ErrorWords.NONE) {
                return new Ending(words, object.describe(ERROR), false);
            }
        }
        if (!isZero(status)) {
            boolean http = status instanceof Value.Int(long code) && code >= 200 && code < 300;
            ErrorWords words = ErrorWords.of(Value.plain(orNil(status)));
            if (!http && words != ErrorWords.NONE) {
                return new Ending(words, object.describe(STATUS), false);
            }
        }
        if (isTrue(failed)) {
            return new Ending(ErrorWords.UNCLEAR, object.describe("failed"), false);
        }
        return isFalse(success)
                ? new Ending(ErrorWords.UNCLEAR, object.describe(SUCCESS), true)
                : Ending.SUCCEEDED;
    }

    private Request ended(
            Cursor in, int at, Request asked, Ending ending, JsonObject output, boolean versioned)
            throws HistoryFormatException {
        String f = asked.f();
        boolean reads = READING.contains(f);
        boolean compares = f.equals("cas") || (versioned && !reads);
        Value value = output.take("value");
        boolean absent = isFalse(output.take("exists", "found"));
        String error = ending.field();
        return switch (ending.words()) {
            case NONE ->
                    with(
                            asked,
                            Type.OK,
                            absent && reads ? Value.NIL : result(in, at, asked, value, output),
                            null);
            case UNKNOWN -> with(asked, Type.INFO, asked.argument(), error);
            case MISMATCH -> failed(asked, compares ? ErrorWords.refusal(error) : error);
            case NOT_FOUND ->
                    reads
                            ? with(asked, Type.OK, Value.NIL, null)
                            : failed(asked, versioned ? ErrorWords.refusal(error) : error);
            case UNCLEAR -> {
                if (ending.bare() && f.equals("cas")) {
                    yield failed(asked, HistoryEvent.COMPARE_FAILED);
                }
                if (ending.bare() ? isLocking(f) : reads) {
                    yield failed(asked, error);
                }
                if (reads && !absent && !isZero(value)) {
                    // Porcupine's own example sets "ok" only for a cas.
                    yield with(asked, Type.OK, orNil(value), null);
                }
                if (ending.bare() && isFalse(output.peek("unknown"))) {
                    // The same example has this field, and there it alone reports errors.
                    yield with(
                            asked,
                            Type.OK,
                            !reads ? asked.argument() : absent ? Value.NIL : orNil(value),
                            null);
                }
                remarks.unclear(in, at, error);
                if (reads && reading.assumes(Assumption.ERRORS_NOT_FOUND)) {
                    yield with(asked, Type.OK, Value.NIL, null);
                }
                yield reading.settlesErrors() && !reading.assumes(Assumption.ERRORS_UNKNOWN)
                        ? failed(asked, error)
                        : with(asked, Type.INFO, asked.argument(), error);
            }
        };
    }

    private static Request failed(Request asked, String error) {
        return with(asked, Type.FAIL, asked.argument(), error);
    }

    private static Request with(Request asked, Type outcome, Value result, @Nullable String error) {
        return new Request(asked.f(), asked.key(), asked.argument(), outcome, result, error);
    }

    /** Returns the value of a successful operation's completion, as the models expect it. */
    private static Value result(
            Cursor in, int at, Request asked, @Nullable Value value, JsonObject output)
            throws HistoryFormatException {
        Value argument = asked.argument();
        return switch (asked.f()) {
            case "read", "lease-read", "stale-read", "keys", "get", "dequeue", "acquire", "echo" ->
                    answered(in, at, value, output);
            case "increment" -> {
                Value total = answered(in, at, value, output);
                yield argument instanceof Value.Int && total instanceof Value.Int
                        ? Value.of(argument, total)
                        : total;
            }
            // A versioned register answers [new version, value].
            case "write" ->
                    argument instanceof Value.Seq && value instanceof Value.Seq ? value : argument;
            case "generate" -> answered(in, at, value, output);
            case TxnStep.FUNCTION, EtcdTxn.FUNCTION ->
                    value instanceof Value.Seq ? value : argument;
            default -> argument;
        };
    }

    private static Value answered(Cursor in, int at, @Nullable Value value, JsonObject output)
            throws HistoryFormatException {
        // A missing "value" means nil, because Go may omit an empty value. But an unknown field may
        // hold the result.
        List<String> unknown =
                output.rest().stream().filter(name -> !name.equalsIgnoreCase("version")).toList();
        if (value == null && !unknown.isEmpty()) {
            throw in.errorAt(
                    at,
                    "the output is an object without \"value\", but with \"%s\"; write {\"value\": RESULT}"
                            .formatted(unknown.getFirst()));
        }
        return orNil(value);
    }

    /** Returns a get or a put of MIT's server as an operation of the model versioned-key-value. */
    private Request versioned(
            Cursor in, int at, Request plain, Value version, @Nullable JsonObject output)
            throws HistoryFormatException {
        remarks.model("versioned-key-value");
        Value found = output == null ? Value.NIL : output.takeOrNil("version");
        if (plain.f().equals("put")) {
            Value argument = Value.of(version, plain.argument());
            return new Request(
                    "cas", plain.key(), argument, plain.outcome(), argument, plain.error());
        }
        if (!plain.f().equals("get")) {
            throw in.errorAt(at, "only a get (0) or a put (1) can have a version");
        }
        // Some clients do not report the version of a value.
        Value pair = Value.of(isZero(found) ? Value.NIL : found, plain.result());
        return plain.outcome() == Type.OK ? with(plain, Type.OK, pair, null) : plain;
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
}
