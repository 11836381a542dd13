package raft.harness.plan.links;

import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultAction;
import raft.harness.faults.Link;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Applies each active {@link FaultAction.PacketHold}, and keeps the messages that it holds back.
 *
 * @param <M> a message on its way
 */
public final class HeldMessages<M> {
    private final ActiveLinkFaults links;
    private final Predicate<String> mayCopy;

    /** The active faults by their IDs, oldest first. */
    private final Map<Long, Hold<M>> holds = new LinkedHashMap<>();

    private record Hold<M>(
            ActiveFault fault, FaultAction.PacketHold action, long sinceNanos, List<M> held) {}

    /**
     * @param links counts the messages that each fault affects
     * @param mayCopy whether messages of a type may arrive twice
     */
    public HeldMessages(ActiveLinkFaults links, Predicate<String> mayCopy) {
        this.mayCopy = mayCopy;
        this.links = links;
    }

    public void inject(ActiveFault fault, FaultAction.PacketHold action, long nowNanos) {
        holds.put(fault.id(), new Hold<>(fault, action, nowNanos, new ArrayList<>()));
    }

    /** Heals a fault, and returns the messages that it held back. */
    public List<M> heal(ActiveFault fault) {
        Hold<M> hold = holds.remove(fault.id());
        return hold == null ? List.of() : hold.held;
    }

    /** Heals all faults. The messages that they held back are lost. */
    public void healAll() {
        holds.clear();
    }

    /** Shows a message to the faults on its link. Returns whether the message may travel now. */
    public boolean passes(Link link, M delivery, String type, long nowNanos) {

        for (Hold<M> hold : holds.values()) {
            if (!hold.action.links().contains(link)) {
                continue;
            }
            HoldFaultDecision fate =
                    HoldFaultDecision.of(
                            hold.action, nowNanos - hold.sinceNanos, type, link.from());
            if (fate == HoldFaultDecision.HELD
                    || (fate == HoldFaultDecision.COPIED && mayCopy.test(type))) {
                hold.held.add(delivery);
            }
            if (fate != HoldFaultDecision.PASSED) {
                links.countAffected(hold.fault);
            }
            if (fate == HoldFaultDecision.HELD || fate == HoldFaultDecision.LOST) {
                return false;
            }
        }
        return true;
    }

    public boolean isActive() {
        return !holds.isEmpty();
    }
}
