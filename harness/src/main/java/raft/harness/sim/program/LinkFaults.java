package raft.harness.sim.program;

import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultAction;
import raft.harness.faults.Link;
import raft.harness.plan.Keyed;
import raft.harness.program.JsonOperations;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The active faults on links between nodes. When a message is sent, they decide whether it is
 * delayed, duplicated or lost.
 */
final class LinkFaults {
    /** A rate-limited link drops a message that would be queued for longer than this. */
    private static final long QUEUE_NANOS_MAX = 2_000_000_000L;

    private final Map<Link, List<Active>> byLink = new HashMap<>();
    private final Map<Long, Active> byId = new HashMap<>();
    private final Map<Link, Long> busyUntilNanos = new HashMap<>();

    private enum Fate {
        HELD,
        LOST,
        COPIED,
        PASSED
    }

    private static final List<Fate> SELECTED =
            List.of(
                    Fate.HELD,
                    Fate.HELD,
                    Fate.LOST,
                    Fate.COPIED,
                    Fate.COPIED,
                    Fate.PASSED,
                    Fate.PASSED,
                    Fate.PASSED);

    private static final class Active {
        final ActiveFault fault;
        final List<Link> links;
        final long sinceNanos;
        long seenCount;
        long affectedCount;
        final List<Event.Delivery> held = new ArrayList<>();

        Active(ActiveFault fault, List<Link> links, long sinceNanos) {
            this.fault = fault;
            this.links = links;
            this.sinceNanos = sinceNanos;
        }
    }

    /**
     * What happens to a message.
     *
     * @param lateNanos the delay, or -1 if the message is lost
     * @param twice whether a second copy is delivered
     */
    record Passage(long lateNanos, boolean twice) {
        static final Passage FREE = new Passage(0, false);
        static final Passage LOST = new Passage(-1, false);

        boolean isLost() {
            return lateNanos < 0;
        }
    }

    /** Returns the links that a fault affects, or none if it is not a fault of links. */
    static List<Link> linksOf(FaultAction action) {
        return switch (action) {
            case FaultAction.Cut cut -> cut.links();
            case FaultAction.Flap flap -> flap.links();
            case FaultAction.Packets packets -> packets.links();
            default -> List.of();
        };
    }

    /** Injects a fault. Returns a sentence about it for the report. */
    String inject(ActiveFault fault, long nowNanos) {
        Active active = new Active(fault, linksOf(fault.action()), nowNanos);
        byId.put(fault.id(), active);
        active.links.forEach(
                link -> byLink.computeIfAbsent(link, _ -> new ArrayList<>()).add(active));
        return "all messages pass through the lab, which now applies " + fault.action();
    }

    /** Heals a fault. Returns a sentence about its effect for the report. */
    String heal(ActiveFault fault) {
        Active active = byId.remove(fault.id());
        if (active == null) {
            return "the links had been healed before";
        }
        active.links.forEach(link -> byLink.getOrDefault(link, new ArrayList<>()).remove(active));
        return "the links work again; the fault affected "
                + active.affectedCount
                + " of "
                + active.seenCount
                + " messages";
    }

    /** Returns the messages that a fault holds back. */
    List<Event.Delivery> held(ActiveFault fault) {
        Active active = byId.get(fault.id());
        return active == null ? List.of() : active.held;
    }

    /** Shows a message to the faults that hold messages back. Returns whether it goes on now. */
    boolean passesHolds(Link link, Event.Delivery delivery) {
        for (Active active : byLink.getOrDefault(link, List.of())) {
            if (active.fault.action()
                    instanceof FaultAction.PacketHold(List<Link> _, int selection)) {
                String type = delivery.message().type();
                Fate fate =
                        selection < 2
                                ? (selection == 0 ? Fate.HELD : Fate.LOST)
                                : SELECTED.get(
                                        Keyed.below(
                                                Keyed.mix(
                                                        Keyed.mix(selection)
                                                                ^ (type + " " + link.from())
                                                                        .hashCode()),
                                                SELECTED.size()));
                // A copy of a client's request would be a second write, which Raft alone cannot
                // prevent.
                if (fate == Fate.HELD
                        || (fate == Fate.COPIED && !JsonOperations.REQUESTS.contains(type))) {
                    active.held.add(delivery);
                }
                active.affectedCount += fate == Fate.PASSED ? 0 : 1;
                if (fate == Fate.HELD || fate == Fate.LOST) {
                    return false;
                }
            }
        }
        return true;
    }

    void healAll() {
        byLink.clear();
        byId.clear();
    }

    /**
     * Decides what happens to a message.
     *
     * @param draw a random number that belongs to this message
     */
    Passage passage(Link link, int bytes, long draw, long nowNanos) {
        List<Active> there = byLink.get(link);
        if (there == null || there.isEmpty()) {
            return Passage.FREE;
        }
        long late = 0;
        boolean twice = false;
        for (Active active : there) {
            active.seenCount++;
            Passage passage = passage(active, link, bytes, draw, nowNanos);
            if (!passage.equals(Passage.FREE)) {
                active.affectedCount++;
            }
            if (passage.isLost()) {
                return Passage.LOST;
            }
            late += passage.lateNanos;
            twice |= passage.twice;
        }
        return new Passage(late, twice);
    }

    private Passage passage(Active active, Link link, int bytes, long draw, long nowNanos) {
        long own = Keyed.part(draw, 100 + (int) active.fault.id());
        int percent = Keyed.below(own, 100);
        return switch (active.fault.action()) {
            case FaultAction.Cut _ -> Passage.LOST;
            case FaultAction.PacketHold _ -> Passage.FREE;
            case FaultAction.Flap flap ->
                    (nowNanos - active.sinceNanos) / (flap.periodMillis() * 500_000L) % 2 == 0
                            ? Passage.LOST
                            : Passage.FREE;
            case FaultAction.PacketLoss loss ->
                    percent < loss.percent() ? Passage.LOST : Passage.FREE;
            case FaultAction.PacketDelay delay -> {
                long jitter = delay.jitterMillis() * 1_000_000L;
                long middle = delay.delayMillis() * 1_000_000L;
                yield new Passage(
                        Math.max(0, Keyed.between(own, middle - jitter, middle + jitter + 1)),
                        false);
            }
            case FaultAction.PacketDuplication duplication ->
                    percent < duplication.percent() ? new Passage(0, true) : Passage.FREE;
            case FaultAction.PacketReordering reordering ->
                    percent < reordering.percent()
                            ? new Passage(reordering.delayMillis() * 1_000_000L, false)
                            : Passage.FREE;
            case FaultAction.PacketRate rate -> queued(link, bytes, rate, nowNanos);
            default -> throw new IllegalStateException("not a fault of links: " + active.fault);
        };
    }

    private Passage queued(Link link, int bytes, FaultAction.PacketRate rate, long nowNanos) {
        long start = Math.max(nowNanos, busyUntilNanos.getOrDefault(link, 0L));
        if (start - nowNanos > QUEUE_NANOS_MAX) {
            return Passage.LOST;
        }
        long end = start + bytes * 8_000_000L / rate.kbitPerSecond();
        busyUntilNanos.put(link, end);
        return new Passage(end - nowNanos, false);
    }
}
