package raft.harness.subject;

import raft.harness.cluster.Cluster;
import raft.harness.cluster.ClusterKind;
import raft.harness.real.docker.DockerCluster;
import raft.harness.real.docker.engine.DockerOptions;
import raft.harness.support.text.Plural;
import raft.harness.system.SystemUnderTest;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** A subject whose nodes run in containers. */
abstract sealed class InContainers implements Subject permits OwnNode, Image, Store, Composed {
    private final Choice choice;

    InContainers(Choice choice) {
        this.choice = choice;
    }

    @Override
    public final Choice choice() {
        return choice;
    }

    @Override
    public final ClusterKind kind() {
        return ClusterKind.DOCKER;
    }

    @Override
    public String words(List<String> members) {
        return Plural.of(members.size(), "node") + " in Docker";
    }

    /** Returns its nodes for the scheduler. */
    abstract ImageNodes imageNodes();

    @Override
    public final String whyNotScheduled() throws IOException {
        return imageNodes().obstacle();
    }

    @Override
    public final Subject inVirtualTime(Consumer<String> remarks) throws IOException {
        return Sandboxed.of(this, imageNodes(), remarks);
    }

    /** Returns the options of a cluster of this system, with the user's settings. */
    final DockerOptions options(SystemUnderTest system, Setup setup) {
        Long diskBytes = choice.diskBytes();
        return DockerOptions.ofSystem(setup.runId(), setup.members().size(), system)
                .withEnvironment(setup.environment())
                .withEnvironment(choice.nodes().environment())
                .withStartupTimeout(
                        Math.min(setup.startupMillisMax(), choice.nodes().startupMillis()))
                .withSpares(setup.spareCount())
                .withSmallVolumes(diskBytes == null ? 0 : diskBytes);
    }

    final Cluster start(SystemUnderTest system, Setup setup) throws IOException {
        return start(options(system, setup), setup);
    }

    final Cluster start(DockerOptions options, Setup setup) throws IOException {
        return DockerCluster.start(
                options,
                Wiretaps.equipment(choice, setup, options.system()),
                null,
                setup.folder(),
                setup.progress());
    }
}
