package raft.harness.plan.episodes;

import raft.harness.faults.ClientPattern;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;

import java.util.ArrayList;
import java.util.List;

/**
 * The IDs of the faults of one {@link InterruptedOperation} while it is planned, by their purpose.
 * The operation and its interruption share only this state. A field with an ID is 0 while there is
 * no such fault.
 */
final class InterruptedOperationFaultIds {
    /** The elections that a slow sync or round trip takes. With more, leaders would step down. */
    static final double SLOWNESS = 0.3;

    /** A leader with such a clock does not step down before its successor has taken a write. */
    private static final long SLOW_CLOCK_PERCENT = 10;

    private static final long CATCH_ALL_MILLIS = 60_000;

    final InterruptedOperation interruptedOperation;
    final PlanBuilder plan;
    final int size;

    /** The changes of members and leaders, which are healed last. */
    final List<Integer> changes = new ArrayList<>();

    /** Has chosen the operation's peer. */
    int peer;

    /** Has chosen a follower that is a member in only one of two configurations. */
    int changingFollower;

    /** Has chosen the leader, which may have stepped down when it is hit. */
    int leavingLeader;

    /** Keeps a node away, so that the operation has only a bare majority. */
    int straggler;

    /** Hits the victim. */
    int hit;

    int slowness;
    int slowClock;
    int heldAnswers;

    /** How long an entry is on its way to a follower. */
    double travelElections = SLOWNESS / 10;

    InterruptedOperationFaultIds(InterruptedOperation interruptedOperation, PlanBuilder plan) {
        this.interruptedOperation = interruptedOperation;
        this.plan = plan;
        this.size = plan.cluster.members().size();
    }

    /** Begins a change of the members or the leader. */
    int ask(FaultKind kind, Target target) {
        changes.add(plan.begin(kind, target));
        return changes.getLast();
    }

    /** Chooses the peer, and cuts it off during a burst of writes. */
    void keepAway(Target target, Trigger until) {
        peer = plan.begin(FaultKind.PARTITION_ONE, target);
        plan.setClients(peer, ClientPattern.BURST);
        plan.await(until);
        plan.end(peer);
    }

    void leaveOneBehind() {
        straggler = plan.begin(FaultKind.PARTITION_ONE, Target.NOT_LEADER);
        plan.unlike(straggler, peer);
        plan.idle(SharedFaultSequences.MOMENT);
    }

    void slowClockOf(Target target) {
        slowClock = plan.begin(FaultKind.CLOCK_DRIFT, target, SLOW_CLOCK_PERCENT);
    }

    int holdMessagesTo(Target target) {
        return plan.begin(FaultKind.PACKETS_LATE_IN, target, CATCH_ALL_MILLIS);
    }

    /** Makes the rounds of replication long and full: with slow syncs, or else with slow links. */
    void slowDisks() {
        if (size == 1) {
            slowness = plan.begin(FaultKind.DISK_SLOW, Target.ANY, roundMillis());
        } else if (!interruptedOperation.has(OperationInterruption.Effect.FAILS_SYNC)) {
            slowness = plan.begin(FaultKind.DISK_SLOW_FOLLOWERS, Target.LEADER, roundMillis());
        }
        plan.setClients(slowness, ClientPattern.BURST);
        if (slowness == 0) {
            slowLinks();
        }
    }

    void slowLinks() {
        slowness =
                plan.begin(
                        FaultKind.PACKETS_DELAY_LEADER,
                        Target.LEADER,
                        Math.ceilDiv(roundMillis(), 2));
        plan.setClients(slowness, ClientPattern.BURST);
        travelElections = SLOWNESS / 2;
    }

    private long roundMillis() {
        return Math.min(plan.millis(SLOWNESS), CATCH_ALL_MILLIS);
    }

    /** Slow votes would elect nobody. A tiny cluster needs few, so it stays slow. */
    void speedUp() {
        if (size >= 3) {
            plan.release(slowness);
            slowness = 0;
        }
    }

    /** In an election, the candidate counts as the leader. */
    Target role(boolean isLeader) {
        return switch (interruptedOperation.phase) {
            case CANDIDACY -> isLeader ? Target.SENDER : Target.RECEIVER;
            case VOTED, ACKNOWLEDGED -> isLeader ? Target.RECEIVER : Target.SENDER;
            default -> size == 1 ? Target.ANY : isLeader ? Target.LEADER : Target.NOT_LEADER;
        };
    }

    /** Begins the fault {@link #hit}. An operation that is still unsent begins right after it. */
    void hitVictim(FaultKind kind) {
        aimAtVictim(plan.begin(kind, role(interruptedOperation.hitsLeader())));
    }

    /** The same for a fault that has just begun. */
    void aimAtVictim(int fault) {
        hit = fault;
        plan.unlike(hit, straggler);
        plan.like(hit, interruptedOperation.hitsLeader() ? leavingLeader : peer);
        if (interruptedOperation.phase == OperationPhase.UNSENT) {
            interruptedOperation.operation.begin(this);
        }
    }
}
