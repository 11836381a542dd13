package raft.harness.virtual.scheduled;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.FileChange;
import raft.harness.cluster.LossSeverity;
import raft.harness.cluster.Timeline;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.GoalCounts;
import raft.harness.faults.Needs;
import raft.harness.real.host.Forwarding;
import raft.harness.real.host.Instruments;
import raft.harness.real.host.NodeFiles;
import raft.harness.real.host.NodeHost;
import raft.harness.real.host.OpenPort;
import raft.harness.real.host.Shell;
import raft.harness.real.host.Tool;
import raft.harness.real.launcher.Launcher;
import raft.harness.real.netns.LocalHosts;
import raft.harness.support.files.FileFormat;
import raft.harness.virtual.scheduled.SchedulerPipes.Event;
import raft.harness.virtual.scheduled.SchedulerPipes.Request;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.stream.Collectors;

/** One node's namespaces. Its sockets, clocks, syncs and power are the scheduler's. */
final class ScheduledHost implements NodeHost {
    private final Scheduler scheduler;
    private final Place place;
    final int number;
    private final ScheduledNode process;
    private final Instruments instruments;
    private final Multiset<Integer> ports = HashMultiset.create();

    /** What the scheduler has last counted of the node's clocks and syncs. */
    private String seen = "";

    final ScheduledPower power;

    final GoalCounts goals = new GoalCounts();

    ScheduledHost(Scheduler scheduler, Place place, Forwarding.@Nullable Mode mode)
            throws IOException {
        this.scheduler = scheduler;
        this.place = place;
        this.number = scheduler.add(place, mode, this::hear);
        this.process = new ScheduledNode(scheduler, number, place);
        this.power = new ScheduledPower(scheduler, number);
        this.instruments =
                new Instruments(
                        false,
                        LocalHosts.DATA_FOLDER,
                        "",
                        false,
                        Tool.of(new Launcher(new Adjustments(), Needs.ALL)),
                        flushingFirst(place.files()),
                        Tool.of(power));
    }

    /** The scheduler does not see what the lab does to the files, so it must undo nothing older. */
    private Tool<NodeFiles> flushingFirst(Tool<NodeFiles> files) {
        return files.value() == null
                ? files
                : Tool.of(arguments -> {
                    power.flush();
                    return files.get().change(arguments);
                });
    }

    boolean isSpare() {
        return place.role() == HostRole.SPARE;
    }

    private void hear(Event event) {
        if (event.kind() == SchedulerPipes.Kind.COUNTS) {
            seen = new String(event.bytes(), StandardCharsets.UTF_8);
        } else if (event.kind() == SchedulerPipes.Kind.POWER) {
            power.hear(event.number());
            goals.add(CoverageGoal.UNSYNCED_LOST, Math.min(1, event.number()));
        } else if (event.kind() == SchedulerPipes.Kind.CHANGE) {
            record(event);
        } else if (event.number() > 0) {
            ports.add((int) event.number());
        } else {
            ports.remove((int) -event.number());
        }
    }

    private void record(Event event) {
        String[] words = new String(event.bytes(), StandardCharsets.UTF_8).split(" ", 5);
        var change =
                new FileChange(
                        node(),
                        FileChange.Fate.valueOf(words[0]),
                        words[2],
                        words[4].replace(LocalHosts.DATA_FOLDER, "{data}"),
                        event.number(),
                        (scheduler.timeline.startNanos + Long.parseLong(words[3])) / 1_000,
                        (scheduler.timeline.startNanos + event.nanos()) / 1_000,
                        LossSeverity.values()[Integer.parseInt(words[1])]);
        if (change.fate() == FileChange.Fate.PREVENTED) {
            goals.add(CoverageGoal.KILLED_WHILE_SAVING, 1);
        }
        try {
            FileFormat.FILE_CHANGE_LINES.append(
                    place.log().resolveSibling(FileChange.FILE), change);
        } catch (IOException e) {
            // A full disk must not stop the run; the writer of the history reports it.
        }
    }

    /** Returns how many processes of the lab are above the node's own. */
    int depth() {
        return place.depth();
    }

    /** The scheduler takes the same requests as a launcher. */
    private final class Adjustments implements Launcher.Folder {

        @Override
        public void write(String name, String line) {
            scheduler.send(Request.ADJUST, number, 0, line);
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

    @Override
    public String node() {
        return place.name();
    }

    @Override
    public String address() {
        return place.address();
    }

    @Override
    public String address6() {
        return "";
    }

    @Override
    public int port() {
        return place.port();
    }

    @Override
    public InetSocketAddress client() {
        return new InetSocketAddress(InetAddress.ofLiteral(address()), port());
    }

    @Override
    public InetSocketAddress http() {
        return new InetSocketAddress(InetAddress.ofLiteral(address()), place.statusPort());
    }

    @Override
    public Shell shell() {
        return place.shell();
    }

    @Override
    public Shell openShell() throws IOException {
        throw new IOException("a host of the scheduler has only one shell");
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
