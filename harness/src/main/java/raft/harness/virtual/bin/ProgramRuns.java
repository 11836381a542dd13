package raft.harness.virtual.bin;

import com.google.common.collect.Sets;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.Abilities;
import raft.harness.clients.program.NodeProcess;
import raft.harness.clients.program.ProcessGuard;
import raft.harness.clients.program.Program;
import raft.harness.clients.program.ProgramFiles;
import raft.harness.cluster.Transition;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Trigger;
import raft.harness.judge.Judgment;
import raft.harness.judge.Rules;
import raft.harness.plan.Chapter;
import raft.harness.plan.Keyed;
import raft.harness.plan.Keyed.Purpose;
import raft.harness.plan.Scenario;
import raft.harness.plan.ScenarioGenerator;
import raft.harness.plan.SimOptions;
import raft.harness.run.TransitionFile;
import raft.harness.support.files.FileTools;
import raft.harness.support.files.OutputFile;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.SimRun;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;

/** Runs a program many times in virtual time. Each run can be repeated from its scenario. */
public final class ProgramRuns {

    /** The length of a run in a search. Many short runs find more than a few long ones. */
    public static final int SEARCH_MILLIS = 5_000;

    private static final int CONCURRENCY = 6;

    private final Program program;
    private final ProgramFiles files;
    private final Abilities abilities;
    private final ProcessPool pool;

    /**
     * @param abilities what the program supports; {@link Abilities#steps} must be true
     */
    public ProgramRuns(Program program, Abilities abilities) {
        if (!abilities.steps()) {
            throw new IllegalArgumentException(
                    "the program does not support the extension 'steps'");
        }
        this.program = program;
        this.files = ProgramFiles.of(program);
        this.abilities = abilities;
        this.pool = new ProcessPool(program, abilities.disk());
    }

    public Abilities abilities() {
        return abilities;
    }

    /** Wraps the program so that the simulator can run it as the cluster's nodes. */
    public NodeCode code() {
        return code(this::steps);
    }

    /**
     * Like {@link #code}, but for time travel. As long as a node gets the same input as in the
     * previous run, its answers are replayed from {@link StepMemory}.
     */
    public NodeCode travelCode() {
        StepMemory memory = new StepMemory();
        return code((node, _) -> memory.node(node.name(), () -> apart(node)));
    }

    /**
     * Runs a node's program in a folder of its own, because going back in time deletes the
     * cluster's folder while the program may still be running. Each answer includes what the
     * program printed on standard error, so that {@link StepMemory} remembers that text too.
     */
    private StepNode apart(ProgramNode node) {
        Path folder = temporaryFolder();
        return new LiveSteps(program, node.name(), folder, abilities.disk(), false) {
            private final OutputFile log = OutputFile.of(NodeProcess.log(folder, node.name()));
            private long readBytes;

            @Override
            public Answer step(String line) {
                Answer answer = super.step(line);
                long size = log.size();
                String stderr = size > readBytes ? log.excerpt(readBytes) : "";
                readBytes = size;
                return new Answer(answer.messages(), answer.problem(), stderr);
            }

            @Override
            public void close() {
                super.close();
                delete(folder);
            }
        };
    }

    private static Path temporaryFolder() {
        try {
            return ProcessGuard.LAB.temporaryFolder();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create a temporary folder", e);
        }
    }

    private StepNode steps(ProgramNode node, Path folder) {
        try {
            return abilities.reuse()
                    ? pool.take(node.name())
                    : new LiveSteps(program, node.name(), folder, abilities.disk(), false);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create a temporary folder", e);
        }
    }

    /**
     * @param steps creates the object that runs a node's program, given the cluster's folder
     */
    private NodeCode code(BiFunction<ProgramNode, Path, StepNode> steps) {
        return NodeCode.of(
                files,
                options -> {
                    Path folder = temporaryFolder();
                    try {
                        return new StepCluster(
                                settings(options, folder, false),
                                node -> steps.apply(node, folder),
                                _ -> {}) {
                            @Override
                            public void close() {
                                super.close();
                                delete(folder);
                            }
                        };
                    } catch (IOException e) {
                        throw new UncheckedIOException(
                                "the temporary folder of a run cannot be written", e);
                    }
                },
                this::recording);
    }

    private ProgramSettings settings(SimOptions options, Path folder, boolean isRecorded) {
        return new ProgramSettings(
                program,
                abilities,
                Scenario.members(options),
                options.seed(),
                false,
                options.network(),
                folder,
                Chapter.of(options),
                isRecorded);
    }

