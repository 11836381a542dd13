package raft.harness.plan.episodes;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;

import raft.harness.faults.ClientPattern;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * A fault sequence in which a few faults overlap, in no scripted order. It uses the kinds that this
 * cluster favours.
 */
final class RandomOverlappingFaults extends Episode {

    /** These leave the cluster working, and last for the whole episode. */
    private static final List<FaultKind> WEATHER =
            List.of(
                    FaultKind.PACKETS_DELAY_LINK,
                    FaultKind.PACKETS_DELAY_LEADER,
                    FaultKind.PACKETS_LOSS_LINK,
                    FaultKind.PACKETS_LOSS_LEADER,
                    FaultKind.PACKETS_RATE_LINK,
                    FaultKind.PACKETS_RESET,
                    FaultKind.PACKETS_REORDER,
                    FaultKind.PACKETS_DUPLICATE,
                    FaultKind.PARTITION_LINK,
                    FaultKind.DISK_SLOW,
                    FaultKind.DISK_SLOW_FOLLOWERS,
                    FaultKind.CLOCK_DRIFT,
                    FaultKind.CLOCK_JUMP);

    private static final List<FaultKind> CUTS =
            List.of(
                    FaultKind.PARTITION_ONE,
                    FaultKind.PARTITION_RESET,
                    FaultKind.PARTITION_HALVES,
                    FaultKind.PARTITION_BRIDGE,
                    FaultKind.PARTITION_ONE_WAY,
                    FaultKind.PARTITION_MAJORITIES_RING,
                    FaultKind.PARTITION_LEADER_MUTE,
                    FaultKind.PARTITION_LEADER_DEAF,
                    FaultKind.PARTITION_FLAPPING,
                    FaultKind.PACKETS_LATE_IN,
                    FaultKind.PACKETS_LATE_OUT,
                    FaultKind.PACKETS_HOLD_LEADER);

    /**
     * Each of these ends before the next begins, because a node cannot start or stop under some of
     * the others.
     */
    private static final List<FaultKind> EVENTS =
            List.of(
                    FaultKind.KILL_ONE,
                    FaultKind.KILL_MAJORITY,
                    FaultKind.STOP_ONE,
                    FaultKind.RESTART_ALL,
                    FaultKind.RESTART_ROLLING,
                    FaultKind.PAUSE_ONE,
                    FaultKind.PAUSE_ALL,
                    FaultKind.DISK_LOST_WRITES,
                    FaultKind.DISK_WRITES_FAIL,
                    FaultKind.DISK_SYNC_FAILS_ONCE,
                    FaultKind.RAFT_ASK_TRANSFER,
                    FaultKind.RAFT_MAINTENANCE);

    static final Set<FaultKind> KINDS =
            Sets.immutableEnumSet(Iterables.concat(WEATHER, CUTS, EVENTS));

    RandomOverlappingFaults() {
        super(CoverageGoal.NEW_LEADER, EpisodeRequirements.NONE.paced());
    }

    @Override
    void write(PlanBuilder plan) {
        List<Integer> open = new ArrayList<>();
        for (int left = plan.oneOf(0, 1, 1, 2); left > 0; left--) {
            open.add(beginWeather(plan));
        }
        for (int left = plan.oneOf(2, 3, 4); left > 0; left--) {
            awaitSomething(plan);
            if (plan.onceIn(2)) {
                open.add(begin(plan, pick(plan, CUTS)));
            } else {
                playEvent(plan);
            }
        }
        Collections.shuffle(open, plan.random);
        for (int fault : open) {
            plan.idle(plan.between(0, 1));
            plan.end(fault);
        }
    }

    private static FaultKind pick(PlanBuilder plan, List<FaultKind> kinds) {
        return plan.pick(kinds.toArray(FaultKind[]::new));
    }

    private static int beginWeather(PlanBuilder plan) {
        FaultKind kind = pick(plan, WEATHER);
        Target target = plan.oneOf(Target.LEADER, Target.ANY);
        return switch (kind) {
            case PACKETS_DELAY_LINK ->
                    plan.begin(kind, target, plan.parameter(plan.between(0.05, 1)));
            case PACKETS_DELAY_LEADER, DISK_SLOW, DISK_SLOW_FOLLOWERS ->
                    plan.begin(kind, target, plan.parameter(plan.between(0.02, 0.3)));
            // A timer on the wall clock may rightly wait for as long as its clock went back.
            case CLOCK_JUMP ->
                    plan.begin(
                            kind, target, plan.oneOf(-1, 1) * plan.parameter(plan.between(0.5, 3)));
            default -> plan.begin(kind, target);
        };
    }

    private static void awaitSomething(PlanBuilder plan) {
        switch (plan.random.nextInt(4)) {
            case 0 ->
                    plan.hear(
                            Cue.VOTE_REQUEST,
                            Cue.VOTE,
                            Cue.NEW_LEADER,
                            Cue.ENTRIES,
                            Cue.ACKNOWLEDGEMENT,
                            Cue.COMMIT);
            case 1 -> plan.await(PlanBuilder.WRITTEN);
            default -> plan.idle(plan.between(0, 1.5));
        }
    }

    /** Its target never waits for a leader, which the other faults may have made impossible. */
    private static int begin(PlanBuilder plan, FaultKind kind) {
        int fault =
                plan.begin(
                        kind,
                        plan.oneOf(
                                Target.ANY,
                                Target.SENDER,
                                Target.RECEIVER,
                                Target.REJOINED_LAST,
                                Target.FURTHEST_BEHIND));
        plan.setClients(
                fault,
                plan.oneOf(
                        ClientPattern.USUAL,
                        ClientPattern.PROBE,
                        ClientPattern.READ_BACK,
                        ClientPattern.BURST));
        return fault;
    }

    private static void playEvent(PlanBuilder plan) {
        FaultKind kind = pick(plan, EVENTS);
        int fault = begin(plan, kind);
        plan.idle(plan.onceIn(2) ? 0 : plan.between(0, 1.5));
        plan.end(fault);
        if (fault != 0
                && (kind == FaultKind.DISK_WRITES_FAIL || kind == FaultKind.DISK_SYNC_FAILS_ONCE)) {
            SharedFaultSequences.restart(plan, fault);
        }
    }
}
