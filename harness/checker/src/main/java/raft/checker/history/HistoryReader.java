package raft.checker.history;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Reads histories in the lab's own JSON Lines format. A killed harness can leave the last line
 * incomplete. Such a line causes only a warning, and so do most {@link UnknownFields}. Every other
 * mistake is a {@link HistoryFormatException} with line and column.
 */
public final class HistoryReader {
    private HistoryReader() {}

    /** Reads a whole history and ignores warnings. */
    public static History read(Path file) throws IOException {
        return read(file, warning -> {});
    }

    /** Reads a whole history; {@code warnings} receives each warning as one sentence. */
    public static History read(Path file, Consumer<String> warnings) throws IOException {
        var collector = new Collector(warnings);
        stream(file, collector, bytes -> {});
        return collector.history();
    }

    /** Passes a history to {@code sink} event by event. */
    static void stream(Path file, EventSink sink, LongConsumer watch) throws IOException {
        var unknownFields = UnknownFields.ofJson();
        var remarks = new Remarks();
        var completions =
                new Completions(remarks, "if it does, record such a read as ok, without a value");
        boolean indented = isIndented(HistoryText.beginning(file));
        try (var in = new HistoryText(file, watch)) {
            if (indented) {
                objects(new Cursor(file.toString(), in), unknownFields, completions, sink);
            } else {
                lines(file.toString(), in, unknownFields, completions, sink);
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        unknownFields.end(remarks);
        completions.end();
        remarks.report(file.toString(), sink::warning);
    }

    /** Returns whether each event can be read from the file's bytes, as a line by itself. */
    static boolean hasPlainLines(Path file) throws IOException {
        if (!HistoryText.isPlain(file)) {
            return false;
        }
        String beginning = HistoryText.beginning(file);
        return !isIndented(beginning) && (beginning.contains("\n") || !beginning.contains("\r"));
    }

    /** Returns whether a file begins as if a tool had indented it or put it into a list. */
    private static boolean isIndented(String beginning) {
        return beginning.startsWith("[")
                || beginning.lines().anyMatch(line -> line.strip().equals("{"));
    }

    private static void objects(
            Cursor in, UnknownFields unknownFields, Completions completions, EventSink sink)
            throws HistoryFormatException {
        var order = new EventOrder();
        long[] count = {-1};
        Json.eachObject(
                in,
                () -> {
                    int at = in.position();
                    if (count[0] < 0) {
                        sink.header(completions.with(header(in, unknownFields)));
                    } else {
                        HistoryEvent event = event(in, count[0], unknownFields);
                        sink.event(checked(in, at, event, order, completions));
                    }
                    count[0]++;
                });
    }

    private static void lines(
            String file,
            HistoryText in,
            UnknownFields unknownFields,
            Completions completions,
            EventSink sink)
            throws IOException {
        long lineNumber = 1;
        String line = in.line();
        for (; line != null && line.isBlank(); line = in.line()) {
            lineNumber++;
        }
        if (line == null) {
            throw new HistoryFormatException(file, 1, 1, "the file is empty");
        }
        var first = new Cursor(file, line, lineNumber);
        HistoryHeader header = header(first, unknownFields);
        end(first);
        sink.header(completions.with(header));
        var order = new EventOrder();
        long eventCount = 0;
        line = in.line();
        while (line != null) {
            lineNumber++;
            String following = in.line();
            if (!line.isBlank()) {
                var cursor = new Cursor(file, line, lineNumber);
                HistoryEvent event;
                try {
                    event = event(cursor, eventCount, unknownFields);
                    end(cursor);
                } catch (HistoryFormatException e) {
                    if (following == null && torn(line)) {
                        sink.warning(
                                file
                                        + ":"
                                        + lineNumber
                                        + ": the last line is incomplete and was left out");
                        return;
                    }
                    throw e;
                }
                sink.event(checked(cursor, 0, event, order, completions));
                eventCount++;
            }
            line = following;
        }
    }

    private static HistoryEvent checked(
            Cursor in, int at, HistoryEvent event, EventOrder order, Completions completions)
            throws HistoryFormatException {
        HistoryEvent invocation = order.invocationOf(event);
        order.checked(in, at, event);
        if (event.process() != HistoryEvent.NEMESIS) {
            completions.see(in, at, event, invocation);
        }
        return event;
    }

    /** Returns whether the line is an incomplete event: it does not end with a brace. */
    private static boolean torn(String line) {
        return line.startsWith("{") && !line.stripTrailing().endsWith("}");
    }

    /** Reads a header's line to show the history. */
    static HistoryHeader header(Cursor line) throws HistoryFormatException {
        HistoryHeader header = header(line, UnknownFields.ofJson());
        end(line);
        return header;
    }

    private static HistoryHeader header(Cursor in, UnknownFields unknownFields)
            throws HistoryFormatException {
        int start = in.position();
        Value initial = null;
        long schema = -1;
        String run = "";
        String workload = "";
        String model = "";
        long seed = 0;
        List<String> nodes = new ArrayList<>();
        for (boolean more = Json.open(in); more; more = Json.more(in, '}')) {
            String name = Json.name(in);
            int at = in.position();
            Value value = Json.value(in);
            switch (name) {
                case "schema" -> schema = wholeNumber(in, at, name, value);
                case "run" -> run = text(in, at, name, value);
                case "workload" -> workload = text(in, at, name, value);
                case "model" -> model = text(in, at, name, value);
                case "seed" -> seed = wholeNumber(in, at, name, value);
                case "nodes" -> {
                    if (!(value instanceof Value.Seq(List<Value> values))) {
                        throw in.errorAt(at, "\"nodes\" must be a list");
                    }
                    for (Value node : values) {
                        nodes.add(text(in, at, name, node));
                    }
                }
                case "initial" -> initial = value;
                case HistoryPart.FIELD -> {
                    // ExportLabel reads this field, as it does in the other formats.
                }
                default -> unknownFields.ignore(List.of(name));
            }
        }
        if (schema == -1) {
            throw in.errorAt(start, "the first line must be a header with \"schema\"");
        }
        if (schema != HistoryHeader.SCHEMA) {
            throw in.errorAt(
                    start,
                    "schema "
                            + schema
                            + " is not known; expected "
                            + HistoryHeader.SCHEMA
                            + (schema > HistoryHeader.SCHEMA
                                    ? ", so use a newer version of the lab"
                                    : ""));
        }
        return new HistoryHeader((int) schema, run, workload, model, nodes, seed, initial);
    }

    /** Reads one event, as {@link HistoryWriter#line} writes it. */
    public static HistoryEvent event(String line) throws HistoryFormatException {
        return event(new Cursor("event", line, 1), 0);
    }

    /**
     * Reads one event's line.
     *
     * @param count number of earlier events; used as the index if the line has no "index" field
     */
    static HistoryEvent event(Cursor line, long count) throws HistoryFormatException {
        HistoryEvent event = event(line, count, null);
        end(line);
        return event;
    }

    private static HistoryEvent event(Cursor in, long count, @Nullable UnknownFields unknownFields)
            throws HistoryFormatException {
        int start = in.position();
        List<String> unknown = new ArrayList<>(0);
        long index = count;
        long time = 0;
        long process = Long.MIN_VALUE;
        HistoryEvent.Type type = null;
        String f = null;
        Value key = Value.NIL;
        Value value = null;
        String client = null;
        String node = null;
        String error = null;
        long term = 0;
        long logIndex = 0;
        boolean isFinal = false;
        for (boolean more = Json.open(in); more; more = Json.more(in, '}')) {
            String name = Json.name(in);
            int at = in.position();
            Value given = Json.value(in);
            switch (name) {
                case "index" -> index = wholeNumber(in, at, name, given);
                case "time" -> time = wholeNumber(in, at, name, given);
                case "process" -> process = process(in, at, given);
                case "client" -> client = given instanceof Value.Nil ? null : Value.plain(given);
                case "type" -> type = type(in, at, given);
                case "f" -> f = text(in, at, name, given);
                case "key" -> key = given;
                case "value" -> value = given;
                case "node" -> node = given instanceof Value.Nil ? null : text(in, at, name, given);
                case "error" -> error = given instanceof Value.Nil ? null : Value.plain(given);
                case "term" -> term = wholeNumber(in, at, name, given);
                case "logIndex" -> logIndex = wholeNumber(in, at, name, given);
                case "final" -> isFinal = given.equals(new Value.Bool(true));
                default -> unknown.add(name);
            }
        }
        if (process == Long.MIN_VALUE || type == null || f == null) {
            String missing = type == null ? "type" : f == null ? "f" : "process";
            throw in.errorAt(start, "this event has no \"" + missing + "\"");
        }
        var event =
                new HistoryEvent(
                        index,
                        time,
                        process,
                        type,
                        f,
                        key,
                        value == null ? Value.NIL : value,
                        node,
                        error,
                        term,
                        logIndex,
                        client);
        if (unknownFields != null && process != HistoryEvent.NEMESIS) {
            unknownFields.event(in, start, event, value != null, unknown);
        }
        return isFinal ? event.asFinal() : event;
    }

    private static long process(Cursor in, int at, Value value) throws HistoryFormatException {
        if (value instanceof Value.Int(long number) && number >= 0) {
            return number;
        }
        if (value instanceof Value.Text(String text) && text.equals("nemesis")) {
            return HistoryEvent.NEMESIS;
        }
        throw in.errorAt(at, "\"process\" must be a number ≥ 0 or \"nemesis\", not " + value);
    }

    private static HistoryEvent.Type type(Cursor in, int at, Value value)
            throws HistoryFormatException {
        return switch (value instanceof Value.Text(String text) ? text : "") {
            case "invoke" -> HistoryEvent.Type.INVOKE;
            case "ok" -> HistoryEvent.Type.OK;
            case "fail" -> HistoryEvent.Type.FAIL;
            case "info" -> HistoryEvent.Type.INFO;
            default ->
                    throw in.errorAt(at, "\"type\" must be invoke, ok, fail or info, not " + value);
        };
    }

    private static long wholeNumber(Cursor in, int at, String name, Value value)
            throws HistoryFormatException {
        if (value instanceof Value.Int(long number)) {
            return number;
        }
        throw in.errorAt(at, "\"" + name + "\" must be a whole number, not " + value);
    }

    private static String text(Cursor in, int at, String name, Value value)
            throws HistoryFormatException {
        if (value instanceof Value.Text(String text)) {
            return text;
        }
        throw in.errorAt(at, "\"" + name + "\" must be a string, not " + value);
    }

    private static void end(Cursor in) throws HistoryFormatException {
        Json.skipSpace(in);
        if (!in.atEnd()) {
            throw in.error("expected the end of the line, not " + in.here());
        }
    }

    /** Collects the events in a {@link History}. */
    static final class Collector implements EventSink {
        private final Consumer<String> warnings;
        private final List<HistoryEvent> events = new ArrayList<>();
        private HistoryHeader header =
                new HistoryHeader(HistoryHeader.SCHEMA, "", "", "", List.of(), 0);

        Collector(Consumer<String> warnings) {
            this.warnings = warnings;
        }

        @Override
        public void header(HistoryHeader given) {
            header = given;
        }

        @Override
        public void event(HistoryEvent event) {
            events.add(event);
        }

        @Override
        public void warning(String sentence) {
            warnings.accept(sentence);
        }

        History history() {
            return new History(header, events);
        }
    }
}
