package raft.harness.virtual.sim.world;

import org.jspecify.annotations.Nullable;

import raft.client.ClientCodec;
import raft.client.ProtocolException;
import raft.client.Wording;
import raft.core.Entry;
import raft.core.Message;
import raft.core.NodeId;
import raft.core.Snapshot;
import raft.harness.cluster.LogLine;
import raft.harness.cluster.LogWindow;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultKind;
import raft.harness.virtual.sim.Steppable;
import raft.harness.virtual.sim.Steppable.NodeView;
import raft.harness.virtual.sim.Steppable.Occurrence;
import raft.harness.virtual.sim.Steppable.Sort;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * Lets a user step through a simulated run. It shows the pending events and the state of the nodes,
 * and changes single events.
 */
final class StepControl {
    private final SimCluster world;

    StepControl(SimCluster world) {
        this.world = world;
    }

    // ---- Pending events ----

    List<Occurrence> pending() {
        return world.time.pending().stream()
                .filter(StepControl::isLive)
                .sorted(
                        Comparator.comparingLong(Happening::timeNanos)
                                .thenComparingLong(Happening::sequence))
                .map(this::occurrence)
                .toList();
    }

    /**
     * Returns whether an event will still have an effect. Events of a process that has ended have
     * none, and neither do timers that were reset.
     */
    private static boolean isLive(Happening happening) {
        SimNode.Life life = happening.life();
        SimNode node = happening.node();
        if (life == null || node == null) {
            return true;
        }
        return node.life == life
                && (happening.kind() != Happening.Kind.TIMER
                        || life.loop.isTimerAt(happening.timeNanos()));
    }

    Occurrence occurrence(Happening happening) {
        SimNode node = happening.node();
        return new Occurrence(
                happening.sequence(),
                happening.timeNanos(),
                sort(happening.kind()),
                node == null ? null : node.id.name(),
                happening.from() < 0 ? null : world.nodeIds().get(happening.from()).name(),
                happening.cause(),
                Words.of(world, happening),
                happening.kind() == Happening.Kind.MESSAGE
                        ? Words.message(happening.payload())
                        : "",
                happening.payload() instanceof Message.TimeoutNow
                        ? Steppable.Errand.HANDOVER
                        : happening.kind() == Happening.Kind.CLIENT_TIMEOUT
                                ? Steppable.Errand.CLIENT_TIMEOUT
                                : Steppable.Errand.OTHER,
                SimClients.processOf(happening));
    }

    private static Sort sort(Happening.Kind kind) {
        return switch (kind) {
            case MESSAGE -> Sort.MESSAGE;
            case TIMER -> Sort.TIMER;
            case FSYNC, SNAPSHOT, DISK_WORK -> Sort.DISK;
            case REQUEST, REPLY, CLIENT_TIMEOUT -> Sort.CLIENT;
            case FAULT_CHANGE -> Sort.FAULT;
            case TURN, OBSERVE, UPKEEP, LONE_CLIENT -> Sort.OTHER;
        };
    }

    // ---- Changing a pending event ----

    private @Nullable Happening find(long sequence, Happening.Kind kind) {
        return world.time.pending().stream()
                .filter(happening -> happening.sequence() == sequence && happening.kind() == kind)
                .findFirst()
                .orElse(null);
    }

    /**
     * Removes an event from the plan, and returns it with the current time, for the caller to run.
     * Returns null if there is no such event.
     */
    @Nullable Happening makeDue(long sequence) {
        Happening found = world.time.cancel(sequence);
        if (found == null) {
            return null;
        }
        if (found.kind() == Happening.Kind.TIMER && found.life() != null) {
            found.life().loop.jumpToDeadline();
        }
        return found.at(world.nowNanos(), sequence);
    }

    boolean drop(long sequence) {
        return find(sequence, Happening.Kind.MESSAGE) != null
                && world.time.cancel(sequence) != null;
    }

    boolean duplicate(long sequence) {
        Happening message = find(sequence, Happening.Kind.MESSAGE);
        if (message == null) {
            return false;
        }
        world.time.duplicate(message, world.options.network().minNanos());
        return true;
    }

    boolean delay(long sequence, long nanos) {
        Happening delayed = world.time.delay(sequence, nanos);
        if (delayed == null) {
            return false;
        }
        if (delayed.kind() == Happening.Kind.TIMER && delayed.life() != null) {
            delayed.life().loop.timerMoved(delayed.timeNanos());
        }
        return true;
    }

    boolean failSync(long sequence, long faultId) {
        Happening sync = find(sequence, Happening.Kind.FSYNC);
        SimNode node = sync == null ? null : sync.node();
        if (node == null || !node.isUp()) {
            return false;
        }
        world.time.cancel(sequence);
        world.faults.adopt(
                new ActiveFault(
                        faultId,
                        FaultKind.KILL_ONE.label(),
                        new FaultAction.Kill(List.of(node.id.name()))));
        world.supervisor.cutPower(node);
        return true;
    }

    // ---- Nodes ----

    NodeView view(SimNode node) {
        SimNode.Life life = node.life;
        if (life == null) {
            Shadow.Copy disk = node.shadow.durable;
            long last = disk.lastIndex();
            return new NodeView(
                    node.id.name(),
                    "down",
                    "",
                    disk.term,
                    name(disk.votedFor),
                    null,
                    0,
                    0,
                    last,
                    last,
                    disk.termAt(last),
                    1,
                    0,
                    List.of(),
                    List.of(),
                    0);
        }
        var raft = life.raft;
        Snapshot snapshot = raft.snapshot();
        return new NodeView(
                node.id.name(),
                node.isPaused() ? "paused" : "up",
                Words.role(raft.role()),
                raft.term(),
                name(raft.votedFor()),
                name(raft.leader()),
                raft.commitIndex(),
                raft.appliedIndex(),
                raft.durableIndex(),
                raft.lastIndex(),
                raft.lastTerm(),
                raft.firstIndex(),
                snapshot == null ? 0 : snapshot.index(),
                names(raft.configuration().voters()),
                names(raft.configuration().learners()),
                raft.configurationIndex());
    }

    private static List<String> names(List<NodeId> nodes) {
        return nodes.stream().map(NodeId::name).toList();
    }

    private static @Nullable String name(@Nullable NodeId node) {
        return node == null ? null : node.name();
    }

    static LogWindow log(SimNode node, long fromIndex, int count) {
        SimNode.Life life = node.life;
        List<Entry> log = life == null ? node.shadow.durable.log : node.shadow.memory.log;
        List<LogLine> lines = new ArrayList<>();
        for (Entry entry : log) {
            boolean kept = life == null || entry.index() >= life.raft.firstIndex();
            if (kept && entry.index() >= fromIndex && lines.size() < count) {
                lines.add(line(entry));
            }
        }
        return new LogWindow(
                node.id.name(),
                "",
                life == null ? firstIndex(log) : life.raft.firstIndex(),
                life == null ? 0 : life.raft.commitIndex(),
                lines);
    }

    private static long firstIndex(List<Entry> log) {
        return log.isEmpty() ? 1 : log.getFirst().index();
    }

    static LogLine line(Entry entry) {
        return new LogLine(
                entry.index(),
                entry.term(),
                entry.kind().name().toLowerCase(Locale.ROOT),
                entry.payload().sizeBytes(),
                entry.kind() == Entry.Kind.COMMAND ? command(entry) : "");
    }

    private static String command(Entry entry) {
        try {
            return Wording.of(ClientCodec.decodeCommand(entry.payload()));
        } catch (ProtocolException e) {
            return "unreadable";
        }
    }
}