    /** Starts new processes, because those of the pool print into other folders. */
    private StepCluster recording(SimOptions options, Path folder) throws IOException {
        return new StepCluster(
                settings(options, folder, true),
                node -> new LiveSteps(program, node.name(), folder, abilities.disk(), false),
                _ -> {}) {
            @Override
            public void close() {
                super.close();
                try (TransitionFile file = new TransitionFile(folder)) {
                    for (Transition change : observer.transitions(Map.of())) {
                        file.write(change);
                    }
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
    }

    private static void delete(Path folder) {
        try {
            FileTools.deleteTree(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Runs a scenario twice, to check that the program gives the same answers both times.
     *
     * @return a description of the first answer that differs, or ""
     */
    public String difference(Scenario scenario) {
        Map<String, List<String>> answers = new ConcurrentHashMap<>();
        Judgment first = SimRun.run(scenario, comparing(answers, null), null).judgment();
        if (first.rule().equals(Rules.PROGRAM)) {
            return ""; // The program is broken or hangs. The real test run will report that.
        }
        AtomicBoolean differs = new AtomicBoolean();
        Judgment second = SimRun.run(scenario, comparing(answers, differs), null).judgment();
        return differs.get() && second.rule().equals(Rules.PROGRAM) ? second.words() : "";
    }

    private NodeCode comparing(Map<String, List<String>> answers, @Nullable AtomicBoolean differs) {
        return code((node, folder) ->
                new Repeated(
                        steps(node, folder),
                        answers.computeIfAbsent(node.name(), _ -> new ArrayList<>()),
                        differs));
    }

    /** Returns the run that a seed means in a search; see {@link ScenarioGenerator}. */
    public Scenario scenario(long seed, int nodes, long runMillis, String workload) {
        return new ScenarioGenerator(faults(), nodes, runMillis, workload).scenario(seed);
    }

    /** Returns the kinds of faults that the program can have. */
    public Set<FaultKind> faults() {
        return Sets.complementOf(
                ProcessFaults.impossible(abilities, false, VirtualMachines::reason).keySet());
    }

    /** Generates a scenario from a seed, with the settings of one of the course's chapters. */
    public Scenario scenario(long seed, Chapter of, long runMillis) {
        SimOptions options =
                SimOptions.swarm(seed).withNodes(of.nodeCount).withChapter(of.number());
        return new Scenario(
                options,
                plan(seed, Scenario.members(options), runMillis, of.faults()),
                runMillis * 1_000_000,
                of.rate,
                CONCURRENCY,
                Scenario.OPERATION_TIMEOUT_NANOS,
                "register",
                null);
    }

    /** Describes a scenario in one line. */
    public static String words(Scenario scenario) {
        SimOptions.Network network = scenario.options().network();
        boolean someAreSlow =
                network.slowPermille() > 0 && network.slowMaxNanos() > network.maxNanos();
        return String.format(
                "workload %s, %d nodes, %d scheduled faults; most messages take up to %.1f ms%s;"
                        + " %.1f %% are lost, %.1f %% arrive twice",
                scenario.workload(),
                scenario.options().nodeCount(),
                scenario.plan().faults().size(),
                network.maxNanos() / 1e6,
                someAreSlow
                        ? String.format(", some up to %.0f ms", network.slowMaxNanos() / 1e6)
                        : "",
                network.lossPermille() / 10.0,
                network.duplicatePermille() / 10.0);
    }

    /**
     * A learner's program gets short faults at random times, which are easier to follow than a
     * storm.
     */
    private FaultPlan plan(long seed, List<String> members, long runMillis, Set<FaultKind> wanted) {

        List<FaultKind> kinds =
                faults().stream()
                        .filter(wanted::contains)
                        .filter(kind -> !kind.byNameOnly())
                        .filter(kind -> members.size() > 1 || !kind.needsSeveralNodes())
                        .toList();
        if (kinds.isEmpty()) {
            return new FaultPlan(List.of());
        }
        long pauseMillis = 50L + Keyed.below(Keyed.key(seed, Purpose.PLAN, 0, 0, 1), 1_500);
        List<PlannedFault> faults = new ArrayList<>();
        long at = runMillis / 6;
        for (long id = 1; at < runMillis; id++) {
            long draw = Keyed.key(seed, Purpose.PLAN, 1, 0, id);
            List<String> order = new ArrayList<>(members);
            Collections.rotate(order, Keyed.below(draw, members.size()));
            if (Keyed.below(Keyed.part(draw, 1), 2) == 0) {
                Collections.reverse(order);
            }
            FaultKind kind = kinds.get(Keyed.below(Keyed.part(draw, 2), kinds.size()));
            faults.add(
                    new PlannedFault(
                            id,
                            kind,
                            Trigger.TIME,
                            at,
                            at + Keyed.between(Keyed.part(draw, 3), 50, 1_500),
                            order,
                            kind.complete(new TreeMap<>())));
            at += Keyed.between(Keyed.part(draw, 4), 20, 2 * pauseMillis);
        }
        return new FaultPlan(faults);
    }
}
