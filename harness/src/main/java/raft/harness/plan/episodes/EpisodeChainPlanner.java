package raft.harness.plan.episodes;

import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.Target;

import java.util.List;

/**
 * Chains short fault sequences into a fault plan that fills a run. Most faults end as soon as the
 * cluster has reacted, so a plan has more faults than the fastest cluster can get through. A longer
 * run has the same first faults.
 */
public final class EpisodeChainPlanner {
    /**
     * Small clusters are cheap, and one node's mistake decides more often. Their number is a prime,
     * so each shard gets all.
     */
    private static final List<Integer> SIZES = List.of(3, 3, 5, 3, 4, 5, 3);

    /** An idle leader hides some mistakes, and a busy one others. */
    private static final List<Integer> REQUESTS_PER_ELECTION = List.of(4, 8, 14);

    private static final double FIRST_CUT_ELECTIONS = 4.5;

    private EpisodeChainPlanner() {}

    /** Returns the number of nodes for the n-th cluster of a search. */
    public static int size(long number) {
        return SIZES.get(Math.floorMod(number, SIZES.size()));
    }

    /** Returns the load for the n-th storm of a search. */
    public static int requestsPerElection(long number) {
        return REQUESTS_PER_ELECTION.get(
                Math.floorMod(number + 1 + number / 3, REQUESTS_PER_ELECTION.size()));
    }

    /**
     * Plans one of many short runs. Each seed has its own favourite faults, because some bugs show
     * only if other faults do not disturb (swarm testing).
     */
    public static FaultPlan swarm(long seed, ClusterCapabilities cluster, long runMillis) {
        PlanBuilder plan = new PlanBuilder(seed, cluster);
        plan.startMillis = plan.millis(plan.between(1.1, 2));
        plan.hurries = cluster.faults().contains(FaultKind.CLOCK_JUMP_LEADER) && !plan.onceIn(3);
        double share = plan.between(0.4, 1);
        plan.favourites.removeIf(_ -> plan.random.nextDouble() >= share);
        return fill(plan, EpisodeCatalogue.weightedFor(cluster), runMillis, true);
    }

    /** Plans a run of only one episode, again and again. */
    public static FaultPlan repeating(
            Episode episode, long seed, ClusterCapabilities cluster, long runMillis) {
        return fill(new PlanBuilder(seed, cluster), List.of(episode), runMillis, false);
    }

    /** Plans a single test. It begins with an isolated leader, which has found the most bugs. */
    public static FaultPlan test(long seed, ClusterCapabilities cluster, long runMillis) {
        PlanBuilder plan = new PlanBuilder(seed, cluster);
        if (!cluster.isPaced()) {
            plan.startMillis = Math.min(plan.startMillis, runMillis / 8);
        }
        if (EpisodeRequirements.LEADER.areMetBy(cluster)) {
            double elections = cluster.isPaced() ? plan.between(2, 3) : FIRST_CUT_ELECTIONS;
            plan.join(
                    plan.add(
                            FaultKind.PARTITION_LEADER_ALONE,
                            Target.LEADER,
                            elections,
                            PlanBuilder.WRITTEN));
            plan.rest();
        }
        return fill(
                plan,
                cluster.isPaced()
                        ? EpisodeCatalogue.drawnOn(cluster)
                        : EpisodeCatalogue.weightedFor(cluster),
                runMillis,
                !cluster.isPaced());
    }

    /**
     * @param isRough whether more faults may hit the state that an episode has left
     */
    private static FaultPlan fill(
            PlanBuilder plan, List<Episode> episodes, long runMillis, boolean isRough) {
        while (!plan.cluster.faults().isEmpty()) {
            episodes.get(plan.random.nextInt(episodes.size())).write(plan);
            if (isRough) {
                SharedFaultSequences.aftershock(plan);
            } else {
                plan.rest();
            }
            plan.startMillis += plan.millis(plan.hurries ? 1 : 2);
            if (plan.startMillis >= runMillis) {
                break;
            }
        }
        return plan.build();
    }
}
