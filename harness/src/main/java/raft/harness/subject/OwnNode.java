package raft.harness.subject;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.protocol.ProtocolSystem;
import raft.harness.cluster.Cluster;
import raft.harness.plan.SubjectRunDefaults;
import raft.harness.real.docker.engine.Images;
import raft.harness.real.docker.engine.RunAuthority;
import raft.harness.real.docker.engine.RunningCluster;
import raft.harness.run.PlantedBug;
import raft.harness.subject.follow.FollowedCluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Our own node in containers, perhaps with a planted bug. */
final class OwnNode extends InContainers {
    private final Installation lab;
    private @Nullable Path jar;

    OwnNode(Choice choice, Installation lab) {
        super(choice);
        this.lab = lab;
    }

    @Override
    public SubjectRunDefaults policy() {
        return SubjectRunDefaults.SIMULATED
                .with(SubjectRunDefaults.Trait.ENDS_AT_VIOLATION, true)
                .with(SubjectRunDefaults.Trait.RETRIES_FAULTS, true);
    }

    @Override
    public boolean canGrow() {
        return true;
    }

    /** Clusters side by side must not compile a bug twice. */
    private synchronized ProtocolSystem system(Consumer<String> progress) throws IOException {
        PlantedBug bug = Subjects.plantedBug(choice(), progress);
        if (jar == null) {
            jar =
                    bug == null
                            ? lab.nodeJar()
                            : bug.build(lab.nodeSources(), lab.plantedFolder(bug));
        }
        return ProtocolSystem.ofJar(jar);
    }

    @Override
    public void buildImages(String searchId, Path scratch, Consumer<String> progress)
            throws IOException {
        Images.ensure(system(_ -> {}).image(), progress);
    }

    @Override
    ImageNodes imageNodes() {
        return new DriverNodes(choice(), "", this::system);
    }

    @Override
    public Cluster start(Setup setup) throws IOException {
        ProtocolSystem system = system(setup.progress());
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
        return FollowedCluster.guest(at);
    }

    @Override
    public ProgramParts parts() {
        return ProgramParts.ofOwnNode(choice(), lab);
    }
}
