package raft.harness.virtual.scheduled;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.ClientHost;
import raft.harness.cluster.Breakpoint;
import raft.harness.cluster.Timeline;
import raft.harness.faults.FaultAction;
import raft.harness.real.host.Eavesdropper;
import raft.harness.real.host.Forwarding;
import raft.harness.real.host.Hosts;
import raft.harness.real.host.NodeHost;
import raft.harness.support.os.Signal;
import raft.harness.system.network.ClientNetwork;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The hosts of a cluster in virtual time: one for each node and helper, and one for the clients.
 */
public final class ScheduledHosts implements Hosts, ClientHost {
    private final Places places;
    private final Scheduler scheduler;
    private final List<ScheduledHost> hosts = new ArrayList<>();

    /** The scheduler's number of each host. */
    private final Map<String, Integer> numbers = new HashMap<>();

    private final ExecutorService workers;
    private final int clientHost;
    private final ClientNetwork network;

    /**
     * @param mode null if a node's 127.0.0.1 leads only to itself
     * @param date what the wall clocks show at the start
     */
    public ScheduledHosts(Places places, Forwarding.@Nullable Mode mode, long seed, Instant date)
            throws IOException {
        this.places = places;
        this.scheduler = new Scheduler(places, seed, date);
        this.workers = scheduler.timeline.newThreads("hosts");
        List<Place> all = places.all();
        this.clientHost = scheduler.add(all.getFirst(), mode, _ -> {});
        this.network =
                new DialedNetwork(
                        scheduler.timeline,
                        () -> scheduler.start(clientHost, places.ofTool("dialer"), false));
        try {
            for (Place place : all.subList(1, all.size())) {
                if (place.role().isNode()) {
                    hosts.add(new ScheduledHost(scheduler, place, mode));
                    numbers.put(place.name(), hosts.getLast().number);
                } else {
                    numbers.put(place.name(), scheduler.add(place, mode, _ -> {}));
                }
            }
        } catch (IOException e) {
            scheduler.close();
            throw e;
        }
    }

    void startNodes(Eavesdropper eavesdropper, long startupMillis) throws IOException {
        eavesdropper.carry(
                hosts.stream().collect(Collectors.toMap(NodeHost::node, NodeHost::address)),
                scheduler.sent,
                scheduler.carried);
        places.startAll(
                new StartOrder.Starter() {
                    @Override
                    public ScheduledProcess start(String name) {
                        Place place =
                                places.all().stream()
                                        .filter(one -> one.name().equals(name))
                                        .findFirst()
                                        .orElseThrow();
                        if (!place.role().isNode()) {
                            return run(name, Objects.requireNonNull(place.start()));
                        }
                        host(name).process().start();
                        return host(name).process().last();
                    }

                    @Override
                    public ScheduledProcess run(String name, Launch launch) {
                        return scheduler.start(
                                Objects.requireNonNull(numbers.get(name)), launch, false);
                    }

                    @Override
                    public Timeline timeline() {
                        return scheduler.timeline;
                    }

                    @Override
                    public long startupMillis() {
                        return startupMillis;
                    }
                });
    }

    /** Call it before the start. */
    public void attach(Debugger debugger) {
        scheduler.attach(debugger, number -> places.all().get(number).name());
        Breakpoint at = debugger.breakpoint();
        if (at != null) {
            breakAt(at, Objects.requireNonNullElse(debugger.originalDate(), date()));
        }
    }

    /**
     * @param date the start of the run that the breakpoint's time is from
     */
    void breakAt(Breakpoint at, Instant date) {
        int peer =
                switch (at.peer()) {
                    case Breakpoint.CLIENTS -> clientHost;
                    case Breakpoint.ANY_NODE -> DebuggerLink.ANY_NODE;
                    case Breakpoint.ANYONE -> DebuggerLink.ANY_HOST;
                    default -> host(at.peer()).number;
                };
        scheduler.send(
                SchedulerPipes.Request.BREAK,
                host(at.node()).number,
                at.utcNanos() - TimeUnit.SECONDS.toNanos(date.getEpochSecond()),
                DebuggerLink.text(at.calls(), peer, at.number(), host(at.node()).depth()));
    }

    Instant date() {
        return Instant.ofEpochSecond(0, scheduler.timeline.startNanos);
    }

    ScheduledHost host(String node) {
        return (ScheduledHost) named(node);
    }

    Stream<String> notices() {
        return scheduler.notices.stream();
    }

    Places places() {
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
        return scheduler.start(clientHost, places.ofClient(command), false);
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
        return host(node).isSpare();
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
        return switch (action) {
            case FaultAction.LogDamage _ ->
                    "damaged files need real time; leave --virtual-time out";
            case FaultAction.CpuQuota _, FaultAction.MemoryLimit _, FaultAction.FullDisk _ ->
                    "this fault needs containers in real time";
            case FaultAction.LostWrites lost when lost.keptPercent() > 0 ->
                    "in virtual time, disk-lost-writes tears writes too; use that";
            default -> "";
        };
    }

    @Override
    public void close() {
        stop();
        hosts.forEach(host -> host.process().close());
        places.close();
    }
}
