package raft.harness.traffic.wire;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Link;
import raft.harness.plan.links.ActiveLinkFaults;
import raft.harness.plan.links.HoldFaultDecision;
import raft.harness.traffic.decode.Backlog;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * The packets that the lab carries, from their sender to their receiver. It applies the faults of
 * links to them.
 *
 * <p>A datagram may be lost, repeated or overtaken. A segment of TCP is only delayed, with all
 * behind it, because the kernel would send it again. A program sees no difference, except that it
 * need not wait for the kernel's timers, which know no fast clocks. Only a reset of the connection
 * loses segments.
 */
final class Transit {
    /** The least time after which TCP repeats a lost segment. */
    private static final long REPEAT_NANOS = 200_000_000;

    private static final long WAITING_BYTES_MAX = Backlog.BYTES_MAX / 2;

    /** One direction of a TCP connection. */
    record Flow(Link link, int fromPort, int toPort) {}

    /**
     * @param flow null for a datagram
     * @param type the type of the last message in it, or ""
     */
    record Parcel(Link link, @Nullable Flow flow, String type, int bytes, Delivery delivery) {}

    /** Hands a packet to its receiver. */
    interface Delivery {
        /**
         * @param isLost whether a segment with data must reset its connection instead
         */
        void deliver(boolean isLost);
    }

    private static final class Waiting {
        final Parcel parcel;

        /** The faults until whose end it waits. */
        final Set<Long> holders;

        long dueNanos;
        boolean isLost;

        Waiting(Parcel parcel, Set<Long> holders, long dueNanos) {
            this.parcel = parcel;
            this.holders = holders;
            this.dueNanos = dueNanos;
        }
    }

    private record Active(ActiveFault fault, long sinceNanos) {}

    private final ActiveLinkFaults links = new ActiveLinkFaults();
    private final Map<Long, Active> active = new LinkedHashMap<>();
    private final SplittableRandom random;

    /** The packets that wait, in queues that keep their order. Each datagram has its own. */
    private final Map<Object, Deque<Waiting>> queues = new LinkedHashMap<>();

    private long waitingBytes;
    private long nextDueNanos = Long.MAX_VALUE;

    Transit(SplittableRandom random) {
        this.random = random;
    }

    void inject(ActiveFault fault, long nowNanos) {
        links.inject(fault, nowNanos);
        active.put(fault.id(), new Active(fault, nowNanos));
        if (fault.action() instanceof FaultAction.Cut(List<Link> cut)) {
            queues.values().stream()
                    .flatMap(Deque::stream)
                    .filter(one -> cut.contains(one.parcel.link))
                    .forEach(one -> one.holders.add(fault.id()));
        }
    }

    /** Returns null if the fault is not active. Most of the packets that it held go on at once. */
    ActiveLinkFaults.@Nullable Effect heal(ActiveFault fault, long nowNanos) {
        Active was = active.remove(fault.id());
        if (was == null) {
            return null;
        }
        for (Deque<Waiting> queue : queues.values()) {
            long late = random.nextInt(4) > 0 ? 0 : (nowNanos - was.sinceNanos) / 4;
            long dueNanos = nowNanos + random.nextLong(late + 1);
            for (Waiting one : queue) {
                if (one.holders.remove(fault.id())) {
                    one.dueNanos = Math.max(one.dueNanos, dueNanos);
                    one.isLost |= losesAll(fault);
                }
            }
        }
        nextDueNanos = nowNanos;
        return links.heal(fault);
    }

    void healAll(long nowNanos) {
        List.copyOf(active.values()).forEach(one -> heal(one.fault, nowNanos));
    }

    /** Returns whether a partition resets the connections whose data it has held back. */
    static boolean losesAll(ActiveFault fault) {
        return fault.kind().equals(FaultKind.PARTITION_RESET.label());
    }

