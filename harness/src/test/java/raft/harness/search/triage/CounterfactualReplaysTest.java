package raft.harness.search.triage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.cluster.ExecutionMode;
import raft.harness.explain.why.ReplayExperiment;
import raft.harness.faults.FaultPlan;
import raft.harness.judge.Rule;
import raft.harness.judge.Rules;
import raft.harness.plan.Load;
import raft.harness.plan.Scenario;
import raft.harness.search.Finding;
import raft.harness.search.RunHandle;
import raft.harness.search.RunResult;
import raft.harness.search.SearchListener;
import raft.harness.search.warm.FakeRunner;
import raft.harness.search.warm.ProcessRunPool;
import raft.harness.search.warm.ScenarioRunner;
import raft.harness.support.files.FileFormat;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/** Tests the run in real time that follows a finding of virtual time. */
final class CounterfactualReplaysTest {
    private static final Scenario CALM =
            Scenario.ofRealNodes(1, List.of("n1", "n2", "n3"), FaultPlan.NONE, Load.USUAL);

    @TempDir private Path folder;

    /** A finding of the start gets no interventions, which would need the scheduler. */
    private static void breaksAtStart(Rule rule, ObjectNode results) {
        results.put("verdict", "violation");
        results.withArray("brokenRules")
                .addObject()
                .put("rule", rule.name())
                .put("words", "")
                .put("millis", -5);
    }

    private Finding simulated(Rule rule) throws IOException {
        RunResult run =
                new FakeRunner(folder, (_, results) -> breaksAtStart(rule, results))
                        .run(
                                CALM,
                                ScenarioRunner.EpisodeSource.NONE,
                                ScenarioRunner.Conditions.toTheEnd(Set.of()),
                                new RunHandle());
        return Objects.requireNonNull(
                Finding.of(
                        new RunResult(
                                CALM,
                                Set.of(),
                                run.results(),
                                ExecutionMode.SCHEDULED,
                                1,
                                0,
                                false,
                                run.cost(),
                                false)));
    }

    private List<ReplayExperiment> experiments(Rule rule, Consumer<ObjectNode> inRealTime)
            throws Exception {
        Finding finding = simulated(rule);
        var real = new FakeRunner(folder, (_, results) -> inRealTime.accept(results));
        var listener = new SearchListener() {};
        try (var pool = new ProcessRunPool(real, null, listener)) {
            new CounterfactualReplays(finding, pool, listener, Duration.ofHours(1)).run();
        }
        assertThat(real.runs).hasSizeLessThan(2).noneMatch(FakeRunner.Played::isFast);
        return FileFormat.EXPERIMENT_LINES.readLines(
                finding.run().folder().resolve(ReplayExperiment.FILE), ReplayExperiment.class);
    }

    @Test
    void realTimeMayShowACrashToo() throws Exception {
        assertThat(experiments(Rules.CRASH, results -> breaksAtStart(Rules.CRASH, results)))
                .containsExactly(
                        new ReplayExperiment(ReplayExperiment.Kind.REAL_TIME, "", true, ""));
    }

    @Test
    void realTimeMayPassWhereTheSimulationStalls() throws Exception {
        assertThat(experiments(Rules.LIVENESS, _ -> {}))
                .containsExactly(
                        new ReplayExperiment(ReplayExperiment.Kind.REAL_TIME, "", false, ""));
    }

    @Test
    void aRunWithAnErrorIsNoPass() throws Exception {
        assertThat(experiments(Rules.CRASH, results -> results.put("verdict", "error")))
                .containsExactly(
                        new ReplayExperiment(
                                ReplayExperiment.Kind.REAL_TIME_UNFINISHED, "", false, ""));
    }

    @Test
    void aBrokenRuleOfRaftNeedsNoRealTime() throws Exception {
        assertThat(experiments(Rules.LEADER_COMPLETENESS, _ -> {})).isEmpty();
    }
}
