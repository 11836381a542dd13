package raft.harness.subject;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Cluster;
import raft.harness.cluster.ClusterKind;
import raft.harness.cluster.ExecutionMode;
import raft.harness.faults.FaultKind.Family;
import raft.harness.faults.FaultPlan;
import raft.harness.plan.PlanFile;
import raft.harness.plan.RequestedSettings;
import raft.harness.plan.SavedNodeEnvironment;
import raft.harness.plan.Settings;
import raft.harness.plan.SubjectRunDefaults;
import raft.harness.real.docker.engine.Cleaner;
import raft.harness.real.docker.engine.RunningCluster;
import raft.harness.subject.follow.FollowedCluster;
import raft.harness.virtual.scheduled.Debugger;
import raft.harness.virtual.sim.NodeCode;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** What is under test. It starts its cluster, and says how a run must treat it. */
public sealed interface Subject permits InContainers, Simulated, Programs, Command, Sandboxed {
    /** The options that it was made from. */
    Choice choice();

    ClusterKind kind();

    /** The name of the system in the files of a run. */
    default String system() {
        return "raft";
    }

    /** Returns the names of the nodes, or an empty list if the user chooses their number. */
    default List<String> nodes() {
        return List.of();
    }

    /** Returns whether the nodes learn their number from the lab, so that any number works. */
    default boolean takesAnySize() {
        return true;
    }

    /** Finds out what the nodes support. Call it before {@link #policy} and the methods below. */
    default void prepare(List<String> members) throws IOException, InterruptedException {}

    SubjectRunDefaults policy();

    /**
     * Returns the policy for one test. A costly replay has nothing more to show after a violation.
     */
    default SubjectRunDefaults policyFor(Settings test) {
        boolean endsEarly = test.asked().faults().finding() != null && !mode().runsInMemory();
        return endsEarly
                ? policy().with(SubjectRunDefaults.Trait.ENDS_AT_VIOLATION, true)
                : policy();
    }

    /**
     * Returns what is asked, with the plan of a file and its finding.
     *
     * @throws IOException with one sentence for the user
     */
    default RequestedSettings withPlan(
            RequestedSettings requestedSettings, Path file, List<String> members)
            throws IOException {
        try {
            PlanFile.Content saved = PlanFile.content(file, members);
            // A plan may name an extra node, which our simulated cluster cannot have.
            FaultPlan plan =
                    kind().isSimulation()
                            ? saved.plan().without(FaultPlan.spareBeside(members))
                            : saved.plan();
            return requestedSettings.withFinding(saved.finding()).withPlan(plan, file);
        } catch (NoSuchFileException e) {
            throw new IOException(file + " does not exist", e);
        }
    }

    /** Returns why it cannot run a workload, or "". */
    default String whyNot(String workload) {
        return Subjects.whyNotOurNode(workload);
    }

    /** Like {@link #whyNot}, for a workload that the user has not named. */
    default String whyNotUnasked(String workload) {
        return whyNot(workload);
    }

    /**
     * Returns whether a client program talks to its nodes. Only a started cluster can then tell
     * which workloads the program serves, in {@link Cluster#clientSide}.
     */
    default boolean hasClientProgram() {
        return choice().client().isGiven();
    }

    /** Returns the families of faults that would prove nothing about it, or that it cannot have. */
    default Set<Family> lacks() {
        return Set.of();
    }

    /**
     * Returns whether its nodes speak our protocol, which can add a node and report the members.
     */
    default boolean canGrow() {
        return false;
    }

    default ExecutionMode mode() {
        return ExecutionMode.REAL;
    }

    /**
     * Returns this subject for {@code --virtual-time}.
     *
     * @param remarks receives a sentence if it stays in real time
     * @throws IOException if the option does not fit
     */
    default Subject inVirtualTime(Consumer<String> remarks) throws IOException {
        if (mode().repeatsExactly()) {
            return this;
        }
        throw new IOException(
                "--virtual-time does not work with this program of --bin; leave it out");
    }

    /**
     * Returns what its nodes need that the scheduler cannot simulate, or "". Only for nodes with
     * sockets.
     */
    default String whyNotScheduled() throws IOException {
        return "";
    }

    /** Returns whether its nodes need a Docker engine, in any kind of time. */
    default boolean needsEngine() {
        return kind().isInContainers();
    }

    /**
     * Returns what its nodes inherit from this machine; null unless that can change a run that
     * should repeat.
     */
    default @Nullable SavedNodeEnvironment environment() throws IOException {
        return null;
    }

    /**
     * Returns this subject with the paths and variables of a saved run. Only if it has an {@link
     * #environment}.
     */
    default Subject inEnvironment(SavedNodeEnvironment saved) throws IOException {
        return this;
    }

    /** Returns this subject with a debugger for its next start. See {@link #requireDebuggable}. */
    default Subject debugged(Debugger debugger) throws IOException {
        return this;
    }

    /**
     * @throws IOException with one sentence, if no debugger can reach its nodes
     */
    default void requireDebuggable() throws IOException {
        throw new IOException(
                mode().runsInMemory() || this instanceof Programs
                        ? "--debug needs nodes of --run; for these nodes, step back and forth in"
                                + " the shell instead (docs/shell.md)"
                        : needsEngine()
                                ? "--debug cannot reach nodes in containers; start their programs"
                                        + " with --run, without --image, and search again"
                                : "--debug needs a run in virtual time, because no other repeats"
                                        + " exactly; test or search again with --virtual-time");
    }

    /**
     * Builds what all clusters of a search share, so that their starts do not wait for it.
     *
     * @param searchId for {@link #cleanUp}
     * @param scratch a folder that the Docker engine can see
     */
    default void buildImages(String searchId, Path scratch, Consumer<String> progress)
            throws IOException {}

    /** Removes what runs and searches with these IDs have left outside their folders. */
    default void cleanUp(Collection<String> ids) {
        if (needsEngine()) {
            Cleaner.removeRuns(ids);
        }
    }

    /**
     * Returns its nodes for a simulation in which the user can go back. Only if it runs in memory.
     */
    default NodeCode travelCode() throws IOException {
        return code();
    }

    /** Returns its nodes for simulated runs. Only if it runs in memory. */
    default NodeCode code() throws IOException {
        throw new IllegalStateException("these nodes run in real time");
    }

    /**
     * @throws IOException with one sentence for the user
     */
    Cluster start(Setup setup) throws IOException;

    /**
     * Joins a cluster of this subject that another process started. The result can inject no
     * faults.
     *
     * @param folder the folder of the guest's own run
     */
    default Cluster attach(RunningCluster at, Path folder) {
        return FollowedCluster.live(at.asHost(), kind(), at.nodes());
    }

    /** Describes a cluster of it, for example "5 nodes in Docker". */
    String words(List<String> members);

    /** Returns the options that say where the nodes come from, if that is not the lab itself. */
    default List<String> originWords() {
        return List.of();
    }

    /** Returns the options that repeat it, for {@code test}, {@code up} and {@code nightly}. */
    default List<String> arguments() {
        return Stream.of(originWords(), choice().nodes().words(), choice().variantWords())
                .flatMap(List::stream)
                .toList();
    }

    /** Returns whether another machine needs files of the user to test it. */
    default boolean needsUserFiles() {
        return !originWords().isEmpty();
    }

    /**
     * Returns a text that is equal for two subjects if their failures can be compared; "" for our
     * own node.
     */
    default String identity() {
        return choice().bug() == null ? "" : "bug " + choice().bug();
    }

    /** Returns the user's files and images that it runs. */
    ProgramParts parts();
}
