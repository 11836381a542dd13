package raft.harness.plan.episodes;

import com.google.common.collect.Sets;

import raft.harness.faults.ClientPattern;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Turns an {@link Outline} into faults: it begins the operation, waits for the phase, interrupts,
 * lets another node lead, and heals. Each field with an ID is 0 while there is no such fault.
 */
final class OutlinePlanner {
    /** All kinds that it uses. */
    static final Set<FaultKind> KINDS =
            Sets.immutableEnumSet(
                    FaultKind.PARTITION_ONE,
                    FaultKind.PARTITION_HALVES,
                    FaultKind.PARTITION_LEADER_MUTE,
                    FaultKind.PARTITION_BARE_MAJORITY,
                    FaultKind.PACKETS_LATE_IN,
                    FaultKind.PACKETS_DELAY_LEADER,
                    FaultKind.KILL_ONE,
                    FaultKind.PAUSE_ONE,
                    FaultKind.CLOCK_DRIFT,
                    FaultKind.DISK_LOST_WRITES,
                    FaultKind.DISK_SLOW,
                    FaultKind.DISK_SLOW_FOLLOWERS,
                    FaultKind.DISK_SYNC_FAILS_ONCE,
                    FaultKind.MEMBERSHIP_SHRINK,
                    FaultKind.MEMBERSHIP_ASK_REMOVE,
                    FaultKind.MEMBERSHIP_ASK_ADD,
                    FaultKind.RAFT_ASK_TRANSFER);

    /** A leader with such a clock does not step down before its successor has taken a write. */
    private static final long SLOW_CLOCK_PERCENT = 10;

    private static final long CATCH_ALL_MILLIS = 60_000;
    private static final int MISSED_WRITES = 20;

    /** The elections that a slow sync or round trip takes. With more, leaders would step down. */
    private static final double SLOWNESS = 0.3;

    /** The elections that a probe needs. */
    private static final double MOMENT = 0.3;

    private final PlanBuilder plan;
    private final RaftOperation operation;
    private final Phase phase;
    private final Interruption interruption;
    private final boolean hitsLeader;
    private final int size;
    private final int snapshotWrites;

    /** The changes of members and leaders, which are healed last. */
    private final List<Integer> changes = new ArrayList<>();

    /** The fault that has chosen the operation's peer. */
    private int peer;

    /** Keeps a node away, so that the operation has only a bare majority. */
    private int straggler;

    /** Their nodes return as soon as the leader is hit. */
    private List<Integer> laggards = List.of();

    private int slowness;
    private int slowClock;
    private int heldAnswers;

    /** Keeps a node away until the next leader must serve it. */
    private int absentee;

    /** How long an entry is on its way to a follower. */
    private double travelElections = SLOWNESS / 10;

    private OutlinePlanner(Outline outline, PlanBuilder plan, int snapshotWrites) {
        this.plan = plan;
        this.operation = outline.operation();
        this.phase = outline.phase();
        this.interruption = outline.interruption();
        this.hitsLeader = outline.victim() == Outline.Victim.LEADER;
        this.size = plan.cluster.members().size();
        this.snapshotWrites = snapshotWrites;
    }

    /**
     * @param snapshotWrites how many writes a node must miss to need a snapshot
     */
    static FaultPlan plan(
            Outline outline, long seed, ClusterCapabilities cluster, int snapshotWrites) {
        PlanBuilder plan = new PlanBuilder(seed, cluster);
        new OutlinePlanner(outline, plan, snapshotWrites).write();
        return plan.build();
    }

    private void write() {
        if (phase != Phase.UNSENT) {
            begin();
            awaitPhase();
        }
        switch (interruption) {
            case CRASH -> crash();
            case FAILED_SYNC -> failSync();
            case REGROUP -> regroup();
            case SPLIT, ISOLATE, MUTE, PAUSE -> separate();
        }
        plan.end(slowness);
        plan.end(slowClock);
        if (absentee != 0) {
            plan.end(absentee);
            plan.idle(1);
            relyOnPeer();
        }
        if (!hitsLeader && straggler == 0 && !operation.changesMembers() && size >= 3) {
            relyOnPeer();
        }
        changes.reversed().forEach(plan::end);
    }

