package raft.shell.watch;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Guest;
import raft.harness.cluster.LogWindow;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.Transition;
import raft.harness.explain.report.SavedRun;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultEffect;
import raft.harness.subject.follow.FollowedCluster;
import raft.harness.subject.follow.Playhead;
import raft.harness.virtual.sim.Steppable;
import raft.harness.virtual.sim.Steppable.NodeView;
import raft.harness.virtual.sim.Steppable.Occurrence;
import raft.harness.virtual.sim.travel.Decision;
import raft.harness.virtual.sim.travel.Decision.Act;
import raft.harness.virtual.sim.travel.NodeFields;
import raft.harness.virtual.sim.travel.Travel;
import raft.shell.live.FaultInForce;
import raft.shell.live.LiveCluster;
import raft.shell.watch.Snapshot.Event;
import raft.shell.watch.Snapshot.Fault;
import raft.shell.watch.Snapshot.Message;
import raft.shell.watch.Snapshot.Node;
import raft.shell.watch.Snapshot.State;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/** Reads from a cluster everything that the screen shows. Not thread-safe. */
final class Reader {
    private static final DateTimeFormatter CLOCK =
            DateTimeFormatter.ofPattern("HH:mm:ss").withZone(ZoneId.systemDefault());

    private static final Set<String> TOPICS = Set.of("role", "state", "truncate", "config");

    /** To show a lagging node, read back at most this far from the end of the longest log. */
    private static final int ENTRIES_MAX = 600;

    private static final int ENTRIES_MIN = 200;
    private static final int EVENTS_MAX = 50;

    /** Look for changes of the nodes in this many of the simulation's latest events. */
    private static final int MOMENTS = 3_000;

    /** A message takes at least this long to cross the screen, so that the user can see it. */
    private static final double CROSSING_NANOS = 0.5e9;

    private final LiveCluster up;
    private final Guest.@Nullable Host host;
    private final @Nullable FollowedCluster played;
    private @Nullable HistoryTail test;
    private long shownNanos;
    private final Map<String, Transition> last = new HashMap<>();
    private final List<TimedEvent> events = new ArrayList<>();
    private List<FaultInForce> lastFaults = List.of();

    /** When the followed run began, on the clock of the nodes' changes. */
    private OptionalLong beginMillis = OptionalLong.empty();

