package raft.harness.search.nightly;

import raft.harness.explain.report.Durations;
import raft.harness.search.kept.AcceptedFinding;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Runs one night of tests.
 *
 * <p>The canaries (planted bugs that must be found) run first. Then every {@link Cell} (a
 * combination of workload, faults and cluster) runs once per round, with a new seed, until the time
 * budget or the round limit is reached; the {@link TimePlanner} decides how long. A test that
 * crashes, hangs or cannot start counts as an error, and the night continues. An inconclusive test
 * is repeated. Every result is saved immediately, so a night that was killed can be resumed. Before
 * each test, the HTML page with the night's results is updated.
 */
public final class Night {
    /** Extra time for a test to start and stop the cluster, check the history and save the run. */
    static final long GRACE_MILLIS = 10 * 60_000;

    /** A test that outlasts the budget by this much is stopped. */
    private static final long OVERTIME_MILLIS = 10_000;

    /**
     * A long night plans to end this much early, so that a slow last test stays within the budget.
     */
    private static final long MARGIN_MILLIS_MAX = 40_000;

    private static final int BUDGET_PER_MARGIN = 100;

    /** The canaries run with these faults, which cut off the leader. */
    private static final String CANARY_FAULTS = "partition-leader-minority+partition-leader-alone";

    private static final long CANARY_MILLIS_MIN = 30_000;

    /** Runs a {@code ./raft} command in a separate process. */
    @FunctionalInterface
    public interface Launcher {
        /**
         * Runs the command and waits for it. Stops it if it exceeds the time limit, and returns
         * what it has printed until its end.
         *
         * @param arguments such as "test", "--seed", "5"
         * @param log the file to which the command's standard error is appended
         * @return the command's output and exit status
         * @throws IOException if the command cannot be started
         */
        Finished launch(List<String> arguments, Path log, Duration limit)
                throws IOException, InterruptedException;
    }

