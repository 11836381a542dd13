package raft.harness.subject;

import raft.harness.cluster.Cluster;
import raft.harness.docker.GuestCluster;
import raft.harness.docker.engine.RunAuthority;
import raft.harness.docker.engine.RunningCluster;
import raft.harness.plan.Policy;
import raft.harness.protocol.ProtocolSystem;
import raft.harness.run.PlantedBug;

import java.io.IOException;
import java.nio.file.Path;

/** Our own node in containers, perhaps with a planted bug. */
final class OwnNode extends InContainers {
    private final Installation lab;

    OwnNode(Choice choice, Installation lab) {
        super(choice);
        this.lab = lab;
    }

    @Override
    public Policy policy() {
        return Policy.SIMULATED.with(Policy.Trait.ENDS_AT_VIOLATION, true);
    }

    @Override
    public boolean canGrow() {
        return true;
    }

    @Override
    public Cluster start(Setup setup) throws IOException {
        PlantedBug bug = Subjects.plantedBug(choice(), setup.progress());
        ProtocolSystem system =
                ProtocolSystem.ofJar(
                        bug == null
                                ? lab.nodeJar()
                                : bug.build(lab.nodeSources(), lab.plantedFolder(bug)));
        if (!choice().tls()) {
            return start(system, setup);
        }
        setup.progress().accept("creating TLS certificates for this run");
        try (RunAuthority authority = RunAuthority.make()) {
            return start(options(system, setup).withTls(authority), setup);
        }
    }

    @Override
    public Cluster attach(RunningCluster at, Path folder) {
        return new GuestCluster(at);
    }
}
