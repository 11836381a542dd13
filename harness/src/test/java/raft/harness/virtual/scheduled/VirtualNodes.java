package raft.harness.virtual.scheduled;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import raft.harness.cluster.ScaledClock;
import raft.harness.faults.Needs;
import raft.harness.real.docker.engine.FaultTools;
import raft.harness.real.docker.engine.ProjectFolder;
import raft.harness.real.host.Eavesdropper;
import raft.harness.real.host.Equipment;
import raft.harness.real.host.Forwarding;
import raft.harness.real.host.Tool;
import raft.harness.real.netns.LocalHosts;
import raft.harness.real.netns.LocalNode;
import raft.harness.real.netns.Workplace;
import raft.harness.system.SystemUnderTest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Nodes under the scheduler, without containers, that a built-in driver reaches. */
record VirtualNodes(ScheduledHosts hosts, ScheduledCluster cluster) implements AutoCloseable {
    private static final long STARTUP_MILLIS = 30_000;

    static VirtualNodes start(Path folder, List<LocalNode> nodes, SystemUnderTest system, long seed)
            throws Exception {
        assumeTrue(FaultTools.hasScheduler(), "virtual time needs Linux on x86-64");
        Tool<Path> tools = FaultTools.find(_ -> {});
        assumeTrue(tools.value() != null, tools.whyNot());
        assumeTrue(
                new ProcessBuilder("unshare", "-rnpf", "--mount-proc", "true").start().waitFor()
                        == 0,
                "this user cannot create namespaces");
        LocalHosts places =
                new LocalHosts(
                        Files.createTempDirectory(folder, "run"),
                        nodes,
                        new Workplace(
                                Files.createDirectories(folder.resolve("work")), null, null, ""));
        AutoCloseable opened = places;
        try {
            places.addClientHost();
            places.create(
                    ProjectFolder.find().resolve("harness/native"),
                    tools,
                    Needs.NONE,
                    ScaledClock.TRUE,
                    _ -> {});
            RestoredEnvironment restored = RestoredEnvironment.none();
            var hosts =
                    new ScheduledHosts(
                            new LocalPlaces(places, tools.get(), null, restored),
                            Forwarding.Mode.LOOPBACK,
                            seed,
                            restored.date);
            opened = hosts;
            Equipment equipment =
                    Equipment.NONE.with(Eavesdropper.NONE, ScaledClock.of(hosts.timeline()));
            return new VirtualNodes(
                    hosts,
                    ScheduledCluster.start(hosts, system, STARTUP_MILLIS, equipment, _ -> {}));
        } catch (IOException | RuntimeException e) {
            opened.close();
            throw e;
        }
    }

    @Override
    public void close() {
        cluster.close();
    }
}
