package raft.harness.search;

import org.jspecify.annotations.Nullable;

import raft.checker.Budget;
import raft.checker.history.HistoryEvent;
import raft.harness.clients.program.ProgramFiles;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.ClusterKind;
import raft.harness.cluster.ScaledClock;
import raft.harness.explain.report.Results;
import raft.harness.explain.report.RunParameters;
import raft.harness.explain.report.SavedRun;
import raft.harness.faults.FaultChoice;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.Needs;
import raft.harness.judge.FindingSignature;
import raft.harness.plan.Load;
import raft.harness.plan.PlanFile;
import raft.harness.plan.Scenario;
import raft.harness.plan.Settings;
import raft.harness.plan.SimOptions;
import raft.harness.plan.Simulation;
import raft.harness.plan.SubjectRunDefaults;
import raft.harness.run.Steering;
import raft.harness.run.TestRun;
import raft.harness.subject.Choice;
import raft.harness.subject.Programs;
import raft.harness.subject.Setup;
import raft.harness.subject.Subject;
import raft.harness.support.files.Secrets;
import raft.harness.support.files.ShellWords;
import raft.harness.virtual.scheduled.Variables;
import raft.harness.virtual.sim.ScenarioFile;
import raft.harness.virtual.sim.Showed;
import raft.harness.virtual.sim.SimulatedCluster;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** One run of a subject, for a test or for a search: starts it, and saves how to repeat it. */
public final class SubjectRun {
    /**
     * How the user has named a program of {@code --bin}.
     *
     * @param words its options in the command that repeats the run
     * @param files the program as it was before the run
     */
    public record ProgramOrigin(List<String> words, ProgramFiles files) {
        /** Returns the origin for a run of a search, or null if the subject is no such program. */
        private static @Nullable ProgramOrigin of(Subject subject, List<String> members) {
            if (!(subject instanceof Programs bin)) {
                return null;
            }
            List<String> words = new ArrayList<>(bin.originWords());
            ShellWords.add(words, "--nodes", members.size());
            return new ProgramOrigin(words, ProgramFiles.of(bin.program()));
        }
    }

    /**
     * What the command knows about all its runs.
     *
     * @param optionsFile see {@link RunParameters.Source#optionsFile}
     * @param fromSearch see {@link RunParameters.Source#fromSearch}
     * @param commit see {@link RunParameters.Source#commit}
     */
    public record Context(
            String labVersion, @Nullable Path optionsFile, boolean fromSearch, String commit) {
        public static final Context NONE = ofCommand("", null, "");

        public static Context ofCommand(
                String labVersion, @Nullable Path optionsFile, String commit) {
            return new Context(labVersion, optionsFile, false, commit);
        }

        public Context inSearch() {
            return new Context(labVersion, optionsFile, true, commit);
        }
    }

    /** How a caller watches and ends a run. Each field is explained in {@link TestRun.Control}. */
    public static final class Supervision {
        public Duration checkTime = Duration.ofSeconds(60);
        public Consumer<String> progress = _ -> {};
        public Consumer<HistoryEvent> events = _ -> {};
        public BooleanSupplier stopRequested = () -> false;

        public @Nullable Steering steering;

        private final Path root;

        /**
         * @param root the folder of all runs
         */
        public Supervision(Path root) {
            this.root = root;
        }

        private TestRun.Control control(Secrets secrets) {
            Budget budget = new Budget(checkTime, Runtime.getRuntime().maxMemory() / 2);
            return new TestRun.Control(
                    root, budget, progress, events, stopRequested, secrets, steering);
        }
    }

    /** Starts the cluster; see {@link Subject#start}. */
    @FunctionalInterface
    public interface Starter {
        Cluster start(Setup usual) throws IOException;
    }

    private final Subject subject;
    private final Settings settings;
    private final SimOptions simulation;
    private final @Nullable ProgramOrigin program;
    private final @Nullable Path replayed;
    private final Context context;
    private final String runId = RunParameters.newRunId();
    private @Nullable Cluster started;

    /**
     * @param replayed the file of the scenario, or null if the seed decides the run
     */
    public SubjectRun(
            Subject subject,
            Settings settings,
            SimOptions simulation,
            @Nullable ProgramOrigin program,
            @Nullable Path replayed,
            Context context) {
        this.subject = subject;
        this.settings = settings;
        this.simulation = simulation;
        this.program = program;
        this.replayed = replayed;
        this.context = context;
    }

    /** Returns a run that a search or a replay has planned, and no command line. */
    public static SubjectRun planned(
            Subject subject,
            Settings settings,
            SimOptions simulation,
            @Nullable Path replayed,
            Context context) {
        return new SubjectRun(
                subject,
                settings,
                simulation,
                ProgramOrigin.of(subject, settings.members()),
                replayed,
                context);
    }

    /**
     * Returns whether the lab carries the nodes' messages itself, so that a scenario describes the
     * run.
     */
    public boolean hasScenario() {
        return subject.mode().runsInMemory() || program != null;
    }

