package raft.harness.nightly;

import org.jspecify.annotations.Nullable;

import raft.harness.files.ShellWords;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Runs one night of tests.
 *
 * <p>The canaries (planted bugs that must be found) run first. Then every {@link Cell} (a
 * combination of workload, faults and cluster) runs once per round, with a new seed, until the time
 * budget or the round limit is reached. A test that crashes, hangs or cannot start counts as an
 * error, and the night continues. Every result is saved immediately, so a night that was killed can
 * be resumed. Before each test, the HTML page with the night's results is updated.
 */
public final class Night {
    /** Extra time for a test to start and stop the cluster, check the history and save the run. */
    private static final long GRACE_MILLIS = 10 * 60_000;

    /** The canaries run with these faults, which cut off the leader. */
    private static final String CANARY_FAULTS = "partition-leader-minority+partition-leader-alone";

    private static final long CANARY_MILLIS_MIN = 30_000;

    /** Runs a {@code ./raft} command in a separate process. */
    @FunctionalInterface
    public interface Launcher {
        /**
         * Runs the command and waits for it. Kills it if it exceeds the time limit.
         *
         * @param arguments such as "test", "--seed", "5"
         * @param log receives the command's standard error
         * @return the command's output and exit status
         * @throws IOException if the command cannot be started
         */
        Finished launch(List<String> arguments, Path log, Duration limit)
                throws IOException, InterruptedException;
    }

    /**
     * @param exitStatus -1 if the command was killed
     */
    public record Finished(String output, int exitStatus) {}

    /** Follows a night, and can stop it. */
    public interface Observer {
        /** Receives the path of the night's folder, before the first test. */
        void begins(Path folder, boolean resumed);

        /**
         * Receives the test or measurement that starts now.
         *
         * @param soFar the results so far; they decide the exit status if the night is stopped
         */
        void starts(Now now, NightSummary soFar);

        /** Receives a test that has ended. */
        void ends(NightRun run);

        /** Returns true to stop after the current test. The night can be resumed. */
        boolean stopRequested();
    }

    /**
     * What a night is doing.
     *
     * @param expectedSeconds how long the test will probably take
     * @param leftSeconds the remaining time of the night
     */
    public record Now(String test, Instant since, double expectedSeconds, double leftSeconds) {
        @Override
        public String toString() {
            return String.format(
                    "%s left; running (takes about %s): %s",
                    NightSummary.duration(leftSeconds),
                    NightSummary.duration(expectedSeconds),
                    test);
        }
    }

    private final NightOptions options;
    private final NightFolder folder;
    private final Launcher launcher;
    private final Observer observer;
    private final NightResults results;
    private final Set<Finding> earlier;

    private Night(
            Path root,
            NightOptions options,
            NightFolder folder,
            Launcher launcher,
            Observer observer)
            throws IOException {
        this.options = options;
        this.folder = folder;
        this.launcher = launcher;
        this.observer = observer;
        this.results = new NightResults(root, options, folder);
        this.earlier =
                Finding.before(root, folder.path().getFileName().toString(), options.subject());
    }

    /**
     * Starts a night, or resumes one that was interrupted.
     *
     * @param root the folder of all runs
     * @param fresh whether to start a new night even if one with the same options was interrupted
     * @return the summary; {@link NightSummary#finished} is false if the observer stopped the night
     * @throws IOException if the night's folder cannot be written
     */
    public static NightSummary run(
            Path root, NightOptions options, boolean fresh, Launcher launcher, Observer observer)
            throws IOException, InterruptedException {
        NightFolder interrupted = fresh ? null : NightFolder.unfinished(root, options);
        NightFolder folder =
                interrupted != null
                        ? interrupted
                        : NightFolder.create(root, options, Instant.now());
        observer.begins(folder.path(), interrupted != null);
        // A night keeps the combinations with which it began.
        NightOptions kept = options.with(folder.options().matrix(), options.source());
        Night night = new Night(root, kept, folder, launcher, observer);
        if (options.subject().searches() && interrupted == null) {
            folder.continueOutlines(root, options);
        }
        night.canaries();
        night.tests();
        night.measureScore();
        return night.results.save(!observer.stopRequested(), null);
    }

    // ---- Tests ----

    private void tests() throws IOException, InterruptedException {
        for (int round = 0; round < options.roundsMax(); round++) {
            for (Cell cell : options.cells()) {
                if (observer.stopRequested() || leftSeconds() <= 0) {
                    return;
                }
                if (!results.has(cell.id(), round)) {
                    test(cell, cell.id(), round, null);
                }
            }
        }
    }

    /** Returns the seed from the options, or else one derived from the night's start time. */
    private long nightSeed() {
        return options.seed() != 0 ? options.seed() : folder.begin().hashCode();
    }

    private double leftSeconds() {
        return options.budgetMillis() / 1e3
                - results.runs().stream().mapToDouble(NightRun::wallSeconds).sum();
    }

    /** Tells the user and the night's page what happens next. */
    private void starts(String test, double expectedSeconds) throws IOException {
        double left = Math.max(0, leftSeconds()) + options.scoreMillis() / 1e3;
        Now now = new Now(test, Instant.now(), expectedSeconds, left);
        observer.starts(now, results.save(false, now));
    }

    private void canaries() throws IOException, InterruptedException {
        for (NightOptions.Canary canary : options.canaries()) {
            String name = NightResults.name(canary);
            Cell cell = new Cell("register", CANARY_FAULTS, canary.cluster(), 5);
            for (int round = 0;
                    round < NightResults.CANARY_TRIES && !observer.stopRequested();
                    round++) {
                if (!results.found(canary) && !results.has(name, round)) {
                    test(cell, name, round, canary.bug());
                }
            }
        }
    }

