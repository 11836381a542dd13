package raft.harness.virtual.scheduled;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;

import raft.harness.cluster.Timeline;
import raft.harness.faults.Needs;
import raft.harness.real.host.Forwarding;
import raft.harness.real.host.Instruments;
import raft.harness.real.host.NodeHost;
import raft.harness.real.host.OpenPort;
import raft.harness.real.host.PowerSwitch;
import raft.harness.real.host.Shell;
import raft.harness.real.host.Tool;
import raft.harness.real.launcher.Launcher;
import raft.harness.real.netns.LocalHost;
import raft.harness.real.netns.LocalHosts;
import raft.harness.virtual.scheduled.SchedulerPipes.Event;
import raft.harness.virtual.scheduled.SchedulerPipes.Request;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** One node's namespaces. Its sockets, clocks, syncs and power are the scheduler's. */
final class ScheduledHost implements NodeHost {
    private final Scheduler scheduler;
    private final LocalHost place;
    private final int number;
    private final ScheduledNode process;
    private final Instruments instruments;
    private final Multiset<Integer> ports = HashMultiset.create();

    /** Who waits for each of the next counts. */
    private final Deque<CompletableFuture<Event>> askers = new ArrayDeque<>();

    ScheduledHost(Scheduler scheduler, LocalHost place, Forwarding.Mode mode) throws IOException {
        this.scheduler = scheduler;
        this.place = place;
        this.number = scheduler.addNode(place, mode, this::hear);
        this.process = new ScheduledNode(scheduler, number, place.command());
        this.instruments =
                new Instruments(
                        false,
                        LocalHosts.DATA_FOLDER,
                        "",
                        false,
                        Tool.of(new Launcher(new Adjustments(), Needs.ALL)),
                        place.instruments().files(),
                        Tool.of(new Power()));
    }

    private void hear(Event event) {
        if (event.kind() == SchedulerPipes.Kind.COUNTS) {
            askers.remove().complete(event);
        } else if (event.number() > 0) {
            ports.add((int) event.number());
        } else {
            ports.remove((int) -event.number());
        }
    }

    private CompletableFuture<Event> ask(Request request, long argument, String text) {
        scheduler.send(request, number, argument, text);
        askers.add(new CompletableFuture<>());
        return askers.getLast();
    }

    /** The scheduler takes the same requests as a launcher. */
    private final class Adjustments implements Launcher.Folder {
        private String seen = "";

        @Override
        public void write(String name, String line) {
            var _ =
                    ask(Request.ADJUST, 0, line)
                            .thenAccept(
                                    answer ->
                                            seen =
                                                    new String(
                                                            answer.bytes(),
                                                            StandardCharsets.UTF_8));
        }

        @Override
        public String read(String name) {
            return name.equals("seen") ? seen : "";
        }

        @Override
        public Timeline timeline() {
            return scheduler.timeline;
        }
    }

    private final class Power implements PowerSwitch {
        private long lostCount;

        @Override
        public void flush() {
            scheduler.send(Request.FLUSH, number, 0);
        }

        /** A paused node writes nothing, so all can happen after its end. */
        @Override
        public void cut() {}

        @Override
        public boolean restore() {
            lostCount = scheduler.timeline.join(ask(Request.POWER, 0, "")).number();
            return true;
        }

        @Override
        public String evidence() {
            return "has lost its power; files with unsynced data: " + lostCount;
        }
    }

    @Override
    public String node() {
        return place.node();
    }

    @Override
    public String address() {
        return place.address();
    }

    @Override
    public String address6() {
        return place.address6();
    }

    @Override
    public int port() {
        return place.port();
    }

    @Override
    public InetSocketAddress client() {
        return place.client();
    }

    @Override
    public InetSocketAddress http() {
        return place.http();
    }

    @Override
    public Shell shell() {
        return place.shell();
    }

    @Override
    public Shell openShell() throws IOException {
        return place.openShell();
    }

    /** The scheduler forwards the ports itself, so only their numbers are known. */
    @Override
    public Set<OpenPort> openPorts() {
        return ports.stream()
                .map(port -> new OpenPort("tcp", OpenPort.ANY, port))
                .collect(Collectors.toSet());
    }

    @Override
    public boolean portRefuses() {
        return !ports.contains(port());
    }

    @Override
    public ScheduledNode process() {
        return process;
    }

    @Override
    public Instruments instruments() {
        return instruments;
    }
}
