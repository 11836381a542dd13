package raft.harness.report;

import raft.checker.history.HistoryIndex;
import raft.harness.files.FileFormat;
import raft.harness.files.NewerFormatException;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The messages between nodes, for runs that recorded them in {@code messages.jsonl}.
 *
 * @param types message types; {@link Sent#type} is an index into this list
 * @param areIncomplete whether there were too many messages, so that some were left out
 * @param aheadMicros how far the times in the file are ahead of those in the history
 */
record NodeMessages(
        List<Type> types, Collection<Sent> messages, boolean areIncomplete, long aheadMicros) {
    static final String FILE = "messages.jsonl";

    private static final int COUNT_MAX = 30_000;

    /** Captured messages have times since 1970, which are higher than this. */
    static final long UTC_MICROS_MIN = 1_000_000_000_000_000L;

    private static final int LAST_PER_TYPE = 2;
    private static final int VALUE_LENGTH_MAX = 60;
    private static final int CONTENT_LENGTH_MAX = 160;

    private static final NodeMessages NONE = new NodeMessages(List.of(), List.of(), false, 0);

    /** What a message is for. The report draws each purpose in its own way. */
    enum Purpose {
        VOTE,
        APPEND,
        HEARTBEAT,
        OTHER;

        /** Guesses the purpose from the type's name, because each Raft has its own names. */
        static Purpose of(String name, JsonNode body) {
            String lower = name.toLowerCase(Locale.ROOT);
            // Most programs send AppendEntries without entries as a heartbeat.
            boolean isEmpty = body.path("entries").isArray() && body.path("entries").isEmpty();
            return lower.contains("vote")
                    ? VOTE
                    : lower.contains("heartbeat") || (lower.contains("append") && isEmpty)
                            ? HEARTBEAT
                            : lower.contains("append") ? APPEND : OTHER;
        }
    }

    record Type(String name, Purpose purpose) {}

    /**
     * A message that was sent. A message that arrived twice has two of these records. Times are
     * microseconds since the workload began.
     *
     * @param tookMicros time until it arrived; -1 if it was lost
     * @param from index of the sender in the list of nodes
     * @param to index of the receiver in the list of nodes
     * @param content the fields of the message's body as text, without the type
     */
    record Sent(long micros, long tookMicros, int from, int to, int type, String content) {}

    /**
     * Reads the messages of a run; none if the file does not exist.
     *
     * @param nodes the nodes in the order in which the report shows them
     * @param history the run's history. Times in the file count from the start of the cluster, so
     *     the first request is used to align them with the times in the history.
     * @param failureMicros when the run failed; Long.MAX_VALUE if it did not
     */
    static NodeMessages read(
            Path runFolder,
            List<String> nodes,
            HistoryIndex history,
            long failureMicros,
            Consumer<String> problems) {
        Path file = runFolder.resolve(FILE);
        if (!Files.exists(file)) {
            return NONE;
        }
        List<Type> types = new ArrayList<>();
        var messages = new NearFailure<Sent>(failureMicros, COUNT_MAX);
        long aheadMicros = Long.MIN_VALUE;
        try (BufferedReader lines = Files.newBufferedReader(file)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                JsonNode entry =
                        FileFormat.MESSAGE_LINES.known(JsonMapper.shared().readTree(line), file);
                JsonNode message = entry.path("message");
                int from = nodes.indexOf(message.path("src").asString(""));
                int to = nodes.indexOf(message.path("dest").asString(""));
                long sent = micros(entry.path("sent"));
                if (aheadMicros == Long.MIN_VALUE && from < 0 && to >= 0) {
                    aheadMicros = sent - firstRequestMicros(history);
                } else if (aheadMicros == Long.MIN_VALUE && sent > UTC_MICROS_MIN && from >= 0) {
                    aheadMicros = NodeLane.beginUtcMicros(runFolder, nodes.get(from));
                    if (aheadMicros == Long.MIN_VALUE) {
                        return NONE;
                    }
                }
                if (from < 0
                        || to < 0
                        || aheadMicros == Long.MIN_VALUE
                        || (sent < aheadMicros && sent > UTC_MICROS_MIN)) {
                    continue;
                }
                JsonNode body = message.path("body");
                String name = message.path("type").asString(body.path("type").asString(""));
                Type type = new Type(name, Purpose.of(name, body));
                if (!types.contains(type)) {
                    types.add(type);
                }
                long micros = sent - aheadMicros;
                for (long took : tookMicros(entry.path("arrives"), sent)) {
                    messages.add(
                            new Sent(micros, took, from, to, types.indexOf(type), content(body)),
                            micros);
                }
            }
        } catch (IOException | JacksonException | NewerFormatException e) {
            // The last line is incomplete if the lab was killed.
            problems.accept(FILE + " has a line that cannot be read");
        }
        return new NodeMessages(
                types,
                messages.items(),
                messages.startsLate() || messages.endsEarly(),
                aheadMicros);
    }

    /**
     * Returns the last messages before a failure, oldest first: at most {@link #LAST_PER_TYPE} of
     * each type, from different senders. Messages that contain "true", such as granted votes, count
     * as a separate type. Lost messages are left out.
     *
     * @param nodes as in {@link #read}
     * @param node only the messages from and to this node; "" for all
     */
    List<String> last(List<String> nodes, String node, long failureMicros) {
        var last = new HashMap<List<Object>, ArrayDeque<Sent>>();
        int only = nodes.indexOf(node);
        for (Sent sent : messages) {
            if (sent.micros <= failureMicros
                    && sent.tookMicros >= 0
                    && (only < 0 || sent.from == only || sent.to == only)) {
                var ofType =
                        last.computeIfAbsent(
                                List.of(sent.type, sent.content.contains("true")),
                                _ -> new ArrayDeque<>());
                ofType.removeIf(older -> older.from == sent.from);
                ofType.addLast(sent);
                if (ofType.size() > LAST_PER_TYPE) {
                    ofType.removeFirst();
                }
            }
        }
        return last.values().stream()
                .flatMap(Collection::stream)
                .sorted(Comparator.comparingLong(Sent::micros))
                .map(
                        sent ->
                                String.format(
                                        Locale.ROOT,
                                        "%.3f s %s → %s %s %s",
                                        sent.micros / 1e6,
                                        nodes.get(sent.from),
                                        nodes.get(sent.to),
                                        types.get(sent.type).name,
                                        sent.content))
                .toList();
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

    /** Returns a message's fields without its type, for example "term: 3, vote_granted: true". */
    private static String content(JsonNode body) {
        if (body.path("content").isString()) {
            return body.path("content").asString();
        }
        StringBuilder words = new StringBuilder();
        for (Map.Entry<String, JsonNode> field : body.properties()) {
            if (!field.getKey().equals("type")) {
                words.append(words.isEmpty() ? "" : ", ").append(field.getKey()).append(": ");
                words.append(shortened(field.getValue().toString(), VALUE_LENGTH_MAX));
            }
        }
        return shortened(words.toString(), CONTENT_LENGTH_MAX);
    }

    private static String shortened(String text, int lengthMax) {
        return text.length() <= lengthMax ? text : text.substring(0, lengthMax) + "…";
    }

    private static long micros(JsonNode millis) {
        return Math.round(millis.asDouble(0) * 1000);
    }
}
