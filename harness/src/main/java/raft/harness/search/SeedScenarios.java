package raft.harness.search;

import raft.harness.plan.Scenario;
import raft.harness.plan.ScenarioGenerator;
import raft.harness.subject.Subject;

import java.util.Objects;

/** Turns a seed into its run in the simulator. A search and the replay of a seed share it. */
public final class SeedScenarios {
    private final SearchOptions options;
    private final boolean isOwnNode;
    private final ScenarioGenerator storms;

    /**
     * @param subject prepared; it runs in memory
     */
    public SeedScenarios(Subject subject, SearchOptions options) {
        this.options = options;
        this.isOwnNode = subject.choice().isOwnNode();
        long runMillis = options.workSeconds(subject) * 1_000L;
        this.storms =
                isOwnNode && options.faults() == null
                        ? ScenarioGenerator.ofOwnNode(runMillis, options.workload())
                        : new ScenarioGenerator(
                                options.allowed(SearchOptions.usualFaults(subject)),
                                options.nodes(),
                                runMillis,
                                Objects.requireNonNullElse(options.workload(), Scenario.REGISTER));
    }

    public Scenario of(long seed) {
        if (options.faults() != null) {
            return storms.onlyFaults(seed);
        }
        return isOwnNode
                ? Scenario.ofSeed(seed, storms.runMillis(), options.workload())
                : storms.scenario(seed);
    }

    public ScenarioGenerator storms() {
        return storms;
    }
}