    /** Decides whether a segment breaks its connection, instead of arriving. */
    private boolean resets(Link link) {
        for (Active one : active.values()) {
            if (one.fault.action() instanceof FaultAction.ConnectionReset reset
                    && reset.links().contains(link)
                    && random.nextInt(100) < reset.percent()) {
                links.countAffected(one.fault);
                return true;
            }
        }
        return false;
    }

    void send(Parcel parcel, long nowNanos) {
        ActiveLinkFaults.Passage passage =
                links.passage(parcel.link, parcel.bytes, random.nextLong(), nowNanos, _ -> {});
        boolean isDatagram = parcel.flow == null;
        if (isDatagram && passage.isLost()) {
            return;
        }
        Set<Long> holders = new HashSet<>();
        for (Active one : active.values()) {
            HoldFaultDecision fate = fate(one, parcel, nowNanos);
            if (isDatagram && fate == HoldFaultDecision.LOST) {
                return;
            } else if (fate == HoldFaultDecision.HELD || fate == HoldFaultDecision.LOST) {
                holders.add(one.fault.id());
            } else if (isDatagram && fate == HoldFaultDecision.COPIED) {
                add(new Waiting(parcel, new HashSet<>(Set.of(one.fault.id())), nowNanos), nowNanos);
            }
        }
        long late = !passage.isLost() ? passage.lateNanos() : holders.isEmpty() ? REPEAT_NANOS : 0;
        Waiting first = new Waiting(parcel, holders, nowNanos + late);
        first.isLost = !isDatagram && resets(parcel.link);
        add(first, nowNanos);
        if (isDatagram && passage.twice()) {
            long again = random.nextBoolean() ? 0 : random.nextLong(REPEAT_NANOS);
            add(new Waiting(parcel, new HashSet<>(holders), nowNanos + late + again), nowNanos);
        }
    }

    private HoldFaultDecision fate(Active one, Parcel parcel, long nowNanos) {
        FaultAction action = one.fault.action();
        if (!ActiveLinkFaults.linksOf(action).contains(parcel.link)) {
            return HoldFaultDecision.PASSED;
        }
        if (action instanceof FaultAction.PacketHold hold) {
            HoldFaultDecision fate =
                    HoldFaultDecision.of(
                            hold, nowNanos - one.sinceNanos, parcel.type, parcel.link.from());
            if (fate != HoldFaultDecision.PASSED) {
                links.countAffected(one.fault);
            }
            return fate;
        }
        return action instanceof FaultAction.Cut
                ? HoldFaultDecision.LOST
                : HoldFaultDecision.PASSED;
    }

    private void add(Waiting one, long nowNanos) {
        Object key = one.parcel.flow == null ? one : one.parcel.flow;
        if (one.holders.isEmpty() && one.dueNanos <= nowNanos && !queues.containsKey(key)) {
            one.parcel.delivery.deliver(one.isLost);
        } else if (waitingBytes < WAITING_BYTES_MAX) {
            waitingBytes += one.parcel.bytes;
            queues.computeIfAbsent(key, _ -> new ArrayDeque<>()).add(one);
            nextDueNanos =
                    one.holders.isEmpty() ? Math.min(nextDueNanos, one.dueNanos) : nextDueNanos;
        }
    }

    /** Delivers what is due. Returns when to call again; {@code Long.MAX_VALUE} for never. */
    long deliverDue(long nowNanos) {
        if (nowNanos < nextDueNanos) {
            return nextDueNanos;
        }
        nextDueNanos = Long.MAX_VALUE;
        List<Waiting> due = new ArrayList<>();
        for (Deque<Waiting> queue : queues.values()) {
            while (!queue.isEmpty() && queue.getFirst().holders.isEmpty()) {
                if (queue.getFirst().dueNanos > nowNanos) {
                    nextDueNanos = Math.min(nextDueNanos, queue.getFirst().dueNanos);
                    break;
                }
                due.add(queue.removeFirst());
            }
        }
        queues.values().removeIf(Deque::isEmpty);
        for (Waiting one : due) {
            waitingBytes -= one.parcel.bytes;
            one.parcel.delivery.deliver(one.isLost);
        }
        return nextDueNanos;
    }
}
