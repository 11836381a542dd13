package raft.harness.search.warm;

import com.google.common.collect.ImmutableMultiset;

import raft.checker.history.History;
import raft.checker.history.HistoryHeader;
import raft.checker.history.HistoryWriter;
import raft.harness.cluster.ExecutionMode;
import raft.harness.explain.report.Results;
import raft.harness.explain.why.ViolationSignatures;
import raft.harness.faults.FaultKind;
import raft.harness.faults.GoalCounts;
import raft.harness.faults.Trigger;
import raft.harness.judge.FaultCounts;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Judgment;
import raft.harness.judge.Rules;
import raft.harness.plan.Load;
import raft.harness.plan.PlanFile;
import raft.harness.plan.Scenario;
import raft.harness.plan.episodes.ClusterCapabilities;
import raft.harness.search.RunHandle;
import raft.harness.search.RunResult;
import raft.harness.search.TestSubjects;
import raft.harness.subject.Subject;

import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Nodes that only pretend to run. A cluster plays episodes until its results have a flaw. */
public final class FakeRunner implements ScenarioRunner {
    public static final MeasuredTimers CALIBRATION =
            new MeasuredTimers(1_000, 100, 2, Load.USUAL, false);
    private static final JsonMapper JSON =
            JsonMapper.builder()
                    .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                    .build();

    public record Played(Scenario scenario, Conditions conditions, boolean isReplay) {
        public boolean has(FaultKind kind) {
            return scenario.plan().faults().stream().anyMatch(fault -> fault.kind() == kind);
        }

        public boolean isFast() {
            return !conditions.has(ScenarioRunner.Condition.TRUE_SPEED);
        }

        public int faultCount() {
            return scenario.plan().faults().size();
        }
    }

    public final List<Played> runs = new CopyOnWriteArrayList<>();
    public double startCost = 1e-9;
    public boolean affordsRestart = true;
    public boolean affordsDirectedRestart = true;
    ExecutionMode mode = ExecutionMode.REAL;
    boolean sendsAwaitedMessages = true;
    private final Path folder;
    private final BiConsumer<Played, ObjectNode> bugs;
    private volatile boolean hasStarted;

    /**
     * @param bugs changes the results of a valid run
     */
    public FakeRunner(Path folder, BiConsumer<Played, ObjectNode> bugs) {
        this.folder = folder;
        this.bugs = bugs;
    }

    @Override
    public Subject subject() {
        return TestSubjects.inContainers();
    }

    @Override
    public double startSeconds() {
        return hasStarted ? startCost : 0;
    }

    @Override
    public RunResult run(
            Scenario first, EpisodeSource more, Conditions conditions, RunHandle handle)
            throws IOException {
        var all =
                new ClusterCapabilities(
                        Scenario.members(first.options()),
                        Set.of(FaultKind.values()),
                        1_000,
                        true,
                        true);
        Played played = new Played(first, conditions, more.equals(EpisodeSource.NONE));
        ObjectNode results = results(played);
        hasStarted |= !results.path("verdict").asString().equals("error");
        while (goesOn(results, conditions) && !handle.isFinishing()) {
            Scenario next =
                    more.next(
                            new EpisodeSelectionInputs(
                                    all,
                                    CALIBRATION,
                                    new GoalCounts(),
                                    Set.of(),
                                    0,
                                    startCost,
                                    affordsRestart,
                                    affordsDirectedRestart,
                                    true,
                                    mode,
                                    Set.of(),
                                    true,
                                    faultCounts(played)));
            if (next == null) {
                break;
            }
            played =
                    new Played(
                            next.with(
                                    played.scenario
                                            .plan()
                                            .followedBy(next.plan(), played.faultCount())),
                            conditions,
                            false);
            results = results(played);
        }
        runs.add(played);
        Path run = Files.createTempDirectory(folder, "run");
        JsonMapper.shared()
                .writeValue(
                        run.resolve("plan.json"), PlanFile.document(played.scenario.plan(), null));
        var header =
                new HistoryHeader(
                        HistoryHeader.SCHEMA,
                        "run",
                        "register",
                        "register",
                        Scenario.members(first.options()),
                        1);
        HistoryWriter.write(run.resolve("history.jsonl"), new History(header, List.of()));
        results.put("run", run.toString()).set("signatures", JSON.valueToTree(signatures(results)));
        return new RunResult(
                played.scenario,
                conditions.waived(),
                JSON.treeToValue(results, Results.class),
                mode,
                mode == ExecutionMode.REAL && played.isFast() ? 10 : 1,
                Long.MAX_VALUE,
                false,
                RunResult.Cost.NONE,
                false);
    }

    FaultCounts faultCounts(Played played) {
        return new FaultCounts(
                played.faultCount(),
                0,
                played.scenario
                        .plan()
                        .steps()
                        .filter(step -> sendsAwaitedMessages && step instanceof Trigger.Heard)
                        .map(step -> ((Trigger.Heard) step).cue())
                        .collect(ImmutableMultiset.toImmutableMultiset()));
    }

    private static boolean goesOn(ObjectNode results, Conditions conditions) {
        boolean hasOnlyWrongAnswer =
                results.has("explanation") && results.path("brokenRules").isEmpty();
        return results.path("verdict").asString().equals("valid")
                || (hasOnlyWrongAnswer
                        && !conditions.has(ScenarioRunner.Condition.ENDS_AT_WRONG_ANSWER));
    }

    private static List<FindingSignature> signatures(ObjectNode results) {
        List<Judgment> violations = new ArrayList<>();
        for (JsonNode broken : results.path("brokenRules")) {
            violations.add(
                    Judgment.violation(Rules.named(broken.path("rule").asString()), "")
                            .withTrace(broken.path("words").asString()));
        }
        if (results.has("explanation")) {
            violations.add(Judgment.violation(Rules.LINEARIZABILITY, ""));
        }
        return ViolationSignatures.of(
                violations,
                results.has("onlyStaleReads") ? results.get("onlyStaleReads").asBoolean() : null);
    }

    private ObjectNode results(Played played) {
        ObjectNode results =
                JSON.createObjectNode()
                        .put("verdict", "valid")
                        .put("linearizability", "valid")
                        .put("operations", 1);
        results.putObject("provenFaults");
        Stream.of("reasons", "brokenRules", "gates", "leaders", "faults")
                .forEach(results::putArray);
        played.scenario
                .plan()
                .faults()
                .forEach(fault ->
                        results.withArray("faults")
                                .addObject()
                                .put("id", fault.id())
                                .put("kind", fault.kind().label())
                                .put("injected", "installed"));
        results.putObject("situations");
        bugs.accept(played, results);
        return results;
    }
}
