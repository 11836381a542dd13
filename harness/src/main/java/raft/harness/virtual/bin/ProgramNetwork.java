package raft.harness.virtual.bin;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.JsonOperations;
import raft.harness.clients.program.Message;
import raft.harness.clients.program.Services;
import raft.harness.cluster.Completion;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Link;
import raft.harness.plan.Keyed;
import raft.harness.plan.Keyed.Purpose;
import raft.harness.plan.links.ActiveLinkFaults;
import raft.harness.plan.links.HeldMessages;
import raft.harness.traffic.messages.ClusterObserver;
import raft.harness.traffic.messages.MessageLog;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The network of a cluster of programs. It takes every message that a program sends, and passes it
 * to a node, a client, a service or the lab. The seed and the faults of links decide whether a
 * message between nodes is delayed, duplicated or lost.
 */
final class ProgramNetwork {
    /**
     * Maximum extra delay of the second copy when a fault duplicates a message. Some bugs show only
     * if a copy of an old AppendEntries arrives after newer ones.
     */
    private static final long LATE_COPY_NANOS = 1_000_000_000;

    /** A third of the messages that were held back arrive within this time after their release. */
    private static final long AT_ONCE_NANOS = 2_000_000;

    private final ProgramCluster cluster;
    private final ProgramSettings settings;
    private final ClusterObserver observer;
    private final ClientRequests clients;
    private final MessageLog messages;
    private final Services services = new Services();
    private final ActiveLinkFaults links = new ActiveLinkFaults();

    /** A copy of a client's request would be a second write, which Raft alone cannot prevent. */
    private final HeldMessages<Event.Delivery> holds =
            new HeldMessages<>(links, type -> !JsonOperations.REQUESTS.contains(type));

    private final Map<Link, Long> sentCounts = new HashMap<>();
    private final Deque<Runnable> stopped = new ArrayDeque<>();

    /** Null unless the run's plan waits for messages. */
    private @Nullable Set<Cue> awaited;

    private long messageCount;
    private boolean staysQuiet;

    /** While a bare majority must show progress, the network behaves as after {@link #beQuiet}. */
    private int bareCount;

    ProgramNetwork(ProgramCluster cluster, ClientRequests clients, MessageLog messages) {
        this.cluster = cluster;
        this.settings = cluster.settings;
        this.observer = cluster.observer;
        this.clients = clients;
        this.messages = messages;
    }

    long messageCount() {
        return messageCount;
    }

    // ---- Messages ----

    /** Handles a message that a program sent. */
    void sent(ProgramNode from, Message message) {
        messageCount++;
        long ledBefore = from.termAsLeader();
        ProgramNode to = cluster.find(message.to());
        if (to != null) {
            travel(from, to, message);
        } else if (message.to().equals(Message.LAB)) {
            from.state().reported(message.body(), cluster.utcMillis());
        } else if (message.to().matches("c\\d+")) {
            clients.replied(from, message);
        } else if (services.has(message.to())) {
            serve(from, message);
        } else {
            cluster.broken(
                    from.name(), "sent a message to " + message.to() + ", which does not exist");
        }
        observer.sent(from, to, message, ledBefore);
        cluster.judgeMessages(false);
    }

    /** Hands a message to its node, unless the node is down. */
    void deliver(Event.Delivery delivery) {
        if (delivery.to().ready) {
            observer.arrives(delivery.to(), delivery.message(), delivery.electionCount());
            cluster.give(delivery.to(), delivery.message());
        }
    }

    private void serve(ProgramNode from, Message request) {
        long draw = Keyed.key(settings.seed(), Purpose.SERVICE, from.number(), 0, messageCount);
        Message answer = services.answer(from.name(), request, Keyed.part(draw, 1));
        long delay = delay(Keyed.part(draw, 2));
        messages.sent(cluster.nowNanos(), request.line(), cluster.nowNanos());
        messages.sent(cluster.nowNanos(), answer.line(), cluster.nowNanos() + delay);
        // A node may ask a service before it answers init, when it gets no other message yet.
        int life = from.life();
        cluster.later(
                delay,
                new Event.Chore(() -> {
                    if (from.life() == life && cluster.isRunning(from)) {
                        cluster.give(from, answer);
                    }
                }));
    }

    private void travel(ProgramNode from, ProgramNode to, Message message) {
        long now = cluster.nowNanos();
        observer.check(from, to, message, cluster.utcMillis());
        if (from == to) {
            messages.sent(now, message.line(), now);
            cluster.later(0, delivery(to, message));
            return;
        }
        List<Completion.Heard> cues =
                awaited == null ? List.of() : observer.heard(message, awaited);
        cluster.completions.addAll(cues);
        // Time travel repeats a run without its cues, so in virtual time they must not stop a
        // message.
        if (!settings.abilities().steps()
                && cues.stream().anyMatch(heard -> heard.cue().meetsFault())) {
            stopped.add(() -> cross(from, to, message));
        } else {
            cross(from, to, message);
        }
    }