    /**
     * @throws IOException if the run cannot be saved; the message is for the user
     */
    public Results run(SubjectRunDefaults policy, Starter starter, Supervision supervision)
            throws IOException, InterruptedException {
        TestRun.Control control = supervision.control(subject.choice().nodes().newSecrets());
        try {
            Results results =
                    TestRun.run(
                            settings,
                            policy,
                            origin(),
                            (folder, told) ->
                                    start(starter, setup(policy, folder, told, control.secrets())),
                            control);
            if (hasScenario()) {
                keepScenario(results, control.stopRequested().getAsBoolean());
            }
            return results;
        } catch (IOException e) {
            throw new IOException(
                    "the run's folder cannot be written: "
                            + e.getMessage()
                            + "; free some space, or choose another folder with --store",
                    e);
        }
    }

    /**
     * Returns what the finished run has played. A search may have changed its plan and its load.
     */
    public Scenario played(Results results) throws IOException {
        Path folder = Path.of(results.run());
        RunParameters saved = new SavedRun(folder).parameters();
        Load load =
                new Load(
                        saved.workload(),
                        saved.rate(),
                        settings.load().clients(),
                        Duration.ofMillis(saved.operationTimeoutMillis()));
        return settings.scenario(
                        simulation,
                        PlanFile.read(folder.resolve(SavedRun.PLAN), settings.members()))
                .with(load)
                .lasting(saved.timeMillis() * 1_000_000);
    }

    private Setup setup(
            SubjectRunDefaults policy, Path folder, Consumer<String> progress, Secrets secrets) {
        FaultPlan plan = settings.plan();
        FaultChoice choice = settings.faults().choice();
        boolean needsSpare =
                plan == null
                        ? choice.kinds().contains(FaultKind.MEMBERSHIP_GROW)
                        : plan.needsSpare(settings.members());
        return new Setup(
                runId,
                settings.members(),
                needsSpare && subject.canGrow() ? 1 : 0,
                simulation,
                settings.namesSingleFaults(),
                settings.newWorkload().functions(),
                settings.isPaced(policy) ? Needs.of(choice).paced(false) : Needs.of(choice),
                Map.of(),
                folder,
                progress,
                ScaledClock.TRUE,
                Long.MAX_VALUE,
                secrets);
    }

    private Cluster start(Starter starter, Setup setup) throws TestRun.ClusterException {
        try {
            started = starter.start(setup);
            return started;
        } catch (IOException e) {
            throw new TestRun.ClusterException(String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * @param wasStopped whether the run may have ended before its time, which no replay does
     */
    private void keepScenario(Results results, boolean wasStopped) throws IOException {
        Path folder = Path.of(results.run());
        if (program == null && started instanceof SimulatedCluster simulated) {
            CampaignFolder.keep(simulated.coverage(), folder);
        }
        FindingSignature signature =
                results.signatures().isEmpty() ? null : results.signatures().getFirst();

        ScenarioFile.write(
                folder.resolve(ScenarioFile.NAME),
                played(results),
                new Showed(
                                subject.mode().runsInMemory()
                                        ? Simulation.name()
                                        : Showed.REAL_TIME,
                                results.verdict(),
                                signature == null ? "" : signature.rule(),
                                !wasStopped && started instanceof SimulatedCluster simulated
                                        ? Long.toHexString(simulated.digest())
                                        : null,
                                subject.choice().simulatedNodes(),
                                null,
                                signature)
                        .by(program == null ? null : program.files));
    }

    public RunParameters.Origin origin() {
        Choice choice = subject.choice();
        return new RunParameters.Origin(
                runId,
                subject.kind().label(),
                subject.system(),
                choice.image(),
                choice.bin(),
                choice.bug(),
                choice.nodes().logFailures(),
                !choice.nodes().skipsSelfTest(),
                command(),
                List.of(
                        context.labVersion,
                        "java " + Runtime.version(),
                        System.getProperty("os.name") + " " + System.getProperty("os.version")),
                RunParameters.Source.here(
                        subject.arguments(),
                        choice.binArguments(),
                        context.optionsFile,
                        context.fromSearch,
                        subject.mode().usesScheduler() && !subject.needsEngine()
                                ? Variables.lengths()
                                : Map.of(),
                        context.commit));
    }

    private RunParameters.Command command() {
        if (replayed != null) {
            return RunParameters.Command.whole(
                    List.of(ShellWords.LAB, "replay", replayed.toString()));
        }
        Choice choice = subject.choice();
        int nodeCount = settings.members().size();
        List<String> before = new ArrayList<>(List.of(ShellWords.LAB, "test"));
        if (program == null) {
            before.addAll(subject.originWords());
            ShellWords.add(
                    before,
                    "--cluster",
                    !subject.originWords().isEmpty()
                            ? null
                            : subject.needsEngine() ? ClusterKind.DOCKER : subject.kind());
            ShellWords.add(before, "--nodes", subject.nodes().isEmpty() ? nodeCount : null);
        } else {
            before.addAll(program.words);
        }
        if (subject.mode().usesScheduler()) {
            before.add("--virtual-time");
        }

        before.addAll(choice.nodes().words());
        List<String> after = new ArrayList<>(choice.variantWords());
        if (!choice.binArguments().isEmpty()) {
            after.add("--");
            after.addAll(choice.binArguments());
        }
        boolean seedDecides = subject.mode().runsInMemory();
        return new RunParameters.Command(before, seedDecides ? Simulation.name() : null, after);
    }
}
