package raft.harness.virtual.sim;

import com.fasterxml.jackson.annotation.JsonInclude;

import org.jspecify.annotations.Nullable;

import raft.checker.history.Value;
import raft.harness.explain.report.SavedRun;
import raft.harness.faults.PlannedFault;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Outcome;
import raft.harness.plan.NodeImplementation;
import raft.harness.plan.PlanFile;
import raft.harness.plan.Scenario;
import raft.harness.plan.SimOptions;
import raft.harness.support.files.FileFormat;
import raft.harness.support.files.FileTools;
import raft.harness.support.files.UserJson;
import raft.kv.KeyValueStore;

import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.IntNode;
import tools.jackson.databind.node.LongNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads and writes a scenario as a JSON file that users can read, edit and share. */
public final class ScenarioFile {
    /** Name of the scenario file in a run's folder. */
    public static final String NAME = "scenario.json";

    private static final int OLDEST = 2;
    private static final JsonMapper JSON =
            JsonMapper.builder()
                    .enable(SerializationFeature.INDENT_OUTPUT)
                    .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                    .build();

    private ScenarioFile() {}

    record Document(
            int schema,
            @Nullable Showed showed,
            SimOptions options,
            long runNanos,
            double rate,
            int concurrency,
            long operationTimeoutNanos,
            String workload,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean storm,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long electionMillis,
            List<PlannedFault.Line> faults,
            @Nullable List<Step> script) {}

    /**
     * An operation of {@link Scenario#script}. Its key and value are each null, an integer, a
     * string, a boolean or a list.
     */
    record Step(long nanos, long process, String f, @Nullable Object key, @Nullable Object value) {}

    /**
     * Writes a scenario and replaces an existing file.
     *
     * @throws IOException if it cannot be written
     */
    public static void write(Path file, Scenario scenario, Showed showed) throws IOException {
        List<Scenario.Step> script = scenario.script();
        Document document =
                new Document(
                        FileFormat.SCENARIO.version(),
                        showed,
                        scenario.options(),
                        scenario.runNanos(),
                        scenario.rate(),
                        scenario.concurrency(),
                        scenario.operationTimeoutNanos(),
                        scenario.workload(),
                        PlanFile.stormField(scenario.plan()),
                        PlanFile.electionField(scenario.plan()),
                        scenario.plan().faults().stream()
                                .map(fault -> PlannedFault.Line.of(fault, null))
                                .toList(),
                        script == null ? null : script.stream().map(ScenarioFile::line).toList());
        FileTools.writeText(file, JSON.writeValueAsString(document) + "\n");
    }

    /** Returns whether the file looks like a scenario. It may still be damaged. */
    public static boolean isOne(Path file) {
        return hasField(file, "runNanos");
    }

