package raft.harness.subject;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.Abilities;
import raft.harness.clients.program.Contact;
import raft.harness.clients.program.JsonOperations;
import raft.harness.clients.program.Program;
import raft.harness.clients.program.ProgramFiles;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.ClusterKind;
import raft.harness.cluster.ExecutionMode;
import raft.harness.explain.why.SourceProject;
import raft.harness.faults.FaultKind.Family;
import raft.harness.plan.Chapter;
import raft.harness.plan.SimOptions;
import raft.harness.plan.SubjectRunDefaults;
import raft.harness.virtual.bin.ProgramClusters;
import raft.harness.virtual.bin.ProgramRuns;
import raft.harness.virtual.bin.ProgramSettings;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.workload.Workloads;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** The user's program that speaks JSON lines, in virtual time if it supports that. */
public final class Programs implements Subject {

    private final Choice choice;
    private final Program program;
    private Abilities abilities = Abilities.NONE;
    private @Nullable ProgramRuns runs;

    Programs(Choice choice, String bin) throws IOException {
        this.choice = choice;
        this.program = Program.find(bin, choice.binArguments());
    }

    public Program program() {
        return program;
    }

    public Abilities abilities() {
        return abilities;
    }

    /** Returns the runs of the program in virtual time. Only if it supports that. */
    public ProgramRuns runs() {
        if (runs == null) {
            runs = new ProgramRuns(program, abilities);
        }
        return runs;
    }

    /** Returns why no program can run a workload, or "". */
    public static String refusal(String workload) {
        String name = workload.replaceFirst(":.*", "");
        List<String> served = Workloads.servedBy(JsonOperations.REQUESTS::contains);
        String others = String.join(", ", served.subList(0, served.size() - 1));
        return served.contains(name)
                ? ""
                : "--bin does not support the workload '%s'; use %s or %s"
                        .formatted(name, others, served.getLast());
    }

    @Override
    public Choice choice() {
        return choice;
    }

    @Override
    public ClusterKind kind() {
        return ClusterKind.BIN;
    }

    @Override
    public String system() {
        return kind().label();
    }

    /** Starts the program once and asks what it supports. */
    @Override
    public void prepare(List<String> members) throws IOException, InterruptedException {
        abilities = Contact.with(program, members);
        runs = null;
    }

    @Override
    public SubjectRunDefaults policy() {
        return (abilities.steps()
                        ? SubjectRunDefaults.PROGRAM
                        : SubjectRunDefaults.REAL_TIME_PROGRAM)
                .without(lacks());
    }

    /** A program that keeps its state only in memory must lose it when it is killed. */
    @Override
    public Set<Family> lacks() {
        return abilities.disk() ? Set.of() : Set.of(Family.KILL);
    }

    @Override
    public String whyNot(String workload) {
        return refusal(workload);
    }

    @Override
    public ExecutionMode mode() {
        return abilities.steps() ? ExecutionMode.SIMULATED : ExecutionMode.REAL;
    }

    @Override
    public NodeCode code() {
        return runs().code();
    }

    @Override
    public NodeCode travelCode() {
        return runs().travelCode();
    }

    @Override
    public Cluster start(Setup setup) throws IOException {
        SimOptions simulated = setup.simulation();
        return ProgramClusters.start(
                new ProgramSettings(
                        program,
                        abilities,
                        setup.members(),
                        simulated.seed(),
                        setup.killsAll(),
                        simulated.network(),
                        setup.folder(),
                        Chapter.of(simulated),
                        true),
                setup.needs(),
                setup.clock(),
                setup.progress());
    }

    @Override
    public String words(List<String> members) {
        return members.size()
                + (members.size() == 1 ? " process of " : " processes of ")
                + program.name()
                + ", "
                + abilities.words();
    }

    @Override
    public List<String> originWords() {
        return List.of("--bin", String.valueOf(choice.bin()));
    }

    @Override
    public String identity() {
        return "bin " + String.join(" ", program.command());
    }

    /** A script may load the files beside it. */
    @Override
    public ProgramParts parts() {
        List<Path> paths = new ArrayList<>(ProgramFiles.of(program).files());
        Path folder =
                SourceProject.ofProgram(
                                Path.of("").toAbsolutePath(), Objects.requireNonNull(choice.bin()))
                        .folder();
        paths.add(folder);
        return new ProgramParts(
                folder, paths, List.of(), "", choice.secretFiles(Path.of("").toAbsolutePath()), "");
    }
}