    /**
     * @param exitStatus -1 if the command was stopped
     */
    public record Finished(String output, int exitStatus) {
        /** Returns the results in its output. Each is a JSON object on one line. */
        List<JsonNode> objects() {
            List<JsonNode> found = new ArrayList<>();
            for (String line : output.lines().toList()) {
                try {
                    JsonNode node = NightFolder.JSON.readTree(line);
                    if (node.isObject()) {
                        found.add(node);
                    }
                } catch (JacksonException e) {
                    // This line is not a result.
                }
            }
            return found;
        }
    }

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
                    Durations.rounded(leftSeconds), Durations.rounded(expectedSeconds), test);
        }
    }

    /**
     * How a night begins.
     *
     * @param fresh whether to start a new night even if one with the same options was interrupted
     * @param mayShorten false if the user has named the length of the tests
     * @param spent the part of the budget that preparations have taken
     * @param program reads the present state of what is tested
     * @param acceptances those that are in force in the project
     */
    public record Start(
            boolean fresh,
            boolean mayShorten,
            Duration spent,
            Supplier<ProgramVersion> program,
            List<AcceptedFinding> acceptances) {}

    private final NightOptions options;
    private final NightFolder folder;
    private final Launcher launcher;
    private final Observer observer;
    private final NightResults results;
    private final EarlierNights earlier;
    private final TimePlanner planner;
    private final long endNanos;
    private final Supplier<ProgramVersion> program;

    private Night(
            Path root,
            NightOptions options,
            NightFolder folder,
            Start start,
            Launcher launcher,
            Observer observer)
            throws IOException {
        this.options = options;
        this.folder = folder;
        this.launcher = launcher;
        this.observer = observer;
        this.program = start.program;
        this.earlier =
                new EarlierNights(root, folder.path().getFileName().toString(), options.subject());
        this.results = new NightResults(root, options, folder, earlier);
        results.acceptances.addAll(start.acceptances);
        this.planner = new TimePlanner(options, start.mayShorten);

        this.endNanos =
                System.nanoTime()
                        + (options.budgetMillis() - results.spentMillis()) * 1_000_000
                        - start.spent.toNanos();
    }

    /**
     * Starts a night, or resumes one that was interrupted.
     *
     * @param root the folder of all runs
     * @return the summary; {@link NightSummary#finished} is false if the observer stopped the night
     * @throws IOException if the night's folder cannot be written
     */
    public static NightSummary run(
            Path root, NightOptions options, Start start, Launcher launcher, Observer observer)
            throws IOException, InterruptedException {
        NightFolder interrupted =
                start.fresh ? null : NightFolder.unfinished(root, options, start.program.get());
        NightFolder folder =
                interrupted != null
                        ? interrupted
                        : NightFolder.create(root, options, Instant.now());
        observer.begins(folder.path(), interrupted != null);
        // A night keeps the combinations with which it began.
        NightOptions kept = options.with(folder.options().matrix(), options.source());
        Night night = new Night(root, kept, folder, start, launcher, observer);
        if (options.subject().searches() && interrupted == null) {
            folder.continueOutlines(root, options);
        }
        night.canaries();
        night.tests();
        night.measureScore();
        return night.results.saveEnded(!observer.stopRequested());
    }

    // ---- Tests ----

    private void tests() throws IOException, InterruptedException {
        List<Cell> order = order();
        boolean goesOn = true;
        for (int round = 0; round < options.roundsMax() && goesOn; round++) {
            int number = round;
            List<Cell> waiting =
                    order.stream()
                            .filter(cell ->
                                    !results.has(cell.id(), number)
                                            || results.toRepeat(cell, number) != null)
                            .toList();
            goesOn = waiting.isEmpty();
            for (int i = 0; i < waiting.size() && !observer.stopRequested(); i++) {
                Cell cell = waiting.get(i);
                goesOn |=
                        results.has(cell.id(), round)
                                || testIfItFits(waiting.subList(i, waiting.size()), round);
                repeatIfInconclusive(cell, round);
            }
        }
    }

    /** A test in containers comes first, so that even a short night has their faults. */
    private List<Cell> order() {
        List<Cell> order = earlier.longestWaitingFirst(options.cells());
        order.stream()
                .filter(Cell::isInContainers)
                .findFirst()
                .ifPresent(first -> {
                    order.remove(first);
                    order.addFirst(first);
                });
        return order;
    }

    /** Tests the first of the cells that wait. Returns false if there is no time for it. */
    private boolean testIfItFits(List<Cell> waiting, int round)
            throws IOException, InterruptedException {
        long leftMillis = leftMillis();
        // A night without any test would prove nothing, so the first may exceed the budget.
        boolean isFirst =
                results.runs().stream().allMatch(NightRun::isCanary)
                        && results.spentMillis() < options.budgetMillis();
        TimePlanner.Lengths lengths = planner.next(waiting, Math.max(0, leftMillis), isFirst);
        if (lengths == null) {
            return false;
        }
        test(
                waiting.getFirst(),
                round,
                0,
                lengths,
                isFirst && lengths.searchMillis() == 0
                        ? Long.MAX_VALUE
                        : Math.max(leftMillis, isFirst ? 2 * lengths.expectedMillis() : 0)
                                + OVERTIME_MILLIS);
        return true;
    }

    private void repeatIfInconclusive(Cell cell, int round)
            throws IOException, InterruptedException {
        for (int i = 0; i < NightResults.REPETITIONS_MAX && !observer.stopRequested(); i++) {
            NightRun last = results.toRepeat(cell, round);
            if (last == null) {
                return;
            }
            boolean needsSearch =
                    last.gap() != null
                            && last.gap().unproven().contains(InconclusiveTestReason.SEARCH);
            TimePlanner.Lengths lengths = planner.repetition(cell, leftMillis(), needsSearch);
            if (lengths == null) {
                return;
            }
            test(cell, round, last.repetition() + 1, lengths, leftMillis() + OVERTIME_MILLIS);
        }
    }

    private void test(
            Cell cell, int round, int repetition, TimePlanner.Lengths lengths, long allowedMillis)
            throws IOException, InterruptedException {
        long begun = System.nanoTime();
        long seed = cell.seed(nightSeed() + ((long) repetition << Integer.SIZE), round);
        List<NightRun> runs =
                runAndKeep(
                        new PlannedTest(
                                cell,
                                cell.id(),
                                round,
                                repetition,
                                seed,
                                null,
                                lengths,
                                program.get()),
                        allowedMillis);
        planner.took(
                cell,
                lengths,
                (System.nanoTime() - begun) / 1_000_000,
                runs.stream().noneMatch(NightRun::isViolation));
    }

    /** Returns the seed from the options, or else one derived from the night's start time. */
    private long nightSeed() {
        return options.seed() != 0 ? options.seed() : folder.begin().hashCode();
    }

    private long leftMillis() {
        return (endNanos - System.nanoTime()) / 1_000_000 - marginMillis();
    }

    private long marginMillis() {
        return Math.min(MARGIN_MILLIS_MAX, options.budgetMillis() / BUDGET_PER_MARGIN);
    }

    /** Tells the user and the night's page what happens next. */
    private void starts(String test, double expectedSeconds) throws IOException {
        double left = (Math.max(0, leftMillis() + marginMillis()) + options.scoreMillis()) / 1e3;
        Now now = new Now(test, Instant.now(), expectedSeconds, left);
        observer.starts(now, results.saveRunning(now));
    }

    private void canaries() throws IOException, InterruptedException {
        for (NightOptions.Canary canary : options.canaries()) {
            String name = NightResults.name(canary);
            Cell cell = new Cell("register", CANARY_FAULTS, canary.cluster(), 5);
            var lengths =
                    new TimePlanner.Lengths(
                            Math.max(CANARY_MILLIS_MIN, options.timeMillis()),
                            0,
                            cell.isSimulated() ? 5_000 : 20_000);
            for (int round = 0;
                    round < NightResults.CANARY_TRIES && !observer.stopRequested();
                    round++) {
                if (!results.found(canary) && !results.has(name, round)) {
                    var _ =
                            runAndKeep(
                                    new PlannedTest(
                                            cell,
                                            name,
                                            round,
                                            0,
                                            cell.seed(nightSeed(), round),
                                            canary.bug(),
                                            lengths,
                                            program.get()),
                                    Long.MAX_VALUE);
                }
            }
        }
    }

    /**
     * Runs a test and keeps its results: one, or one for each finding of its search.
     *
     * @param allowedMillis when the budget stops the test
     */
    private List<NightRun> runAndKeep(PlannedTest planned, long allowedMillis)
            throws IOException, InterruptedException {
        starts(planned.words(), planned.lengths().expectedMillis() / 1e3);
        List<NightRun> runs = launch(planned, allowedMillis);
        for (NightRun run : runs) {
            NightRun kept =
                    Retention.afterTest(
                            folder,
                            run.seenBefore(earlier.firstSighting(run), earlier.isStillOpen(run)),
                            results.runs());
            // The observer must learn of a violation even if the disk is full.
            observer.ends(kept);
            results.add(kept);
        }
        return runs;
    }

    private List<NightRun> launch(PlannedTest planned, long allowedMillis)
            throws IOException, InterruptedException {
        var turn =
                new Turn(
                        planned, options, folder, launcher, clockOf(planned.cell()), allowedMillis);
        List<NightRun> runs = new ArrayList<>(turn.run());
        boolean wasOverBudget = turn.wasOverBudget();
        // A resumed night or the next one repeats a test that was cut short.
        boolean wasCut = wasOverBudget || observer.stopRequested();
        List<NightRun> undecided =
                runs.stream()
                        .filter(run ->
                                wasCut && !run.isViolation() && !run.isValid() && !run.isInDoubt())
                        // What it has finished still counts.
                        .filter(run ->
                                !(run.wasCut()
                                        && run.isInconclusive()
                                        && (run.searchedSeeds() > 0 || run.operations() > 0)))
                        .toList();
        runs.removeAll(undecided);
        if (wasOverBudget && runs.isEmpty()) {
            results.stoppedTest = planned.words();
            for (NightRun run : undecided) {
                Retention.discard(folder, Path.of(run.run()));
            }
        }

        return runs;
    }

    private Turn.Clock clockOf(Cell cell) {
        return new Turn.Clock() {
            @Override
            public long testMillisLeft() {
                return planner.endOfTest(cell, leftMillis());
            }

            @Override
            public boolean isBudgetOver() {
                return leftMillis() <= 0;
            }

            @Override
            public boolean stopRequested() {
                return observer.stopRequested();
            }
        };
    }

    private void measureScore() throws IOException, InterruptedException {
        if (options.scoreMillis() <= 0 || observer.stopRequested()) {
            return;
        }
        starts("score of mutants in the simulator", options.scoreMillis() / 1e3);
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
                    ended.objects().stream()
                            .filter(line ->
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
                        "The score of mutants is missing: 'sim score' ended with status "
                                + ended.exitStatus()
                                + ".");
            }
        } catch (IOException e) {
            results.problems.add("The score of mutants is missing: " + e.getMessage());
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