    // ---- The operation

    private void begin() {
        switch (operation) {
            case WRITE -> {
                slowDown(true);
                leaveOneBehind(interruption == Interruption.CRASH && size >= 3);
            }
            case READ -> beginRead();
            case CATCH_UP -> beginCatchUp();
            case ELECTION ->
                    straggler =
                            plan.begin(
                                    plan.pick(
                                            FaultKind.PARTITION_ONE,
                                            FaultKind.PARTITION_LEADER_MUTE),
                                    Target.LEADER);
            case REPAIR -> {
                keepAway(Target.LEADER, PlanBuilder.ELECTED);
                leaveOneBehind(
                        hitsLeader || (interruption == Interruption.CRASH && phase == Phase.DONE));
                plan.setClients(straggler, ClientPattern.PROBE);
            }
            case SNAPSHOT ->
                    keepAway(Target.NOT_LEADER, plan.lapse(2), new Trigger.Writes(snapshotWrites));
            case SNAPSHOT_OVER_TAIL ->
                    keepAway(
                            Target.LEADER,
                            PlanBuilder.ELECTED,
                            plan.lapse(1),
                            new Trigger.Writes(snapshotWrites));
            case TRANSFER -> {
                slowDown(false);
                peer = ask(FaultKind.RAFT_ASK_TRANSFER, Target.NOT_LEADER);
            }
            case REMOVE_LEADER, REMOVE_FOLLOWER, REMOVE_TWO -> beginRemoval();
            case ADD -> {
                peer = ask(FaultKind.MEMBERSHIP_SHRINK, Target.NOT_LEADER);
                plan.await(PlanBuilder.WRITTEN);
                plan.like(ask(FaultKind.MEMBERSHIP_ASK_ADD, Target.AWAY_LAST), peer);
                slowDown(false);
            }
        }
    }

    private void beginRead() {
        slowClock = plan.begin(FaultKind.CLOCK_DRIFT, Target.LEADER, SLOW_CLOCK_PERCENT);
        if (phase == Phase.ANSWERS_HELD) {
            heldAnswers = plan.begin(FaultKind.PACKETS_LATE_IN, Target.LEADER, CATCH_ALL_MILLIS);
        }
        plan.setClients(heldAnswers == 0 ? slowClock : heldAnswers, ClientPattern.PROBE);
    }

    /**
     * After a split, three different logs must elect a leader. Otherwise the second node returns
     * early enough to lead, and must pass on what it has only just received.
     */
    private void beginCatchUp() {
        peer = missWrites();
        int second = missWrites();
        plan.unlike(second, peer);
        if (interruption == Interruption.SPLIT) {
            laggards = List.of(peer, second);
            return;
        }
        absentee = peer;
        plan.end(second);
        plan.awaitAll(plan.lapse(1), new Trigger.Writes(MISSED_WRITES / 2));
        int rival = plan.begin(FaultKind.PARTITION_ONE, Target.NOT_LEADER);
        plan.unlike(rival, peer, second);
        laggards = List.of(rival);
    }

    private int missWrites() {
        int absence =
                plan.begin(
                        interruption == Interruption.ISOLATE
                                        || !plan.cluster.faults().contains(FaultKind.KILL_ONE)
                                ? FaultKind.PARTITION_ONE
                                : FaultKind.KILL_ONE,
                        Target.NOT_LEADER);
        plan.setClients(absence, ClientPattern.BURST);
        plan.await(new Trigger.Writes(MISSED_WRITES));
        return absence;
    }

    private void beginRemoval() {
        slowDown(true);
        leaveOneBehind(interruption == Interruption.CRASH && size >= 4);
        peer =
                ask(
                        FaultKind.MEMBERSHIP_ASK_REMOVE,
                        operation == RaftOperation.REMOVE_LEADER
                                ? Target.LEADER
                                : Target.NOT_LEADER);
        if (operation == RaftOperation.REMOVE_TWO) {
            plan.idle(MOMENT / 3);
            plan.unlike(ask(FaultKind.MEMBERSHIP_ASK_REMOVE, Target.NOT_LEADER), peer);
        }
    }

