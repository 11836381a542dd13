package raft.harness.search.nightly;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.judge.Outcome;
import raft.harness.search.shards.Shard;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A turn of a nightly run is a search and then a test, each with its own command. */
final class TurnTest implements Turn.Clock {
    private static final String VALID = "{\"verdict\":\"valid\"}";
    private static final Cell CELL = new Cell("register", "partition+kill", "docker", 5);

    @TempDir private Path root;
    private final List<String> launched = new ArrayList<>();
    private long testMillisLeft = Long.MAX_VALUE;

    @Override
    public long testMillisLeft() {
        return testMillisLeft;
    }

    @Override
    public boolean isBudgetOver() {
        return testMillisLeft <= 0;
    }

    @Override
    public boolean stopRequested() {
        return false;
    }

    private NightRun turn(Night.Launcher search) throws Exception {
        var tested =
                new NightOptions.Tested(
                        List.of("--system", "etcd", "--timeout", "1s", "--virtual-time"),
                        "etcd",
                        true,
                        List.of("--nodes", "--rate"),
                        List.of(),
                        List.of(
                                "--system",
                                "etcd",
                                "--virtual-time",
                                "--faults",
                                "partition,kill"));
        var options =
                new NightOptions(
                        List.of(CELL),
                        600_000,
                        60_000,
                        100,
                        1,
                        1,
                        List.of(),
                        0,
                        Shard.ALL,
                        "",
                        tested);
        var lengths = new TimePlanner.Lengths(60_000, 89_500, 160_000);
        Night.Launcher launcher =
                (arguments, log, limit) -> {
                    launched.add(
                            String.join(" ", arguments.subList(0, arguments.indexOf("--store"))));
                    return FakeSearch.isOne(arguments)
                            ? search.launch(arguments, log, limit)
                            : new Night.Finished(VALID, 0);
                };
        var planned =
                new PlannedTest(CELL, CELL.id(), 0, 0, 7, null, lengths, ProgramVersion.UNKNOWN);
        List<NightRun> runs =
                new Turn(
                                planned,
                                options,
                                NightFolder.create(root, options, "night"),
                                launcher,
                                this,
                                600_000)
                        .run();
        assertThat(runs).hasSize(1);
        return runs.getFirst();
    }

    @Test
    void bothCommandsGetTheSameFaults() throws Exception {
        NightRun run = turn((arguments, _, _) -> new FakeSearch(arguments).ended());

        assertThat(launched)
                .containsExactly(
                        "search --continue --cluster docker --budget 90s --seed 7 --system etcd"
                                + " --virtual-time --faults partition,kill",
                        "test --cluster docker --workload register --faults partition,kill"
                                + " --time-limit 60000ms --seed 7 --system etcd --timeout 1s");
        assertThat(run.isValid()).isTrue();
        assertThat(run.searchedSeeds()).isEqualTo(9);
    }

    @Test
    void aLongSearchShortensTheTest() throws Exception {
        testMillisLeft = 25_400;

        NightRun run = turn((arguments, _, _) -> new FakeSearch(arguments).ended());

        assertThat(launched.getLast()).contains("--time-limit 25000ms");
        assertThat(run.wasCut()).isTrue();
    }

    @Test
    void aSearchThatProvesTooLittleLeavesAValidTestInconclusive() throws Exception {
        NightRun run =
                turn((arguments, _, _) ->
                        new FakeSearch(arguments)
                                .ended(
                                        "{\"verdict\":\"insufficient-evidence\",\"shortfall\":\"too"
                                                + " few elections\"}",
                                        2));

        assertThat(run.isInconclusive()).isTrue();
        assertThat(run.why()).isEqualTo("too few elections");
        assertThat(run.gap().unproven()).containsExactly(InconclusiveTestReason.SEARCH);
    }

    @Test
    void aSearchWithoutResultsIsAnError() throws Exception {
        NightRun run =
                turn((_, log, _) -> {
                    Files.writeString(log, "raft: n1 did not start\n");
                    return new Night.Finished("", 255);
                });

        assertThat(launched).hasSize(1);
        assertThat(run.outcome()).isEqualTo(Outcome.ERROR);
        assertThat(run.why()).endsWith("status 255: raft: n1 did not start");
        assertThat(run.repeat()).contains("raft search --continue");
    }

    @Test
    void aSearchThatUsesUpTheBudgetCountsButIsNotValid() throws Exception {
        testMillisLeft = 0;

        NightRun run = turn((arguments, _, _) -> new FakeSearch(arguments).ended("{}", -1));

        assertThat(launched).hasSize(1);
        assertThat(run.isOnlyPartial()).isTrue();
        assertThat(run.searchedSeeds()).isEqualTo(9);
    }
}
