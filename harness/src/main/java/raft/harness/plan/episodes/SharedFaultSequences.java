package raft.harness.plan.episodes;

import com.google.common.primitives.Ints;

import raft.harness.faults.ClientPattern;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;

import java.util.ArrayList;
import java.util.List;

/** The choices of faults and the short fault sequences that several {@link Episode}s share. */
final class SharedFaultSequences {
    /** The elections that a probe needs. */
    static final double MOMENT = 0.3;

    /** The writes that {@link #missWrites} waits for. */
    static final int MISSED_WRITES = 20;

    static final long FAST_CLOCK_PERCENT = 200;

    /** Longer than most election timeouts. */
    private static final double JUMP_ELECTIONS = 4.5;

    private SharedFaultSequences() {}

    static FaultKind cut(PlanBuilder plan) {
        return plan.pick(FaultKind.PARTITION_ONE, FaultKind.PARTITION_MINORITY);
    }

    static FaultKind crash(PlanBuilder plan) {
        return plan.pick(FaultKind.KILL_ONE, FaultKind.DISK_LOST_WRITES);
    }

    static FaultKind absence(PlanBuilder plan) {
        return plan.pick(
                FaultKind.PARTITION_ONE,
                FaultKind.PARTITION_ONE,
                FaultKind.PAUSE_ONE,
                FaultKind.KILL_ONE);
    }

    /** Returns a fault after which the others must replace its node. Real nodes restart slowly. */
    static FaultKind deposing(PlanBuilder plan) {
        if (plan.cluster.isPaced()) {
            return plan.onceIn(2)
                    ? absence(plan)
                    : plan.pick(
                            cut(plan),
                            cut(plan),
                            FaultKind.PARTITION_MINORITY,
                            FaultKind.PARTITION_LEADER_MUTE);
        }
        return plan.pick(
                FaultKind.PARTITION_LEADER_ALONE,
                FaultKind.PARTITION_LEADER_MINORITY,
                FaultKind.PARTITION_LEADER_MUTE,
                FaultKind.PACKETS_HOLD_LEADER,
                FaultKind.PAUSE_LEADER,
                FaultKind.KILL_LEADER,
                FaultKind.DISK_LOST_WRITES_LEADER);
    }

    static FaultKind anyOutage(PlanBuilder plan) {
        return plan.onceIn(3)
                ? plan.pick(
                        crash(plan), FaultKind.PARTITION_MAJORITY, FaultKind.PARTITION_LEADER_DEAF)
                : deposing(plan);
    }

    /** Adds a fault that goes on beside the next ones. */
    static void weather(PlanBuilder plan) {
        FaultKind kind =
                plan.pick(
                        FaultKind.PACKETS_HOLD,
                        FaultKind.PACKETS_HOLD_LEADER,
                        FaultKind.PACKETS_DUPLICATE,
                        FaultKind.PACKETS_LOSS,
                        FaultKind.PACKETS_DELAY,
                        FaultKind.PACKETS_REORDER,
                        FaultKind.PARTITION_LINK,
                        FaultKind.CLOCK_DRIFT,
                        FaultKind.CLOCK_JUMP);
        plan.add(
                kind,
                plan.cluster.isPaced() ? Target.ANY : kind.target(),
                plan.between(0.5, 3),
                Trigger.TIME);
    }

    /** Hits the leader until it has a successor. */
    static void depose(PlanBuilder plan, FaultKind kind) {
        int fault = plan.add(kind, Target.LEADER, 0, PlanBuilder.ELECTED);
        if (fault != 0) {
            hurry(plan);
        }
        plan.join(fault);
    }

    /** In some storms, lets the next election begin at once, or after a few more requests. */
    static void hurry(PlanBuilder plan) {
        if (plan.hurries) {
            plan.idle(plan.onceIn(2) ? 0 : plan.between(0, 0.3));
            expireTimer(plan, plan.oneOf(Target.REJOINED_LAST, Target.NOT_LEADER));
        }
    }

    /**
     * Deposes one leader after another. Each returns when its successor is elected. Lost and late
     * messages leave the followers at different places of the log.
     */
    static void chase(PlanBuilder plan, int count) {
        for (int left = count; left > 0; left--) {
            if (!plan.cluster.isPaced() && plan.onceIn(4)) {
                weather(plan);
            }
            depose(plan, deposing(plan));
            if (left > 1 && plan.onceIn(3)) {
                plan.hear(Cue.ENTRIES, Cue.ACKNOWLEDGEMENT, Cue.REJECTION, Cue.COMMIT);
            }
        }
    }

