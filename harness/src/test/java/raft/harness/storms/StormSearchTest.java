package raft.harness.storms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryHeader;
import raft.checker.history.HistoryWriter;
import raft.checker.history.Value;
import raft.harness.faults.FaultKind;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Promise;
import raft.harness.judge.Overheard;
import raft.harness.judge.Readings;
import raft.harness.judge.Rule;
import raft.harness.judge.Rules;
import raft.harness.report.Results;
import raft.harness.shards.Shard;

import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Tests the decisions of the search, on nodes that only pretend to run. */
final class StormSearchTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final long HOUR_NANOS = Duration.ofHours(1).toNanos();
    private static final JsonMapper JSON =
            JsonMapper.builder()
                    .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                    .build();

    @TempDir private Path folder;
    private final List<Trial> trials = new CopyOnWriteArrayList<>();

    private static final class Silent implements StormSearch.Observer {
        @Override
        public void tell(String line) {}

        @Override
        public void progress(String line) {}

        @Override
        public double load() {
            return 0.8;
        }

        @Override
        public boolean isStopped() {
            return false;
        }
    }

    /**
     * @param bugs changes the results of a valid run
     */
    private StormSearch.Totals search(BiConsumer<Trial, ObjectNode> bugs) throws Exception {
        return search((trial, _, _) -> run(trial, bugs), 6, StormSearch.End.DEEP_FINDING);
    }

    private static StormSearch.Totals search(Trials.Runner runner, int count, StormSearch.End end)
            throws Exception {
        StormSearch.Asked asked =
                new StormSearch.Asked(
                        List.of(NODES, NODES),
                        null,
                        null,
                        Set.of(),
                        1,
                        count,
                        Shard.ALL,
                        Duration.ofHours(1),
                        1,
                        Duration.ofHours(1),
                        end);
        return StormSearch.run(asked, runner, new Silent());
    }

    private Tried run(Trial trial, BiConsumer<Trial, ObjectNode> bugs) throws IOException {
        trials.add(trial);
        Path run = Files.createTempDirectory(folder, "run");
        HistoryHeader header =
                new HistoryHeader(HistoryHeader.SCHEMA, "r", "register", "cas-register", NODES, 1);
        HistoryWriter.write(
                run.resolve("history.jsonl"),
                new History(
                        header,
                        List.of(
                                write(0, 0, HistoryEvent.Type.INVOKE),
                                write(1, 1, HistoryEvent.Type.OK))));
        ObjectNode results = JSON.createObjectNode();
        results.put("verdict", "valid").put("operations", 1).put("run", run.toString());
        Stream.of("reasons", "brokenRules", "gates", "leaders", "faults")
                .forEach(results::putArray);
        for (PlannedFault fault : trial.plan().faults()) {
            results.withArray("faults").addObject().put("id", fault.id());
        }
        bugs.accept(trial, results);
        return new Tried(
                trial,
                JSON.treeToValue(results, Results.class),
                new Tried.Start(Set.of(), true, true, 0, 0),
                Set.of());
    }

    private static HistoryEvent write(int index, long nanos, HistoryEvent.Type type) {
        Value one = Value.of(1);
        return new HistoryEvent(index, nanos, 0, type, "write", one, one, "n1", null, 0, 0);
    }

    private static void breaks(Rule rule, ObjectNode results) {
        results.put("verdict", "violation");
        results.withArray("brokenRules")
                .addObject()
                .put("rule", rule.name())
                .put("words", "")
                .put("millis", -1);
    }

    private static void readsStale(ObjectNode results) {
        results.put("verdict", "violation").put("explanation", "old").put("onlyStaleReads", true);
    }

    private static boolean has(FaultKind kind, Trial trial) {
        return trial.plan().faults().stream().anyMatch(fault -> fault.kind() == kind);
    }

    private static boolean isFast(Trial trial) {
        return trial.haste().speed() > 1;
    }

    @Test
    void whatHappensOnlyWithFastClocksAccusesNobody() throws Exception {
        for (Rule rule : List.of(Rules.CRASH, Rules.LIVENESS, Rules.LINEARIZABILITY)) {
            StormSearch.Totals totals =
                    search(
                            (trial, results) -> {
                                if (isFast(trial) && rule.isOfHistory()) {
                                    readsStale(results);
                                } else if (isFast(trial)) {
                                    breaks(rule, results);
                                }
                            });

            assertThat(totals.findings()).isEmpty();
            assertThat(totals.unconfirmed()).hasSize(1);
        }
    }

    @Test
    void aCrashThatHappensAgainAtTrueSpeedCounts() throws Exception {
        StormSearch.Totals totals =
                search(
                        (trial, results) -> {
                            if (has(FaultKind.PACKETS_LATE_IN, trial)) {
                                breaks(Rules.CRASH, results);
                            }
                        });

        assertThat(totals.findings()).extracting(Finding::kind).containsExactly(Finding.Kind.CRASH);
    }

    @Test
    void aBrokenRuleCountsAtAnySpeedAndItsPlanIsShrunk() throws Exception {
        StormSearch.Totals totals =
                search(
                        (trial, results) -> {
                            if (isFast(trial) && has(FaultKind.PACKETS_LATE_OUT, trial)) {
                                breaks(Rules.ONE_VOTE, results);
                            }
                        });

        Finding finding = totals.findings().getFirst();
        assertThat(finding.run().trial().plan().faults())
                .extracting(PlannedFault::kind)
                .containsExactly(FaultKind.PACKETS_LATE_OUT);
        assertThat(List.of(finding.failedCount(), finding.runCount())).containsExactly(5, 5);
        assertThat(totals.waived()).isEmpty();
        try (Stream<Path> kept = Files.list(folder)) {
            assertThat(kept).containsExactly(finding.run().folder());
        }
    }

    @Test
    void shallowFindingsAreWaivedAndTheMostSeriousComesFirst() throws Exception {
        StormSearch.Totals totals =
                search(
                        (trial, results) -> {
                            if (!trial.waived().contains(Promise.FRESH_READS)) {
                                readsStale(results);
                            } else if (has(FaultKind.KILL_ONE, trial)) {
                                breaks(Rules.TERMS, results);
                            }
                        });

        assertThat(totals.findings())
                .extracting(Finding::kind)
                .containsExactly(Finding.Kind.BROKEN_RULE, Finding.Kind.STALE_READ);
        assertThat(totals.waived()).containsExactlyInAnyOrder(Promise.values());
        assertThat(trials.getLast().plan().faults()).noneMatch(fault -> fault.kind().restarts());
    }

    @Test
    void nodesThatFailWithFastClocksGetSlowerOnes() throws Exception {
        StormSearch.Totals totals =
                search(
                        (trial, results) -> {
                            if (trial.haste().speed() > 2) {
                                results.put("verdict", "error").withArray("reasons").add("late");
                            }
                        });

        assertThat(totals.completeCount()).isPositive();
        assertThat(trials.getLast().haste().speed()).isLessThanOrEqualTo(2);
    }

    @Test
    void aStormWithoutWritesIsGivenUpAndTheClocksSlowDown() throws Exception {
        List<Integer> givenUp = new CopyOnWriteArrayList<>();
        Trials.Runner overloaded =
                (trial, events, isOver) -> {
                    if (trial.haste().speed() > 2) {
                        events.accept(write(0, HOUR_NANOS, HistoryEvent.Type.INVOKE));
                    }
                    if (!isOver.getAsBoolean()) {
                        return run(trial, (_, _) -> {});
                    }
                    givenUp.add(trial.haste().speed());
                    return run(
                            trial,
                            (_, results) -> results.put("verdict", "error").put("operations", 0));
                };

        StormSearch.Totals totals = search(overloaded, 6, StormSearch.End.DEEP_FINDING);

        assertThat(givenUp).isNotEmpty().allMatch(speed -> speed > 2);
        assertThat(totals.completeCount()).isPositive();
        assertThat(totals.findings()).isEmpty();
    }

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES) // Without the finding, this search does not end.
    void aCrashThatNeedsAWholeStormIsConfirmedAtALaterTry() throws Exception {

        BiConsumer<Trial, ObjectNode> bug =
                (trial, results) -> {
                    results.put("seconds", 100);
                    if (isFast(trial) || trial.time().toSeconds() == 100) {
                        breaks(Rules.CRASH, results);
                    }
                };

        StormSearch.Totals totals =
                search(
                        (trial, _, _) -> run(trial, bug),
                        Integer.MAX_VALUE,
                        StormSearch.End.ANY_FINDING);

        assertThat(totals.findings()).extracting(Finding::kind).contains(Finding.Kind.CRASH);
        assertThat(trials).anyMatch(trial -> !isFast(trial) && trial.time().toSeconds() == 100);
    }

    @Test
    void aPlanThatFailsOnlyIfItIsRepeatedSaysSo() throws Exception {
        StormSearch.Totals totals =
                search(
                        (trial, results) -> {
                            if (!trial.isFirst() && trial.plan().faults().size() > 5) {
                                breaks(Rules.ONE_VOTE, results);
                            }
                        });

        Finding finding = totals.findings().getFirst();
        assertThat(finding.rounds()).isEqualTo(6);
        assertThat(finding.run().trial().plan().faults()).hasSize(6);
    }

    @Test
    void nodesThatDoNotStartEndTheSearch() {
        assertThatThrownBy(
                        () ->
                                search(
                                        (_, results) ->
                                                results.put("verdict", "error")
                                                        .withArray("reasons")
                                                        .add("n1 ended during startup")))
                .hasMessage("n1 ended during startup");
    }

    @Test
    void aRuleThatWasOnOnlyInTheCalmRunsIsUnchecked() throws Exception {
        StormSearch.Totals totals =
                search(
                        (trial, results) -> {
                            Overheard.Reading reading =
                                    trial.isFirst() ? Readings.on(3) : Readings.off("of a restart");
                            results.set("messages", JSON.valueToTree(reading));
                        });

        assertThat(totals.messages().lines().getFirst())
                .endsWith(
                        "read 80 (JSON); checked logs; did not check votes, because of a restart");
    }
}
