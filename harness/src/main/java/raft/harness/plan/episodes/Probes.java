package raft.harness.plan.episodes;

import com.google.common.collect.Sets;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.ClientPattern;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.NodeReferences;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/**
 * Two questions that can follow any episode. They do no harm of their own, but make visible what
 * the episode has done.
 */
public final class Probes {

    /** Longer than an election timeout. */
    private static final double DEAF_ELECTIONS = 2.2;

    private static final Set<FaultKind> CRASHES =
            Sets.immutableEnumSet(FaultKind.KILL_ONE, FaultKind.DISK_LOST_WRITES);

    private static final int ROLL_CALL_REQUESTS = 4;

    /** Needs each follower once for a bare majority. */
    private static final class RollCall extends Episode {

        RollCall() {
            super(
                    CoverageGoal.BARE_MAJORITY,
                    EpisodeRequirements.LEADER.with(FaultKind.PARTITION_BARE_MAJORITY));
        }

        @Override
        void write(PlanBuilder plan) {
            SharedFaultSequences.demandService(plan, 0);
            SharedFaultSequences.demandService(plan, 0);
        }
    }

    private static final Episode ROLL_CALL = new RollCall();

    private Probes() {}

    /**
     * Returns the roll call that follows a plan, or null. A member that has returned and never
     * catches up shows only when the others need it.
     */
    public static EpisodeSelector.@Nullable Turn after(
            FaultPlan played, long seed, ClusterCapabilities cluster) {
        boolean hasChangedMembers =
                played.kinds().stream()
                        .anyMatch(kind -> kind.family() == FaultKind.Family.MEMBERSHIP);
        if (!hasChangedMembers
                || cluster.members().size() < 3
                || !ROLL_CALL.isPossibleOn(cluster)) {
            return null;
        }
        PlanBuilder builder = new PlanBuilder(seed, cluster);
        ROLL_CALL.write(builder);
        FaultPlan plan = builder.build();
        PlannedFault first = plan.faults().getFirst();
        PlannedFault others = plan.faults().getLast().among(first.order().reversed());
        return new EpisodeSelector.Turn(
                ROLL_CALL, plan.with(List.of(first, others)), ROLL_CALL_REQUESTS, false);
    }

    /**
     * Lets each node that a plan restarts hear nothing until its timer has expired. Its request for
     * votes then shows what it has saved, before a leader can remind it.
     */
    static FaultPlan withDeafRestarts(
            FaultPlan plan, Episode episode, ClusterCapabilities cluster) {
        // That goal needs a voter that hears the second candidate at once.
        if (!cluster.hearsRaft()
                || !cluster.faults().contains(FaultKind.PACKETS_DEAF)
                || episode.goal() == CoverageGoal.SECOND_CANDIDATE) {
            return plan;
        }
        List<PlannedFault> all = new ArrayList<>();
        for (PlannedFault fault : plan.faults()) {
            all.add(fault);
            if (CRASHES.contains(fault.kind())) {
                all.add(deafness(fault, plan));
            }
        }
        return plan.with(FaultPlan.numbered(all));
    }

    private static PlannedFault deafness(PlannedFault crash, FaultPlan plan) {
        return new PlannedFault(
                plan.faults().size() + crash.id(),
                FaultKind.PACKETS_DEAF,
                Target.ANY,
                new Trigger.OfFault(crash.id(), Trigger.Stage.STARTED),
                crash.startMillis(),
                new Trigger.After(
                        new Trigger.Lapse(
                                Math.max(1, Math.round(DEAF_ELECTIONS * plan.electionMillis()))),
                        new Trigger.OfFault(crash.id(), Trigger.Stage.ENDED)),
                crash.startMillis() + 1,
                crash.order(),
                new TreeMap<>(),
                new NodeReferences(List.of(crash.id()), List.of()),
                ClientPattern.USUAL);
    }
}
