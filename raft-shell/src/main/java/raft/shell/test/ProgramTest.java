package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import raft.harness.files.ShellWords;
import raft.harness.plan.Chapter;
import raft.harness.plan.Scenario;
import raft.harness.plan.SimOptions;
import raft.harness.program.Abilities;
import raft.harness.program.ProgramFiles;
import raft.harness.report.Results;
import raft.harness.search.Campaign;
import raft.harness.search.ScenarioFile;
import raft.harness.shards.Shard;
import raft.harness.sim.NodeCode;
import raft.harness.sim.program.Course;
import raft.harness.sim.program.ProgramRuns;
import raft.harness.subject.Programs;
import raft.harness.subject.Subject;
import raft.harness.workload.Workloads;
import raft.shell.command.DurationOption;
import raft.shell.live.UsageException;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/** The part of {@code ./raft test} that runs the user's program. */
final class ProgramTest {

    /** Minimum client timeout for a program that runs in real time. */
    private static final Duration TIMEOUT_MIN = Duration.ofSeconds(1);

    /** Length of a trial run that is done twice, to check that a seed repeats the run. */
    private static final long CHECK_MILLIS = 2_000;

    @Mixin MaelstromOptions maelstrom = new MaelstromOptions();

    @Option(
            names = "--replay",
            paramLabel = "FILE",
            description = "with --bin: repeat a run from its scenario.json")
    @Nullable Path replay;

    @Option(
            names = "--chapter",
            paramLabel = "1-7",
            description =
                    "with --bin: check your program against a chapter of the course (docs/course)")
    @Nullable Integer chapter;

    @Option(
            names = "--search",
            paramLabel = "DURATION",
            converter = DurationOption.class,
            description =
                    "with --bin in virtual time: first try short runs of many seeds for this long,"
                            + " and show the first that fails")
    @Nullable Duration search;

    private @Nullable Scenario saved;

    /** Null unless a program is under test. */
    private @Nullable Programs tested;

    private @Nullable ProgramFiles files;

    private long searchedSeeds;

    boolean isGiven() {
        return tested != null;
    }

    void setSubject(Subject subject) {
        tested = subject instanceof Programs programs ? programs : null;
        files = tested == null ? null : ProgramFiles.of(tested.program());
    }

    /** Returns the program as it was before the test; null unless a program is under test. */
    @Nullable ProgramFiles files() {
        return files;
    }

    private Programs programs() {
        return Objects.requireNonNull(tested);
    }

    /** Returns " --bin PROGRAM", or "" if no program is under test. */
    private String bin() {
        return tested == null ? "" : " " + ShellWords.line(tested.originWords());
    }

    /** Returns how many seeds {@link #search} has tried. */
    long searchedSeeds() {
        return searchedSeeds;
    }

    /**
     * Tries short runs with one seed after another, if {@code --search} asks for it. After a
     * failure, {@link #saved} returns that run.
     *
     * @return whether a run has failed
     */
    boolean search(
            long firstSeed,
            int nodes,
            String workload,
            BooleanSupplier stopped,
            Consumer<String> out)
            throws InterruptedException {
        if (search == null) {
            return false;
        }
        if (!programs().isVirtual()) {
            throw new UsageException(
                    programs().program().name()
                            + " runs in real time, so --search cannot try many seeds; use"
                            + " --test-count");
        }
        ProgramRuns runs = programs().runs();
        LongFunction<Scenario> scenarios =
                seed -> runs.scenario(seed, nodes, ProgramRuns.SEARCH_MILLIS, workload);
        TreeSet<Long> failed = new TreeSet<>();
        searchedSeeds =
                Campaign.run(
                                runs.code(),
                                firstSeed,
                                Integer.MAX_VALUE,
                                Shard.ALL,
                                search,
                                Runtime.getRuntime().availableProcessors(),
                                stopped,
                                scenarios,
                                (seed, _) -> !failed.add(seed),
                                _ -> {})
                        .seedCount();
        out.accept(
                "searched "
                        + searchedSeeds
                        + " seeds; "
                        + (failed.isEmpty()
                                ? "none failed"
                                : "seed " + failed.first() + " failed, and runs again"));
        saved = failed.isEmpty() ? null : scenarios.apply(failed.first());
        return saved != null;
    }

    /** Warns if a program in virtual time answers differently in two runs of one seed. */
    void checkRepeats(long seed, int nodes, boolean transactions, Consumer<String> progress) {
        if (tested != null && tested.isVirtual()) {
            ProgramRuns runs = tested.runs();
            String difference =
                    runs.difference(
                            runs.scenario(
                                    seed,
                                    nodes,
                                    CHECK_MILLIS,
                                    transactions ? Workloads.TRANSACTIONS : Scenario.REGISTER));
            if (!difference.isEmpty()) {
                progress.accept("a seed does not repeat the run: " + difference);
            }
        }
    }

    /** Returns what is wrong with the options, or "". */
    String problem() {
        if (search != null
                && (!isGiven() || search.isZero() || replay != null || chapter != null)) {
            return "--search needs --bin and a time above 0, and cannot be used with --replay or"
                    + " --chapter";
        }
        if (!isGiven()) {
            return !maelstrom.arguments.isEmpty()
                    ? "unexpected argument '" + maelstrom.arguments.getFirst() + "'"
                    : maelstrom.isGiven() || replay != null || chapter != null
                            ? "--replay, --chapter and the options of Maelstrom need --bin PROGRAM"
                            : "";
        }
        if (chapter != null && (chapter < 1 || chapter > Chapter.values().length)) {
            return "--chapter must be between 1 and " + Chapter.values().length;
        }
        return maelstrom.problem();
    }

