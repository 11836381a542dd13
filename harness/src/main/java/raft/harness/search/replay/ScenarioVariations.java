package raft.harness.search.replay;

import com.google.common.collect.Sets;

import raft.harness.explain.report.SavedRun;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.Promise;
import raft.harness.plan.Scenario;
import raft.harness.plan.ScenarioGenerator;
import raft.harness.plan.SimOptions;
import raft.harness.plan.episodes.FindingOrigin;
import raft.harness.plan.episodes.RelatedFaults;
import raft.harness.plan.episodes.RoleSwaps;
import raft.harness.search.SavedFailure;
import raft.harness.search.SearchOptions;
import raft.harness.subject.Subject;
import raft.harness.virtual.bin.ProgramRuns;

import java.util.List;
import java.util.Set;

/**
 * Gives the scenario of each run of a replay in the simulation. A shrunk scenario has too few
 * requests for other faults, so most variants are storms as a search plays them.
 *
 * @param kinds those that the storms may have
 */
record ScenarioVariations(Scenario saved, Set<FaultKind> kinds) {

    private static final int RUNS_PER_SWAP = 3;

    /** The user has chosen the faults of a test, and its program may survive no others. */
    static ScenarioVariations of(SavedFailure source, Subject subject, Set<Promise> waived) {
        Scenario saved = source.scenario();
        SavedRun run = source.run();
        boolean mayBeOfTest =
                run == null ? saved.plan().faults().isEmpty() : !run.parameters().fromSearch();
        Set<FaultKind> kinds =
                mayBeOfTest
                        ? saved.plan().kinds()
                        : RelatedFaults.of(List.of(saved.plan()), FindingOrigin.UNKNOWN);
        return new ScenarioVariations(
                saved,
                kinds.stream()
                        .filter(SearchOptions.usualFaults(subject)::contains)
                        .filter(kind -> !Promise.ruleOut(waived, kind))
                        .collect(Sets.toImmutableEnumSet()));
    }

    /** For a replay that plays only other seeds. */
    static ScenarioVariations ofSeeds(Scenario saved) {
        return new ScenarioVariations(saved, Set.of());
    }

    Scenario scenario(RunVariation variation) {
        long seed = saved.options().seed() + variation.seedOffset();
        SimOptions options = saved.options().withSeed(seed);
        if (!variation.isAimed()) {
            return saved.with(options);
        }
        List<FaultPlan> swaps = RoleSwaps.of(saved.plan());
        if (variation.number() % RUNS_PER_SWAP == 0 && !swaps.isEmpty()) {
            return saved.with(options)
                    .with(swaps.get((variation.number() / RUNS_PER_SWAP - 1) % swaps.size()));
        }
        long runMillis = Math.max(ProgramRuns.SEARCH_MILLIS, saved.runNanos() / 1_000_000);
        return new ScenarioGenerator(kinds, options.nodeCount(), runMillis, saved.workload())
                .scenario(seed)
                .with(options);
    }
}
