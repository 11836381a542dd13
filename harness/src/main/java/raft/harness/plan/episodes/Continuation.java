package raft.harness.plan.episodes;

import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Target;

import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;

/** What may happen to the node of a fault besides. Half a fix often overlooks that. */
enum Continuation {

    /** The node is elected before the others have taken many writes. */
    LEADS_AGAIN {
        @Override
        boolean isPossible(FaultPlan first, ClusterCapabilities cluster) {
            // A forced election would rely on a node that has rightly lost its data.
            return EpisodeRequirements.LEADER.with(FaultKind.PARTITION_ONE).areMetBy(cluster)
                    && Collections.disjoint(first.kinds(), EpisodeCatalogue.DAMAGE);
        }

        @Override
        FaultPlan after(FaultPlan first, PlanBuilder plan) {
            int chosen = pick(first, fault -> fault.target() == Target.LEADER, plan);
            beginWith(first, chosen, plan);
            SharedFaultSequences.elect(plan, chosen);
            return plan.build();
        }
    },

    /**
     * The node must start from the files that its first start has left. Then it must lead, before
     * any other leader can repair it.
     */
    RESTARTS_TWICE {
        @Override
        boolean isPossible(FaultPlan first, ClusterCapabilities cluster) {
            return cluster.faults().contains(SharedFaultSequences.worstCrash(cluster))
                    && Collections.disjoint(first.kinds(), EpisodeCatalogue.DAMAGE);
        }

        @Override
        FaultPlan after(FaultPlan first, PlanBuilder plan) {
            boolean followsRestart = plan.onceIn(2);
            int chosen =
                    pick(
                            first,
                            fault ->
                                    followsRestart
                                            ? fault.kind().restarts()
                                            : fault.target() == Target.LEADER,
                            plan);
            beginWith(first, chosen, plan);
            if (!first.faults().get(chosen - 1).kind().restarts() && plan.onceIn(2)) {
                crash(chosen, plan);
            }
            if (LEADS_AGAIN.isPossible(first, plan.cluster) && !plan.onceIn(4)) {
                SharedFaultSequences.elect(plan, chosen, () -> crash(chosen, plan));
            } else {
                crash(chosen, plan);
            }
            return plan.build();
        }

        private static void crash(int chosen, PlanBuilder plan) {
            int crash = plan.begin(SharedFaultSequences.worstCrash(plan.cluster), Target.ANY);
            plan.like(crash, chosen);
            plan.end(crash);
        }
    },

    /** What a follower now saves, a leader may still lose. */
    CRASHES_AS_LEADER {
        @Override
        boolean isPossible(FaultPlan first, ClusterCapabilities cluster) {
            return first.kinds().stream().anyMatch(FaultKind::restarts)
                    && cluster.members().size() > 2
                    && LEADS_AGAIN.isPossible(first, cluster)
                    && RESTARTS_TWICE.isPossible(first, cluster);
        }

        @Override
        FaultPlan after(FaultPlan first, PlanBuilder plan) {
            plan.beginWith(first);
            SharedFaultSequences.relyOnCrashedLeader(plan);
            return plan.build();
        }
    },

    SWAPS_ROLE {
        @Override
        boolean isPossible(FaultPlan first, ClusterCapabilities cluster) {
            return cluster.members().size() > 1 && !RoleSwaps.of(first).isEmpty();
        }

        @Override
        FaultPlan after(FaultPlan first, PlanBuilder plan) {
            List<FaultPlan> all = RoleSwaps.of(first);
            // The swaps around a message come first, and are the most telling.
            FaultPlan swapped =
                    all.get(
                            plan.random.nextInt(
                                    plan.onceIn(2) ? Math.min(3, all.size()) : all.size()));
            // The saved time of an election may be a long guess, and now some waits are in vain.
            return new FaultPlan(swapped.faults(), true, plan.cluster.electionMillis());
        }
    };

    abstract boolean isPossible(FaultPlan first, ClusterCapabilities cluster);

    /**
     * Returns a plan with its continuation.
     *
     * @param first it has faults, which are numbered from 1
     * @param plan it is still empty
     */
    abstract FaultPlan after(FaultPlan first, PlanBuilder plan);

    /** Many open writes leave the node with a tail that outlasts the next few. */
    private static void beginWith(FaultPlan first, int chosen, PlanBuilder plan) {
        plan.beginWith(first);
        if (plan.onceIn(2)) {
            SharedFaultSequences.fillTail(plan, chosen);
        }
    }

    /** Returns the ID of a random fault, and mostly of a preferred one. */
    private static int pick(
            FaultPlan first, Predicate<PlannedFault> isPreferred, PlanBuilder plan) {
        List<PlannedFault> preferred = first.faults().stream().filter(isPreferred).toList();
        List<PlannedFault> some =
                preferred.isEmpty() || plan.onceIn(4) ? first.faults() : preferred;
        return Math.toIntExact(some.get(plan.random.nextInt(some.size())).id());
    }
}
