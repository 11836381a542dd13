package raft.shell.test;

import org.jspecify.annotations.Nullable;

import raft.checker.Budget;
import raft.checker.history.TxnStep;
import raft.harness.cluster.Cluster;
import raft.harness.faults.FaultChoice;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.Needs;
import raft.harness.faults.Storm;
import raft.harness.files.ShellWords;
import raft.harness.judge.Hard;
import raft.harness.judge.Rules;
import raft.harness.judge.SelfChecking;
import raft.harness.plan.Pace;
import raft.harness.plan.PlanFile;
import raft.harness.plan.Policy;
import raft.harness.plan.Seed;
import raft.harness.plan.SimOptions;
import raft.harness.plan.Simulation;
import raft.harness.report.Results;
import raft.harness.run.Parameters;
import raft.harness.run.TestRun;
import raft.harness.search.CampaignFolder;
import raft.harness.search.ScenarioFile;
import raft.harness.search.Showed;
import raft.harness.sim.SimulatedCluster;
import raft.harness.subject.Choice;
import raft.harness.subject.Setup;
import raft.harness.subject.Subject;
import raft.harness.workload.Workload;
import raft.shell.command.Home;
import raft.shell.command.OwnPrograms;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * One run of {@code ./raft test}: puts its parameters together, starts it, and saves how to repeat
 * it.
 */
final class OneTest {
    final Subject subject;
    private final List<String> members;
    private final LoadOptions load;
    private final ProgramTest programs;
    final long seed;
    private final String runId = Parameters.newRunId();

    /** Whether the lab carries the nodes' messages itself, so that a scenario describes the run. */
    private final boolean hasScenario;

    private @Nullable Cluster started;

    OneTest(
            Subject subject,
            List<String> members,
            LoadOptions load,
            ProgramTest programs,
            long seed) {
        this.subject = subject;
        this.members = members;
        this.load = load;
        this.programs = programs;
        this.seed = seed;
        this.hasScenario = subject.isVirtual() || programs.isGiven();
    }

    /**
     * @param root the folder of all runs
     * @param isOver whether the run is not needed any more
     * @throws IOException if the run cannot be saved; the message is for the user
     */
    Results run(
            Path root,
            Duration checkTime,
            Consumer<String> progress,
            Stopping stop,
            BooleanSupplier isOver)
            throws IOException, InterruptedException {
        FaultPlan saved = load.savedPlan(members, programs.isGiven() || !subject.isVirtual());
        FaultChoice choice =
                saved == null ? FaultChoice.parse(load.faults) : FaultChoice.ofPlan(saved);
        boolean grows =
                subject.canGrow()
                        && (saved == null
                                ? choice.kinds().contains(FaultKind.MEMBERSHIP_GROW)
                                : saved.needsSpare(members));
        Workload workload = load.makeWorkload(seed);
        SimOptions simulation = programs.simulated(seed, members.size());
        TestRun.ClusterStarter starter =
                (folder, told) ->
                        start(
                                new Setup(
                                        runId,
                                        members,
                                        grows ? 1 : 0,
                                        simulation,
                                        load.givenFaults != null
                                                && !load.faults.equals(Storm.LABEL),
                                        workload.functions(),
                                        Needs.of(choice),
                                        Map.of(),
                                        folder,
                                        told),
                                stop);
        try {
            Results results =
                    TestRun.run(
                            parameters(),
                            subject.policy().with(Policy.Trait.HAS_NAMED_RATE, load.namesRate()),
                            workload,
                            choice,
                            saved,
                            root,
                            starter,
                            pace -> tune(pace, choice, progress),
                            new Budget(checkTime, Runtime.getRuntime().maxMemory() / 2),
                            progress,
                            () -> stop.isRequested() || isOver.getAsBoolean());
            if (hasScenario) {
                OwnPrograms.ofUser().add(subject.choice().simulatedNodes());
                keepScenario(results, simulation, stop.isRequested() || isOver.getAsBoolean());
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
        List<String> nodes = keepsSize || number % 3 == 0 ? members : members.subList(0, 3);
        return new OneTest(subject, nodes, load, programs, seed + number);
    }

    /** Returns the hard situations of the finished run, or null if they were not counted. */
    @Nullable Set<Hard> reached() {
        return started instanceof SelfChecking checked && members.size() > 1
                ? checked.reached()
                : null;
    }

    private TestRun.@Nullable Tuned tune(Pace pace, FaultChoice choice, Consumer<String> progress) {
        List<String> chosen =
                pace.isSlow() ? load.adapt(pace, choice.requests().size()) : List.of();
        if (chosen.isEmpty()) {
            return null;
        }
        progress.accept(
                String.format(
                        Locale.ROOT,
                        "the first election took %.1f s and a write takes %.2f s, so the run uses"
                                + " %s",
                        pace.electionMillis() / 1e3,
                        pace.writeMillis() / 1e3,
                        ShellWords.line(chosen)));
        return new TestRun.Tuned(parameters(), load.makeWorkload(seed));
    }

    private Cluster start(Setup setup, Stopping stop) throws TestRun.ClusterException {
        programs.checkRepeats(
                seed,
                members.size(),
                setup.functions().contains(TxnStep.FUNCTION),
                setup.progress());
        try (var _ = hasScenario ? null : stop.starting.enter()) {
            Cluster cluster = subject.start(setup);
            started = cluster;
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
        if (!programs.isGiven() && started instanceof SimulatedCluster simulated) {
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
                load.scenario(simulation, PlanFile.read(folder.resolve("plan.json"), members)),
                new Showed(
                                subject.isVirtual() ? Simulation.name() : Showed.REAL_TIME,
                                results.verdict(),
                                rule,
                                !wasStopped && started instanceof SimulatedCluster simulated
                                        ? Long.toHexString(simulated.digest())
                                        : null,
                                subject.choice().simulatedNodes(),
                                null)
                        .by(programs.files()));
    }

    Parameters parameters() {
        Choice choice = subject.choice();
        return new Parameters(
                runId,
                subject.kind(),
                subject.system(),
                choice.image(),
                choice.bin(),
                choice.bug(),
                members.size(),
                load.workload,
                FaultChoice.parse(load.faults).labels(),
                choice.nodes().logFailures(),
                !choice.nodes().skipsSelfTest(),
                load.plan == null ? null : load.plan.toString(),
                load.time.toMillis(),
                load.rate,
                load.concurrency,
                load.timeout.toMillis(),
                seed,
                repeat(),
                List.of(
                        Home.version(),
                        "java " + Runtime.version(),
                        System.getProperty("os.name") + " " + System.getProperty("os.version")),
                load.faultLength == null
                        ? programs.maelstrom.intervalMillis()
                        : Long.valueOf(load.faultLength.toMillis()),
                programs.maelstrom.availability,
                Parameters.Source.here(subject.arguments()));
    }

    private String repeat() {
        List<String> words = new ArrayList<>(List.of(ShellWords.LAB, "test"));
        if (programs.isGiven()) {
            words.addAll(programs.words(members.size()));
        } else {
            words.addAll(subject.originWords());
            ShellWords.add(
                    words, "--cluster", subject.originWords().isEmpty() ? subject.kind() : null);
            ShellWords.add(words, "--nodes", subject.nodes().isEmpty() ? members.size() : null);
        }
        words.addAll(subject.choice().nodes().words());
        words.addAll(
                load.words(
                        subject.isVirtual() && programs.replay == null
                                ? Seed.here(seed)
                                : new Seed(seed, null)));
        words.addAll(subject.choice().variantWords());
        return ShellWords.line(words) + programs.arguments();
    }
}
