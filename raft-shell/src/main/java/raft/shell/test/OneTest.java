package raft.shell.test;

import com.google.common.base.Suppliers;

import org.jspecify.annotations.Nullable;

import raft.checker.Budget;
import raft.checker.history.HistoryEvent;
import raft.checker.history.TxnStep;
import raft.harness.cluster.Cluster;
import raft.harness.faults.FaultChoice;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.Needs;
import raft.harness.files.Secrets;
import raft.harness.files.ShellWords;
import raft.harness.judge.Gate;
import raft.harness.judge.Hard;
import raft.harness.judge.Overheard;
import raft.harness.judge.Rules;
import raft.harness.judge.SelfChecking;
import raft.harness.plan.Haste;
import raft.harness.plan.PlanFile;
import raft.harness.plan.Policy;
import raft.harness.plan.Settings;
import raft.harness.plan.SimOptions;
import raft.harness.plan.Simulation;
import raft.harness.report.Results;
import raft.harness.run.Parameters;
import raft.harness.run.TestRun;
import raft.harness.search.CampaignFolder;
import raft.harness.search.ScenarioFile;
import raft.harness.search.Showed;
import raft.harness.sim.SimulatedCluster;
import raft.harness.storms.Trial;
import raft.harness.storms.Tried;
import raft.harness.subject.Choice;
import raft.harness.subject.Setup;
import raft.harness.subject.Subject;
import raft.shell.command.Home;
import raft.shell.command.OwnPrograms;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** One run of {@code ./raft test}: starts it, and saves how to repeat it. */
final class OneTest {
    /** Asking Git takes too long for each run of a search. */
    private static final Supplier<String> VERSION = Suppliers.memoize(Home::version);

    final TestRequest request;
    final Settings settings;
    private final Subject subject;
    private final @Nullable ProgramTest program;
    private final String runId = Parameters.newRunId();

    /** Whether the lab carries the nodes' messages itself, so that a scenario describes the run. */
    private final boolean hasScenario;

    private @Nullable Cluster started;

    private final Policy policy;
    private final Haste haste;
    private final Secrets secrets;
    private final Consumer<HistoryEvent> events;
    private Tried.Start start = Tried.Start.FAILED;

    OneTest(TestRequest request, Settings settings) {
        this(request, settings, request.subject().policy(), Haste.NONE, _ -> {});
    }

    OneTest(
            TestRequest request,
            Settings settings,
            Policy policy,
            Haste haste,
            Consumer<HistoryEvent> events) {
        this.events = events;
        this.policy = policy;
        this.haste = haste;
        this.request = request;
        this.settings = settings;
        this.subject = request.subject();
        this.secrets = subject.choice().nodes().newSecrets();
        this.program = request.program();
        this.hasScenario = subject.isVirtual() || program != null;
    }

