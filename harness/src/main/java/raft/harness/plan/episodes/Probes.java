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

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/**
 * Questions that can follow any episode. They do no harm of their own, but make visible what the
 * episode has done.
 */
public final class Probes {

    /** Longer than an election timeout. */
    private static final double DEAF_ELECTIONS = 2.2;

    private static final Set<FaultKind> CRASHES =
            Sets.immutableEnumSet(FaultKind.KILL_ONE, FaultKind.DISK_LOST_WRITES);

    /** A leader with one of these may stay in office, and serve nobody. */
    private static final List<FaultKind> LONG_FAULTS =
            List.of(
                    FaultKind.DISK_HANG,
                    FaultKind.PARTITION_LEADER_DEAF,
                    FaultKind.PAUSE_ONE,
                    FaultKind.PARTITION_ONE,
                    FaultKind.PARTITION_LINK,
                    FaultKind.KILL_ONE);

    private static final double TIMEOUT_ELECTIONS = 4;
    private static final int REQUESTS_PER_ELECTION = 4;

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

    /** Keeps the leader from its work for longer than clients may wait. */
    private static final class LongFault extends Episode {

        private final FaultKind kind;
        private final Duration limit;

        LongFault(FaultKind kind, Duration limit) {
            super(CoverageGoal.NEW_LEADER, EpisodeRequirements.LEADER.with(kind));
            this.kind = kind;
            this.limit = limit;
        }

        @Override
        void write(PlanBuilder plan) {
            // The writes that show the outage must end while the fault lasts.
            double elections = 1.2 * limit.toMillis() / plan.millis(1) + TIMEOUT_ELECTIONS;
            plan.fault(kind, Target.LEADER, elections);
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
                ROLL_CALL, plan.with(List.of(first, others)), REQUESTS_PER_ELECTION, false);
    }

    /**
     * Returns a fault that outlasts the limit of {@code --max-outage}, or null.
     *
     * @param number chooses its kind
     */
    public static EpisodeSelector.@Nullable Turn ofOutage(
            Duration limit, int number, ClusterCapabilities cluster) {
        List<FaultKind> kinds = LONG_FAULTS.stream().filter(cluster.faults()::contains).toList();
        if (kinds.isEmpty() || cluster.members().size() < 3) {
            return null;
        }
        Episode episode = new LongFault(kinds.get(number % kinds.size()), limit);
        PlanBuilder plan = new PlanBuilder(number, cluster);
        episode.write(plan);
        return new EpisodeSelector.Turn(episode, plan.build(), 2 * REQUESTS_PER_ELECTION, false);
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