    /**
     * Returns whether a file begins with a JSON object that has this field. The file may be a huge
     * history, so it is not read into memory.
     */
    public static boolean hasField(Path file, String name) {
        if (!Files.isRegularFile(file)) {
            return false;
        }
        try (JsonParser parser = JSON.createParser(Files.newInputStream(file))) {
            if (parser.nextToken() == JsonToken.START_OBJECT) {
                while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
                    if (parser.currentName().equals(name)) {
                        return true;
                    }
                    parser.nextToken();
                    parser.skipChildren();
                }
            }
            return false;
        } catch (IOException | JacksonException e) {
            return false;
        }
    }

    /**
     * Reads a scenario.
     *
     * @throws IOException with one sentence that names the file and the problem
     */
    public static Scenario read(Path file) throws IOException {
        try {
            UserJson json = UserJson.read(file, "a test case");
            JsonNode tree = completed(FileFormat.SCENARIO.known(json.tree(), file));
            if (tree instanceof ObjectNode older) {
                older.putIfAbsent(
                        "operationTimeoutNanos",
                        LongNode.valueOf(Scenario.OPERATION_TIMEOUT_NANOS));
            }
            if (FileFormat.of(tree) < OLDEST) {
                throw new IOException(
                        file
                                + " is not a test case of schema "
                                + OLDEST
                                + " or later; replay it with the version of the lab that wrote it");
            }
            Document document = json.as(Document.class, JSON);
            List<Step> script = document.script;
            List<String> members = Scenario.members(document.options);
            return new Scenario(
                    document.options,
                    PlanFile.plan(
                            document.schema,
                            document.faults.stream().map(line -> line.fault(members)).toList(),
                            document.storm,
                            document.electionMillis),
                    document.runNanos,
                    document.rate,
                    document.concurrency,
                    document.operationTimeoutNanos,
                    document.workload,
                    script == null ? null : script.stream().map(ScenarioFile::step).toList());
        } catch (NoSuchFileException e) {
            throw new IOException(file + " does not exist", e);
        } catch (IllegalArgumentException | NullPointerException e) {
            throw new IOException(file + " is not a test case: " + e.getMessage(), e);
        }
    }

    /**
     * Returns what the scenario showed when it was saved.
     *
     * <p>Version 2 does not say. In a run's folder, the run's results do. Elsewhere, the lab saved
     * only failures.
     */
    public static Showed showed(Path file) throws IOException {
        JsonNode tree = UserJson.read(file, "a test case").tree();
        if (FileFormat.of(tree) > OLDEST) {
            JsonNode showed = tree.path("showed");
            JsonNode nodes = showed.path("nodes");
            return new Showed(
                    showed.path("simulation").asString(""),
                    showed.path("verdict").asString(""),
                    showed.path("rule").asString(""),
                    showed.path("digest").stringValue(null),
                    nodes.isObject()
                            ? new NodeImplementation(
                                    nodes.path("bin").stringValue(null),
                                    nodes.path("bug").stringValue(null))
                            : null,
                    showed.path("program").stringValue(null),
                    FindingSignature.read(showed.path("signature")));
        }
        SavedRun run = file.endsWith(NAME) ? new SavedRun(file.resolveSibling("")) : null;
        String verdict =
                run != null && run.isFinished()
                        ? run.results().verdict()
                        : Outcome.VIOLATION.label();
        return new Showed("", verdict, "", null, null, null, null);
    }

    /** Adds the checksum of the whole tested project to a saved scenario. */
    public static void keepProject(Path file, String checksum) throws IOException {
        JsonNode tree = UserJson.read(file, "a test case").tree();
        tree.withObjectProperty("showed").put("project", checksum);
        FileTools.replace(file, JSON.writeValueAsString(tree) + "\n");
    }

    /** Returns what {@link #keepProject} has added, or null. */
    public static @Nullable String project(Path file) throws IOException {
        return UserJson.read(file, "a test case").tree().at("/showed/project").stringValue(null);
    }

    /** Adds the options that older files lack, with values that keep their runs the same. */
    public static JsonNode completed(JsonNode document) {
        if (document.path("options") instanceof ObjectNode options) {
            options.putIfAbsent("chapter", IntNode.valueOf(0));
            if (!options.has("names")) {
                // Only the plan shows that the nodes were numbered from 0, as with --node-count.
                List<String> order =
                        document.at("/faults/0/order")
                                .valueStream()
                                .map(JsonNode::asString)
                                .sorted()
                                .toList();
                ArrayNode names = options.putArray("names");
                if (order.contains("n0")) {
                    order.forEach(names::add);
                }
            }
        }
        if (document.path("options").path("network") instanceof ObjectNode network) {
            network.putIfAbsent("exponentialNanos", LongNode.valueOf(0));
        }
        if (document.path("options").path("upkeep") instanceof ObjectNode upkeep) {
            upkeep.putIfAbsent("bulkNanos", LongNode.valueOf(0));
            upkeep.putIfAbsent("loneNanos", LongNode.valueOf(0));
            upkeep.putIfAbsent("sessionCountMax", IntNode.valueOf(KeyValueStore.SESSION_COUNT_MAX));
        }
        return document;
    }

    private static Step line(Scenario.Step step) {
        return new Step(
                step.nanos(), step.process(), step.f(), plain(step.key()), plain(step.value()));
    }

    private static Scenario.Step step(Step line) {
        return new Scenario.Step(
                line.nanos, line.process, line.f, value(line.key), value(line.value));
    }

    private static @Nullable Object plain(Value value) {
        return switch (value) {
            case Value.Nil() -> null;
            case Value.Int(long number) -> number;
            case Value.Text(String text) -> text;
            case Value.Bool(boolean truth) -> truth;
            case Value.Seq(List<Value> values) -> {
                List<@Nullable Object> all = new ArrayList<>();
                values.forEach(each -> all.add(plain(each)));
                yield all;
            }
        };
    }

    private static Value value(@Nullable Object plain) {
        return switch (plain) {
            case null -> Value.NIL;
            case Integer number -> Value.of(number);
            case Long number -> Value.of(number);
            case String text -> Value.of(text);
            case Boolean truth -> new Value.Bool(truth);
            case List<?> values -> {
                List<Value> all = new ArrayList<>();
                values.forEach(each -> all.add(value(each)));
                yield new Value.Seq(all);
            }
            default ->
                    throw new IllegalArgumentException(
                            "a key or value must be null, an integer, a string, a boolean or a"
                                    + " list, not "
                                    + plain);
        };
    }
}
