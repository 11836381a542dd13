package raft.harness.virtual.sim.world;

import raft.core.Message;
import raft.harness.plan.Keyed;
import raft.harness.plan.Keyed.Purpose;
import raft.harness.plan.links.ActiveLinkFaults;

/** Carries the messages between simulated nodes. It delays, loses and duplicates them at random. */
final class SimNetwork {
    /** Every n-th message on a link is encoded and decoded, to check the codec. */
    private static final int ENCODED_SHARE = 8;

    /**
     * Share of TimeoutNow messages that are slow in runs with simulated operators ({@link
     * SimUpkeep}). The share is high because TimeoutNow is rare, and dangerous only if it is late.
     */
    private static final int SLOW_HANDOVER_PERMILLE = 400;

    private final SimCluster world;
    private final SimCues cues;
    private final Encoding encoding = new Encoding();

    /** Number of messages so far, by the numbers of sender and receiver. */
    private final long[][] sentCount;

    SimNetwork(SimCluster world, SimCues cues, int nodeCount) {
        this.world = world;
        this.cues = cues;
        this.sentCount = new long[nodeCount][nodeCount];
    }

    /** Sends a message, which may be lost, delayed or duplicated. */
    void send(SimNode from, SimNode receiver, Message message) {
        var model = world.options.network();
        long nth = sentCount[from.number][receiver.number]++;
        long draw =
                Keyed.key(world.options.seed(), Purpose.NETWORK, from.number, receiver.number, nth);
        if (nth % ENCODED_SHARE == 0) {
            encoding.check(message);
        }
        cues.sent(from, receiver, message);
        if (world.quiet()) {
            if (world.faults.passage(from, receiver, message, draw).isLost()) {
                world.recorder.sent(
                        from, receiver, message, -1); // An injected fault dropped the message.
                return;
            }
            long delay = Keyed.between(draw, model.minNanos(), 4 * model.minNanos());
            arrive(from, receiver, message, world.nowNanos() + delay);
            return;
        }
        if (Keyed.permille(Keyed.part(draw, 1), model.lossPermille())) {
            world.recorder.sent(from, receiver, message, -1);
            return;
        }
        ActiveLinkFaults.Passage passage = world.faults.passage(from, receiver, message, draw);
        if (passage.isLost()) {
            world.recorder.sent(from, receiver, message, -1);
            return;
        }
        deliver(from, receiver, message, draw, passage.lateNanos());
        if (passage.twice() || Keyed.permille(Keyed.part(draw, 2), model.duplicatePermille())) {
            deliver(from, receiver, message, Keyed.part(draw, 3), passage.lateNanos());
        }
    }

    private void deliver(
            SimNode from, SimNode receiver, Message message, long draw, long lateNanos) {
        var model = world.options.network();
        boolean isHandover =
                message instanceof Message.TimeoutNow && world.options.upkeep().pauseNanos() > 0;
        boolean slow =
                Keyed.permille(
                        Keyed.part(draw, 4),
                        isHandover ? SLOW_HANDOVER_PERMILLE : model.slowPermille());
        long most = slow ? model.slowMaxNanos() : model.maxNanos();
        long delay = Keyed.between(draw, model.minNanos(), most) + model.exponentialDelay(draw);
        arrive(from, receiver, message, world.nowNanos() + lateNanos + delay);
    }

    /** Lets a message arrive at this time, whatever faults are active. */
    void arrive(SimNode from, SimNode receiver, Message message, long atNanos) {
        world.recorder.sent(from, receiver, message, atNanos);
        world.time.planMessage(atNanos, from, receiver, message);
    }
}
