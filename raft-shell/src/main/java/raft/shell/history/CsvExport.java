package raft.shell.history;

import org.jspecify.annotations.Nullable;

import raft.checker.history.ExportedCsv;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.HistoryIndex;
import raft.checker.history.Surrogates;
import raft.checker.history.Value;

import java.io.IOException;
import java.io.Writer;
import java.math.BigDecimal;
import java.util.List;
import java.util.regex.Pattern;

/** Writes one row for each operation, as RFC 4180 describes it. */
final class CsvExport {
    private static final String LINE_END = "\r\n";
    private static final int SECOND_DIGITS = 9;
    private static final int MILLISECOND_DIGITS = 6;

    /** Some spreadsheets also split a row at semicolons and tabs. */
    private static final Pattern NEEDS_QUOTES = Pattern.compile("[\",;\\t\\r\\n]");

    private CsvExport() {}

    static void write(Selection selection, Writer out) throws IOException {
        out.write(
                String.join(",", ExportedCsv.COLUMNS)
                        + ","
                        + ExportedCsv.END_EVENT
                        + ","
                        + ExportedCsv.LABEL
                        + LINE_END);
        int[] invocations = selection.operations().toArray();
        String label = cell(selection.csvLabel());
        for (int invocation : invocations) {
            out.write(String.join(",", row(selection, invocation)) + "," + label + LINE_END);
            label = "";
        }
    }

    private static List<String> row(Selection selection, int invocation) {
        HistoryIndex history = selection.history();
        HistoryEvent asked = history.event(invocation);
        int partner = history.partner(invocation);
        HistoryEvent last = partner < 0 ? asked : history.event(partner);
        boolean hasStart = history.hasTimes();
        boolean hasEnd = hasStart && partner >= 0;
        return List.of(
                Long.toString(asked.index()),
                selection.clients().nameOf(asked.process()),
                Long.toString(asked.process()),
                cell(asked.f()),
                cell(asked.key()),
                cell(asked.value()),
                last.type() == Type.OK ? cell(last.value()) : "",
                outcome(last.type()),
                optional(last.node() == null ? asked.node() : last.node()),
                hasStart ? decimal(asked.timeNanos(), SECOND_DIGITS) : "",
                hasEnd ? decimal(last.timeNanos(), SECOND_DIGITS) : "",
                hasEnd ? decimal(last.timeNanos() - asked.timeNanos(), MILLISECOND_DIGITS) : "",
                partner < 0 ? "" : optional(last.recordedError()),
                partner < 0 ? "" : Long.toString(last.index()));
    }

    /** Returns the word that the filter has for an operation whose last event has this type. */
    private static String outcome(Type last) {
        return switch (last) {
            case OK -> "ok";
            case FAIL -> "failed";
            case INFO -> "unknown";
            case INVOKE -> "open";
        };
    }

    private static String decimal(long nanos, int digits) {
        return BigDecimal.valueOf(nanos, digits).toPlainString();
    }

    private static String optional(@Nullable String text) {
        return text == null ? "" : cell(text);
    }

    private static String cell(Value value) {
        return value instanceof Value.Nil ? "" : cell(Value.plain(value));
    }

    /** The empty text gets quotes, so that it differs from nil. */
    private static String cell(String text) {
        String safe = ExportedCsv.guarded(Surrogates.encodable(text));
        return safe.isEmpty() || NEEDS_QUOTES.matcher(safe).find()
                ? '"' + safe.replace("\"", "\"\"") + '"'
                : safe;
    }
}
