package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import raft.harness.cluster.ClusterKind;
import raft.harness.cluster.ExecutionMode;
import raft.harness.explain.report.Results;
import raft.harness.explain.report.SavedRun;
import raft.harness.judge.CommandRecord;
import raft.harness.judge.Outcome;
import raft.harness.plan.FailureRate;
import raft.harness.plan.RequestedSettings;
import raft.harness.plan.Scenario;
import raft.harness.plan.Seed;
import raft.harness.plan.Settings;
import raft.harness.real.docker.engine.EngineException;
import raft.harness.search.ReplayMetadataSaver;
import raft.harness.search.SearchListener;
import raft.harness.search.course.Course;
import raft.harness.search.kept.AcceptedFinding;
import raft.harness.search.kept.KeptFindings;
import raft.harness.subject.Choice;
import raft.harness.subject.Programs;
import raft.harness.subject.Subject;
import raft.harness.subject.Subjects;
import raft.harness.workload.Workloads;
import raft.shell.command.ClusterOption;
import raft.shell.command.DurationOption;
import raft.shell.command.HasVerdict;
import raft.shell.command.HelpTopics;
import raft.shell.command.Home;
import raft.shell.command.InSession;
import raft.shell.command.OutputForm;
import raft.shell.command.ProjectFindings;
import raft.shell.command.SeedOption;
import raft.shell.live.Session;
import raft.shell.live.UsageException;
import raft.shell.subject.LabFiles;
import raft.shell.subject.ProjectFile;
import raft.shell.subject.SubjectOptions;
import raft.shell.subject.SystemLoader;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Stream;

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
        implements HasVerdict, Callable<Integer>, InSession, OptionGroups, ProjectFile.User {
    private static final MaelstromOptions.Nodes USUAL_NODES =
            new MaelstromOptions.Nodes(5, List.of());

    @Mixin SubjectOptions.All tested = new SubjectOptions.All();
    @Mixin ProgramTestOptions programs = new ProgramTestOptions();
    @Mixin LoadOptions load = new LoadOptions();

    @Option(
            names = "--against",
            paramLabel = "SYSTEM|IMAGE",
            description =
                    "also test a second store (with --system) or a second image (with --image), and"
                            + " compare")
    @Nullable String against;

    @Option(
            names = {"--nodes", "--size"},
            paramLabel = "N",
            converter = MaelstromOptions.Nodes.Reader.class,
            description =
                    "cluster size, 1 to 9 (default: 5); in raft.options, write --size instead if a"
                            + " search should still choose its own sizes")
    MaelstromOptions.@Nullable Nodes givenNodes;

    @Option(
            names = "--seed",
            paramLabel = "N",
            converter = SeedOption.class,
            description = "seed for workload and faults (default: random)")
    @Nullable Seed seed;

    @Mixin TimeOptions time = new TimeOptions();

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

    private boolean isLastTest;

    private KeptFindings kept = KeptFindings.NONE;
    private final CommandRecord record = new CommandRecord();

    @Override
    public void enter(Session entered) {
        session = entered;
    }

    @Override
    public void tookOptions(String line) {
        fromFile = line;
    }

    @Override
    public CommandRecord record() {
        return record;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!fromFile.isEmpty()) {
            tell(fromFile);
        }
        TestRequest request = request();
        kept = ProjectFindings.read(root());
        if (request.program() != null && programs.checksChapter()) {
            Course.Failure failure = request.program().checkChapter(this::tell);
            if (failure != null) {
                record.add(Outcome.VIOLATION, "");
            }
            if (failure == null || failure.scenario() == null) {
                record.end();
                return record.exitStatus();
            }
            // The run that failed is repeated, with a report.
            tell("");
            request = request.repeating(failure.scenario());
        }
        try (Stopping stop = new Stopping(session, record::exitStatus)) {
            runAll(request, stop);
        }
        return record.exitStatus();
    }

    /** Checks the options, and returns what they ask for. */
    TestRequest request() {
        try {
            Choice choice = tested.choice(programs.maelstrom.arguments);
            Subject subject = inChosenTime(subject(choice));
            ProgramTest program =
                    subject instanceof Programs bin ? new ProgramTest(bin, programs) : null;
            List<String> members = members(subject);
            RequestedSettings requestedSettings = load.asked(programs.maelstrom, members.size());
            if (program != null) {
                requestedSettings = program.interpret(requestedSettings);
            }
            return validate(new TestRequest(subject, program, members, requestedSettings, null));

        } catch (IllegalArgumentException | IOException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    private Subject inChosenTime(Subject subject) throws IOException {
        return time.demandsVirtual() ? subject.inVirtualTime(this::tell) : subject;
    }

    private List<String> members(Subject subject) {
        int count =
                programs.maelstrom.settleNodes(Objects.requireNonNullElse(givenNodes, USUAL_NODES));
        if (!subject.nodes().isEmpty()) {
            require(givenNodes == null, Subjects.FIXED_NODES);

            return subject.nodes();
        }
        requireSize(count);
        return programs.maelstrom.nodes(count);
    }

    private void requireSize(int nodes) {
        require(nodes >= 1 && nodes <= 9, "--nodes must be between 1 and 9, got " + nodes);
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

    private TestRequest validate(TestRequest request) {
        requireSize(request.members().size());
        var _ = Workloads.parse(request.asked().workload());
        Choice choice = request.subject().choice();
        require(
                against == null
                        || (choice.run() == null
                                && (choice.image() != null || choice.system() != null)),
                "--against compares two other stores or two images, so it needs --system or"
                        + " --image");
        require(
                choice.image() != null || !SystemLoader.OURS.equals(against),
                "--against cannot compare a store with the lab's own node; run two tests instead");
        if (against != null) {
            var _ = Subjects.of(choice.against(against), LabFiles.HERE);
        }
        String problem = programs.problem(request.program() != null);
        require(problem.isEmpty(), problem);
        String refusal = request.subject().whyNot(request.asked().workload());
        if (request.program() != null && !refusal.isEmpty()) {
            throw new UsageException(refusal);
        }
        require(refusal.isEmpty(), refusal);
        require(testCount >= 1, "--test-count must be at least 1, got " + testCount);
        require(!checkTime.isZero(), "--check-timeout must be more than 0");
        request.asked().check();
        return request;
    }

    private void require(boolean holds, String words) {
        if (!holds) {
            throw new ParameterException(spec.commandLine(), words);
        }
    }

    /** Runs the tests of {@code --test-count}, until one is not valid. */
    private void runAll(TestRequest request, Stopping stop)
            throws IOException, InterruptedException {
        long firstSeed =
                seed == null ? new SplittableRandom().nextLong(1, 1_000_000_000) : seed.number();

        for (int done = 0; done < testCount; done++) {
            if (testCount > 1) {
                tell((done == 0 ? "" : "\n") + "test " + (done + 1) + " of " + testCount);
            }
            isLastTest = done + 1 == testCount;
            OneTest test = plan(request, firstSeed + done);
            CommandRecord own = record.part();
            Results results =
                    judge(
                            test,
                            own.part(),
                            done == 0 ? FailureRate.UNKNOWN : new FailureRate(1, done + 1),
                            stop);
            if (against != null && !stop.isRequested()) {
                compare(test, results, against, own.part(), stop);
            }
            if (against == null || !stop.isRequested()) {
                own.end();
            }
            if (output == OutputForm.TEXT) {
                SimOutput.pointToRemedies(spec.commandLine().getOut(), own.outcome());
            }
            if (own.outcome() != Outcome.VALID) {
                return;
            }
            if (stop.isRequested() && !isLastTest) {
                tell("raft: interrupted after " + (done + 1) + " of " + testCount + " tests");
                return;
            }
        }
        record.end();
        if (request.asked().faults().planFile() != null) {
            printer().printPassesOfPlan(testCount);
        }
    }

    private Path root() {
        return store == null ? Home.histories(session) : store;
    }

    private boolean keepsSize() {
        return givenNodes != null || programs.maelstrom.nodeCount != null;
    }

    /** Decides all about one test, and prints what is about to happen. */
    OneTest plan(TestRequest given, long nextSeed) throws IOException, InterruptedException {
        Choice choice = given.subject().choice();
        EngineException problem = choice.leavesClusterOpen() ? ClusterOption.engineProblem() : null;
        TestRequest request =
                problem == null
                        ? given
                        : given.with(SubjectOptions.subject(choice.withCluster(ClusterKind.SIM)));
        String reason =
                problem == null ? "" : " (" + ClusterOption.whySimulated(problem, this::tell) + ")";
        Subject subject = request.subject();
        subject.prepare(request.members());
        String cluster = subject.words(request.members()) + reason;
        ProgramTest program = request.program();
        if (program != null) {
            tell(cluster);
        }
        Settings settings = settings(request, nextSeed);
        if (program == null) {
            // The subject's words name the other modes.
            String mode = subject.mode() == ExecutionMode.REAL ? ", in real time" : "";
            tell(cluster + mode + ", " + TestOutput.summary(settings));
        }
        return new OneTest(request, settings);
    }

    private Settings settings(TestRequest request, long nextSeed) {
        Scenario repeated = request.repeated();
        try {
            return Settings.of(
                    request.askedWithPlan(),
                    request.subject().policy(),
                    request.members(),
                    repeated == null ? nextSeed : repeated.options().seed());
        } catch (IOException | IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    /** Repeats a run with another system or image, and prints both results in one table. */
    private void compare(
            OneTest test, Results first, String other, CommandRecord own, Stopping stop)
            throws IOException, InterruptedException {
        Choice choice = test.request.subject().choice();
        TestRequest again =
                test.request
                        .with(inChosenTime(SubjectOptions.subject(choice.against(other))))
                        .withPlanFile(Path.of(first.run()).resolve(SavedRun.PLAN));
        Results second = judge(plan(again, test.settings.seed()), own, FailureRate.UNKNOWN, stop);
        printer()
                .compare(
                        String.valueOf(choice.image() == null ? choice.system() : choice.image()),
                        first,
                        other,
                        second);
    }

    /**
     * Runs a test until it has a verdict, and prints that. Returns the results of its last run.
     *
     * @param rate how often the tests of this command have failed, if this one does
     */
    private Results judge(OneTest test, CommandRecord own, FailureRate rate, Stopping stop)
            throws IOException, InterruptedException {
        // With --chapter, the chapter's check has already failed. This run only shows the failure.
        KeptFindings acceptances =
                programs.checksChapter() || isReplay(test) ? KeptFindings.NONE : kept;
        var runner =
                new TestAttempts.Runner() {
                    @Override
                    public Results run(OneTest one, Consumer<Results> seen)
                            throws IOException, InterruptedException {
                        Results results = runOnce(one, stop);
                        seen.accept(results);
                        ReplayMetadataSaver.keepOfTest(one.request.subject(), results, rate);
                        print(one, results, acceptances);
                        return results;
                    }

                    @Override
                    public void tell(String line) {
                        TestCommand.this.tell(line);
                    }

                    @Override
                    public boolean isStopped() {
                        return stop.isRequested();
                    }
                };
        var attempts = new TestAttempts(runner, acceptances, own);
        Results last = attempts.run(test);
        if (own.outcome() == Outcome.VALID
                && test.request.subject().mode().runsInMemory()
                && seed != null
                && seed.isOfOtherSimulation()) {
            tell(seed.otherRun());
            own.add(Outcome.UNKNOWN, "");
        }
        printer().printVerdict(last, own.outcome(), attempts.accepted());
        return last;
    }

    private Results runOnce(OneTest test, Stopping stop) throws IOException, InterruptedException {
        Path root = root();
        // Only a long storm that the user has not asked for by name leaves room for more clusters.
        // The first violation ends them all, so it must not be an accepted one.
        boolean leavesRoom =
                !time.demandsVirtual()
                        && test.settings.isUnaskedStorm()
                        && test.settings.time().toSeconds() >= 30
                        && kept.acceptances().isEmpty();
        return !leavesRoom || testCount > 1
                ? test.run(root, checkTime, this::tell, stop, () -> false)
                : runBesideOthers(test, root, stop);
    }

    private void print(OneTest test, Results results, KeptFindings acceptances) throws IOException {
        Outcome outcome =
                programs.checksChapter() ? Outcome.VIOLATION : Outcome.of(results.verdict());
        printer().print(test, results, outcome, isLastTest);
        if (outcome == Outcome.VIOLATION) {
            Path run = Path.of(results.run());
            AcceptedFinding accepted = acceptances.covering(run);
            printer()
                    .printCaveats(
                            Stream.of(accepted == null ? kept.remark(run) : accepted.line())
                                    .filter(line -> !line.isEmpty())
                                    .toList());
        }
        printer().printAboutPlan(test.settings.asked().faults(), results);
    }

    /** Whoever plays the plan of a finding asks whether it still shows. */
    private static boolean isReplay(OneTest test) {
        return test.settings.asked().faults().finding() != null;
    }

    private Results runBesideOthers(OneTest first, Path root, Stopping stop)
            throws IOException, InterruptedException {

        SideBySide.Ending ending =
                SideBySide.run(
                        (number, isOver) ->
                                number == 0
                                        ? first.run(root, checkTime, this::tell, stop, isOver)
                                        : first.beside(number, keepsSize())
                                                .run(root, checkTime, _ -> {}, stop, isOver),
                        root,
                        Duration.ofSeconds(3),
                        SearchListener::machineLoad);
        if (ending.otherCount() > 0) {
            tell(
                    "the CPU was idle, so "
                            + (ending.otherCount() + 1)
                            + " clusters with different seeds ran side by side");
        }
        return ending.results();
    }

    private void tell(String line) {
        printer().tell(line);
    }

    private TestOutput printer() {
        return new TestOutput(spec.commandLine(), session, output);
    }

    /** Adds the names of all faults to a command's help. */
    public static void listFaults(CommandLine command) {
        String[] footer = command.getCommandSpec().usageMessage().footer();
        List<String> lines = new ArrayList<>(HelpTopics.faults());
        lines.addAll(List.of(footer));
        command.getCommandSpec().usageMessage().footer(lines.toArray(String[]::new));
    }
}