    /** See {@link raft.harness.cluster.Cluster#await}. */
    void await(Set<Cue> cues) {
        awaited = cues;
    }

    /** Sends the messages that have waited for the run's answer to their cues. */
    void goOn() {
        while (!stopped.isEmpty()) {
            stopped.removeFirst().run();
        }
    }

    private void cross(ProgramNode from, ProgramNode to, Message message) {
        long now = cluster.nowNanos();
        Link link = new Link(from.name(), to.name());
        long nth = sentCounts.merge(link, 1L, Long::sum);
        long draw = Keyed.key(settings.seed(), Purpose.NETWORK, from.number(), to.number(), nth);
        ActiveLinkFaults.Passage passage =
                links.passage(link, message.line().length(), draw, now, _ -> {});
        var network = settings.network();
        boolean lost =
                passage.isLost()
                        || (!isQuiet()
                                && Keyed.permille(Keyed.part(draw, 1), network.lossPermille()));
        lost = lost || !holds.passes(link, delivery(to, message), message.type(), now);
        observer.travels(from, to, !lost && to.isResponsive(), now);
        if (lost) {
            record(message);
            return;
        }
        long delay = passage.lateNanos() + delay(Keyed.part(draw, 4));
        // A follower may forward a client's request as it is. Such a message is never duplicated:
        // the copy would be a second write, which Raft alone cannot prevent.
        boolean twice =
                !JsonOperations.REQUESTS.contains(message.type())
                        && (passage.twice()
                                || (!isQuiet()
                                        && Keyed.permille(
                                                Keyed.part(draw, 2), network.duplicatePermille())));
        if (twice) {
            long late = passage.twice() ? LATE_COPY_NANOS : 0;
            long second =
                    passage.lateNanos()
                            + delay(Keyed.part(draw, 3))
                            + Keyed.between(Keyed.part(draw, 5), 0, late);
            record(message, now + delay, now + second);
            observer.reach(CoverageGoal.DUPLICATE);
            cluster.later(delay, delivery(to, message));
            cluster.later(second, delivery(to, message));
        } else {
            record(message, now + delay);
            cluster.later(delay, delivery(to, message));
        }
    }

    private void record(Message message, long... arrivals) {
        messages.sent(cluster.nowNanos(), message.line(), observer.gists(message), arrivals);
    }

    private Event.Delivery delivery(ProgramNode to, Message message) {
        return new Event.Delivery(to, message, observer.electionCount());
    }

    private long delay(long draw) {
        var network = settings.network();
        long most =
                isQuiet()
                        ? Math.min(4 * network.minNanos(), network.maxNanos())
                        : Keyed.permille(draw, network.slowPermille())
                                ? network.slowMaxNanos()
                                : network.maxNanos();
        return Keyed.between(Keyed.part(draw, 1), network.minNanos(), most)
                + network.exponentialDelay(draw);
    }

    // ---- Faults ----

    /** Heals all faults of links. */
    void healAll() {
        links.healAll();
        holds.healAll();
    }

    /** From now on, the network no longer loses, duplicates or slows down messages at random. */
    void beQuiet() {
        staysQuiet = true;
    }

    boolean isQuiet() {
        return staysQuiet || bareCount > 0;
    }

    /** Injects or heals a fault of links, and returns a sentence about it. */
    String change(ActiveFault fault, boolean injects) {
        if (fault.kind().equals(FaultKind.PARTITION_BARE_MAJORITY.label())) {
            bareCount += injects ? 1 : -1;
        }
        return injects ? inject(fault) : heal(fault);
    }

    private String inject(ActiveFault fault) {
        links.inject(fault, cluster.nowNanos());
        if (fault.action() instanceof FaultAction.PacketHold hold) {
            holds.inject(fault, hold, cluster.nowNanos());
            cluster.agenda.removeIf(event ->
                    event.what() instanceof Event.Delivery delivery
                            && !holds.passes(
                                    new Link(delivery.message().from(), delivery.to().name()),
                                    delivery,
                                    delivery.message().type(),
                                    cluster.nowNanos()));
        }
        return "all messages pass through the lab, which now applies " + fault.action();
    }

    private String heal(ActiveFault fault) {
        int count = 0;
        for (Event.Delivery held : holds.heal(fault)) {
            long draw = Keyed.key(settings.seed(), Purpose.LATE, fault.id(), 0, ++count);
            long delay =
                    Keyed.between(
                            draw,
                            1,
                            Keyed.below(Keyed.part(draw, 1), 3) == 0
                                    ? AT_ONCE_NANOS
                                    : LATE_COPY_NANOS);
            record(held.message(), cluster.nowNanos() + delay);
            cluster.later(delay, held);
        }
        ActiveLinkFaults.Effect effect = links.heal(fault);
        return effect == null
                ? "the links had been healed before"
                : "the links work again; the fault affected " + effect;
    }
}
