package raft.harness.virtual.sim.travel;

import com.fasterxml.jackson.annotation.JsonTypeInfo;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.harness.cluster.Invocation;
import raft.harness.faults.FaultAction;
import raft.harness.plan.SimOptions;
import raft.harness.support.files.FileFormat;
import raft.harness.support.files.FileTools;
import raft.harness.support.files.UserJson;
import raft.harness.virtual.sim.ScenarioFile;
import raft.harness.virtual.sim.travel.Decision.Act;

import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Reads and writes a {@link Journey} as a file that users can share. {@code ./raft replay FILE}
 * replays it.
 */
public final class JourneyFile {

    private static final String KIND = "journey";
    private static final JsonMapper JSON = mapper();

    private JourneyFile() {}

    /**
     * The content of the file.
     *
     * @param kind distinguishes this file from a {@link ScenarioFile}
     * @param digest in hexadecimal, because some JSON readers cannot represent 64-bit numbers
     */
    record Document(
            int schema,
            String kind,
            @Nullable String plant,
            SimOptions options,
            long eventCount,
            String digest,
            @Nullable String simulation,
            List<Decision> decisions,
            @Nullable Map<Integer, HistoryEvent.Type> answers) {}

    /**
     * Adds a field with the type's name to the JSON of each {@link FaultAction} and {@link Act}.
     */
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "type")
    private interface Named {}

    private static JsonMapper mapper() {
        SimpleModule values = new SimpleModule("values");
        values.addSerializer(Value.class, new ValueWriter());
        values.addDeserializer(Value.class, new ValueReader());
        JsonMapper.Builder builder =
                JsonMapper.builder()
                        .enable(SerializationFeature.INDENT_OUTPUT)
                        .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                        .addModule(values)
                        .addMixIn(Act.class, Named.class)
                        .addMixIn(FaultAction.class, Named.class)
                        .addMixIn(Invocation.class, WithoutDerived.class);
        return builder.build();
    }

    /**
     * Keeps {@link Invocation#attemptNanos} out of the JSON, because it is computed from other
     * fields.
     */
    @SuppressWarnings("UnusedMethod") // Jackson reads its annotation
    private interface WithoutDerived {
        @com.fasterxml.jackson.annotation.JsonIgnore
        long attemptNanos();
    }

    /**
     * Writes a journey. If the file exists, it is replaced.
     *
     * @throws IOException if it cannot be written
     */
    public static void write(Path file, Journey journey) throws IOException {
        Document document =
                new Document(
                        FileFormat.SESSION.version(),
                        KIND,
                        journey.plant(),
                        journey.options(),
                        journey.eventCount(),
                        Long.toHexString(journey.digest()),
                        journey.simulation(),
                        journey.decisions(),
                        journey.answers());
        FileTools.writeText(file, JSON.writeValueAsString(document) + "\n");
    }

    /** Returns whether the file is a journey. */
    public static boolean isOne(Path file) {
        try {
            return Files.isRegularFile(file)
                    && UserJson.read(file, "a saved session")
                            .tree()
                            .path("kind")
                            .asString("")
                            .equals(KIND);
        } catch (IOException | JacksonException e) {
            return false;
        }
    }

    /**
     * Reads a journey.
     *
     * @throws IOException if the file cannot be read or is not a journey
     */
    public static Journey read(Path file) throws IOException {
        try {
            UserJson json = UserJson.read(file, "a saved session");
            ScenarioFile.completed(FileFormat.SESSION.known(json.tree(), file));
            json.tree().findValues("action").forEach(JourneyFile::upgradeAction);
            Document document = json.as(Document.class, JSON);
            if (document.schema < 1 || !KIND.equals(document.kind)) {
                throw new IOException(file + " is not a saved session");
            }
            return new Journey(
                    document.plant,
                    document.options,
                    document.decisions,
                    document.eventCount,
                    Long.parseUnsignedLong(document.digest, 16),
                    Objects.requireNonNullElse(document.simulation, ""),
                    Objects.requireNonNullElse(document.answers, Map.of()));
        } catch (IllegalArgumentException | NullPointerException e) {
            throw new IOException(file + " is not a saved session: " + e.getMessage(), e);
        }
    }

    /** Version 0.1.0 cut bytes off a log. For the node, that equals zeroing them. */
    private static void upgradeAction(JsonNode action) {
        if (action instanceof ObjectNode older
                && older.path("type").asString("").equals("Truncation")) {
            older.put("type", FaultAction.DamagedLogEnd.class.getSimpleName());
            older.set("zeroedBytes", older.remove("bytes"));
        }
    }

    private static final class ValueWriter extends ValueSerializer<Value> {
        @Override
        public void serialize(Value value, JsonGenerator out, SerializationContext context) {
            switch (value) {
                case Value.Nil() -> out.writeNull();
                case Value.Int(long number) -> out.writeNumber(number);
                case Value.Text(String text) -> out.writeString(text);
                case Value.Bool(boolean truth) -> out.writeBoolean(truth);
                case Value.Seq(List<Value> values) -> {
                    out.writeStartArray();
                    values.forEach(one -> serialize(one, out, context));
                    out.writeEndArray();
                }
            }
        }
    }

    private static final class ValueReader extends ValueDeserializer<Value> {
        @Override
        public Value deserialize(JsonParser in, DeserializationContext context) {
            return value(context.readTree(in));
        }

        @Override
        public Value getNullValue(DeserializationContext context) {
            return Value.NIL;
        }

        @Override
        public Object getAbsentValue(DeserializationContext context) {
            return Value.NIL;
        }

        private static Value value(JsonNode node) {
            if (node.isNumber()) {
                return Value.of(node.asLong());
            }
            if (node.isString()) {
                return Value.of(node.asString());
            }
            if (node.isBoolean()) {
                return new Value.Bool(node.asBoolean());
            }
            if (node.isArray()) {
                List<Value> values = new ArrayList<>();
                node.forEach(one -> values.add(value(one)));
                return new Value.Seq(values);
            }
            return Value.NIL;
        }
    }
}
