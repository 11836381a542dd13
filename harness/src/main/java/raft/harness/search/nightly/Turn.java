package raft.harness.search.nightly;

import com.google.common.collect.Comparators;

import org.jspecify.annotations.Nullable;

import raft.harness.judge.Outcome;
import raft.harness.search.SavedFinding;
import raft.harness.support.files.ShellWords;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs the search and then the test of one {@link PlannedTest}, each in its own process. The
 * findings of the search replace the test.
 */
final class Turn {
    /** A test that a long search has shortened still takes this long. */
    private static final long SHORTENED_MILLIS_MIN = 10_000;

    /** What a turn must know about the time of its nightly run. */
    interface Clock {
        /** Returns how long the clients of a test that starts now may send requests. */
        long testMillisLeft();

        boolean isBudgetOver();

        boolean stopRequested();
    }

    private final PlannedTest planned;
    private final NightOptions options;
    private final NightFolder folder;
    private final Night.Launcher launcher;
    private final Clock clock;
    private final Path log;
    private final long begunNanos = System.nanoTime();
    private final long limitMillis;
    private final boolean isLimitedByBudget;

    private String command = "";
    private String problem = "";
    private boolean wasKilled;
    private boolean hadViolation;

    /**
     * @param allowedMillis when the budget stops it
     */
    Turn(
            PlannedTest planned,
            NightOptions options,
            NightFolder folder,
            Night.Launcher launcher,
            Clock clock,
            long allowedMillis) {
        this.planned = planned;
        this.options = options;
        this.folder = folder;
        this.launcher = launcher;
        this.clock = clock;
        this.log = folder.log(planned.name(), planned.round(), planned.repetition());
        long hangsMillis =
                3 * (planned.lengths().testMillis() + planned.lengths().searchMillis())
                        + Night.GRACE_MILLIS;
        this.limitMillis = Math.min(allowedMillis, hangsMillis);
        this.isLimitedByBudget = allowedMillis < hangsMillis;
    }

    /** Returns one record for each finding of the search, or else one for the test. */
    List<NightRun> run() throws IOException, InterruptedException {
        Files.deleteIfExists(log);
        if (planned.lengths().searchMillis() == 0) {
            return List.of(test(FinishedSearch.NONE, planned.lengths().testMillis()));
        }
        FinishedSearch search = search();
        if (search == null) {
            return List.of(failed(FinishedSearch.NONE));
        }
        if (!search.findings().isEmpty()) {
            return findings(search);
        }
        if (search.sample() != null) {
            Retention.discard(folder, search.sample());
        }
        if (wasOverBudget() || clock.stopRequested()) {
            return List.of(planned.withoutTest(search, ending(wallSeconds(), wasOverBudget())));
        }
        NightRun tested = wasKilled ? failed(search) : test(search, fittingTestMillis());
        // The night drops the error of a test that it has stopped, but must keep the doubt of its
        // search.
        boolean hidesDoubt =
                search.verdict() == Outcome.UNKNOWN
                        && tested.outcome() == Outcome.ERROR
                        && (wasKilled || clock.stopRequested());
        return List.of(
                hidesDoubt ? planned.withoutTest(search, ending(wallSeconds(), true)) : tested);
    }

    /** Returns whether the end of the budget has stopped its last process. */
    boolean wasOverBudget() {
        return wasKilled && isLimitedByBudget && clock.isBudgetOver();
    }

    /** Returns null if the search has left no results. */
    private @Nullable FinishedSearch search() throws InterruptedException {
        JsonNode printed = launch("search", planned.searchArguments(options), "search");
        try {
            return printed == null
                    ? null
                    : FinishedSearch.read(Path.of(printed.path("search").asString("")));
        } catch (IOException | JacksonException e) {
            problem = "the folder of the search cannot be read (" + e.getMessage() + ")";
            return null;
        }
    }

    /** The first record has the totals of the search. */
    private List<NightRun> findings(FinishedSearch search) {
        List<NightRun> runs = new ArrayList<>();
        for (SavedFinding finding : search.findings()) {
            runs.add(
                    planned.ofFinding(
                            finding,
                            runs.isEmpty() ? search : FinishedSearch.NONE,
                            ending(runs.isEmpty() ? wallSeconds() : 0, wasOverBudget())));
        }
        return runs;
    }

    /** A search may overrun its budget, for example to confirm a suspicion. */
    private long fittingTestMillis() {
        long usual = planned.lengths().testMillis();
        return planned.cell().isSimulated()
                ? usual
                : Math.min(
                        usual,
                        Math.max(SHORTENED_MILLIS_MIN, clock.testMillisLeft() / 1_000 * 1_000));
    }

    /** A test whose disk is full cannot save its results, so those that it prints count. */
    private NightRun test(FinishedSearch search, long testMillis) throws InterruptedException {
        JsonNode printed = launch("test", planned.testArguments(options, testMillis), "verdict");
        boolean wasShortened = testMillis < planned.lengths().testMillis();
        return printed == null
                ? failed(search)
                : planned.ofTest(
                        printed, search, ending(wallSeconds(), wasOverBudget() || wasShortened));
    }

    /** Returns the last object that the command has printed with this field, or null. */
    private @Nullable JsonNode launch(String name, List<String> arguments, String field)
            throws InterruptedException {
        command = ShellWords.lab(ShellWords.line(arguments));
        List<String> all = new ArrayList<>(arguments);
        all.addAll(List.of("--store", folder.runs().toString(), "--output", "json"));
        try {
            Duration left =
                    Duration.ofMillis(limitMillis).minusNanos(System.nanoTime() - begunNanos);
            Night.Finished ended = launcher.launch(all, log, Comparators.max(Duration.ZERO, left));
            wasKilled = ended.exitStatus() < 0;
            hadViolation =
                    Outcome.ofStatus(ended.exitStatus()) == Outcome.VIOLATION
                            && ended.objects().stream().anyMatch(Turn::isViolation);
            problem =
                    wasKilled
                            ? "the " + name + " exceeded its time limit and was killed"
                            : "the "
                                    + name
                                    + " printed no results and ended with status "
                                    + ended.exitStatus();
            return ended.objects().reversed().stream()
                    .filter(one -> one.has(field))
                    .findFirst()
                    .orElse(null);
        } catch (IOException e) {
            problem = "the " + name + " could not be started: " + e.getMessage();
            return null;
        }
    }

    private static boolean isViolation(JsonNode printed) {
        return printed.path("verdict").asString("").equals(Outcome.VIOLATION.label());
    }

    private NightRun failed(FinishedSearch search) {
        return planned.failed(
                hadViolation, problem + ": " + lastLine(), search, ending(wallSeconds(), false));
    }

    private PlannedTest.Ending ending(double wallSeconds, boolean wasCut) {
        return new PlannedTest.Ending(log, wallSeconds, command, wasCut);
    }

    private double wallSeconds() {
        return (System.nanoTime() - begunNanos) / 1e9;
    }

    private String lastLine() {
        try {
            // Skip the hint about --help: it does not say why the command failed.
            List<String> lines =
                    Files.readAllLines(log, StandardCharsets.ISO_8859_1).stream()
                            .filter(line -> !line.endsWith(" --help' shows all options"))
                            .toList();
            return lines.isEmpty() ? "its log is empty" : lines.getLast();
        } catch (IOException e) {
            return "it left no log";
        }
    }
}
