package raft.harness.explain.report;

import raft.checker.history.HistoryIndex;
import raft.harness.cluster.RaftFields;
import raft.harness.explain.why.SentMessage;
import raft.harness.support.files.FileFormat;
import raft.harness.support.files.JsonQuote;
import raft.harness.support.files.NewerFormatException;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The messages between nodes, for runs that recorded them in {@code messages.jsonl}. */
final class NodeMessages {
    static final String FILE = "messages.jsonl";

    /** Captured messages have times since 1970, which are higher than this. */
    static final long UTC_MICROS_MIN = 1_000_000_000_000_000L;

    /** So many messages may come before the first request of a client. */
    private static final int WAITING_MAX = 10_000;

    private static final int CONTENT_LENGTH_MAX = 1_000;

    private NodeMessages() {}

    /**
     * Adds the messages of a run to {@code kept}; none if the file does not exist.
     *
     * @param history the run's history. If the times in the file count from the start of the
     *     cluster, the first request aligns them with the times in the history
     */
    static NearFailure<SentMessage> read(
            Path runFolder,
            List<String> nodes,
            HistoryIndex history,
            NearFailure<SentMessage> kept,
            Consumer<String> problems) {
        Path file = runFolder.resolve(FILE);
        if (!Files.exists(file)) {
            return kept;
        }
        List<JsonNode> waiting = new ArrayList<>();
        long aheadMicros = Long.MIN_VALUE;
        try (BufferedReader lines = Files.newBufferedReader(file)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                JsonNode entry =
                        FileFormat.MESSAGE_LINES.known(JsonMapper.shared().readTree(line), file);
                String from = entry.path("message").path("src").asString("");
                boolean isToNode = nodes.contains(entry.path("message").path("dest").asString(""));
                long sent = micros(entry.path("sent"));
                if (aheadMicros == Long.MIN_VALUE
                        && isToNode
                        && from.matches("c\\d+")
                        && !nodes.contains(from)) {
                    // In virtual time, the messages are on the clock of the nodes' status.
                    long begin = RecordedNodeActivity.beginUtcMicros(runFolder);
                    boolean isSimulatedClock = begin != Long.MIN_VALUE && begin < UTC_MICROS_MIN;
                    aheadMicros = isSimulatedClock ? begin : sent - firstRequestMicros(history);
                } else if (aheadMicros == Long.MIN_VALUE
                        && sent > UTC_MICROS_MIN
                        && nodes.contains(from)) {
                    aheadMicros = RecordedNodeActivity.beginUtcMicros(runFolder);
                    if (aheadMicros == Long.MIN_VALUE) {
                        break;
                    }
                }
                if (isToNode && nodes.contains(from) && waiting.size() < WAITING_MAX) {
                    waiting.add(entry);
                }
                if (aheadMicros != Long.MIN_VALUE) {
                    for (JsonNode one : waiting) {
                        add(one, aheadMicros, kept);
                    }
                    waiting.clear();
                }
            }
        } catch (IOException | JacksonException | NewerFormatException e) {
            // The last line is incomplete if the lab was killed.
            problems.accept(FILE + " has a line that cannot be read");
        }
        return kept;
    }

    /**
     * Returns the captured messages of a run that has never begun. Their times count from {@code
     * beginMicros}.
     */
    static NearFailure<SentMessage> ofStart(Path runFolder, long beginMicros) {
        var kept = new NearFailure<SentMessage>(Long.MAX_VALUE, WAITING_MAX);
        RecordedNodeActivity.lines(
                runFolder,
                FILE,
                FileFormat.MESSAGE_LINES,
                _ -> {},
                line -> add(line, beginMicros, kept));
        return kept;
    }

    private static void add(JsonNode entry, long aheadMicros, NearFailure<SentMessage> kept) {
        add(entry, entry.path("raft"), aheadMicros, kept);
        entry.path("moreRaft").forEach(part -> add(entry, part, aheadMicros, kept));
    }

    private static void add(
            JsonNode entry, JsonNode read, long aheadMicros, NearFailure<SentMessage> kept) {
        JsonNode message = entry.path("message");
        JsonNode body = message.path("body");
        RaftFields raftFields =
                read.isMissingNode()
                        ? null
                        : JsonMapper.shared().treeToValue(read, RaftFields.class);
        long sent = micros(entry.path("sent"));
        long micros = sent - aheadMicros;
        for (long took : tookMicros(entry.path("arrives"), sent)) {
            kept.add(
                    new SentMessage(
                            micros * 1000,
                            took < 0 ? SentMessage.LOST : (micros + took) * 1000,
                            message.path("src").asString("").intern(),
                            message.path("dest").asString("").intern(),
                            (body.path("type").isString() ? body : message)
                                    .path("type")
                                    .asString("")
                                    .intern(),
                            content(body, entry.has("moreRaft")),
                            raftFields),
                    micros);
        }
    }

    private static long firstRequestMicros(HistoryIndex history) {
        for (int i = 0; i < history.size(); i++) {
            if (history.isOperation(i)) {
                return history.timeNanos(i) / 1000;
            }
        }
        return 0;
    }

    /** Returns how long each copy of a message took; -1 if the message was lost. */
    private static long[] tookMicros(JsonNode arrivals, long sentMicros) {
        return arrivals.isEmpty()
                ? new long[] {-1}
                : arrivals.valueStream().mapToLong(at -> micros(at) - sentMicros).toArray();
    }

    /** Keeps every field. Of a list it keeps only the last element, unless the list is a batch. */
    private static String content(JsonNode body, boolean isBatch) {
        if (body.path("content").isString()) {
            return body.path("content").asString();
        }
        StringBuilder words = new StringBuilder();
        for (Map.Entry<String, JsonNode> field : body.properties()) {
            if (!field.getKey().equals("type")) {
                words.append(words.isEmpty() ? "" : ", ").append(field.getKey()).append(": ");
                words.append(
                        isBatch ? field.getValue().toString() : JsonQuote.of("", field.getValue()));
            }
        }
        return shortened(words.toString(), CONTENT_LENGTH_MAX);
    }

    private static String shortened(String text, int lengthMax) {
        return text.length() <= lengthMax ? text : text.substring(0, lengthMax) + "…";
    }

    static long micros(JsonNode millis) {
        return Math.round(millis.asDouble(0) * 1000);
    }
}