    /**
     * @param root the folder of all runs
     * @param searchGates see {@link TestRun.Control#searchGates}
     * @param isOver whether the run is not needed any more
     * @throws IOException if the run cannot be saved; the message is for the user
     */
    Results run(
            Path root,
            Duration checkTime,
            List<Gate> searchGates,
            Consumer<String> progress,
            Stopping stop,
            BooleanSupplier isOver)
            throws IOException, InterruptedException {
        BooleanSupplier isStopped = () -> stop.isRequested() || isOver.getAsBoolean();
        SimOptions simulation =
                program == null
                        ? SimOptions.defaults(settings.seed(), settings.members().size())
                        : program.simulated(settings, request.repeated());
        Budget budget = new Budget(checkTime, Runtime.getRuntime().maxMemory() / 2);
        try {
            Results results =
                    TestRun.run(
                            settings,
                            policy,
                            origin(),
                            (folder, told) -> start(setup(simulation, folder, told), stop),
                            new TestRun.Control(
                                    root,
                                    budget,
                                    progress,
                                    events,
                                    isStopped,
                                    searchGates,
                                    secrets));
            if (hasScenario) {
                OwnPrograms.ofUser().add(subject.choice().simulatedNodes());
                keepScenario(results, simulation, isStopped.getAsBoolean());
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
     * Returns a test that runs beside this one. Most have three nodes, among which a mistake of one
     * node more often decides.
     *
     * @param number 1 for the first such test
     * @param keepsSize whether the user has chosen the number of nodes
     */
    OneTest beside(int number, boolean keepsSize) {
        List<String> members = settings.members();
        List<String> nodes =
                keepsSize || !subject.takesAnySize() || number % 3 == 0
                        ? members
                        : members.subList(0, 3);
        return new OneTest(request, settings.with(nodes, settings.seed() + number));
    }

    /** Returns the hard situations of the finished run, or null if they were not counted. */
    @Nullable Set<Hard> reached() {
        return started instanceof SelfChecking checked && settings.members().size() > 1
                ? checked.reached()
                : null;
    }

    /** Returns what the finished run means to a search. */
    Tried tried(Trial trial, Results results) {
        Overheard overheard =
                started instanceof Overheard.Source source ? source.overheard() : null;
        return new Tried(
                trial,
                results,
                started != null && started.hearsRaft() ? start.ofRaft() : start,
                overheard == null ? Set.of() : overheard.constellations());
    }

    private Setup setup(SimOptions simulation, Path folder, Consumer<String> progress) {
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
                settings.isPaced(policy)
                        ? Needs.of(choice).paced(haste.speed() > 1)
                        : Needs.of(choice),
                Map.of(),
                folder,
                progress,
                haste,
                secrets);
    }

    private Cluster start(Setup setup, Stopping stop) throws TestRun.ClusterException {
        if (program != null) {
            program.checkRepeats(
                    settings.seed(),
                    setup.members().size(),
                    setup.functions().contains(TxnStep.FUNCTION),
                    setup.progress());
        }
        try (var _ =
                hasScenario || policy.has(Policy.Trait.IS_TRIAL) ? null : stop.starting.enter()) {
            long sinceNanos = System.nanoTime();
            Cluster cluster = subject.start(setup);
            started = cluster;
            if (policy.has(Policy.Trait.IS_TRIAL)) {
                start = Tried.Start.of(cluster, (System.nanoTime() - sinceNanos) / 1_000_000);
            }
            return cluster;
        } catch (IOException e) {
            throw new TestRun.ClusterException(String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * @param wasStopped whether the run may have ended before its time, which no replay does
     */
    private void keepScenario(Results results, SimOptions simulation, boolean wasStopped)
            throws IOException {
        Path folder = Path.of(results.run());
        if (program == null && started instanceof SimulatedCluster simulated) {
            CampaignFolder.keep(simulated.coverage(), folder);
        }
        String rule =
                !results.brokenRules().isEmpty()
                        ? results.brokenRules().getFirst().rule()
                        : results.explanation() == null
                                ? ""
                                : (results.anomaly() == null
                                                ? Rules.LINEARIZABILITY
                                                : Rules.ISOLATION)
                                        .name();
        ScenarioFile.write(
                folder.resolve(ScenarioFile.NAME),
                settings.scenario(
                        simulation, PlanFile.read(folder.resolve("plan.json"), settings.members())),
                new Showed(
                                subject.isVirtual() ? Simulation.name() : Showed.REAL_TIME,
                                results.verdict(),
                                rule,
                                !wasStopped && started instanceof SimulatedCluster simulated
                                        ? Long.toHexString(simulated.digest())
                                        : null,
                                subject.choice().simulatedNodes(),
                                null)
                        .by(program == null ? null : program.files));
    }

    Parameters.Origin origin() {
        Choice choice = subject.choice();
        return new Parameters.Origin(
                runId,
                subject.kind(),
                subject.system(),
                choice.image(),
                choice.bin(),
                choice.bug(),
                choice.nodes().logFailures(),
                !choice.nodes().skipsSelfTest(),
                command(),
                List.of(
                        VERSION.get(),
                        "java " + Runtime.version(),
                        System.getProperty("os.name") + " " + System.getProperty("os.version")),
                Parameters.Source.here(subject.arguments()));
    }

    private Parameters.Command command() {
        Choice choice = subject.choice();
        int nodeCount = settings.members().size();
        List<String> before = new ArrayList<>(List.of(ShellWords.LAB, "test"));
        if (program == null) {
            before.addAll(subject.originWords());
            ShellWords.add(
                    before, "--cluster", subject.originWords().isEmpty() ? subject.kind() : null);
            ShellWords.add(before, "--nodes", subject.nodes().isEmpty() ? nodeCount : null);
        } else {
            before.addAll(program.words(nodeCount, request.repeated()));
        }
        before.addAll(choice.nodes().words());
        List<String> after = new ArrayList<>(choice.variantWords());
        if (!choice.binArguments().isEmpty()) {
            after.add("--");
            after.addAll(choice.binArguments());
        }
        boolean seedDecides = subject.isVirtual() && (program == null || !program.replays());
        return new Parameters.Command(before, seedDecides ? Simulation.name() : null, after);
    }
}