    /** An event with its time on that clock. */
    private record TimedEvent(long millis, Event event) {}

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
                        : new HistoryTail(Path.of(host.record(), SavedRun.HISTORY));
        last.clear();
        events.clear();
        lastFaults = List.of();
    }

    Snapshot read() throws InterruptedException, IOException {
        return up.isSimulated() ? simulated() : running();
    }

    // ---- Clusters whose time cannot be stopped ----

    private Snapshot running() throws InterruptedException, IOException {
        Playhead playhead = played == null ? null : played.playhead();
        long nanos = playhead == null ? Long.MAX_VALUE : playhead.nanos();
        if (nanos < shownNanos) {
            begin();
        }
        shownNanos = nanos;
        if (test != null) {
            test.read(nanos);
        }
        List<Fault> faults = test == null ? ownFaults() : test.faults();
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
                        .map(
                                status ->
                                        node(
                                                status,
                                                faults,
                                                logs.getOrDefault(
                                                        status.node(),
                                                        LogWindow.missing(status.node(), "-"))))
                        .toList();
        readEvents();
        ArrayDeque<Event> shown = new ArrayDeque<>();
        events.forEach(one -> add(shown, one.event));
        return new Snapshot(
                host == null
                        ? up.nodes().size() + " nodes, " + up.kind()
                        : playhead != null
                                ? "recorded run " + host.run()
                                : "cluster " + host.run() + ", started by process " + host.pid(),
                playhead == null
                        ? ""
                        : seconds(nanos / 1e9) + " of " + seconds(playhead.endNanos() / 1e9),
                playhead == null ? null : playhead.speed(),
                host != null,
                nodes,
                List.of(),
                test == null
                        ? ownTraffic()
                        : playhead == null ? test.traffic() : test.traffic(nanos),
                faults,
                List.copyOf(shown),
                "");
    }

    /** Adds the new events at their places. A node that was paused reports its changes late. */
    private void readEvents() throws InterruptedException {
        for (Transition change : up.transitions(last)) {
            last.put(change.node(), change);
            Event event = event(time(change.millis()), change);
            if (event != null) {
                events.add(new TimedEvent(change.millis(), event));
            }
        }
        if (test == null || host == null) {
            readOwnFaults();
        } else {
            readFaults(test, Path.of(host.record()));
        }
        events.sort(Comparator.comparingLong(TimedEvent::millis));
        // Repeated events take only one line, so more must stay than the screen shows.
        events.subList(0, Math.max(0, events.size() - MOMENTS)).clear();
    }

    private void readFaults(HistoryTail history, Path run) {
        if (beginMillis.isEmpty()) {
            beginMillis = new SavedRun(run).beginMillis();
        }
        if (beginMillis.isPresent() || played != null) {
            for (HistoryTail.FaultChange change : history.takeChanges()) {
                long millis = beginMillis.orElse(0) + change.nanos() / 1_000_000;
                addFault(
                        millis,
                        played == null ? time(millis) : seconds(change.nanos() / 1e9),
                        change.name(),
                        change.isInjected());
            }
        }
    }

    private void readOwnFaults() {
        long nowMillis = System.currentTimeMillis();
        List<FaultInForce> faults = up.faults();
        for (FaultInForce fault : faults) {
            if (!lastFaults.contains(fault)) {
                long millis =
                        nowMillis - Math.max(0, up.seenNanos() - fault.sinceNanos()) / 1_000_000;
                addFault(millis, time(millis), fault.words(), true);
            }
        }
        lastFaults.stream()
                .filter(fault -> !faults.contains(fault))
                .forEach(fault -> addFault(nowMillis, time(nowMillis), fault.words(), false));
        lastFaults = faults;
    }

    private void addFault(long millis, String when, String name, boolean isInjected) {
        events.add(
                new TimedEvent(
                        millis,
                        new Event(when, (isInjected ? "injected: " : "healed: ") + name, "")));
    }

    private String time(long millis) {
        return played == null
                ? CLOCK.format(Instant.ofEpochMilli(millis))
                : seconds(Math.max(0, played.sinceBegin(millis)) / 1e9);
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

    private List<Fault> ownFaults() {
        return up.faults().stream()
                .map(fault -> new Fault(fault.words(), FaultEffect.of(fault.fault().action())))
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

    /** Adds an event, unless it only repeats the one before. */
    private static void add(ArrayDeque<Event> events, Event event) {
        Event before = events.peekLast();
        if (before == null || !before.words().equals(event.words())) {
            events.addLast(event);
        }
        if (events.size() > EVENTS_MAX) {
            events.removeFirst();
        }
    }

    /** Describes a change of a node, or returns null if the change is not worth showing. */
    private static @Nullable Event event(String when, Transition change) {
        String node = change.node();
        if (!TOPICS.contains(change.topic())) {
            return null;
        }
        if (change.topic().equals("config") && change.after().equals(NodeFields.UNKNOWN_MEMBERS)) {
            return null; // This only means that the node has stopped.
        }
        if (change.topic().equals("state") && !change.after().isEmpty()) {
            return new Event(when, node + " is " + change.after(), "");
        }
        if (!change.topic().equals("role")) {
            return new Event(when, node + " " + change.words(), "");
        }
        String role = change.after();
        String words =
                switch (role) {
                    case "leader" -> " became leader in term " + change.term();
                    case "candidate" -> " starts an election in term " + change.term();
                    case "pre-candidate" -> " hears no leader";
                    case "follower" -> change.before().equals("leader") ? " stops leading" : "";
                    default -> "";
                };
        return words.isEmpty() ? null : new Event(when, node + words, role);
    }

    // ---- Simulated clusters ----

    private Snapshot simulated() throws InterruptedException {
        double speed = up.speed();
        List<Fault> faults = ownFaults();
        Traffic traffic = ownTraffic();
        String title =
                (up.isLoaded() ? "recorded run" : up.nodes().size() + " simulated nodes")
                        + ", seed "
                        + up.seed();
        return up.travel(
                travel ->
                        new Snapshot(
                                title,
                                "event "
                                        + travel.eventCount()
                                        + "  "
                                        + seconds(travel.nowNanos() / 1e9)
                                        + (up.isLoaded()
                                                        && travel.nowNanos()
                                                                <= travel.scriptEndNanos()
                                                ? " of " + seconds(travel.scriptEndNanos() / 1e9)
                                                : ""),
                                speed,
                                false,
                                nodes(travel.world()),
                                messages(travel, speed),
                                traffic,
                                faults,
                                events(travel, speed == 0),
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
                .map(
                        view ->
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
    private static List<Event> events(Travel travel, boolean stopped) {
        long count = travel.eventCount();
        Transition before = new Transition("", Math.max(0, count - MOMENTS), 0, "", 0, "", "");
        ArrayDeque<Event> found = new ArrayDeque<>();
        List<Decision> faults =
                travel.decisions().stream()
                        .filter(one -> one.timeNanos() <= travel.nowNanos())
                        .filter(one -> !fault(one).isEmpty())
                        .toList();
        int next = 0;
        for (Transition change : travel.transitions(Map.of("", before), 0).join()) {
            while (next < faults.size()
                    && faults.get(next).timeNanos() / 1_000_000 <= change.millis()) {
                add(found, event(faults.get(next++)));
            }
            Event event = event(seconds(change.millis() / 1e3), change);
            if (event != null) {
                add(found, event);
            }
        }
        for (Decision late : faults.subList(next, faults.size())) {
            add(found, event(late));
        }
        var last = travel.moment(count);
        if (stopped && last != null) {
            Occurrence happened = last.occurrence();
            add(found, new Event(seconds(happened.timeNanos() / 1e9), brief(happened.what()), ""));
        }
        return List.copyOf(found);
    }

    private static Event event(Decision fault) {
        return new Event(seconds(fault.timeNanos() / 1e9), fault(fault), "");
    }

    /** Describes the start or end of a fault; "" for other decisions. */
    private static String fault(Decision decision) {
        return switch (decision.act()) {
            case Act.Inject(ActiveFault fault) ->
                    "injected: " + (decision.byHand() ? decision.words() : fault.kind());
            case Act.Heal(ActiveFault fault) -> "healed: " + fault.kind();
            default -> "";
        };
    }

    private static String seconds(double seconds) {
        return String.format(Locale.ROOT, "%.3f s", seconds);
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
