package raft.harness.plan.links;

import raft.harness.faults.FaultAction;
import raft.harness.plan.Keyed;

import java.util.List;

/**
 * The effect of a {@link FaultAction.PacketHold} on one message: it is held, lost, copied or passed
 * on.
 */
public enum HoldFaultDecision {
    HELD,
    LOST,
    /** It passes, and a copy is held. */
    COPIED,
    PASSED;

    private static final List<HoldFaultDecision> SELECTED =
            List.of(HELD, HELD, LOST, COPIED, COPIED, PASSED, PASSED, PASSED);

    /**
     * @param ageNanos how long the fault has been active
     */
    public static HoldFaultDecision of(
            FaultAction.PacketHold hold, long ageNanos, String type, String sender) {
        if (hold.catchMillis() > 0 && ageNanos > hold.catchMillis() * 1_000_000L) {
            return PASSED;
        }
        if (hold.selection() == FaultAction.PacketHold.ALL_BUT_HANDSHAKES) {
            return type.isEmpty() ? PASSED : HELD;
        }
        if (hold.selection() < 2) {
            return hold.selection() == 0 ? HELD : LOST;
        }
        long draw = Keyed.mix(Keyed.mix(hold.selection()) ^ (type + " " + sender).hashCode());
        return SELECTED.get(Keyed.below(draw, SELECTED.size()));
    }
}
