package raft.harness.bin;

import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultAction;
import raft.harness.faults.Link;
import raft.harness.links.LinkFaults;
import raft.harness.plan.Keyed;
import raft.harness.program.JsonOperations;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Applies each active {@link FaultAction.PacketHold}, and keeps the messages that it holds back.
 */
final class HeldMessages {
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

    private final LinkFaults links;

    /** The active faults by their IDs, oldest first. */
    private final Map<Long, Hold> holds = new LinkedHashMap<>();

    private record Hold(
            ActiveFault fault, FaultAction.PacketHold action, List<Event.Delivery> held) {}

    /**
     * @param links counts the messages that each fault affects
     */
    HeldMessages(LinkFaults links) {
        this.links = links;
    }

    void inject(ActiveFault fault, FaultAction.PacketHold action) {
        holds.put(fault.id(), new Hold(fault, action, new ArrayList<>()));
    }

    /** Heals a fault, and returns the messages that it held back. */
    List<Event.Delivery> heal(ActiveFault fault) {
        Hold hold = holds.remove(fault.id());
        return hold == null ? List.of() : hold.held;
    }

    /** Heals all faults. The messages that they held back are lost. */
    void healAll() {
        holds.clear();
    }

    /** Shows a message to the faults on its link. Returns whether the message may travel now. */
    boolean passes(Link link, Event.Delivery delivery) {
        String type = delivery.message().type();
        for (Hold hold : holds.values()) {
            if (!hold.action.links().contains(link)) {
                continue;
            }
            Fate fate = fate(hold.action.selection(), type, link.from());
            // A copy of a client's request would be a second write, which Raft alone cannot
            // prevent.
            if (fate == Fate.HELD
                    || (fate == Fate.COPIED && !JsonOperations.REQUESTS.contains(type))) {
                hold.held.add(delivery);
            }
            if (fate != Fate.PASSED) {
                links.countAffected(hold.fault);
            }
            if (fate == Fate.HELD || fate == Fate.LOST) {
                return false;
            }
        }
        return true;
    }

    private static Fate fate(int selection, String type, String sender) {
        if (selection < 2) {
            return selection == 0 ? Fate.HELD : Fate.LOST;
        }
        long draw = Keyed.mix(Keyed.mix(selection) ^ (type + " " + sender).hashCode());
        return SELECTED.get(Keyed.below(draw, SELECTED.size()));
    }
}