    /** Returns whether to check a chapter of the course. */
    boolean checksChapter() {
        return chapter != null && replay == null;
    }

    /**
     * Checks the chapter and all earlier ones. After a failure, {@link #saved} returns the failed
     * run.
     *
     * @param out receives the lines to print
     * @return the first failure, or null if the program passes
     */
    Course.@Nullable Failure checkChapter(Consumer<String> out)
            throws IOException, InterruptedException {
        Chapter last = Chapter.of(Objects.requireNonNull(chapter));
        programs().prepare(List.of("n1"));
        Abilities abilities = programs().abilities();
        if (!abilities.steps()) {
            throw new IOException(
                    programs().program().name()
                            + " must get its time from the lab if you use --chapter; begin"
                            + " with a starter kit, see docs/course/README.md");
        }
        Course.Failure failure = Course.firstFailure(programs().program(), abilities, last, out);
        if (failure == null) {
            out.accept("PASSED: " + last);
            return null;
        }
        out.accept("");
        out.accept(failure.judgment().words());
        String readAgain = Course.readAgain(failure.judgment().rule());
        if (!readAgain.isEmpty()) {
            out.accept("see the Raft paper, " + readAgain);
        }
        saved = failure.scenario();
        chapter = failure.chapter().number();
        return failure;
    }

    /** Returns the run to repeat, or null. */
    @Nullable Scenario saved() throws IOException {
        if (replay != null && saved == null) {
            saved = ScenarioFile.read(replay);
        }
        return saved;
    }

    /** Returns the program's code for more runs; null unless it runs in virtual time. */
    @Nullable NodeCode code() {
        return isVirtual() ? programs().runs().code() : null;
    }

    /** Returns the names of the nodes. */
    List<String> nodes(int count) {
        return saved == null ? maelstrom.nodes(count) : Scenario.members(saved.options());
    }

    /** Returns the timeout of clients. Call {@link Subject#prepare} first. */
    Duration timeout(@Nullable Duration given) {
        Duration least = isVirtual() ? Duration.ZERO : TIMEOUT_MIN;
        Duration wanted =
                given != null
                        ? given
                        : Collections.max(
                                List.of(
                                        Duration.ofNanos(ProgramRuns.TIMEOUT_NANOS),
                                        maelstrom.timeout()));
        return Collections.max(List.of(least, wanted));
    }

    /** Returns the simulation options of the run, which include those of the network. */
    SimOptions simulated(long seed, int nodes) {
        if (!isGiven()) {
            return SimOptions.defaults(seed, nodes);
        }
        Scenario repeated = saved;
        if (repeated != null) {
            return chapter == null ? repeated.options() : repeated.options().withChapter(chapter);
        }
        SimOptions usual = SimOptions.defaults(seed, nodes).withNames(maelstrom.nodes(nodes));
        return isVirtual() && maelstrom.latencyMillis == 0
                ? usual
                : usual.withNetwork(maelstrom.network());
    }

    /**
     * Returns lines that tell the user how to repeat a failed run and, if possible, shrink it.
     *
     * @param file the run's scenario
     */
    List<String> again(Path file) {
        String scenario = ShellWords.quoted(file.toString());
        String again =
                ShellWords.lab("test")
                        + bin()
                        + " --replay "
                        + scenario
                        + (maelstrom.availability == null
                                ? ""
                                : " --availability " + maelstrom.availability)
                        + arguments();
        return isVirtual() && maelstrom.availability == null
                ? List.of(
                        "Repeat it, even after changing the program: " + again,
                        "Make it smaller: " + ShellWords.lab("sim shrink ") + scenario + bin())
                : List.of("Repeat its faults, even after changing the program: " + again);
    }

    /** Returns advice on how to test more after a valid run, or "". It may have several lines. */
    String searchMore(String workload, int nodes, Results results) {
        if (isGiven() && !isVirtual() && nodes > 1 && !results.faults().isEmpty()) {
            return results.leaders().isEmpty()
                    ? "No leader was known, so faults hit random nodes. To target the leader, let"
                            + " your\n"
                            + "program report its role in a 'step' message (docs/programs.md)."
                    : "One run proves little. Try other seeds: --faults storm --test-count 10\n"
                            + "A search in virtual time finds many more bugs (docs/programs.md).";
        }
        return isVirtual() && maelstrom.arguments.isEmpty()
                ? "One run proves little. Search more: "
                        + ShellWords.lab("sim run")
                        + bin()
                        + (workload.matches(Scenario.REGISTER + "(:repeat=on)?")
                                ? ""
                                : " --workload " + ShellWords.quoted(workload))
                : "";
    }

    /**
     * Returns the options about the program and its nodes, for the command that repeats the run.
     */
    List<String> words(int nodes) {
        List<String> words = new ArrayList<>();
        words.addAll(programs().originWords());
        words.addAll(maelstrom.words(nodes));
        ShellWords.add(words, "--chapter", chapter);
        ShellWords.add(words, "--replay", replay);
        ShellWords.add(words, "--search", search == null || saved == null ? null : "1s");
        return words;
    }

    /** Returns the arguments of the program. They must come last in a command line. */
    String arguments() {
        return maelstrom.arguments.isEmpty() ? "" : " -- " + ShellWords.line(maelstrom.arguments);
    }

    boolean isRealTime() {
        return tested != null && !tested.isVirtual();
    }

    private boolean isVirtual() {
        return tested != null && tested.isVirtual();
    }
}
