package raft.harness.explain.report;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.HistoryIndex;
import raft.checker.history.Value;
import raft.harness.explain.query.ClientNames;
import raft.harness.explain.why.FaultSpan;

import tools.jackson.core.JsonGenerator;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.Writer;
import java.util.BitSet;
import java.util.Locale;
import java.util.TreeSet;

/**
 * Exports histories as trace events for Chrome and Perfetto. The number of a history event is its
 * position in the {@link HistoryIndex}.
 *
 * <p>Callers pass whole operations, that is, both the invocation and its completion; {@link
 * #wholeOperations} adds missing halves.
 */
public final class PerfettoExport {
    private static final JsonMapper OPEN_ENDED =
            JsonMapper.builder(
                            JsonFactory.builder()
                                    .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
                                    .build())
                    .build();

    private PerfettoExport() {}

    /**
     * Writes Chrome trace events, which Perfetto and chrome://tracing can open. The trace has two
     * processes, "clients" and "faults". Each client and each fault has a row. Times are in
     * microseconds.
     *
     * @param events the numbers of the history events to write, in order. They must form whole
     *     operations
     */
    public static void chromeTrace(
            HistoryIndex history, int[] events, ClientNames clients, Writer out)
            throws IOException {
        // The caller owns the writer, which may be standard output, so it stays open.
        try (JsonGenerator json = OPEN_ENDED.createGenerator(out)) {
            json.writeStartObject();
            json.writeStringProperty("displayTimeUnit", "ms");
            json.writeArrayPropertyStart("traceEvents");
            name(json, "process_name", 1, 0, "clients");
            name(json, "process_name", 2, 0, "faults");
            TreeSet<Long> rows = new TreeSet<>();
            for (int number : events) {
                if (history.isOperation(number)) {
                    long row = clients.clientOf(history.process(number));
                    rows.add(row);
                    operation(json, history, number, row);
                }
            }
            for (long row : rows) {
                name(json, "thread_name", 1, row, "client " + clients.nameOf(row));
            }
            faults(json, history);
            json.writeEndArray();
            json.writeEndObject();
        }
    }

    private static void name(JsonGenerator json, String what, long pid, long tid, String name) {
        json.writeStartObject();
        json.writeStringProperty("ph", "M");
        json.writeStringProperty("name", what);
        json.writeNumberProperty("pid", pid);
        json.writeNumberProperty("tid", tid);
        json.writeObjectPropertyStart("args");
        json.writeStringProperty("name", name);
        json.writeEndObject();
        json.writeEndObject();
    }

    private static void operation(JsonGenerator json, HistoryIndex history, int number, long row) {
        HistoryEvent asked = history.event(number);
        int partner = history.partner(number);
        HistoryEvent ended = partner < 0 ? null : history.event(partner);
        long endNanos = ended == null ? history.timeNanos(history.size() - 1) : ended.timeNanos();
        String outcome = ended == null ? "no answer" : lower(ended.type());
        slice(
                json,
                words(asked, ended),
                asked.f() + "," + outcome,
                1,
                row,
                asked.timeNanos(),
                endNanos);
        json.writeObjectPropertyStart("args");
        json.writeNumberProperty("index", asked.index());
        json.writeNumberProperty("process", asked.process());
        json.writeStringProperty("outcome", outcome);
        json.writeStringProperty("key", Value.plain(asked.key()));
        json.writeStringProperty("value", (ended == null ? asked : ended).value().toString());
        if (asked.node() != null) {
            json.writeStringProperty("node", asked.node());
        }
        if (ended != null && ended.recordedError() != null) {
            json.writeStringProperty("error", ended.recordedError());
        }
        json.writeEndObject();
        json.writeEndObject();
    }

    private static void slice(
            JsonGenerator json,
            String name,
            String categories,
            long pid,
            long tid,
            long fromNanos,
            long toNanos) {
        json.writeStartObject();
        json.writeStringProperty("ph", "X");
        json.writeStringProperty("name", name);
        json.writeStringProperty("cat", categories);
        json.writeNumberProperty("pid", pid);
        json.writeNumberProperty("tid", tid);
        json.writeNumberProperty("ts", fromNanos / 1e3);
        json.writeNumberProperty("dur", Math.max(0, toNanos - fromNanos) / 1e3);
    }

    private static void faults(JsonGenerator json, HistoryIndex history) {
        long end = history.size() == 0 ? 0 : history.timeNanos(history.size() - 1);
        int row = 0;
        for (FaultSpan fault : FaultSpan.of(history)) {
            row++;
            name(json, "thread_name", 2, row, fault.name());
            slice(
                    json,
                    fault.action(),
                    fault.status(),
                    2,
                    row,
                    fault.askedNanos(),
                    fault.endNanos(end));
            json.writeObjectPropertyStart("args");
            json.writeStringProperty("status", fault.status());
            json.writeNumberProperty("unprovenUntil", fault.unprovenUntil(end) / 1e3);
            json.writeStringProperty("evidence", String.join("; ", fault.evidence()));
            json.writeEndObject();
            json.writeEndObject();
        }
    }

    /**
     * Describes an operation, for example "write x 3". Adds an arrow and the result if the result
     * differs from the argument.
     */
    public static String words(
            HistoryEvent asked, @org.jspecify.annotations.Nullable HistoryEvent ended) {
        StringBuilder words = new StringBuilder(asked.f());
        if (!(asked.key() instanceof Value.Nil)) {
            words.append(' ').append(Value.plain(asked.key()));
        }
        if (!(asked.value() instanceof Value.Nil)) {
            words.append(' ').append(asked.value());
        }
        if (ended != null && ended.type() == Type.OK && !ended.value().equals(asked.value())) {
            words.append(" → ").append(ended.value());
        }
        return words.toString();
    }

    private static String lower(Type type) {
        return type.name().toLowerCase(Locale.ROOT);
    }

    /**
     * Adds the missing half of each operation: the invocation or the completion.
     *
     * @return the event numbers in order, without duplicates
     */
    public static int[] wholeOperations(HistoryIndex history, BitSet matching) {
        BitSet whole = (BitSet) matching.clone();
        for (int i = matching.nextSetBit(0); i >= 0; i = matching.nextSetBit(i + 1)) {
            if (history.partner(i) >= 0) {
                whole.set(history.partner(i));
            }
        }
        return whole.stream().toArray();
    }

    /** Returns the numbers of all events that match. */
    public static BitSet matching(HistoryIndex history, HistoryIndex.Filter filter) {
        BitSet matching = new BitSet(history.size());
        history.find(
                filter,
                number -> {
                    matching.set(number);
                    return true;
                });
        return matching;
    }
}
