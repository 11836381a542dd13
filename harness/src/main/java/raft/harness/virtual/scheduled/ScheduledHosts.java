package raft.harness.virtual.scheduled;

import com.google.common.collect.Iterables;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.ClientHost;
import raft.harness.cluster.Timeline;
import raft.harness.faults.FaultAction;
import raft.harness.real.host.Eavesdropper;
import raft.harness.real.host.Forwarding;
import raft.harness.real.host.Hosts;
import raft.harness.real.host.NodeHost;
import raft.harness.real.netns.LocalHost;
import raft.harness.real.netns.LocalHosts;
import raft.harness.support.files.ShellWords;
import raft.harness.support.os.Signal;
import raft.harness.system.network.ClientNetwork;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The hosts of a cluster in virtual time: one for each node, and one for the clients. */
public final class ScheduledHosts implements Hosts, ClientHost {
    private static final long COMMAND_MILLIS = 20_000;

    /**
     * Hides what differs in each run: the addresses that the kernel draws, the figures of control
     * groups, and the files of other JVMs.
     */
    private static final String LEVEL =
            """
            echo 1 >/proc/sys/net/ipv6/conf/eth0/disable_ipv6
            mount -n -t tmpfs -o ro none /sys/fs/cgroup
            for folder in /tmp/hsperfdata_*; do
              mount -n -t tmpfs -o "mode=755,size=8m,uid=$(stat -c %u "$folder")" none "$folder"
            done
            """;

    private final LocalHosts places;
    private final Scheduler scheduler;
    private final List<ScheduledHost> hosts = new ArrayList<>();
    private final ExecutorService workers;
    private final int clientHost;
    private final ClientNetwork network;

    /**
     * @param places with a host for the clients
     * @param tools the folder with the scheduler
     * @param built a temporary folder with programs that the lab has compiled, or null
     */
    public ScheduledHosts(
            LocalHosts places,
            Path tools,
            @Nullable Path built,
            Forwarding.Mode mode,
            long seed,
            RestoredEnvironment restored)
            throws IOException {
        this.places = places;
        int count = 0;
        for (LocalHost place : Iterables.concat(places.nodeHosts(), List.of(places.clientHost()))) {
            place.shell()
                    .check(
                            LEVEL
                                    + "ip link set eth0 address 02:00:00:00:00:%02x"
                                            .formatted(++count),
                            COMMAND_MILLIS);
            if (built != null) {
                place.shell()
                        .check(
                                "mkdir %2$s && mount -n --bind %1$s %2$s"
                                        .formatted(
                                                ShellWords.quoted(built.toString()),
                                                LocalHosts.BUILT_FOLDER),
                                COMMAND_MILLIS);
            }
            if (!restored.mounts().isEmpty()) {
                place.shell().check(restored.mounts(), COMMAND_MILLIS);
            }
        }
        this.scheduler =
                new Scheduler(
                        Stream.concat(
                                        places.asRoot().stream(),
                                        Stream.of(tools.resolve("scheduler").toString()))
                                .toList(),
                        seed,
                        word ->
                                built == null
                                        ? word
                                        : word.replace(built.toString(), LocalHosts.BUILT_FOLDER),
                        restored);
        this.workers = scheduler.timeline.newThreads("hosts");
        this.clientHost = scheduler.addClients(places.clientHost());
        this.network =
                new DialedNetwork(
                        scheduler.timeline,
                        () ->
                                startBriefly(
                                        new ProcessBuilder("/dev/shm/raftlab/tools/dialer")
                                                .directory(new File("/"))));
        try {
            for (LocalHost place : places.nodeHosts()) {
                hosts.add(new ScheduledHost(scheduler, place, mode));
            }
        } catch (IOException e) {
            scheduler.close();
            throw e;
        }
    }

    void startNodes(Eavesdropper eavesdropper) {
        eavesdropper.carry(
                hosts.stream().collect(Collectors.toMap(NodeHost::node, NodeHost::address)),
                scheduler.sent,
                scheduler.carried);
        hosts.forEach(host -> host.process().start());
    }

    ScheduledHost host(String node) {
        return (ScheduledHost) named(node);
    }

    Stream<String> notices() {
        return scheduler.notices.stream();
    }

    LocalHosts places() {
        return places;
    }

    /** Ends all programs, and all waits in virtual time. */
    void stop() {
        scheduler.close();
    }

    @Override
    public Timeline timeline() {
        return scheduler.timeline;
    }

    @Override
    public ClientNetwork network() {
        return network;
    }

    @Override
    public Process start(ProcessBuilder command, String node, Path folder) {
        return startBriefly(command);
    }

    @Override
    public Process startBriefly(ProcessBuilder command) {
        return scheduler.start(clientHost, command, Set.of(), _ -> {});
    }

    @Override
    public boolean signal(Process process, Signal signal) {
        ((ScheduledProcess) process).signal(signal, 0);
        return true;
    }

    @Override
    public List<NodeHost> all() {
        return List.copyOf(hosts);
    }

    @Override
    public boolean isSpare(String node) {
        return false;
    }

    @Override
    public ExecutorService workers() {
        return workers;
    }

    @Override
    public String whatItSaid(String node) {
        return places.whatItSaid(node);
    }

    @Override
    public String whyNot(FaultAction action) {
        return obstacle(action);
    }

    /** Returns why the scheduler cannot inject an action that works in real time, or "". */
    public static String obstacle(FaultAction action) {
        return action instanceof FaultAction.LogDamage
                ? "damaged files need real time; leave --virtual-time out"
                : "";
    }

    @Override
    public void close() {
        stop();
        hosts.forEach(host -> host.process().close());
        places.close();
    }
}
