package raft.harness.plan.links;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultAction;
import raft.harness.faults.Link;
import raft.harness.plan.Keyed;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongConsumer;

/**
 * The active faults on links between nodes. When a message is sent, they decide whether it is
 * delayed, duplicated or lost. Several faults may affect the same link, and each is healed
 * separately.
 */
public final class ActiveLinkFaults {
    /** A rate-limited link drops a message that would be queued for longer than this. */
    private static final long QUEUE_NANOS_MAX = 2_000_000_000L;

    private final Map<Link, List<Active>> byLink = new HashMap<>();
    private final Map<Long, Active> byId = new HashMap<>();
    private final Map<Link, Long> busyUntilNanos = new HashMap<>();

    private static final class Active {
        final ActiveFault fault;
        final List<Link> links;
        final long sinceNanos;
        long seenCount;
        long affectedCount;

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
    public record Passage(long lateNanos, boolean twice) {
        static final Passage FREE = new Passage(0, false);
        public static final Passage LOST = new Passage(-1, false);

        public boolean isLost() {
            return lateNanos < 0;
        }
    }

    /**
     * What a fault did while it was active.
     *
     * @param seenCount number of messages on the fault's links, affected or not
     */
    public record Effect(long affectedCount, long seenCount) {
        @Override
        public String toString() {
            return affectedCount + " of " + seenCount + " messages";
        }
    }

    /** Returns the links that a fault affects, or none if it is not a fault of links. */
    public static List<Link> linksOf(FaultAction action) {
        return switch (action) {
            case FaultAction.Cut cut -> cut.links();
            case FaultAction.Flap flap -> flap.links();
            case FaultAction.Packets packets -> packets.links();
            default -> List.of();
        };
    }

    public void inject(ActiveFault fault, long nowNanos) {
        Active active = new Active(fault, linksOf(fault.action()), nowNanos);
        byId.put(fault.id(), active);
        active.links.forEach(
                link -> byLink.computeIfAbsent(link, _ -> new ArrayList<>()).add(active));
    }

    /** Heals a fault, and returns its effect; null if the fault is not active. */
    public @Nullable Effect heal(ActiveFault fault) {
        Active active = byId.remove(fault.id());
        if (active == null) {
            return null;
        }
        active.links.forEach(link -> byLink.getOrDefault(link, new ArrayList<>()).remove(active));
        return new Effect(active.affectedCount, active.seenCount);
    }

    public void healAll() {
        byLink.clear();
        byId.clear();
    }

    /** Returns whether a partition cuts this link. */
    public boolean isCut(Link link) {
        for (Active active : byLink.getOrDefault(link, List.of())) {
            if (active.fault.action() instanceof FaultAction.Cut) {
                return true;
            }
        }
        return false;
    }

    /**
     * Counts a message that a {@link FaultAction.PacketHold} or a reset affected. The caller
     * applies that fault.
     */
    public void countAffected(ActiveFault fault) {
        Objects.requireNonNull(byId.get(fault.id())).affectedCount++;
    }

    /**
     * Decides what happens to a message.
     *
     * @param draw a random number that belongs to this message
     * @param corrupt called with a random number if a fault corrupts the message, which is then
     *     lost
     */
    public Passage passage(Link link, long bytes, long draw, long nowNanos, LongConsumer corrupt) {
        List<Active> there = byLink.get(link);
        if (there == null || there.isEmpty()) {
            return Passage.FREE;
        }
        long late = 0;
        boolean twice = false;
        for (Active active : there) {
            active.seenCount++;
            Passage passage = passage(active, link, bytes, draw, nowNanos, corrupt);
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

    private Passage passage(
            Active active, Link link, long bytes, long draw, long nowNanos, LongConsumer corrupt) {
        long own = Keyed.part(draw, 100 + (int) active.fault.id());
        int percent = Keyed.below(own, 100);
        return switch (active.fault.action()) {
            case FaultAction.Cut _ -> Passage.LOST;
            case FaultAction.PacketHold _, FaultAction.ConnectionReset _ -> Passage.FREE;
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
            case FaultAction.PacketCorruption corruption -> {
                if (percent >= corruption.percent()) {
                    yield Passage.FREE;
                }
                corrupt.accept(Keyed.part(own, 1));
                yield Passage.LOST;
            }
            case FaultAction.PacketRate rate -> queued(link, bytes, rate, nowNanos);
            default -> throw new IllegalStateException("not a fault of links: " + active.fault);
        };
    }

    private Passage queued(Link link, long bytes, FaultAction.PacketRate rate, long nowNanos) {
        long start = Math.max(nowNanos, busyUntilNanos.getOrDefault(link, 0L));
        if (start - nowNanos > QUEUE_NANOS_MAX) {
            return Passage.LOST;
        }
        long end = start + bytes * 8_000_000L / rate.kbitPerSecond();
        busyUntilNanos.put(link, end);
        return new Passage(end - nowNanos, false);
    }
}
