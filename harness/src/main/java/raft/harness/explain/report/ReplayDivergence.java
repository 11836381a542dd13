package raft.harness.explain.report;

import com.google.common.base.Ascii;
import com.google.common.collect.Iterables;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryIndex;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * The first point at which a deterministic replay differs from the original run.
 *
 * @param message the first different message between nodes, or null
 * @param event the first different event of the history, or null
 */
public record ReplayDivergence(@Nullable Mismatch message, @Nullable Mismatch event) {

    private static final int VALUE_LENGTH_MAX = 60;

    /**
     * The parts of a line of messages.jsonl that the nodes decide. The others are the lab's
     * reading.
     */
    private static final List<String> MESSAGE_PARTS =
            List.of("/message/src", "/message/dest", "/message/body", "/sent", "/arrives");

    /**
     * The first field in which a message or an event differs.
     *
     * @param nanos since the workload began
     * @param number counts the messages, or the events, from 1
     * @param what the original's message or event, in a few words
     * @param field "" if only one of the runs has it
     * @param before the original's value, or null if it has none
     */
    public record Mismatch(
            long nanos,
            long number,
            String what,
            String field,
            @Nullable String before,
            @Nullable String now) {

        private String words(String noun) {
            String place =
                    String.format(
                            Locale.ROOT,
                            "The first different %s is number %d (%s), %s: ",
                            noun,
                            number,
                            what,
                            nanos < 0
                                    ? "while the cluster started"
                                    : String.format(Locale.ROOT, "at %.3f s", nanos / 1e9));
            if (field.isEmpty()) {
                return place + "only the " + (now == null ? "original" : "replay") + " has it.";
            }
            return place
                    + "its field \"%s\" was %s, and is now %s."
                            .formatted(
                                    field,
                                    Objects.requireNonNullElse(before, "missing"),
                                    Objects.requireNonNullElse(now, "missing"));
        }
    }

    /** Returns null if both runs have the same history and the same messages. */
    public static @Nullable ReplayDivergence of(SavedRun original, SavedRun replay)
            throws IOException {
        Mismatch event = ofHistories(original, replay);
        Mismatch message = ofMessages(original, replay);
        return event == null && message == null ? null : new ReplayDivergence(message, event);
    }

    /** Returns a text that is equal for runs with the same history. */
    public static String historyChecksum(SavedRun run) throws IOException {
        Hasher hasher = Hashing.sha256().newHasher();
        try (HistoryIndex history = HistoryIndex.open(run.history())) {
            for (int i = 0; i < history.size(); i++) {
                hasher.putString(compared(history.event(i)).toString(), StandardCharsets.UTF_8);
            }
        }
        return hasher.hash().toString().substring(0, 16);
    }

    /** Names the first different message, and the first different event if that is earlier. */
    public String words() {
        boolean tellsEvent = event != null && (message == null || event.nanos < message.nanos);
        return ((event != null && tellsEvent ? event.words("event of the history") : "")
                        + " "
                        + (message == null ? "" : message.words("message")))
                .strip();
    }

    private static @Nullable Mismatch ofHistories(SavedRun original, SavedRun replay)
            throws IOException {
        try (HistoryIndex one = HistoryIndex.open(original.history());
                HistoryIndex other = HistoryIndex.open(replay.history())) {
            for (int i = 0; i < Math.max(one.size(), other.size()); i++) {
                JsonNode before =
                        i < one.size() ? compared(one.event(i)) : MissingNode.getInstance();
                JsonNode now =
                        i < other.size() ? compared(other.event(i)) : MissingNode.getInstance();
                if (!before.equals(now)) {
                    HistoryEvent event = (i < one.size() ? one : other).event(i);
                    String actor =
                            event.process() == HistoryEvent.NEMESIS
                                    ? "the faults"
                                    : "process " + event.process();
                    return firstField("", before, now)
                            .at(event.timeNanos(), i + 1, event.f() + " of " + actor);
                }
            }
            return null;
        }
    }

