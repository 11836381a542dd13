package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import raft.harness.docker.engine.EngineException;
import raft.harness.faults.FaultChoice;
import raft.harness.files.ShellWords;
import raft.harness.judge.Hard;
import raft.harness.plan.Scenario;
import raft.harness.plan.Seed;
import raft.harness.report.Comparison;
import raft.harness.report.Results;
import raft.harness.report.ShortPath;
import raft.harness.report.Summary;
import raft.harness.search.ScenarioFile;
import raft.harness.sim.program.Course;
import raft.harness.subject.Choice;
import raft.harness.subject.Subject;
import raft.harness.subject.Subjects;
import raft.harness.workload.Workloads;
import raft.shell.command.ClusterKind;
import raft.shell.command.DurationOption;
import raft.shell.command.ExitStatus;
import raft.shell.command.HelpText;
import raft.shell.command.HelpTopics;
import raft.shell.command.Home;
import raft.shell.command.InSession;
import raft.shell.command.OutputForm;
import raft.shell.command.SeedOption;
import raft.shell.live.Session;
import raft.shell.live.UsageException;
import raft.shell.subject.LabFiles;
import raft.shell.subject.ProjectFile;
import raft.shell.subject.SubjectOptions;
import raft.shell.subject.SystemLoader;
import raft.shell.view.TextLines;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;

/** {@code ./raft test}: one run, from parameters to verdict. */
@Command(
        name = "test",
        preprocessor = ProjectFile.class,
        mixinStandardHelpOptions = true,
        header = "Run one test: clients, faults, verdict",
        description =
                "Run clients against a cluster, inject faults, then check the recorded history.",
        footer = {
            "Examples:",
            "  ./raft test                              5 nodes, one minute, default faults",
            "  ./raft test --bug L1                     finds a stale read: exit status 1",
            "  ./raft test --bin ./my-node --faults partition",
            "  ./raft test --run './my-node {index}' --port '800{index}' --client client.py",
            "  ./raft test --system etcd --nodes 3",
            "  ./raft test --compose docker-compose.yml --client ./client.py",
            "'raft help workloads' and 'raft help faults' list the choices."
        })
