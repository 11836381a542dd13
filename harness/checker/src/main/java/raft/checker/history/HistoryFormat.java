package raft.checker.history;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** The file formats that can be read as a history. */
public enum HistoryFormat {
    /** The lab's own format: a header line, then one JSON object per line. */
    JSON_LINES,
    /**
     * Jepsen's history.edn: maps with :process, :type, :f and :value, one per line or all in one
     * vector. The [key value] pairs of jepsen.independent are split into the operation's key and
     * value.
     */
    EDN,
    /** Jepsen's log lines: {@code INFO jepsen.util - 0 :invoke :write 3}. */
    JEPSEN_LOG,
    /** Porcupine's operations: JSON objects with clientId, call, return, input and output. */
    OPERATIONS_JSON;

    private static final int BEGINNING_CHARS = 1 << 13;

    /**
     * Detects a file's format by its beginning.
     *
     * @throws HistoryFormatException if the file has none of the formats
     */
    public static HistoryFormat detect(Path file) throws IOException {
        // Read a fixed number of characters, not a line: the whole file may be one line.
        char[] start = new char[BEGINNING_CHARS];
        try (var in = new HistoryText(file, bytes -> {})) {
            int count = 0;
            for (int n = 0; n >= 0 && count < start.length; count += Math.max(0, n)) {
                n = in.read(start, count, start.length - count);
            }
            return detect(file.toString(), new String(start, 0, count));
        }
    }

    private static HistoryFormat detect(String file, String text) throws HistoryFormatException {
        String start = text.replaceFirst("^\ufeff", "").stripLeading();
        if (start.isEmpty()) {
            throw new HistoryFormatException(file, 1, 1, "the file is empty");
        }
        int lineEnd = start.indexOf('\n');
        String first = lineEnd < 0 ? start : start.substring(0, lineEnd);
        if (first.startsWith("{\"schema\"")
                || (first.startsWith("{") && first.contains("\"schema\""))) {
            return JSON_LINES;
        }
        String head = start.replaceFirst("^[\\[(\\s]+", "");
        if (head.startsWith("{:")
                || head.startsWith("#")
                || head.startsWith(";")
                || start.startsWith("(")) {
            return EDN;
        }
        if (head.startsWith("{\"") && isOperations(head)) {
            return OPERATIONS_JSON;
        }
        if (head.startsWith("{\"")) {
            throw new HistoryFormatException(
                    file, 1, 1, "the first line must be a header with \"schema\"");
        }
        if (JepsenLog.looksLike(start)) {
            return JEPSEN_LOG;
        }
        if (start.startsWith("[") || head.startsWith("{")) {
            return start.startsWith("[]") ? OPERATIONS_JSON : EDN;
        }
        throw new HistoryFormatException(
                file,
                1,
                1,
                "this is not a history; expected JSON Lines with a header, EDN, Jepsen's log lines,"
                        + " or a JSON list of operations");
    }

    private static boolean isOperations(String head) {
        String lower = head.toLowerCase(Locale.ROOT);
        return lower.contains("\"call\"") || lower.contains("\"input\"");
    }

    /**
     * Reads a file of any format. {@code warnings} receives one sentence for each suspicious line
     * of a JSON Lines file.
     */
    public static History read(Path file, Consumer<String> warnings) throws IOException {
        return read(file, detect(file), warnings);
    }

    /** Reads a file of a known format. */
    public static History read(Path file, HistoryFormat format, Consumer<String> warnings)
            throws IOException {
        return read(file, format, warnings, bytes -> {});
    }

    /**
     * Reads a file of a known format. {@code watch} receives the number of bytes read (after
     * decompression) from time to time. It may throw an unchecked exception to stop the reading.
     */
    public static History read(
            Path file, HistoryFormat format, Consumer<String> warnings, LongConsumer watch)
            throws IOException {
        try (var whole = new HistoryFile(file, format)) {
            return whole.read(warnings, watch);
        }
    }

    /** Writes a history in a given format, so that other tools can read it. */
    public static void write(Path file, HistoryFormat format, History history) throws IOException {
        switch (format) {
            case JSON_LINES -> HistoryWriter.write(file, history);
            case EDN -> Files.writeString(file, EdnHistory.write(history));
            case JEPSEN_LOG -> Files.writeString(file, JepsenLog.write(history));
            case OPERATIONS_JSON -> Files.writeString(file, OperationsJson.write(history));
        }
    }

    /** Returns a header for a file that has none. */
    static HistoryHeader header(String file, String model) {
        return new HistoryHeader(HistoryHeader.SCHEMA, file, "", model, List.of(), 0);
    }
}
