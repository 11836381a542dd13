package raft.harness.subject;

import raft.harness.clients.protocol.ProtocolSystem;
import raft.harness.cluster.Cluster;
import raft.harness.plan.SubjectRunDefaults;
import raft.harness.real.docker.engine.Images;
import raft.harness.real.docker.engine.RunningCluster;
import raft.harness.subject.follow.FollowedCluster;
import raft.harness.system.ImageSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** The user's image of a node that speaks our protocol. */
final class Image extends InContainers {
    private final String image;

    Image(Choice choice, String image) {
        super(choice);
        this.image = image;
    }

    @Override
    public SubjectRunDefaults policy() {
        SubjectRunDefaults store =
                SubjectRunDefaults.STORE.with(SubjectRunDefaults.Trait.TESTS_CLIENT, false);
        return new SubjectRunDefaults(
                store.load(), store.traits(), SubjectRunDefaults.SIMULATED.judges());
    }

    @Override
    public boolean canGrow() {
        return true;
    }

    @Override
    public void buildImages(String searchId, Path scratch, Consumer<String> progress)
            throws IOException {
        Images.ensure(new ImageSource.Named(image), progress);
    }

    @Override
    ImageNodes imageNodes() {
        return new DriverNodes(choice(), "", _ -> ProtocolSystem.ofImage(image));
    }

    @Override
    public Cluster start(Setup setup) throws IOException {
        return start(ProtocolSystem.ofImage(image), setup);
    }

    @Override
    public Cluster attach(RunningCluster at, Path folder) {
        return FollowedCluster.guest(at);
    }

    @Override
    public String identity() {
        return "image " + image;
    }

    @Override
    public ProgramParts parts() {
        return new ProgramParts(Path.of("").toAbsolutePath(), List.of(), List.of(image), "");
    }
}