    /**
     * Runs a test and keeps its result.
     *
     * @param name the name of the cell or canary
     */
    private void test(Cell cell, String name, int round, @Nullable String plantedBug)
            throws IOException, InterruptedException {
        starts(name, results.expectedSeconds(cell.cluster()));
        long timeMillis =
                plantedBug == null
                        ? options.timeMillis()
                        : Math.max(CANARY_MILLIS_MIN, options.timeMillis());
        long seed = cell.seed(nightSeed(), round);
        for (NightRun run :
                launch(new PlannedTest(cell, name, round, seed, plantedBug, timeMillis, earlier))) {
            if (observer.stopRequested() && !run.isViolation() && !run.isValid()) {
                // The stop may have cut this test short. Discard it, so a resumed night repeats it.
                return;
            }
            results.add(run);
            observer.ends(run);
            Retention.afterTest(run, results.runs());
        }
    }

    /** Returns one result, or one for each finding of its search. */
    private List<NightRun> launch(PlannedTest planned) throws InterruptedException {
        List<String> arguments = planned.arguments(options);
        List<String> all = new ArrayList<>(arguments);
        all.addAll(List.of("--store", folder.runs().toString(), "--output", "json"));
        String repeat = ShellWords.lab(ShellWords.line(arguments));
        Path log = folder.log(planned.name(), planned.round());
        long begun = System.nanoTime();
        List<JsonNode> printed = List.of();
        String problem;
        try {
            Duration limit =
                    Duration.ofMillis(
                            3
                                            * (planned.timeMillis()
                                                    + (options.subject().searches()
                                                            ? options.searchMillis(planned.cell())
                                                            : 0))
                                    + GRACE_MILLIS);
            Finished ended = launcher.launch(all, log, limit);
            printed = objects(ended.output()).stream().filter(node -> node.has("verdict")).toList();
            problem =
                    ended.exitStatus() < 0
                            ? "the test exceeded its time limit and was killed"
                            : "the test printed no results and ended with status "
                                    + ended.exitStatus();
        } catch (IOException e) {
            problem = "the test could not be started: " + e.getMessage();
        }
        double wallSeconds = (System.nanoTime() - begun) / 1e9;
        List<NightRun> runs = new ArrayList<>();
        for (JsonNode one : printed) {
            runs.add(planned.judged(one, log, runs.isEmpty() ? wallSeconds : 0, repeat));
        }
        return runs.isEmpty()
                ? List.of(
                        planned.failed(
                                List.of(problem + ": " + lastLine(log)), log, wallSeconds, repeat))
                : runs;
    }

    private static List<JsonNode> objects(String output) {
        List<JsonNode> found = new ArrayList<>();
        for (String line : output.lines().toList()) {
            try {
                JsonNode node = NightFolder.JSON.readTree(line);
                if (node.isObject()) {
                    found.add(node);
                }
            } catch (JacksonException e) {
                // This line is not a result. A result is a JSON object on one line.
            }
        }
        return found;
    }

    private static String lastLine(Path log) {
        try {
            // Skip the hint about --help: it does not say why the test failed.
            List<String> lines =
                    Files.readAllLines(log, java.nio.charset.StandardCharsets.ISO_8859_1).stream()
                            .filter(line -> !line.endsWith(" --help' shows all options"))
                            .toList();
            return lines.isEmpty() ? "its log is empty" : lines.getLast();
        } catch (IOException e) {
            return "it left no log";
        }
    }

    private void measureScore() throws IOException, InterruptedException {
        if (options.scoreMillis() <= 0 || observer.stopRequested()) {
            return;
        }
        starts("score of planted bugs in the simulation", options.scoreMillis() / 1e3);
        try {
            Finished ended =
                    launcher.launch(
                            List.of(
                                    "sim",
                                    "score",
                                    "--no-shrink",
                                    "--output",
                                    "json",
                                    "--budget",
                                    Math.max(1, options.scoreMillis() / 1000) + "s"),
                            folder.path().resolve("logs/score.log"),
                            Duration.ofMillis(4 * options.scoreMillis() + GRACE_MILLIS));
            List<JsonNode> tried =
                    objects(ended.output()).stream()
                            .filter(
                                    line ->
                                            line.path("seedCount").asInt(0) > 0
                                                    && !line.path("benign").asBoolean(false))
                            .toList();
            if (!tried.isEmpty()) {
                folder.write(
                        "score.txt",
                        tried.stream().map(Night::scoreLine).collect(Collectors.joining()));
                results.score =
                        new int[] {
                            (int)
                                    tried.stream()
                                            .filter(line -> line.path("seed").asLong(0) != 0)
                                            .count(),
                            tried.size()
                        };
            } else {
                results.problems.add(
                        "The score of planted bugs is missing: 'sim score' ended with status "
                                + ended.exitStatus()
                                + ".");
            }
        } catch (IOException e) {
            results.problems.add("The score of planted bugs is missing: " + e.getMessage());
        }
    }

    private static String scoreLine(JsonNode bug) {
        return String.format(
                "%-4s %s | %s%n",
                bug.path("bug").asString(""),
                bug.path("title").asString(""),
                bug.path("seed").asLong(0) == 0 ? "NOT FOUND" : bug.path("rule").asString(""));
    }
}
