package raft.harness.subject;

import org.jspecify.annotations.Nullable;

import raft.harness.real.docker.engine.ContainerSpec;
import raft.harness.real.docker.engine.ContainerSpec.Mount;
import raft.harness.real.docker.engine.UnpackedImages;
import raft.harness.system.Placement;
import raft.harness.system.Start;
import raft.harness.system.SystemUnderTest;
import raft.harness.virtual.scheduled.HostRole;
import raft.harness.virtual.scheduled.SandboxClient;
import raft.harness.virtual.scheduled.SandboxPlaces;
import raft.harness.virtual.scheduled.Service;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The nodes of a system with a driver, under the scheduler. They have the limits that {@link
 * SystemUnderTest} names.
 */
final class DriverNodes implements ImageNodes {
    /** The run's own ID would be in the nodes' messages, and no two runs would be the same. */
    private static final String CLUSTER_ID = "raftlab";

    /** Returns a new driver for each cluster. */
    @FunctionalInterface
    interface Drivers {
        SystemUnderTest next(Consumer<String> progress) throws IOException;
    }

    private final Choice choice;
    private final Drivers drivers;
    private final String whyNoDriver;
    private @Nullable ContainerSpec image;

    /**
     * @param whyNoDriver see {@link SystemUnderTest#whyNoVirtualTime}
     */
    DriverNodes(Choice choice, String whyNoDriver, Drivers drivers) {
        this.choice = choice;
        this.whyNoDriver = whyNoDriver;
        this.drivers = drivers;
    }

    @Override
    public String obstacle() {
        return choice.tls()
                ? "the lab's own clients have no TLS in virtual time"
                : choice.diskBytes() != null
                        ? "the scheduler has no volumes of --disk-size"
                        : whyNoDriver;
    }

    private synchronized ContainerSpec image(Consumer<String> progress) throws IOException {
        if (image == null) {
            ContainerSpec plain = UnpackedImages.of(drivers.next(_ -> {}).image(), progress);
            image =
                    plain.with(
                                    plain.rights().withoutCapabilities(),
                                    Set.of(ContainerSpec.Trait.READ_ONLY))
                            .withMounts(
                                    List.of(
                                            new Mount(
                                                    Mount.Kind.OPEN_VOLUME, Placement.DATA_FOLDER),
                                            new Mount(Mount.Kind.TMPFS, "/tmp")));
        }
        return image;
    }

    @Override
    public List<ContainerSpec> containers(Consumer<String> progress) throws IOException {
        return List.of(image(progress));
    }

    @Override
    public SandboxClient client(Consumer<String> progress) {
        return SandboxClient.NONE;
    }

    @Override
    public Lineup lineup(Setup setup) throws IOException {
        SystemUnderTest system = drivers.next(setup.progress());
        ContainerSpec plain =
                image(setup.progress())
                        .withEnvironment(setup.environment())
                        .withEnvironment(choice.nodes().environment());
        List<String> members = setup.members();
        List<Service> services = new ArrayList<>();
        for (int index = 0; index < members.size() + setup.spareCount(); index++) {
            boolean isSpare = index >= members.size();
            String node = isSpare ? "n" + (index + 1) : members.get(index);
            SortedMap<String, String> known =
                    new TreeMap<>(Map.of(node, SandboxPlaces.address(index)));
            members.forEach(
                    member -> known.put(member, SandboxPlaces.address(members.indexOf(member))));
            Start start = system.start(new Placement(node, CLUSTER_ID, known, isSpare));
            ContainerSpec container =
                    start.command().isEmpty()
                            ? plain
                            : plain.withCommand(start.command(), plain.folder());
            services.add(
                    Service.of(
                            node,
                            isSpare ? HostRole.SPARE : HostRole.MEMBER,
                            Placement.CLIENT_PORT,
                            Placement.STATUS_PORT,
                            container.withEnvironment(start.environment())));
        }
        return new Lineup(services, system, null, List.of(), null, choice.nodes().startupMillis());
    }
}
