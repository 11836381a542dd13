package raft.harness.report;

import org.jspecify.annotations.Nullable;

import raft.checker.model.Isolation;
import raft.harness.earlier.OlderResults;
import raft.harness.files.FileFormat;
import raft.harness.files.NewerFormatException;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Outcome;
import raft.harness.judge.Overheard;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The files in a run's folder. The folder may be incomplete, damaged or from another version: every
 * file that can be read is used, and {@link #problems()} lists the rest.
 */
public final class RunFiles {
    private static final List<String> STAMPED =
            List.of("test.json", "results.json", "history.jsonl", SearchSummary.FILE);

    private static final Pattern DATED = Pattern.compile("\\d{8}T\\d{6}-.*");

    /** Name of a file that marks a folder whose history and logs were removed to save space. */
    public static final String THINNED = "thinned.txt";

    private final Path folder;
    private final List<String> problems = new ArrayList<>();
    private @Nullable NewerFormatException newer;
    private final ObjectNode test;
    private final ObjectNode results;

    /**
     * @param folder a run's folder, with any of test.json, history.jsonl and results.json
     */
    public RunFiles(Path folder) {
        this.folder = folder;
        this.test = document("test.json", FileFormat.TEST, "the run's parameters are unknown");
        this.results =
                document(
                        "results.json",
                        FileFormat.RESULTS,
                        "the run has not ended, or the harness was killed during it");
        OlderResults.upgrade(results);
        if (!Files.exists(history())) {
            problems.add("there is no history.jsonl: " + whyNoHistory(folder));
        }
    }

    /** Returns why a run's folder has no history, as the end of a sentence. */
    public static String whyNoHistory(Path folder) {
        return Files.exists(folder.resolve(THINNED))
                ? "this run was valid and its history was removed to save space; the command in"
                        + " test.json repeats the run"
                : "nothing was recorded in this run";
    }

    private ObjectNode document(String name, FileFormat format, String meaning) {
        Path file = folder.resolve(name);
        try {
            JsonNode read =
                    JsonMapper.shared().readTree(Files.readString(file, StandardCharsets.UTF_8));
            if (format.known(read, file) instanceof ObjectNode object) {
                return object;
            }
            problems.add(name + " is not a JSON object: " + meaning);
        } catch (NewerFormatException e) {
            newer = e;
            problems.add(String.valueOf(e.getMessage()));
        } catch (NoSuchFileException e) {
            problems.add("there is no " + name + ": " + meaning);
        } catch (IOException | JacksonException e) {
            problems.add(name + " cannot be read (" + firstLine(e) + "): " + meaning);
        }
        return JsonNodeFactory.instance.objectNode();
    }

    private static String firstLine(Exception e) {
        String message = e instanceof JacksonException j ? j.getOriginalMessage() : e.getMessage();
        return String.valueOf(message).lines().findFirst().orElse(e.getClass().getSimpleName());
    }

    /**
     * @throws NewerFormatException if a later version of the lab wrote this run
     */
    public void requireKnownFormat() {
        if (newer != null) {
            throw newer;
        }
    }

    public Path folder() {
        return folder;
    }

    public Path history() {
        return folder.resolve("history.jsonl");
    }

    /** Returns test.json, or an empty object if it cannot be read. */
    public JsonNode test() {
        return test;
    }

    /** Returns results.json, or an empty object if it cannot be read. */
    public JsonNode results() {
        return results;
    }

    /** Returns a list of sentences from results.json; none if it has no such field. */
    public List<String> texts(String field) {
        return results.path(field).valueStream().map(text -> text.asString("")).toList();
    }

    /**
     * Returns why the run is not valid, apart from the checker's {@link #explanation}. A violation
     * needs no evidence, so its failed gates do not count.
     */
    public List<String> whyNotValid() {
        return results.path("verdict").asString("").equals(Outcome.VIOLATION.label())
                ? texts("reasons")
                : objections(results);
    }

    /** Returns the reasons for the verdict that are no broken rules, such as errors of the lab. */
    List<String> otherReasons() {
        List<String> broken =
                results.path("brokenRules")
                        .valueStream()
                        .map(rule -> rule.path("words").asString(""))
                        .toList();
        return texts("reasons").stream()
                .filter(reason -> broken.stream().noneMatch(reason::endsWith))
                .toList();
    }

    /** Returns the reasons in the content of a results.json, and then its failed gates. */
    public static List<String> objections(JsonNode results) {
        Stream<JsonNode> failedGates =
                results.path("gates")
                        .valueStream()
                        .filter(gate -> !gate.path("passed").asBoolean(true))
                        .map(gate -> gate.path("words"));
        return Stream.concat(results.path("reasons").valueStream(), failedGates)
                .map(words -> words.asString(""))
                .toList();
    }

    /** Returns {@link Results#messages}, or null if that field is missing or damaged. */
    public static Overheard.@Nullable Reading messages(JsonNode results) {
        JsonNode messages = results.path("messages");
        if (!Stream.of("encodings", "checked", "unchecked").allMatch(messages::hasNonNull)) {
            return null;
        }
        try {
            return JsonMapper.shared()
                    .readerFor(Overheard.Reading.class)
                    .without(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                    .readValue(messages);
        } catch (JacksonException e) {
            return null;
        }
    }

    /** Returns {@link Results#signatures}; none for an older run. */
    public List<FindingSignature> signatures() {
        return results.path("signatures")
                .valueStream()
                .map(FindingSignature::read)
                .filter(Objects::nonNull)
                .toList();
    }

    /** Returns whether the run has a verdict. */
    public boolean isFinished() {
        return results.has("verdict");
    }

    /** Returns what is missing or damaged, one sentence each. */
    public List<String> problems() {
        return List.copyOf(problems);
    }

    /** Returns what a valid history of this run is: "linearizable", "serializable", … */
    public String promise() {
        return Isolation.promiseOf(results.path("isolation").asString(""));
    }

    /** Returns the explanation of a violation, or null if there is none. */
    public @Nullable String explanation() {
        return results.path("explanation").isString()
                ? results.path("explanation").asString()
                : null;
    }

    /**
     * Returns the sizes and modification times of the files that {@link #summary} reads. If they
     * change, the summary is out of date.
     */
    static String stamp(Path folder) {
        // This method runs for every listed run, so it must be fast. It uses java.io.File, which
        // throws no exception for a missing file.
        StringBuilder stamp = new StringBuilder();
        // Another version of the lab may summarize the same files differently.
        stamp.append(FileFormat.TEST.version())
                .append('.')
                .append(FileFormat.RESULTS.version())
                .append(' ');
        for (String name : STAMPED) {
            File file = new File(folder.toFile(), name);
            long changed = file.lastModified();
            if (changed == 0) {
                stamp.append("- ");
            } else {
                stamp.append(file.length()).append('@').append(changed).append(' ');
            }
        }
        return stamp.toString().strip();
    }

    /** Summarizes the run for a list of runs. */
    RunSummary summary(String name, String stamp) {
        boolean nothing =
                newer != null || (test.isEmpty() && results.isEmpty() && !Files.exists(history()));
        long succeeded = 0;
        for (JsonNode byOutcome : results.path("counts")) {
            succeeded += byOutcome.path("ok").asLong(0);
        }
        String why = newer != null ? newer.getMessage() : explanation();
        if (why != null) {
            why = why.lines().findFirst().orElse("");
        }
        if (why == null) {
            why = objections(results).stream().findFirst().orElse("");
        }
        List<String> faults = new ArrayList<>();
        test.path("faults").forEach(fault -> faults.add(fault.asString("")));
        return new RunSummary(
                name,
                stamp,
                nothing
                        ? RunSummary.UNREADABLE
                        : results.path("verdict").asString(RunSummary.UNFINISHED),
                started(folder),
                test.path("cluster").asString(""),
                test.path("nodes").asInt(0),
                test.path("workload").asString(""),
                faults,
                test.path("plantedBug").isString() ? test.path("plantedBug").asString() : null,
                test.path("image").isString() ? test.path("image").asString() : null,
                test.path("seed").asLong(0),
                results.path("operations").asLong(-1),
                results.path("seconds").asDouble(test.path("timeMillis").asLong(0) / 1e3),
                size(history()),
                results.path("availability").path("longestUnavailableMillis").asLong(-1),
                results.has("counts") ? succeeded : -1,
                why,
                RepeatCommand.of(this));
    }

    private static long size(Path file) {
        try {
            return Files.size(file);
        } catch (IOException e) {
            return -1;
        }
    }

    /** Returns whether a folder's name begins with a start time, as a run's name does. */
    static boolean isDated(String name) {
        return DATED.matcher(name).matches();
    }

    /** Returns the start time from the folder's name, or else the folder's modification time. */
    public static String started(Path folder) {
        String name = folder.getFileName().toString();
        if (isDated(name)) {
            return name.substring(0, 4)
                    + "-"
                    + name.substring(4, 6)
                    + "-"
                    + name.substring(6, 8)
                    + " "
                    + name.substring(9, 11)
                    + ":"
                    + name.substring(11, 13)
                    + ":"
                    + name.substring(13, 15);
        }
        try {
            return Files.getLastModifiedTime(folder)
                    .toInstant()
                    .toString()
                    .replace('T', ' ')
                    .replaceFirst("[.Z].*", "");
        } catch (IOException e) {
            return "";
        }
    }
}