    /**
     * The proof of a fault may count readings of a clock, which an added line of output changes. So
     * only its time counts.
     */
    private static JsonNode compared(HistoryEvent event) {
        ObjectNode fields =
                JsonNodeFactory.instance.objectNode().put("key", event.key().toString());
        if (event.process() != HistoryEvent.NEMESIS || event.type() == HistoryEvent.Type.INVOKE) {
            fields.put("process", event.process())
                    .put("type", event.type().name().toLowerCase(Locale.ROOT))
                    .put("f", event.f())
                    .put("value", event.value().toString())
                    .put("node", event.node())
                    .put("error", event.error());
        }
        return fields.put("time", event.timeNanos());
    }

    private static @Nullable Mismatch ofMessages(SavedRun original, SavedRun replay)
            throws IOException {
        Path one = original.folder().resolve(NodeMessages.FILE);
        Path other = replay.folder().resolve(NodeMessages.FILE);
        if (!Files.exists(one) || !Files.exists(other)) {
            return null;
        }
        try (BufferedReader earlier = Files.newBufferedReader(one);
                BufferedReader later = Files.newBufferedReader(other)) {
            for (long number = 1; ; number++) {
                String before = earlier.readLine();
                String now = later.readLine();
                // The record of messages may end at another point, when the nodes are stopped.
                if (before == null || now == null) {
                    return null;
                }
                Mismatch found =
                        before.equals(now) ? null : ofMessage(original, number, before, now);
                if (found != null) {
                    return found;
                }
            }
        } catch (JacksonException e) {
            return null; // The last line is incomplete if the lab was killed.
        }
    }

    private static @Nullable Mismatch ofMessage(
            SavedRun original, long number, String earlier, String later) {
        JsonNode before = JsonMapper.shared().readTree(earlier);
        JsonNode now = JsonMapper.shared().readTree(later);
        for (String part : MESSAGE_PARTS) {
            if (!before.at(part).equals(now.at(part))) {
                JsonNode message = before.path("message");
                String type =
                        message.path("type")
                                .asString(message.at("/body/type").asString("a message"));
                String what =
                        "%s from %s to %s"
                                .formatted(
                                        type,
                                        message.path("src").asString(""),
                                        message.path("dest").asString(""));
                long nanos = nanos(original, before.path("sent"));
                Field field =
                        part.equals("/sent")
                                ? new Field(
                                        "sent",
                                        seconds(nanos),
                                        seconds(nanos(original, now.path("sent"))))
                                : firstField(
                                        part.endsWith("body")
                                                ? ""
                                                : part.substring(part.lastIndexOf('/') + 1),
                                        before.at(part),
                                        now.at(part));
                return field.at(nanos, number, what);
            }
        }
        return null;
    }

    private static long nanos(SavedRun run, JsonNode millis) {
        long beginMicros = RecordedNodeActivity.beginUtcMicros(run.folder());
        return beginMicros == Long.MIN_VALUE
                ? -1
                : 1_000 * (NodeMessages.micros(millis) - beginMicros);
    }

    private static String seconds(long nanos) {
        return String.format(Locale.ROOT, "%.6f s", nanos / 1e9);
    }

    private record Field(String path, @Nullable String before, @Nullable String now) {
        Mismatch at(long nanos, long number, String what) {
            return new Mismatch(nanos, number, what, path, before, now);
        }
    }

    /** Descends into two different values, as far as both have parts. */
    private static Field firstField(String path, JsonNode before, JsonNode now) {
        if (before.isObject() && now.isObject()) {
            for (String name : Iterables.concat(before.propertyNames(), now.propertyNames())) {
                if (!before.path(name).equals(now.path(name))) {
                    return firstField(
                            path.isEmpty() ? name : path + "." + name,
                            before.path(name),
                            now.path(name));
                }
            }
        } else if (before.isArray() && now.isArray()) {
            for (int i = 0; i < Math.max(before.size(), now.size()); i++) {
                if (!before.path(i).equals(now.path(i))) {
                    return firstField(path + "[" + i + "]", before.path(i), now.path(i));
                }
            }
        }
        return new Field(path, shown(before), shown(now));
    }

    private static @Nullable String shown(JsonNode value) {
        return value.isMissingNode()
                ? null
                : Ascii.truncate(value.toString(), VALUE_LENGTH_MAX, "…");
    }
}
