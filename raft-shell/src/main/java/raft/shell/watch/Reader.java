package raft.shell.watch;

import org.jspecify.annotations.Nullable;

import raft.checker.history.RunTime;
import raft.harness.cluster.Guest;
import raft.harness.cluster.LogWindow;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.Transition;
import raft.harness.subject.follow.FollowedCluster;
import raft.harness.subject.follow.Playhead;
import raft.harness.virtual.sim.Steppable;
import raft.harness.virtual.sim.Steppable.NodeView;
import raft.harness.virtual.sim.Steppable.Occurrence;
import raft.harness.virtual.sim.travel.Moment;
import raft.harness.virtual.sim.travel.Travel;
import raft.shell.live.LiveCluster;
import raft.shell.watch.Snapshot.Event;
import raft.shell.watch.Snapshot.Fault;
import raft.shell.watch.Snapshot.Message;
import raft.shell.watch.Snapshot.Node;
import raft.shell.watch.Snapshot.State;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongFunction;

/** Reads from a cluster everything that the screen shows. Not thread-safe. */
final class Reader {
    /** To show a lagging node, read back at most this far from the end of the longest log. */
    private static final int ENTRIES_MAX = 600;

    private static final int ENTRIES_MIN = 200;

    /** A message takes at least this long to cross the screen, so that the user can see it. */
    private static final double CROSSING_NANOS = 0.5e9;

    private final LiveCluster up;
    private final Guest.@Nullable Host host;
    private final @Nullable FollowedCluster played;
    private @Nullable HistoryTail test;
    private long shownNanos;
    private final Map<String, Transition> last = new HashMap<>();
    private final LatestEvents events = new LatestEvents();

    /** The newest event of a simulation that was read. */
    private @Nullable Moment lastMoment;

    Reader(LiveCluster up) {
        this.up = up;
        host = up.host();
        played = up.played();
        begin();
    }

    /** Forgets what was shown. */
    private void begin() {
        test =
                host == null || host.record().isEmpty()
                        ? null
                        : new HistoryTail(Path.of(host.record()));
        last.clear();
        events.clear();
        lastMoment = null;
    }

    Snapshot read() throws InterruptedException, IOException {
        return up.isSimulated() ? simulated() : running();
    }

    // ---- Clusters whose time cannot be stopped ----

    private Snapshot running() throws InterruptedException, IOException {
        Playhead playhead = played == null ? null : played.playhead();
        long nanos = up.shownNanos();
        if (nanos < shownNanos) {
            begin();
        }
        shownNanos = nanos;
        if (test != null) {
            test.read(nanos);
        }
        List<Fault> faults = activeFaults();
        List<NodeStatus> statuses = playhead == null ? up.latest() : up.statuses();
        long from =
                firstEntry(
                        statuses.stream().filter(NodeStatus::reachable).toList().stream()
                                .map(s -> new long[] {s.commitIndex(), s.lastIndex()})
                                .toList());
        Map<String, LogWindow> logs = new TreeMap<>();
        up.logs(from, 2 * ENTRIES_MAX).forEach(log -> logs.put(log.node(), log));
        List<Node> nodes =
                statuses.stream()
                        .map(status ->
                                node(
                                        status,
                                        faults,
                                        logs.getOrDefault(
                                                status.node(),
                                                LogWindow.missing(status.node(), "-"))))
                        .toList();
        for (Transition change : up.transitions(last)) {
            last.put(change.node(), change);
            events.add(up.nanosOf(change.millis()), change);
        }
        return new Snapshot(
                host == null
                        ? up.nodes().size() + " nodes, " + up.kind()
                        : playhead != null
                                ? "recorded run " + host.run()
                                : "cluster " + host.run() + ", started by process " + host.pid(),
                clock(playhead),
                playhead == null ? null : playhead.speed(),
                host != null,
                nodes,
                List.of(),
                test == null
                        ? ownTraffic()
                        : playhead == null ? test.traffic() : test.traffic(nanos),
                faults,
                events.with(up.recordedFaults(), nanos),
                "");
    }

    private String clock(@Nullable Playhead playhead) {
        if (playhead != null) {
            return RunTime.millis(shownNanos) + " of " + RunTime.millis(playhead.endNanos());
        }
        return host == null ? RunTime.tenths(up.seenNanos()) : "";
    }

    private static Node node(NodeStatus status, List<Fault> faults, LogWindow log) {
        State state = status.reachable() ? State.UP : State.SILENT;
        for (Fault fault : faults) {
            State made = fault.state(status.node());
            state = state == State.SILENT && made != State.UP ? made : state;
        }
        String vote =
                status.json().isEmpty()
                        ? "-"
                        : JsonMapper.shared()
                                .readTree(status.json())
                                .path("votedFor")
                                .asString("-");
        return new Node(status.node(), state, status.role(), status.term(), vote, log);
    }

    private List<Fault> activeFaults() {
        return up.activeFaults().stream()
                .map(fault -> new Fault(fault.words(), fault.effect(), fault.span().isProven()))
                .toList();
    }