public final class TestCommand
        implements Callable<Integer>, InSession, HelpText.Grouped, ProjectFile.User {
    @Mixin SubjectOptions.All tested = new SubjectOptions.All();
    @Mixin ProgramTest programs = new ProgramTest();
    @Mixin LoadOptions load = new LoadOptions();

    @Option(
            names = "--against",
            paramLabel = "SYSTEM|IMAGE",
            description =
                    "also test a second store (with --system) or a second image (with --image), and"
                            + " compare")
    @Nullable String against;

    @Option(
            names = "--nodes",
            defaultValue = "5",
            paramLabel = "N",
            converter = MaelstromOptions.Nodes.Reader.class,
            description = "cluster size, 1 to 9 (default: 5)")
    MaelstromOptions.Nodes givenNodes = new MaelstromOptions.Nodes(5, List.of());

    @Option(
            names = "--seed",
            paramLabel = "N",
            converter = SeedOption.class,
            description = "seed for workload and faults (default: random)")
    @Nullable Seed seed;

    @Option(
            names = "--test-count",
            defaultValue = "1",
            paramLabel = "N",
            description =
                    "run up to N tests with consecutive seeds, until one is not valid (default: 1)")
    int testCount = 1;

    @Option(
            names = "--check-timeout",
            defaultValue = "60s",
            paramLabel = "DURATION",
            converter = DurationOption.class,
            description = "time limit for checking the history (default: 60s)")
    Duration checkTime = Duration.ofSeconds(60);

    @Option(
            names = "--store",
            paramLabel = "DIR",
            description = "where to save the run (default: histories)")
    @Nullable Path store;

    @Option(
            names = {"-o", "--output"},
            defaultValue = "text",
            paramLabel = "text|json",
            description = "format of the result (default: text)")
    OutputForm output = OutputForm.TEXT;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    private @Nullable Session session;
    private String fromFile = "";
    private int nodes;
    private boolean isLastTest;
    private volatile int status = ExitStatus.FAILURE;

    @Override
    public void enter(Session entered) {
        session = entered;
    }

    @Override
    public void tookOptions(String line) {
        fromFile = line;
    }

    @Override
    public Integer call() throws InterruptedException {
        if (!fromFile.isEmpty()) {
            tell(fromFile);
        }
        try {
            Subject subject = settle();
            Integer chapterStatus = programs.checksChapter() ? checkChapter() : null;
            if (chapterStatus != null) {
                return chapterStatus;
            }
            try (Stopping stop = new Stopping(session, () -> status)) {
                runAll(subject, stop);
            }
        } catch (IOException e) {
            spec.commandLine().getErr().println("raft: " + e.getMessage());
            status = ExitStatus.FAILURE;
        }
        return status;
    }

    /** Checks the options, fills in defaults, and returns what is under test. */
    Subject settle() {
        try {
            Subject subject = subject(tested.choice(programs.maelstrom.arguments));
            programs.setSubject(subject);
            nodes = programs.maelstrom.settleNodes(givenNodes);
            if (!subject.nodes().isEmpty()) {
                require(
                        !spec.commandLine().getParseResult().hasMatchedOption("--nodes"),
                        Subjects.FIXED_NODES);
                nodes = subject.nodes().size();
            }
            load.settle(programs, nodes);
            if (programs.isGiven()) {
                repeatScenario();
            }
            load.choose(subject.policy(), programs);
            validate(subject);
            return subject;
        } catch (IllegalArgumentException | IOException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    /** The help cannot help with a program that does not exist. */
    private static Subject subject(Choice choice) {
        try {
            return Subjects.of(choice, LabFiles.HERE);
        } catch (IllegalArgumentException e) {
            throw choice.bin() != null && e.getCause() instanceof IOException
                    ? new UsageException(String.valueOf(e.getMessage()))
                    : e;
        }
    }

    private void validate(Subject subject) {
        require(nodes >= 1 && nodes <= 9, "--nodes must be between 1 and 9, got " + nodes);
        var _ = Workloads.parse(load.workload);
        Choice choice = subject.choice();
        require(
                against == null
                        || (choice.run() == null
                                && (choice.image() != null || choice.system() != null)),
                "--against compares two other stores or two images, so it needs --system or"
                        + " --image");
        require(
                choice.image() != null || !SystemLoader.OURS.equals(against),
                "--against cannot compare a store with our own node; run two tests instead");
        if (against != null) {
            var _ = Subjects.of(choice.against(against), LabFiles.HERE);
        }
        require(programs.problem().isEmpty(), programs.problem());
        String refusal = subject.whyNot(load.workload);
        if (programs.isGiven() && !refusal.isEmpty()) {
            throw new UsageException(refusal);
        }
        require(refusal.isEmpty(), refusal);
        require(testCount >= 1, "--test-count must be at least 1, got " + testCount);
        require(!checkTime.isZero(), "--check-timeout must be more than 0");
        load.validate();
    }

    private void require(boolean holds, String words) {
        if (!holds) {
            throw new ParameterException(spec.commandLine(), words);
        }
    }

    /** If this command repeats a scenario, copies the parameters from it. */
    private void repeatScenario() throws IOException {
        Scenario saved = programs.saved();
        if (saved != null) {
            nodes = saved.options().nodeCount();
            seed =
                    seed == null
                            ? Seed.here(saved.options().seed())
                            : new Seed(saved.options().seed(), seed.simulation());
            load.repeat(saved);
        }
    }

    /**
     * Checks a chapter of the course. After a failure, prepares this command to repeat the run that
     * failed, with a report.
     *
     * @return the exit status, or null if there is a run to repeat
     */
    private @Nullable Integer checkChapter() throws IOException, InterruptedException {
        Course.Failure failure = programs.checkChapter(this::tell);
        if (failure == null || failure.scenario() == null) {
            return failure == null ? ExitStatus.VALID : ExitStatus.VIOLATION;
        }
        tell("");
        repeatScenario();
        return null;
    }

    /** Runs the tests of {@code --test-count}, until one is not valid. */
    private void runAll(Subject asked, Stopping stop) throws IOException, InterruptedException {
        long firstSeed =
                seed == null ? new SplittableRandom().nextLong(1, 1_000_000_000) : seed.number();
        for (int done = 0; done < testCount; done++) {
            if (testCount > 1) {
                tell((done == 0 ? "" : "\n") + "test " + (done + 1) + " of " + testCount);
            }
            isLastTest = done + 1 == testCount;
            status = ExitStatus.FAILURE;
            long chosenSeed = firstSeed + done;
            OneTest test = plan(asked, chosenSeed, stop::isRequested);
            Results results = run(test, stop);
            if (against != null && !stop.isRequested()) {
                compare(test.subject.choice(), results, against, chosenSeed, stop);
            }
            if (status != ExitStatus.VALID) {
                return;
            }
            if (stop.isRequested() && !isLastTest) {
                throw new IOException(
                        "interrupted after " + (done + 1) + " of " + testCount + " tests");
            }
        }
    }

    /** Decides all about one test. */
    OneTest plan(Subject asked, long chosenSeed, BooleanSupplier stopped)
            throws IOException, InterruptedException {
        Subject subject = begin(asked, chosenSeed);
        if (programs.search(chosenSeed, nodes, load.workload, stopped, this::tell)) {
            repeatScenario();
            load.choose(subject.policy(), programs);
        }
        Scenario saved = programs.saved();
        return new OneTest(
                subject,
                members(subject),
                load,
                programs,
                saved == null ? chosenSeed : saved.options().seed());
    }

    private List<String> members(Subject subject) {
        return subject.nodes().isEmpty() ? programs.nodes(nodes) : subject.nodes();
    }

    /** Decides where the nodes run, and prints what is about to happen. */
    private Subject begin(Subject asked, long chosenSeed) throws IOException, InterruptedException {
        EngineException problem =
                asked.choice().leavesClusterOpen() ? ClusterKind.engineProblem() : null;
        Subject subject =
                problem == null
                        ? asked
                        : SubjectOptions.subject(
                                asked.choice().withCluster(ClusterKind.SIM.toString()));
        String reason =
                problem == null ? "" : " (" + ClusterKind.whySimulated(problem, this::tell) + ")";
        subject.prepare(members(subject));
        load.choose(subject.policy(), programs);
        tell(
                subject.words(members(subject))
                        + reason
                        + (programs.isGiven()
                                ? ""
                                : ", workload "
                                        + load.workload
                                        + ", faults "
                                        + (load.plan == null
                                                ? load.faults.replace(FaultChoice.OPTIONAL, "")
                                                : "from " + load.plan)
                                        + ", seed "
                                        + chosenSeed));
        return subject;
    }

    /** Repeats a run with another system or image, and prints both results in one table. */
    private void compare(Choice choice, Results first, String other, long chosenSeed, Stopping stop)
            throws IOException, InterruptedException {
        Path givenPlan = load.plan;
        load.plan = Path.of(first.run()).resolve("plan.json");
        Results second =
                run(
                        plan(
                                SubjectOptions.subject(choice.against(other)),
                                chosenSeed,
                                stop::isRequested),
                        stop);
        load.plan = givenPlan;
        status = ExitStatus.of(Comparison.worse(first, second).verdict());
        if (output == OutputForm.TEXT) {
            PrintWriter out = spec.commandLine().getOut();
            out.println();
            Comparison.lines(
                            String.valueOf(
                                    choice.image() == null ? choice.system() : choice.image()),
                            first,
                            other,
                            second)
                    .forEach(out::println);
            out.flush();
        }
    }

    /** Runs the test once. Prints and returns its results. */
    private Results run(OneTest test, Stopping stop) throws IOException, InterruptedException {
        Subject subject = test.subject;
        long chosenSeed = test.seed;
        Path root = store == null ? Home.histories(session) : store;
        Results results =
                !load.leavesRoomBeside() || testCount > 1
                        ? test.run(root, checkTime, this::tell, stop, () -> false)
                        : runBesideOthers(test, root, stop);
        // With --chapter, the chapter's check has already failed. This run only shows the failure.
        status = programs.checksChapter() ? ExitStatus.VIOLATION : ExitStatus.of(results.verdict());
        print(results, test.reached());
        if (status == ExitStatus.VALID && subject.isVirtual()) {
            RepeatedRun.Finding finding =
                    programs.replay != null
                            ? RepeatedRun.ofScenario(programs.replay, subject, programs)
                            : seed != null && seed.number() == chosenSeed
                                    ? RepeatedRun.ofSeed(
                                            seed,
                                            Path.of(results.run()),
                                            subject,
                                            programs,
                                            load.looksPrinted())
                                    : RepeatedRun.Finding.NONE;
            if (!finding.note().isEmpty()) {
                tell(finding.note());
            }
            status = finding.doubtful() ? ExitStatus.UNKNOWN : status;
        }
        return results;
    }

    private Results runBesideOthers(OneTest first, Path root, Stopping stop)
            throws IOException, InterruptedException {
        boolean keepsSize =
                spec.commandLine().getParseResult().hasMatchedOption("--nodes")
                        || programs.maelstrom.nodeCount != null;
        SideBySide.Ending ending =
                SideBySide.run(
                        (number, isOver) ->
                                number == 0
                                        ? first.run(root, checkTime, this::tell, stop, isOver)
                                        : first.beside(number, keepsSize)
                                                .run(root, checkTime, _ -> {}, stop, isOver),
                        root,
                        Duration.ofSeconds(3),
                        SideBySide::machineLoad);
        if (ending.otherCount() > 0) {
            tell(
                    "the processor was idle, so "
                            + (ending.otherCount() + 1)
                            + " clusters with different seeds ran side by side");
        }
        return ending.results();
    }

    private void print(Results results, @Nullable Set<Hard> reached) {
        PrintWriter out = spec.commandLine().getOut();
        if (output == OutputForm.JSON) {
            ObjectNode json = JsonMapper.shared().valueToTree(results);
            out.println(
                    programs.searchedSeeds() == 0
                            ? json
                            : json.put("searchedSeeds", programs.searchedSeeds()));
        } else {
            Summary.lines(results).forEach(line -> say(out, line));
            Path run = Path.of(results.run());
            if (status == ExitStatus.VIOLATION) {
                if (programs.isGiven()) {
                    programs.again(run.resolve(ScenarioFile.NAME)).forEach(out::println);
                }
                out.println("To explain: " + ShellWords.lab("why ") + ShortPath.argument(run));
            }
            if (status == ExitStatus.VALID && reached != null && !results.faults().isEmpty()) {
                Hard.lines(reached).forEach(line -> say(out, line));
            }
            String more =
                    status == ExitStatus.VALID && isLastTest
                            ? programs.searchMore(load.workload, nodes, results)
                            : "";
            if (!more.isEmpty()) {
                out.println(more);
            }
        }
        out.flush();
    }

    private void tell(String line) {
        say(spec.commandLine().getErr(), line);
    }

    /** Adds the names of all faults to a command's help. */
    public static void listFaults(CommandLine command) {
        String[] footer = command.getCommandSpec().usageMessage().footer();
        List<String> lines = new ArrayList<>(HelpTopics.faults());
        lines.addAll(List.of(footer));
        command.getCommandSpec().usageMessage().footer(lines.toArray(String[]::new));
    }

    /**
     * Prints a line. On a terminal, a long line is broken between words. A line with a path stays
     * whole, so that the user can copy it.
     */
    private void say(PrintWriter to, String line) {
        boolean terminal = Integer.getInteger("raft.terminal.columns") != null;
        if (session == null || !terminal || line.contains("/")) {
            to.println(line);
        } else {
            String indent = line.substring(0, line.length() - line.stripLeading().length());
            TextLines.wrap(indent, line, session.columns()).forEach(to::println);
        }
        to.flush();
    }

    @Override
    public Map<String, List<String>> groups() {
        Map<String, List<String>> groups = new LinkedHashMap<>();
        groups.put(
                "What to test (default: our own node)",
                List.of(
                        "--bin",
                        "--run",
                        "--workdir",
                        "--image",
                        "--system",
                        "--against",
                        "--bug",
                        "--nodes",
                        "--cluster",
                        "--tls",
                        "--disk-size"));
        groups.put("Services of a Compose file", SubjectOptions.COMPOSE);
        groups.put("Clients for --run and --compose (docs/clients.md)", SubjectOptions.CLIENT);
        groups.put("Nodes in containers, or of --run", SubjectOptions.CONTAINERS);
        groups.put(
                "Load and faults",
                List.of(
                        "--workload",
                        "--faults",
                        "--fault-length",
                        "--plan",
                        "--replay",
                        "--chapter",
                        "--time-limit",
                        "--rate",
                        "--concurrency",
                        "--timeout",
                        "--seed",
                        "--test-count",
                        "--search"));
        groups.put("Result", List.of("--check-timeout", "--store", "--output"));
        return groups;
    }
}
