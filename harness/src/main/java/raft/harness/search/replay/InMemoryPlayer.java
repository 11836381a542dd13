package raft.harness.search.replay;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ExecutionMode;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Gate;
import raft.harness.judge.Outcome;
import raft.harness.judge.RunRecord;
import raft.harness.plan.Scenario;
import raft.harness.search.PlantedBugScore;
import raft.harness.search.RunHandle;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.Showed;
import raft.harness.virtual.sim.SimRun;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** Plays a scenario in the simulation, without a folder. */
final class InMemoryPlayer implements PlanPlayer {

    private final ScenarioVariations scenarios;
    private final Showed showed;
    private final NodeCode code;
    private final AtomicLong spentNanos = new AtomicLong();
    private final AtomicLong runCount = new AtomicLong();

    InMemoryPlayer(ScenarioVariations scenarios, Showed showed, NodeCode code) {
        this.scenarios = scenarios;
        this.showed = showed;
        this.code = code;
    }

    @Override
    public ExecutionMode mode() {
        return ExecutionMode.SIMULATED;
    }

    Scenario scenario(RunVariation variation) {
        return scenarios.scenario(variation);
    }

    long runCount() {
        return runCount.get();
    }

    /** Returns how long its runs have worked. */
    Duration spent() {
        return Duration.ofNanos(spentNanos.get());
    }

    @Override
    public ReplayRun play(RunVariation variation, RunHandle handle) {
        // A program's work is in other processes, so only the wall clock can measure it.
        LongSupplier clock = code.program() == null ? PlantedBugScore::cpuNanos : System::nanoTime;
        long startNanos = clock.getAsLong();
        Scenario varied = scenario(variation);
        SimRun.Result run = SimRun.run(varied, code, null);
        spentNanos.addAndGet(clock.getAsLong() - startNanos);
        runCount.incrementAndGet();
        Outcome outcome = run.judgment().outcome();
        // Another simulation may be unable to inject a fault of the scenario.
        boolean wasTested =
                outcome == Outcome.VALID
                        && failedGate(showed, run) == null
                        && (showed.isRepeatable() || faultsRan(varied, run));
        return ReplayRun.inMemory(variation, outcome, run, wasTested);
    }

    /** Returns null unless a run has passed while the rule of the saved failure was off. */
    private static @Nullable Gate failedGate(Showed saved, SimRun.Result run) {
        FindingSignature finding = saved.finding();
        return finding == null || run.judgment().outcome() != Outcome.VALID
                ? null
                : finding.failedGate(run.messages(), Set.of());
    }

    /**
     * Returns whether the run injected every fault that came due. A plan may have more faults than
     * fit into its run, above all after shrinking.
     */
    private static boolean faultsRan(Scenario played, SimRun.Result run) {
        return run.faults().isEmpty()
                ? played.plan().faults().stream()
                        .allMatch(fault -> fault.startMillis() * 1_000_000 >= played.runNanos())
                : run.faults().stream().noneMatch(RunRecord.FaultRecord::wasSkipped);
    }
}
