package raft.harness.search.nightly;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.search.shards.Shard;
import raft.harness.search.shards.ShardFolders;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Merging the shards of a nightly run (a night) must give the same results as running the whole
 * night on one machine.
 */
@Tag("slow")
final class NightMergeTest {
    private static final List<Cell> MATRIX =
            Cell.matrix(
                    List.of("register", "queue"),
                    List.of("none", "kill"),
                    List.of("sim"),
                    List.of(3, 5));

    @TempDir private Path folder;

    /** The verdict of tests with five nodes. Tests with three nodes are valid. */
    private String verdict = "violation";

    private static NightOptions options(Shard shard, String source) {
        return new NightOptions(
                MATRIX,
                3_600_000,
                1_000,
                10,
                42,
                2,
                List.of(new NightOptions.Canary("C6", "sim")),
                0,
                shard,
                source);
    }

    /** Imitates {@code ./raft test}: saves a run and returns its results. */
    private Night.Finished launch(List<String> arguments) throws IOException {
        String seed = arguments.get(arguments.indexOf("--seed") + 1);
        Path run =
                Path.of(arguments.get(arguments.indexOf("--store") + 1))
                        .resolve("register/" + seed);
        Files.createDirectories(run);
        Files.writeString(run.resolve("report.html"), seed);
        String result =
                arguments.contains("--bug")
                        ? "violation"
                        : arguments.contains("5") ? verdict : "valid";
        return new Night.Finished(
                String.format(
                        "{\"verdict\":\"%s\",\"operations\":10,\"seconds\":1,\"run\":\"%s\"}%n",
                        result, run),
                0);
    }

    /** Runs a night or a shard of it, and stops after {@code testsMax} tests. */
    private NightSummary run(String root, NightOptions options, int testsMax) throws Exception {
        int[] ended = {0};
        return Night.run(
                folder.resolve(root),
                options,
                new Night.Start(true, true, Duration.ZERO, () -> ProgramVersion.UNKNOWN, List.of()),
                (arguments, log, limit) -> launch(arguments),
                new Night.Observer() {
                    @Override
                    public void begins(Path night, boolean resumed) {}

                    @Override
                    public void starts(Night.Now now, NightSummary soFar) {}

                    @Override
                    public void ends(NightRun run) {
                        ended[0]++;
                    }

                    @Override
                    public boolean stopRequested() {
                        return ended[0] >= testsMax;
                    }
                });
    }

    private void shard(String root, Shard shard) throws Exception {
        run(root, options(shard, "commit 1"), Integer.MAX_VALUE);
    }

    private NightSummary merge(String... roots) throws IOException {
        List<Path> parts = new ArrayList<>();
        for (String root : roots) {
            parts.add(folder.resolve(root));
        }
        try (ShardFolders folders = new ShardFolders(parts)) {
            return NightMerge.merge(folder.resolve("merged"), folders, run -> {});
        }
    }

    private String file(String root, NightSummary night, String name) throws IOException {
        Path path = folder.resolve(root).resolve("nightly").resolve(night.night()).resolve(name);
        return Files.readString(path)
                .replace(night.night(), "NIGHT")
                .replace("/" + root + "/", "/ROOT/")
                .replaceAll("time=\"[^\"]*\"", "")
                .replaceAll("\"wallSeconds\":[^,]*", "");
    }

    @Test
    void mergedNightHasTheSameTestsAndFilesAsOneMachine() throws Exception {
        NightSummary one = run("one", options(Shard.ALL, "commit 1"), Integer.MAX_VALUE);
        for (Shard shard : Shard.split(3)) {
            shard("machine" + shard.number(), shard);
        }
        NightSummary merged = merge("machine3", "machine1", "machine2");
        assertThat(merged.line()).isEqualTo(one.line()).startsWith("8 of 8 combinations tested; 4");
        assertThat(merged.outcome().exitStatus()).isEqualTo(1);
        assertThat(merged.runs()).isEqualTo(16);
        for (String name : List.of("junit.xml", "progress.jsonl")) {
            assertThat(file("merged", merged, name)).isEqualTo(file("one", one, name));
        }
        assertThat(file("merged", merged, "index.html").split("report.html", -1))
                .as("links to the reports of all tests")
                .hasSameSizeAs(file("one", one, "index.html").split("report.html", -1));
        assertThat(merge("machine1", "machine2", "machine3").newFailures())
                .as("a second merge still counts the failures as new")
                .isEqualTo(4);
    }

    @Test
    void missingShardsAreNotEnoughEvidence() throws Exception {
        verdict = "valid";
        shard("machine1", new Shard(1, 3));
        run("machine2", options(new Shard(2, 3), "commit 1"), 2);
        NightSummary merged = merge("machine1", "machine2");
        assertThat(merged.missing()).containsExactly(new Shard(2, 3), new Shard(3, 3));
        assertThat(merged.advice()).startsWith("Missing or unfinished shards: 2/3, 3/3.");
        assertThat(merged.outcome().exitStatus()).isEqualTo(2);
        assertThat(file("merged", merged, "index.html")).contains("unfinished shards: 2/3, 3/3");
        shard("machine2-again", new Shard(2, 3));
        shard("machine3", new Shard(3, 3));
        NightSummary whole = merge("machine1", "machine2", "machine2-again", "machine3");
        assertThat(whole.outcome().exitStatus()).isZero();
        assertThat(whole.runs()).as("no test counts twice").isEqualTo(16);
    }

    @Test
    void repeatedShardHidesNoFailure() throws Exception {
        shard("first", Shard.ALL);
        verdict = "valid";
        shard("again", Shard.ALL);
        assertThat(merge("first", "again").counts())
                .containsEntry("violation", 8)
                .containsEntry("valid", 8);
    }

    @Test
    void shardsOfDifferentNightsAreRefused() throws Exception {
        shard("one", new Shard(1, 2));
        run("other", options(new Shard(2, 2), "commit 2"), Integer.MAX_VALUE);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> merge("one", "other"))
                .withMessageEndingWith("they differ in 'source'");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> merge("one", "nowhere"))
                .withMessageContaining("nowhere' has no results to merge");
    }
}