    private int ask(FaultKind kind, Target target) {
        changes.add(plan.begin(kind, target));
        return changes.getLast();
    }

    private void keepAway(Target target, Trigger... until) {
        peer = plan.begin(FaultKind.PARTITION_ONE, target);
        plan.setClients(peer, ClientPattern.BURST);
        plan.awaitAll(until);
        plan.end(peer);
    }

    private void leaveOneBehind(boolean isWanted) {
        if (isWanted) {
            straggler = plan.begin(FaultKind.PARTITION_ONE, Target.NOT_LEADER);
            plan.unlike(straggler, peer);
            plan.idle(MOMENT);
        }
    }

    /** Makes the rounds of replication long and full, if the phase needs that. */
    private void slowDown(boolean allSync) {
        if (!phase.isRound() && operation != RaftOperation.WRITE) {
            return;
        }
        long millis = Math.min(plan.millis(SLOWNESS), CATCH_ALL_MILLIS);
        if (size == 1) {
            slowness = plan.begin(FaultKind.DISK_SLOW, Target.ANY, millis);
        } else if (allSync && interruption != Interruption.FAILED_SYNC) {
            slowness = plan.begin(FaultKind.DISK_SLOW_FOLLOWERS, Target.LEADER, millis);
        }
        if (slowness == 0) {
            slowness =
                    plan.begin(
                            FaultKind.PACKETS_DELAY_LEADER, Target.LEADER, Math.ceilDiv(millis, 2));
            travelElections = SLOWNESS / 2;
        }
        plan.setClients(slowness, ClientPattern.BURST);
    }

    private void awaitPhase() {
        switch (phase) {
            case ANSWERS_HELD -> plan.idle(MOMENT / 2);
            case ELECTED -> plan.await(PlanBuilder.ELECTED);
            case FIRST_ROUND -> plan.idle(SLOWNESS * plan.between(0.4, 1));
            case SECOND_ROUND -> awaitSecondRound();
            case DONE -> awaitEnd();
            default -> plan.hear(Objects.requireNonNull(phase.cue));
        }
    }

    /** A write right behind the change shows when its first round is over. */
    private void awaitSecondRound() {
        if (operation == RaftOperation.TRANSFER) {
            plan.idle(SLOWNESS * plan.between(1, 2));
        } else {
            plan.awaitAll(
                    plan.lapse(plan.between(0.1, 0.3)),
                    new Trigger.NewWrite(),
                    plan.lapse(travelElections));
        }
    }

    private void awaitEnd() {
        if (operation == RaftOperation.READ) {
            plan.awaitAll(PlanBuilder.WRITTEN, plan.lapse(plan.between(0.3, 0.5)));
        } else if (operation.needsSnapshot()) {
            plan.awaitAll(new Trigger.Heard(Cue.SNAPSHOT), plan.lapse(plan.between(0.3, 1)));
        } else {
            plan.awaitAll(
                    plan.lapse(operation.changesMembers() ? 1 : 2 * MOMENT), PlanBuilder.WRITTEN);
        }
    }

    // ---- The interruption

    /** In an election, the candidate counts as the leader. */
    private Target role(boolean isLeader) {
        return switch (phase) {
            case CANDIDACY -> isLeader ? Target.SENDER : Target.RECEIVER;
            case VOTED, ACKNOWLEDGED -> isLeader ? Target.RECEIVER : Target.SENDER;
            default -> size == 1 ? Target.ANY : isLeader ? Target.LEADER : Target.NOT_LEADER;
        };
    }

    private int hit(FaultKind kind) {
        int fault = plan.begin(kind, role(hitsLeader));
        plan.unlike(fault, straggler);
        if (!hitsLeader || (operation == RaftOperation.REMOVE_LEADER && phase.isRound())) {
            plan.like(fault, peer);
        }
        if (phase == Phase.UNSENT) {
            begin();
        }
        for (int laggard : laggards) {
            plan.unlike(fault, laggard);
            plan.end(laggard);
        }
        return fault;
    }

    /** Slow votes would elect nobody. A tiny cluster needs few, so it stays slow. */
    private void speedUp() {
        if (size >= 3) {
            plan.release(slowness);
            slowness = 0;
        }
    }

