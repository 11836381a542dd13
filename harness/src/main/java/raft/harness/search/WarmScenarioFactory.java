package raft.harness.search;

import raft.harness.faults.FaultPlan;
import raft.harness.plan.Load;
import raft.harness.plan.Scenario;
import raft.harness.plan.ScenarioGenerator;

import java.time.Duration;
import java.util.List;

/**
 * Builds the scenarios for a cluster that keeps running: one for its start, and one for each short
 * fault sequence (episode) after that.
 */
public final class WarmScenarioFactory {
    /** The longest storm of a cluster in real time. */
    public static final Duration STORM_TIME_MAX = Duration.ofSeconds(20);

    private static final int EPISODE_ELECTIONS_MAX = 100;

    private WarmScenarioFactory() {}

    /** Returns the scenario that starts a cluster. Its plan is still empty. */
    public static Scenario emptyCluster(long seed, int size, SearchOptions options) {
        Load load =
                new Load(
                        options.usualWorkload(),
                        Load.USUAL.rate(),
                        ScenarioGenerator.DIRECTED_LOAD.clients(),
                        Load.USUAL.timeout());
        FaultPlan plan = new FaultPlan(List.of(), true, FaultPlan.USUAL_ELECTION_MILLIS);
        return Scenario.ofRealNodes(seed, options.members(size), plan, load)
                .lasting(STORM_TIME_MAX.toNanos());
    }

    /** Returns a cluster's next scenario, with enough time for its faults. */
    public static Scenario episode(Scenario cluster, FaultPlan plan, Load load) {
        long elections = (long) EPISODE_ELECTIONS_MAX * PlanParts.episodes(plan).size();
        long limitMillis =
                FaultPlan.stallMillis(plan.electionMillis()) + elections * plan.electionMillis();
        return cluster.with(plan).with(load).lasting(limitMillis * 1_000_000);
    }
}
