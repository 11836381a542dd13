package raft.harness.plan.episodes;

import raft.harness.faults.ClientPattern;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;

import java.util.List;
import java.util.function.ToIntFunction;

/**
 * The simplest kind of fault sequence: one Raft operation without an interruption, or one fault
 * alone. Then a bare majority must serve the clients. A search begins with these.
 */
final class SimpleEpisode extends Episode {
    static final List<Episode> ALL =
            List.of(
                    new SimpleEpisode(
                            "repair",
                            CoverageGoal.OVERWRITTEN,
                            EpisodeRequirements.LEADER.with(FaultKind.PARTITION_ONE),
                            SimpleEpisode::repair),
                    new SimpleEpisode(
                            "snapshot",
                            CoverageGoal.SNAPSHOT,
                            EpisodeRequirements.LEADER.with(FaultKind.PARTITION_ONE),
                            plan ->
                                    SharedFaultSequences.needSnapshot(
                                            plan, Target.NOT_LEADER, plan.lapse(1))),
                    of(FaultKind.RAFT_ASK_TRANSFER, Target.NOT_LEADER, 1, CoverageGoal.NEW_LEADER),
                    of(FaultKind.MEMBERSHIP_SHRINK, Target.LEADER, 3, CoverageGoal.MEMBER_REMOVED),
                    of(
                            FaultKind.MEMBERSHIP_SHRINK,
                            Target.NOT_LEADER,
                            2,
                            CoverageGoal.MEMBER_REMOVED),
                    of(
                            FaultKind.KILL_ONE,
                            Target.NOT_LEADER,
                            SharedFaultSequences.MOMENT,
                            CoverageGoal.RESTART),
                    of(FaultKind.KILL_ALL, Target.ANY, 0, CoverageGoal.MAJORITY_RESTART),
                    of(FaultKind.DISK_LOST_WRITES_ALL, Target.ANY, 0, CoverageGoal.POWER_LOSS),
                    of(FaultKind.PAUSE_ONE, Target.LEADER, 2, CoverageGoal.NEW_LEADER),
                    of(FaultKind.PAUSE_THREADS, Target.ANY, 2, CoverageGoal.BARE_MAJORITY),
                    of(FaultKind.PACKETS_RESET, Target.ANY, 1, CoverageGoal.BARE_MAJORITY),
                    new SimpleEpisode(
                            "slow clock",
                            CoverageGoal.BARE_MAJORITY,
                            EpisodeRequirements.LEADER.with(FaultKind.CLOCK_DRIFT),
                            SimpleEpisode::slowClock));

    private static final long HALF_SPEED_PERCENT = 50;

    private final String name;
    private final ToIntFunction<PlanBuilder> faults;

    /**
     * @param faults returns the one whose node the majority must include
     */
    private SimpleEpisode(
            String name,
            CoverageGoal goal,
            EpisodeRequirements needs,
            ToIntFunction<PlanBuilder> faults) {
        super(goal, needs.paced());
        this.name = name;
        this.faults = faults;
    }

    private static SimpleEpisode of(
            FaultKind kind, Target target, double elections, CoverageGoal goal) {
        boolean needsLeader = kind.needsSeveralNodes() && target.needsLeader();
        return new SimpleEpisode(
                kind.label() + " of " + target.label(),
                goal,
                (needsLeader ? EpisodeRequirements.LEADER : EpisodeRequirements.NONE).with(kind),
                plan -> {
                    int fault = plan.add(kind, target, elections, Trigger.TIME);
                    plan.setClients(
                            fault, kind.restarts() ? ClientPattern.PROBE : ClientPattern.USUAL);
                    plan.join(fault);
                    return fault;
                });
    }

    private static int repair(PlanBuilder plan) {
        int cut = plan.begin(FaultKind.PARTITION_ONE, Target.LEADER);
        plan.setClients(cut, ClientPattern.PROBE);
        SharedFaultSequences.awaitSuccessor(plan);
        plan.end(cut);
        return cut;
    }

    private static int slowClock(PlanBuilder plan) {
        int drift = plan.begin(FaultKind.CLOCK_DRIFT, Target.LEADER, HALF_SPEED_PERCENT);
        plan.idle(1);
        plan.end(drift);
        return drift;
    }

    @Override
    void write(PlanBuilder plan) {
        int fault = faults.applyAsInt(plan);
        if (needs().changesMembers()) {
            // A cut would depose a removed leader that has not stepped down.
            plan.rest();
        } else {
            plan.await(new Trigger.NewWrite());
        }
        if (EpisodeRequirements.LEADER.areMetBy(plan.cluster)) {
            SharedFaultSequences.demandService(plan, fault);
        }
        int crash =
                rewritesLog()
                        ? plan.begin(SharedFaultSequences.worstCrash(plan.cluster), Target.ANY)
                        : 0;
        if (crash != 0) {
            plan.like(crash, fault);
            plan.setClients(crash, ClientPattern.PROBE);
            plan.end(crash);
            SharedFaultSequences.demandService(plan, fault);
        }
    }

    /** Returns whether it restarts a node, if the cluster allows that. */
    boolean restarts() {
        return rewritesLog() || needs().faults().stream().anyMatch(FaultKind::restarts);
    }

    /** The node must then also start from its new files. */
    private boolean rewritesLog() {
        return goal() == CoverageGoal.OVERWRITTEN || goal() == CoverageGoal.SNAPSHOT;
    }

    /** The first cluster can lose power, and may have time for only a few cases. */
    @Override
    int rank(int size) {
        return rewritesLog() ? 0 : 1;
    }

    @Override
    public String toString() {
        return name;
    }
}