    private void awaitSuccessor() {
        plan.awaitAll(PlanBuilder.ELECTED, PlanBuilder.WRITTEN, plan.lapse(MOMENT));
    }

    private void separate() {
        int fault = hit(interruption.kind);
        plan.setClients(fault, ClientPattern.PROBE);
        plan.release(straggler);
        speedUp();
        if (hitsLeader
                && operation.isAdministrative()
                && interruption.cutsLinks()
                && size >= 3
                && phase.isRound()) {
            slowClock = plan.begin(FaultKind.CLOCK_DRIFT, Target.ANY, SLOW_CLOCK_PERCENT);
            plan.like(slowClock, fault);
        }
        // The old answers must arrive before any news of the successor.
        int heldNews =
                heldAnswers == 0
                        ? 0
                        : plan.begin(FaultKind.PACKETS_LATE_IN, Target.ANY, CATCH_ALL_MILLIS);
        plan.like(heldNews, fault);
        if (hitsLeader) {
            awaitSuccessor();
        } else {
            plan.idle(plan.between(0.5, 1.5));
        }
        if (heldAnswers != 0) {
            plan.end(heldAnswers);
            plan.idle(2 * MOMENT);
            plan.end(heldNews);
        }
        plan.end(fault);
    }

    private void regroup() {
        int isolation = hit(FaultKind.PARTITION_ONE);
        plan.release(straggler);
        speedUp();
        plan.await(PlanBuilder.ELECTED);
        int halves = plan.begin(FaultKind.PARTITION_HALVES, Target.LEADER);
        plan.unlike(halves, isolation);
        if (size >= 4 && operation.changesMembers() && operation != RaftOperation.REMOVE_LEADER) {
            // The old leader gets nodes that are members in each configuration.
            plan.like(halves, peer);
        }
        plan.setClients(halves, ClientPattern.PROBE);
        plan.end(isolation);
        awaitSuccessor();
        plan.end(halves);
    }

    /** The victim returns to the straggler, which cannot remind it of anything. */
    private void crash() {
        int halves = straggler == 0 ? 0 : plan.begin(FaultKind.PARTITION_HALVES, role(!hitsLeader));
        plan.unlike(halves, straggler, hitsLeader ? 0 : peer);
        int crash = hit(plan.cluster.cutsPower() ? FaultKind.DISK_LOST_WRITES : FaultKind.KILL_ONE);
        plan.unlike(crash, halves);
        plan.setClients(crash, ClientPattern.PROBE);
        speedUp();
        if (absentee != 0) {
            awaitSuccessor();
        }
        plan.end(crash);
        plan.end(straggler);
        if (halves == 0) {
            plan.awaitAll(plan.lapse(1), PlanBuilder.WRITTEN);
        } else {
            awaitSuccessor();
            plan.end(halves);
        }
    }

    private void failSync() {
        int failure = hit(FaultKind.DISK_SYNC_FAILS_ONCE);
        plan.setClients(failure, ClientPattern.BURST);
        plan.release(straggler);
        plan.idle(2 * MOMENT);
        plan.end(failure);
        speedUp();
        int restart = plan.begin(FaultKind.KILL_ONE, Target.ANY);
        plan.like(restart, failure);
        plan.setClients(restart, ClientPattern.PROBE);
        plan.end(restart);
    }

    /**
     * Takes other followers away, and then the leader. A peer that never catches up stalls the
     * cluster.
     */
    private void relyOnPeer() {
        if (peer != 0) {
            int followers =
                    plan.add(
                            FaultKind.PARTITION_BARE_MAJORITY,
                            Target.NOT_LEADER,
                            MOMENT,
                            Trigger.TIME);
            plan.unlike(followers, peer);
            plan.setClients(followers, ClientPattern.PROBE);
            plan.end(followers);
        }
        int cut = plan.add(FaultKind.PARTITION_BARE_MAJORITY, Target.LEADER, 1, Trigger.TIME);
        if (cut == 0) {
            cut = plan.begin(FaultKind.PARTITION_ONE, Target.LEADER);
            awaitSuccessor();
        }
        plan.unlike(cut, peer);
        plan.setClients(cut, ClientPattern.PROBE);
        plan.end(cut);
    }
}