    /**
     * Gives a leader that is cut off many open writes. Without pace, the run has a high rate
     * instead.
     */
    static void fillTail(PlanBuilder plan, int cut) {
        plan.setClients(cut, plan.cluster.isPaced() ? ClientPattern.BURST : ClientPattern.USUAL);
    }

    static void expireTimer(PlanBuilder plan, Target node) {
        plan.begin(FaultKind.CLOCK_JUMP_LEADER, node, plan.millis(JUMP_ELECTIONS));
    }

    /**
     * Deposes the leader, and favours the node that returned last. A fast clock does that even with
     * pre-vote.
     */
    static void promoteRejoined(PlanBuilder plan) {
        int haste = plan.begin(FaultKind.CLOCK_DRIFT, Target.REJOINED_LAST, FAST_CLOCK_PERCENT);
        depose(plan, FaultKind.PARTITION_ONE);
        plan.release(haste);
    }

    /** Cuts off the largest minority, until the others have taken a write. */
    static void bareMajority(PlanBuilder plan, Target without) {
        plan.fault(FaultKind.PARTITION_BARE_MAJORITY, without, 0);
    }

    /** Returns a power loss if the cluster can have one, and otherwise a kill. */
    static FaultKind worstCrash(ClusterCapabilities cluster) {
        return cluster.cutsPower() ? FaultKind.DISK_LOST_WRITES : FaultKind.KILL_ONE;
    }

    /** Lets the next step wait until a new leader has taken a write, and was probed. */
    static void awaitSuccessor(PlanBuilder plan) {
        plan.awaitAll(PlanBuilder.ELECTED, PlanBuilder.WRITTEN, plan.lapse(MOMENT));
    }

    /** Lets the next step wait for a probe, and then for a write. */
    static void settle(PlanBuilder plan) {
        plan.awaitAll(plan.lapse(2 * MOMENT), PlanBuilder.WRITTEN);
    }

    /** Begins a harmless fault that only sets the clients. The caller ends it. */
    static int setLoad(PlanBuilder plan, ClientPattern clients) {
        int carrier = plan.begin(FaultKind.DISK_SLOW, Target.ANY, 1);
        plan.setClients(carrier, clients);
        return carrier;
    }

    /**
     * Writes until a snapshot has replaced all that the logs hold now, if the Raft has snapshots.
     */
    static void outgrowLog(PlanBuilder plan) {
        int writes = plan.snapshotAbsence.writes();
        if (writes < SnapshotThresholdEstimator.MAX) {
            int burst = setLoad(plan, ClientPattern.BURST);
            plan.await(new Trigger.Writes(writes));
            plan.end(burst);
        }
    }

    /** Takes a follower away during a burst of writes. The caller ends that fault. */
    static int missWrites(PlanBuilder plan, boolean prefersKill) {
        boolean kills = prefersKill && plan.cluster.faults().contains(FaultKind.KILL_ONE);
        int absence =
                plan.begin(kills ? FaultKind.KILL_ONE : FaultKind.PARTITION_ONE, Target.NOT_LEADER);
        plan.setClients(absence, ClientPattern.BURST);
        plan.await(new Trigger.Writes(MISSED_WRITES));
        return absence;
    }

    /**
     * Takes other followers away, and then the leader. A peer that never catches up stalls the
     * cluster.
     *
     * @param peer the fault that has chosen the peer, or 0
     */
    static void relyOn(PlanBuilder plan, int peer) {
        if (peer != 0) {
            demandService(plan, peer);
        }
        int cut = plan.add(FaultKind.PARTITION_BARE_MAJORITY, Target.LEADER, 1, Trigger.TIME);
        if (cut == 0) {
            cut = plan.begin(FaultKind.PARTITION_ONE, Target.LEADER);
            awaitSuccessor(plan);
        }
        plan.unlike(cut, peer);
        plan.setClients(cut, ClientPattern.PROBE);
        plan.end(cut);
    }

    /** Perhaps tests the durability and the liveness of a cluster that has not recovered yet. */
    static void aftershock(PlanBuilder plan) {
        if (plan.onceIn(3)) {
            FaultKind kind =
                    plan.pick(crash(plan), FaultKind.KILL_MAJORITY, FaultKind.DISK_LOST_WRITES);
            plan.fault(kind, Target.ANY, 0);
        }
        if (plan.onceIn(3) && EpisodeRequirements.LEADER.areMetBy(plan.cluster)) {
            bareMajority(plan, plan.oneOf(Target.LEADER, Target.ANY));
        }
        if (!plan.onceIn(4)) {
            plan.rest();
        }
    }

