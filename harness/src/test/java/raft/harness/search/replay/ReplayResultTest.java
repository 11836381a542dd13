package raft.harness.search.replay;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import raft.harness.cluster.ExecutionMode;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Outcome;
import raft.harness.judge.Rules;
import raft.harness.plan.FailureRate;
import raft.harness.plan.Scenario;
import raft.harness.plan.Seed;
import raft.harness.plan.Simulation;
import raft.harness.search.Deadline;
import raft.harness.search.RunHandle;
import raft.harness.search.RunPool;
import raft.harness.search.SavedFailure;
import raft.harness.search.SearchListener;
import raft.harness.virtual.sim.Showed;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** What the runs of a replay prove, with scripted runs. */
final class ReplayResultTest {

    private static final FindingSignature SAVED =
            FindingSignature.ofRule(Rules.LINEARIZABILITY.name(), true);
    private static final FindingSignature OTHER =
            FindingSignature.ofRule(Rules.PERSISTENT_STATE.name(), null);
    private static final FailureRate ALWAYS = new FailureRate(10, 10);

    private ExecutionMode mode = ExecutionMode.SCHEDULED;
    private ProgramChange change = ProgramChange.SOME;
    private FailureRate rate = ALWAYS;
    private UnaryOperator<FixConfirmationQuota> limit = quota -> quota;
    private final AtomicInteger playedCount = new AtomicInteger();

    private static ReplayRun passes(RunVariation variation) {
        return new ReplayRun(variation, Outcome.VALID, List.of(), true, true, null, "");
    }

    private static ReplayRun fails(RunVariation variation, FindingSignature finding) {
        return new ReplayRun(variation, Outcome.VIOLATION, List.of(finding), true, false, null, "");
    }

    private ReplayResult replay(Function<RunVariation, ReplayRun> runs) throws Exception {
        PlanPlayer player =
                new PlanPlayer() {
                    @Override
                    public ExecutionMode mode() {
                        return mode;
                    }

                    @Override
                    public ReplayRun play(RunVariation variation, RunHandle handle) {
                        playedCount.incrementAndGet();
                        return runs.apply(variation);
                    }
                };
        SearchListener silent = new SearchListener() {};
        SavedFailure saved =
                SavedFailure.ofSeed(
                        Seed.here(1),
                        Scenario.ofSeed(1, 5_000),
                        Showed.violation(Simulation.name(), SAVED));
        var baseline = new ReplayBaseline(saved, SAVED, rate, change, mode, null);
        try (RunPool pool = new RunPool(silent)) {
            return new Replay(
                            player,
                            null,
                            baseline,
                            limit.apply(FixConfirmationQuota.of(mode, rate, false)),
                            pool,
                            silent)
                    .play(2, Deadline.NEVER);
        }
    }

    private static void assertEnds(ReplayResult result, ReplayResult.Kind kind, int status) {
        assertThat(result.kind()).isEqualTo(kind);
        assertThat(result.outcome().exitStatus()).isEqualTo(status);
        assertThat(new ReplayResultWording(result).lastLine())
                .startsWith(kind.heading() + ": ")
                .hasSizeLessThanOrEqualTo(80);
    }

    @ParameterizedTest
    @CsvSource({
        "SCHEDULED,10,10,20,30",
        "SCHEDULED,2,50,172,30",
        "SIMULATED,0,0,59,30",
        "REAL,5,5,5,5",
        "REAL,0,0,14,5"
    })
    void theOldRateDecidesHowManyRunsShowAFix(
            ExecutionMode given, int failures, int runs, int occasions, int variants)
            throws Exception {
        mode = given;
        rate = new FailureRate(failures, runs);

        ReplayResult result = replay(ReplayResultTest::passes);

        assertEnds(result, ReplayResult.Kind.FIXED, 0);
        assertThat(result.evidence()).isEqualTo(new FixEvidence(occasions, variants));
        assertThat(
                        String.join(" ", new ReplayResultWording(result).details())
                                .contains("was not measured"))
                .isEqualTo(runs == 0);
    }

    @ParameterizedTest
    @EnumSource(ExecutionMode.class)
    void anUnchangedProgramIsNeverValid(ExecutionMode given) throws Exception {
        mode = given;
        change = ProgramChange.NONE;
        assertEnds(replay(ReplayResultTest::passes), ReplayResult.Kind.NOT_SHOWN, 2);
    }

