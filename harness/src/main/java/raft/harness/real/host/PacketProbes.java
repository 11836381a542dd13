package raft.harness.real.host;

import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultAction.Packets;
import raft.harness.real.host.PacketRules.Statistics;

import java.util.Locale;

/**
 * What became of the probes on one link, and whether that proves a fault of {@link PacketQueues}.
 */
record PacketProbes(int sent, long arrived, Statistics before, Statistics after) {
    /**
     * The longest delay that the lab waits for. A longer one is proven if no probe arrives early.
     */
    static final int WAIT_MILLIS_MAX = 6_000;

    /** Returns how many packets entered the queue, also those of the nodes. */
    long seen() {
        return after.seen() - before.seen();
    }

    private long held() {
        return after.held() - before.held();
    }

    private double meanMillis() {
        return held() == 0 ? 0 : (after.allMicros() - before.allMicros()) / 1e3 / held();
    }

    /**
     * Whether the probes show the effect of the fault.
     *
     * @param alone whether no other fault affects the link; another one could also hold or
     *     duplicate packets
     */
    boolean show(Packets packets, boolean alone) {
        // The kernel drops probes while packets.c is behind. But none may pass beside the queue.
        if (seen() == 0 || seen() < Math.min(sent, arrived)) {
            return false;
        }
        return switch (packets) {
            case FaultAction.ConnectionReset _ ->
                    throw new IllegalArgumentException(FaultAction.ConnectionReset.NEEDS_RELAY);
            case FaultAction.PacketHold _ ->
                    throw new IllegalArgumentException(FaultAction.PacketHold.ONLY_PROGRAMS);
            case FaultAction.PacketDelay(var links, int delay, int jitter) ->
                    delay + jitter > WAIT_MILLIS_MAX
                            ? arrived == 0
                            : arrived > 0
                                    && held() > 0
                                    && after.leastMicros() >= 1_000L * (delay - jitter)
                                    && meanMillis() >= delay - jitter / 2.0;
            case FaultAction.PacketReordering(var links, int percent, int delay) ->
                    isShare(held(), percent, alone) && meanMillis() >= delay;
            case FaultAction.PacketDuplication(var links, int percent) ->
                    isShare(after.doubled() - before.doubled(), percent, alone);
            case FaultAction.PacketCorruption(var links, int percent) ->
                    isShare(after.corrupted() - before.corrupted(), percent, alone);
            case FaultAction.PacketRate ignored -> false;
            case FaultAction.PacketLoss ignored -> false;
        };
    }

    /**
     * Whether the count is within about four standard deviations of the expected value, and not 0.
     * If other faults affect the link too, the count may be higher.
     */
    private boolean isShare(long count, int percent, boolean alone) {
        double share = percent / 100.0;
        double expected = share * seen();
        double tolerance = 4 * Math.sqrt(seen() * share * (1 - share)) + 2;
        return count > 0
                && count >= expected - tolerance
                && (!alone || count <= expected + tolerance);
    }

    String words(Packets packets) {
        return String.format(
                Locale.ROOT,
                "%d sent, %d arrived; of %d packets that entered the queue, %d were held (%.1f ms"
                        + " on average, minimum %.1f ms), %d duplicated, %d corrupted; fault: %s",
                sent,
                arrived,
                seen(),
                held(),
                meanMillis(),
                after.leastMicros() / 1e3,
                after.doubled() - before.doubled(),
                after.corrupted() - before.corrupted(),
                PacketRules.stage(packets));
    }
}