    private @Nullable Traffic ownTraffic() throws InterruptedException {
        return Traffic.of(up.history().events(), up.seenNanos());
    }

    /**
     * Returns the first log index to read.
     *
     * @param logs commit index and last index of each node
     */
    private static long firstEntry(List<long[]> logs) {
        long end = logs.stream().mapToLong(log -> log[1]).max().orElse(0);
        // A node that has just started does not know its commit index yet.
        long lowest = logs.stream().mapToLong(log -> log[0] > 0 ? log[0] : log[1]).min().orElse(0);
        return Math.max(1, Math.clamp(lowest - 32, end - ENTRIES_MAX, end - ENTRIES_MIN));
    }

    // ---- Simulated clusters ----

    private Snapshot simulated() throws InterruptedException {
        double speed = up.speed();
        List<Fault> faults = activeFaults();
        Traffic traffic = ownTraffic();
        LongFunction<String> clients = up.clientNames();
        String title =
                (up.isLoaded() ? "recorded run" : up.nodes().size() + " simulated nodes")
                        + ", seed "
                        + up.seed();
        return up.travel(travel ->
                new Snapshot(
                        title,
                        "event "
                                + travel.eventCount()
                                + "  "
                                + RunTime.millis(travel.nowNanos())
                                + (up.isLoaded() && travel.nowNanos() <= travel.scriptEndNanos()
                                        ? " of " + RunTime.millis(travel.scriptEndNanos())
                                        : ""),
                        speed,
                        false,
                        nodes(travel.world()),
                        messages(travel, speed),
                        traffic,
                        faults,
                        events(travel, speed == 0, clients),
                        travel.brokenRules().isEmpty()
                                ? ""
                                : travel.brokenRules().getFirst().words()));
    }

    private static List<Node> nodes(Steppable world) {
        List<NodeView> views = world.everyNode().stream().map(world::view).toList();
        long from =
                firstEntry(
                        views.stream()
                                .map(view -> new long[] {view.commitIndex(), view.lastIndex()})
                                .toList());
        return views.stream()
                .map(view ->
                        new Node(
                                view.node(),
                                switch (view.state()) {
                                    case "up" -> State.UP;
                                    case "paused" -> State.PAUSED;
                                    default -> State.DEAD;
                                },
                                view.role(),
                                view.term(),
                                view.votedFor() == null ? "-" : view.votedFor(),
                                world.log(view.node(), from, 2 * ENTRIES_MAX)))
                .toList();
    }

    private static List<Message> messages(Travel travel, double speed) {
        long now = travel.nowNanos();
        long crossing = (long) (speed * CROSSING_NANOS);
        List<Occurrence> all = new ArrayList<>();
        for (var moment : travel.moments().reversed()) {
            if (moment.occurrence().timeNanos() < now - crossing) {
                break;
            }
            all.addFirst(moment.occurrence());
        }
        all.addAll(travel.world().pending());
        List<Message> messages = new ArrayList<>();
        for (Occurrence message : all) {
            String from = message.from();
            String to = message.node();
            if (message.sort() != Steppable.Sort.MESSAGE || from == null || to == null) {
                continue;
            }
            var cause = travel.moment(message.cause());
            long sent = cause == null ? now : cause.occurrence().timeNanos();
            long way = Math.max(message.timeNanos() - sent, crossing);
            double progress = way == 0 ? 1 : (double) (now - sent) / way;
            if (progress < 1) {
                String what = brief(message.content());
                messages.add(new Message(from, to, what, Math.max(0, progress)));
            }
        }
        return messages;
    }

    /**
     * Returns the latest faults and changes of the nodes. If time is stopped, the list ends with
     * the simulation's last event.
     */
    private List<Event> events(Travel travel, boolean stopped, LongFunction<String> clients) {
        readChanges(travel);
        List<Event> found = new ArrayList<>(events.with(up.recordedFaults(), Long.MAX_VALUE));
        if (stopped && lastMoment != null) {
            Occurrence happened = lastMoment.occurrence();
            found.add(new Event(happened.timeNanos(), brief(happened.what(clients)), "", false));
        }
        return found;
    }

    private void readChanges(Travel travel) {
        if (lastMoment != null && !lastMoment.equals(travel.moment(lastMoment.number()))) {
            // The user has gone back in time.
            begin();
        }
        long known = lastMoment == null ? 0 : lastMoment.number();
        Transition before = new Transition("", known, 0, "", 0, "", "");
        for (Transition change : travel.transitions(Map.of("", before), 0).join()) {
            Moment moment = Objects.requireNonNull(travel.moment(change.number()));
            events.add(moment.occurrence().timeNanos(), change);
        }
        lastMoment = travel.moment(travel.eventCount());
    }

    /**
     * Shortens "AppendEntries[term=4, prev=7/3]" to "AppendEntries t4 prev=7/3". A JSON message
     * loses its braces and the word "type".
     */
    private static String brief(String message) {
        return message.replaceFirst("\\[term=(\\d+)(?:, )?(.*)]$", " t$1 $2")
                .replaceFirst("\\{\"type\":\"(\\w+)\",?(.*)}$", "$1 $2");
    }
}