    @ParameterizedTest
    @CsvSource({"0,0", "10,10"})
    void anOldPlanOfAnUnknownProgramPassesButShowsNoFix(int failures, int runs) throws Exception {
        change = ProgramChange.UNKNOWN;
        rate = new FailureRate(failures, runs);
        assertEnds(replay(ReplayResultTest::passes), ReplayResult.Kind.NOT_SHOWN, 2);
    }

    @Test
    void aFailureThatIsTooRareEndsAtTheLimit() throws Exception {
        rate = new FailureRate(0, 50);

        ReplayResult result = replay(ReplayResultTest::passes);

        assertEnds(result, ReplayResult.Kind.NOT_SHOWN, 2);
        assertThat(result.passCount()).isEqualTo(200);
    }

    @Test
    void aShortBudgetShowsNoFixEvenOfABugThatAlwaysFailed() throws Exception {
        limit = quota -> quota.filling(() -> playedCount.get() < 4);

        ReplayResult result = replay(ReplayResultTest::passes);

        assertEnds(result, ReplayResult.Kind.NOT_SHOWN, 2);
        assertThat(new ReplayResultWording(result).details())
                .anyMatch(line -> line.contains("raise --budget"));
    }

    @Test
    void halfAFixComesBackWithAnotherPlan() throws Exception {
        ReplayResult result =
                replay(run ->
                        run.equals(new RunVariation(RunVariation.Kind.OTHER_PLAN, 20))
                                ? fails(run, SAVED)
                                : passes(run));

        assertEnds(result, ReplayResult.Kind.CAME_BACK, 1);
        assertThat(result.chiefRate().wasMeasured())
                .as("the old rate is not that of this plan")
                .isFalse();
    }

    @Test
    void anotherFindingMayBeTheSameMistake() throws Exception {
        assertEnds(
                replay(run -> run.number() == 7 ? fails(run, OTHER) : passes(run)),
                ReplayResult.Kind.NOT_SHOWN,
                1);
        assertEnds(replay(run -> fails(run, OTHER)), ReplayResult.Kind.NOT_SHOWN, 1);
    }

    @Test
    void anotherFindingInTheExactRunDoesNotHideTheSavedOne() throws Exception {
        assertEnds(
                replay(run -> fails(run, run.isExact() ? OTHER : SAVED)),
                ReplayResult.Kind.CAME_BACK,
                1);
    }

    @Test
    void whatOnlyFastClocksHaveShownAccusesNobodyButLeavesADoubt() throws Exception {
        ReplayResult result =
                replay(run ->
                        run.number() == 3
                                ? new ReplayRun(
                                        run,
                                        Outcome.VIOLATION,
                                        List.of(OTHER),
                                        false,
                                        false,
                                        null,
                                        "")
                                : passes(run));

        assertEnds(result, ReplayResult.Kind.NOT_SHOWN, 2);
    }

    @Test
    void theReplayGoesOnPastAnotherFinding() throws Exception {
        ReplayResult gone = replay(run -> run.number() == 2 ? fails(run, OTHER) : passes(run));
        ReplayResult back =
                replay(run ->
                        run.number() == 2
                                ? fails(run, OTHER)
                                : run.number() == 15 ? fails(run, SAVED) : passes(run));

        assertEnds(gone, ReplayResult.Kind.NOT_SHOWN, 1);
        assertThat(gone.showsFix()).isTrue();
        assertEnds(back, ReplayResult.Kind.CAME_BACK, 1);
    }

    @Test
    void anErrorInALaterRunIsNoFix() throws Exception {
        ReplayResult result =
                replay(run ->
                        run.number() == 3
                                ? new ReplayRun(
                                        run, Outcome.ERROR, List.of(), true, false, null, "no room")
                                : passes(run));

        assertEnds(result, ReplayResult.Kind.NOT_SHOWN, 255);
    }

    @Test
    void runsThatCannotShowTheFindingEndTheReplayEarly() throws Exception {
        ReplayResult result =
                replay(run ->
                        new ReplayRun(
                                run,
                                Outcome.INSUFFICIENT_EVIDENCE,
                                List.of(),
                                true,
                                false,
                                null,
                                ""));

        assertEnds(result, ReplayResult.Kind.NOT_SHOWN, 2);
        assertThat(result.runs()).filteredOn(run -> !run.variation().isAimed()).hasSizeLessThan(10);
    }
}
