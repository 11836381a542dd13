package raft.harness.explain.report;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryIndex;
import raft.checker.history.HistoryPart;
import raft.harness.cluster.ClusterKind;
import raft.harness.explain.earlier.OlderResults;
import raft.harness.explain.query.ClientNames;
import raft.harness.explain.why.FaultSpan;
import raft.harness.faults.FaultPlan;
import raft.harness.judge.FaultTotals;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Outcome;
import raft.harness.judge.Overheard;
import raft.harness.plan.SavedTestSettings;
import raft.harness.support.files.FileFormat;
import raft.harness.support.files.LenientRecords;
import raft.harness.support.files.NewerFormatException;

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
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The files in a run's folder, and what they say. The folder may be incomplete, damaged or from
 * another version: every file that can be read is used, and {@link #problems()} lists the rest.
 */
public final class SavedRun {
    public static final String TEST = "test.json";
    public static final String PLAN = "plan.json";
    public static final String HISTORY = "history.jsonl";
    public static final String FAULTS = "faults.jsonl";
    public static final String RESULTS = "results.json";

    /** A check or a replay reads these files. Their texts were masked when they came in. */
    public static final Set<String> EXACT = Set.of(TEST, PLAN, HISTORY, FAULTS, "session.raft");

    private static final LenientRecords PARAMETER_READER = new LenientRecords(0, Map.of());
    private static final LenientRecords RESULT_READER =
            new LenientRecords(
                    -1,
                    Map.of(
                            Overheard.Reading.class,
                            SavedRun::messages,
                            FindingSignature.class,
                            FindingSignature::read,
                            FaultTotals.class,
                            FaultTotals::read));

    private static final List<String> STAMPED = List.of(TEST, RESULTS, HISTORY, SearchSummary.FILE);

    private static final Pattern DATED = Pattern.compile("\\d{8}T\\d{6}-.*");

    /** Name of a file that marks a folder whose history and logs were removed to save space. */
    public static final String THINNED = "thinned.txt";

    private final Path folder;
    private final List<String> problems = new ArrayList<>();
    private @Nullable NewerFormatException newer;
    private final ObjectNode test;
    private final ObjectNode resultsJson;
    private final RunParameters parameters;
    private final Results results;

    /**
     * @param folder a run's folder, with any of test.json, history.jsonl and results.json
     */
    public SavedRun(Path folder) {
        this.folder = folder;
        this.test = document(TEST, FileFormat.TEST, "the run's parameters are unknown");
        this.resultsJson =
                document(
                        RESULTS,
                        FileFormat.RESULTS,
                        "the run has not ended, or the harness was killed during it");
        OlderResults.upgrade(resultsJson, history());
        this.parameters = PARAMETER_READER.read(test, RunParameters.class);
        this.results = results(resultsJson);
        if (!Files.exists(history())) {
            problems.add("there is no history.jsonl: " + whyNoHistory(folder));
        }
    }

    /** Returns whether a folder has the files of a run. */
    public static boolean isOne(Path folder) {
        return new File(folder.toFile(), TEST).exists()
                || new File(folder.toFile(), HISTORY).exists();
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
        return folder.resolve(HISTORY);
    }

    /** Returns all of test.json, to show or compare it; empty if it cannot be read. */
    public JsonNode test() {
        return test;
    }

    /** Returns whether test.json has a seed. An imported history has none. */
    public boolean hasSeed() {
        return test.has("seed");
    }

    /** Returns the settings that repeat this test with its plan. */
    public SavedTestSettings settings(FaultPlan plan) {
        boolean isScheduled = parameters.kind() == ClusterKind.SCHEDULED;
        // The second try of a fault comes after the time limit that the run began with.
        boolean mayHaveGrown =
                parameters.planFile() == null
                        && !isScheduled
                        && !plan.isStorm()
                        && !plan.isPaced()
                        && !plan.faults().isEmpty();
        return new SavedTestSettings(
                isScheduled,
                parameters.selfTest(),
                parameters.seed(),
                parameters.nodes(),
                parameters.workload(),
                parameters.rate(),
                parameters.concurrency(),
                parameters.operationTimeoutMillis(),
                Math.max(
                        parameters.timeMillis(),
                        mayHaveGrown ? plan.faults().getLast().endMillis() : 0),
                parameters.faultIntervalMillis(),
                parameters.availability(),
                (results().explanation() != null && results().hasFinalPhase()) ? true : null);
    }

    /**
     * Returns the requested faults if the nodes did not start, so that the run has drawn no plan;
     * otherwise null.
     */
    public @Nullable String unplannedFaults() {
        boolean lacksPlan =
                results.operations() == 0
                        && parameters.planFile() == null
                        && !parameters.faults().isEmpty();
        return lacksPlan ? String.join(",", parameters.faults()) : null;
    }

    /** Returns whether the run came to a verdict about its nodes, and still has its history. */
    public boolean isWhole() {
        return isFinished()
                && Files.exists(history())
                && Outcome.of(results.verdict()) != Outcome.ERROR;
    }

    /** Returns all of results.json, to pass it on; empty if it cannot be read. */
    public JsonNode resultsJson() {
        return resultsJson;
    }

    /** What the file does not say is null, empty or 0. */
    public RunParameters parameters() {
        return parameters;
    }

    /** What the file does not say is null, empty or -1. */
    public Results results() {
        return results;
    }

    /** The same for the results that another process of the lab has printed. */
    public static Results results(JsonNode printed) {
        return RESULT_READER.read(printed, Results.class);
    }

    /** Returns the names of the clients in this run's history. */
    public ClientNames clients(HistoryIndex history) {
        return clients(history, parameters.concurrency());
    }

    /**
     * Returns the names of the clients in any history. A part has the names of its whole history.
     *
     * @param concurrency the number of clients; 0 if no run has recorded it
     */
    public static ClientNames clients(HistoryIndex history, int concurrency) {
        HistoryPart part = history.part();
        return new ClientNames(
                history, concurrency == 0 && part != null ? part.clients() : concurrency);
    }

    /** Returns the faults of this run's history, with their recorded effects. */
    public List<FaultSpan> faults(HistoryIndex history) {
        return FaultSpan.of(history, FaultFile.read(folder));
    }

    /** Returns {@link Results#messages}, or null if that field is missing or damaged. */
    private static Overheard.@Nullable Reading messages(JsonNode messages) {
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

    /**
     * Returns when the run began, on the clock of its nodes' changes; empty if it has no status
     * yet.
     */
    public OptionalLong beginMillis() {
        long micros = RecordedNodeActivity.beginUtcMicros(folder);
        return micros == Long.MIN_VALUE ? OptionalLong.empty() : OptionalLong.of(micros / 1000);
    }

    /** Returns whether the run has a verdict. */
    public boolean isFinished() {
        return !results.verdict().isEmpty();
    }

    /** Returns what is missing or damaged, one sentence each. */
    public List<String> problems() {
        return List.copyOf(problems);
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
                .append('.')
                .append(RunSummary.VERSION)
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
                newer != null
                        || (test.isEmpty() && resultsJson.isEmpty() && !Files.exists(history()));
        String why = newer != null ? newer.getMessage() : results.explanation();
        return new RunSummary(
                name,
                stamp,
                nothing
                        ? RunSummary.UNREADABLE
                        : isFinished() ? results.verdict() : RunSummary.UNFINISHED,
                started(folder),
                parameters.cluster(),
                parameters.nodes(),
                parameters.workload(),
                parameters.faults(),
                parameters.plantedBug(),
                parameters.image(),
                parameters.seed(),
                results.operations(),
                results.seconds() < 0 ? parameters.timeMillis() / 1e3 : results.seconds(),
                size(history()),
                results.availability().longestUnavailableMillis(),
                resultsJson.has("counts") ? results.succeeded() : -1,
                (why == null ? results.objections().stream() : why.lines()).findFirst().orElse(""),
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

    /** Returns the moment from which its times count, since 1970. */
    public long beginUtcNanos() {
        return RecordedNodeActivity.beginUtcMicros(folder()) * 1000;
    }
}
