package raft.harness.subject;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Cluster;
import raft.harness.cluster.ClusterKind;
import raft.harness.cluster.ExecutionMode;
import raft.harness.plan.SubjectRunDefaults;
import raft.harness.run.PlantedBug;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.NodeLogFiles;
import raft.harness.virtual.sim.SimulatedCluster;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** Our own node in virtual time, perhaps with a planted bug. */
public final class Simulated implements Subject {
    private final Choice choice;
    private final Installation lab;

    /** Planting a bug starts the Java compiler, so that happens once. */
    private @Nullable NodeCode code;

    Simulated(Choice choice, Installation lab) {
        this.choice = choice;
        this.lab = lab;
    }

    /**
     * Returns the code of our node.
     *
     * @param bug null for the correct node
     */
    public static NodeCode code(@Nullable PlantedBug bug, Installation lab) throws IOException {
        return bug == null ? NodeCode.right() : NodeCode.planted(bug, lab.nodeSources());
    }

    @Override
    public Choice choice() {
        return choice;
    }

    @Override
    public ClusterKind kind() {
        return ClusterKind.SIM;
    }

    @Override
    public SubjectRunDefaults policy() {
        return SubjectRunDefaults.SIMULATED;
    }

    @Override
    public ExecutionMode mode() {
        return ExecutionMode.SIMULATED;
    }

    @Override
    public NodeCode code() throws IOException {
        return code(_ -> {});
    }

    private synchronized NodeCode code(Consumer<String> progress) throws IOException {
        if (code == null) {
            code = code(Subjects.plantedBug(choice, progress), lab);
        }
        return code;
    }

    @Override
    public Cluster start(Setup setup) throws IOException {
        SimulatedCluster started = code(setup.progress()).start(setup.simulation());
        started.nodeLog(new NodeLogFiles(setup.folder()));
        return started;
    }

    @Override
    public String words(List<String> members) {
        return members.size() + " simulated nodes";
    }

    @Override
    public ProgramParts parts() {
        return ProgramParts.ofOwnNode(choice(), lab);
    }
}
