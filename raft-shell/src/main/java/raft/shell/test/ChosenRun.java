package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

import raft.harness.plan.NodeImplementation;
import raft.harness.plan.Scenario;
import raft.harness.plan.Seed;
import raft.harness.search.SavedFailure;
import raft.harness.search.replay.OlderSimulationReplay;
import raft.harness.virtual.bin.ProgramRuns;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.ScenarioFile;
import raft.harness.virtual.sim.Showed;
import raft.shell.command.Candidates;
import raft.shell.command.Consent;
import raft.shell.command.Home;
import raft.shell.command.InSession;
import raft.shell.command.SecondsOption;
import raft.shell.live.Session;
import raft.shell.subject.ProgramOptions;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;

/** The run to repeat: a seed with its settings, or a scenario file. */
final class ChosenRun implements InSession {
    @Parameters(
            paramLabel = "SEED|FILE",
            description =
                    "a seed, or a run's scenario.json; for any other file, give the same --bug"
                            + " or --bin as in the original run")
    String what = "";

    @Option(
            names = "--time-limit",
            paramLabel = "DURATION",
            converter = SecondsOption.class,
            defaultValue = "60",
            description = "with a seed: how long clients send requests (default: 60s)")
    int seconds;

    @Option(
            names = "--bug",
            paramLabel = "ID",
            completionCandidates = Candidates.Bugs.class,
            description =
                    "a mutant of the lab's own node: an id such as L1, or a JSON file with your own"
                            + " deliberate bug (docs/simulator.md)")
    @Nullable String bug;

    @Option(
            names = {"-w", "--workload"},
            paramLabel = "WORKLOAD[:K=V]",
            completionCandidates = Candidates.WorkloadNames.class,
            description = "what clients do (default: the seed chooses; with --bin: register)")
    @Nullable String workload;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "with a seed and --bin: cluster size (default: the seed chooses)")
    int nodes;

    @Mixin ProgramOptions programs = new ProgramOptions();

    private @Nullable ProgramRuns runs;
    private @Nullable Session session;

    @Override
    public void enter(Session entered) {
        session = entered;
    }

    /** If the file is in a run's folder, uses that run's nodes, unless the user named others. */
    void useNodesOfItsRun(PrintWriter out, Consent consent) {
        String given = words();
        if (Files.isRegularFile(Path.of(what))) {
            bug = programs.useNodesOf(Path.of(what), bug, consent);
        }
        if (!words().equals(given)) {
            SimOutput.print(out, "using" + words() + ", as the recorded run did");
        }
    }

    /**
     * Returns the run to repeat, and says if a saved scenario stands in for the seed.
     *
     * @param known what the run showed; null to look that up
     */
    SavedFailure original(CommandSpec spec, @Nullable Showed known)
            throws IOException, InterruptedException {
        Seed seed = Seed.parse(what);
        Scenario scenario =
                programs.isGiven() && seed != null
                        ? runs().scenario(
                                        seed.number(),
                                        nodes,
                                        seconds * 1000L,
                                        programs.workload(workload))
                        : scenario(spec, seed);
        if (seed == null) {
            return SavedFailure.ofScenario(Path.of(what));
        }
        SavedFailure original =
                known != null
                        ? SavedFailure.ofSeed(seed, scenario, known)
                        : SavedFailure.findSeed(
                                Home.histories(session),
                                seed,
                                scenario,
                                programs.query(scenario, bug, workload, nodes));
        SimOutput.note(spec.commandLine().getOut(), OlderSimulationReplay.substitution(original));
        return original;
    }

    /** Returns the scenario of a seed for our node; of the file if there is no seed. */
    private Scenario scenario(CommandSpec spec, @Nullable Seed seed) {
        SimArguments.checkWorkload(spec, workload, false);
        if (seed != null) {
            return Scenario.ofSeed(seed.number(), seconds * 1000L, workload);
        }
        if (workload != null) {
            throw new ParameterException(
                    spec.commandLine(),
                    "the file already names its workload; leave --workload out");
        }
        try {
            return ScenarioFile.read(Path.of(what));
        } catch (IOException e) {
            throw new ParameterException(
                    spec.commandLine(),
                    Files.exists(Path.of(what))
                            ? String.valueOf(e.getMessage())
                            : what + " is neither a seed nor a file",
                    e);
        }
    }

    NodeImplementation nodeChoice() {
        return programs.with(bug);
    }

    NodeCode code(CommandSpec spec) throws IOException, InterruptedException {
        return programs.isGiven() ? runs().code() : SimArguments.code(spec, bug);
    }

    private ProgramRuns runs() throws IOException, InterruptedException {
        if (runs == null) {
            runs = programs.runs(bug);
        }
        return runs;
    }

    /** Returns {@code --bug} and {@code --bin}, if given, for a command that repeats the run. */
    String words() {
        return nodeChoice().words();
    }
}