    /**
     * Cuts a node off until it needs a snapshot. Returns that fault.
     *
     * @param first what happens before the missed writes count
     */
    static int needSnapshot(PlanBuilder plan, Target target, Trigger... first) {
        boolean varies = plan.cluster.isPaced();
        // Entries that are only held back may make the snapshot needless.
        plan.resets |= varies && !plan.onceIn(3);
        int away = plan.begin(FaultKind.PARTITION_ONE, target);
        plan.setClients(away, ClientPattern.BURST);
        plan.awaitAll(first);
        plan.snapshotAbsence.withTerms(varies ? plan.oneOf(0, 0, 0, 0, 1, 2) : 0).write(plan, away);
        return away;
    }

    /**
     * Demands a write and a read from the leader and a bare majority, which includes the node of a
     * fault.
     */
    static void demandService(PlanBuilder plan, int peer) {
        int followers =
                plan.add(
                        FaultKind.PARTITION_BARE_MAJORITY, Target.NOT_LEADER, MOMENT, Trigger.TIME);
        plan.unlike(followers, peer);
        plan.setClients(followers, ClientPattern.PROBE);
        plan.end(followers);
    }

    /**
     * Starts the node of a fault again. A node whose disk has failed may rightly do nothing until
     * then.
     */
    static void restart(PlanBuilder plan, int fault) {
        int restart = plan.begin(FaultKind.KILL_ONE, Target.ANY);
        plan.like(restart, fault);
        plan.setClients(restart, ClientPattern.PROBE);
        plan.end(restart);
    }

    /** Lets the node of a fault lead, and reads what it holds. */
    static void audit(PlanBuilder plan, int chosen) {
        settle(plan);
        int transfer = plan.begin(FaultKind.RAFT_ASK_TRANSFER, Target.ANY);
        plan.like(transfer, chosen);
        if (transfer == 0) {
            elect(plan, chosen);
        }
        plan.join(transfer);
        settle(plan);
        int cut = plan.add(FaultKind.PARTITION_ONE, Target.NOT_LEADER, MOMENT, Trigger.TIME);
        plan.unlike(cut, chosen);
        plan.setClients(cut, ClientPattern.AUDIT);
        plan.join(cut);
    }

    /**
     * Lets the node of a fault lead. A minority misses a write, and then forms a majority with that
     * node. So no other log can win.
     */
    static void elect(PlanBuilder plan, int chosen) {
        elect(plan, chosen, () -> {});
    }

    /**
     * @param beforeElection plans what happens while no other node that can be reached has that
     *     write
     */
    static void elect(PlanBuilder plan, int chosen, Runnable beforeElection) {
        List<Integer> taken = new ArrayList<>(List.of(chosen));
        List<Integer> behind = cutMinority(plan, Target.NOT_LEADER, taken);
        plan.setClients(behind.getLast(), ClientPattern.PROBE);
        plan.await(new Trigger.NewWrite());
        List<Integer> rivals = cutMinority(plan, Target.LEADER, taken);
        plan.setClients(rivals.getLast(), ClientPattern.PROBE);
        beforeElection.run();
        behind.forEach(plan::end);
        awaitSuccessor(plan);
        rivals.forEach(plan::end);
    }

    /**
     * The leader crashes after a write, and then forms a majority with the nodes that missed it.
     */
    static void relyOnCrashedLeader(PlanBuilder plan) {
        List<Integer> taken = new ArrayList<>();
        List<Integer> behind = cutMinority(plan, Target.NOT_LEADER, taken);
        plan.setClients(behind.getLast(), ClientPattern.PROBE);
        plan.await(new Trigger.NewWrite());
        int crash = plan.begin(worstCrash(plan.cluster), Target.LEADER);
        taken.add(crash);
        List<Integer> witnesses = cutMinority(plan, Target.ANY, taken);
        plan.setClients(witnesses.getLast(), ClientPattern.PROBE);
        plan.end(crash);
        behind.forEach(plan::end);
        awaitSuccessor(plan);
        witnesses.forEach(plan::end);
    }

    /**
     * @param taken the faults whose nodes are spared; it gets the new ones too
     */
    private static List<Integer> cutMinority(PlanBuilder plan, Target first, List<Integer> taken) {
        List<Integer> cuts = new ArrayList<>();
        while (cuts.size() < (plan.cluster.members().size() - 1) / 2) {
            int cut = plan.begin(FaultKind.PARTITION_ONE, first);
            plan.unlike(cut, Ints.toArray(taken));
            taken.add(cut);
            cuts.add(cut);
        }
        return cuts;
    }
}
