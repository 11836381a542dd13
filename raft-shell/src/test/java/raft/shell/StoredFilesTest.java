package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.shell.live.Session;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Files have versions, and files of other versions are converted or refused, never misread. */
@Tag("slow")
final class StoredFilesTest {
    private static final Path FIRST = Releases.FOLDER.resolve("0.1.0");

    @TempDir Path folder;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    void everyDataFileBeginsWithItsVersion() throws IOException {
        run("test --cluster sim --time-limit 3s --nodes 3 --seed 1 --store " + folder);
        run("search --count 1 --time-limit 5 --bug C6 --no-shrink --store " + folder);
        run("nightly --merge " + FIRST.resolve("store/nightly") + " --store " + folder);
        shell("up sim --seed 1; put x 1");

        List<Path> files;
        try (Stream<Path> all = Files.walk(folder)) {
            files = all.filter(file -> file.toString().matches(".*\\.(json|jsonl|raft)")).toList();
        }
        assertThat(files).hasSizeGreaterThan(20);
        for (Path file : files) {
            assertThat(Files.readString(file))
                    .as("%s", file)
                    .containsPattern("^(\\{\\s*\"schema\" ?:|# raft script, schema) ?[1-9]");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "store/register/20261226T133638-3/results.json, why {}/store/register/20261226T133638-3",
        "store/register/20261226T133638-3/test.json, history show"
                + " {}/store/register/20261226T133638-3",
        "store/nightly/20261226T131435/night.json, nightly --merge {}/store/nightly --store {}/new",
        "store/nightly/20261226T131435/summary.json, nightly --merge {}/store/nightly --store"
                + " {}/new",
        "plan.json, test --cluster sim --plan {}/plan.json --store {}/new",
        "scenario.json, replay {}/scenario.json --store {}/new",
        "session.json, replay {}/session.json",
        "bug.json, replay 1 --bug {}/bug.json --store {}/new"
    })
    void fileOfANewerVersionIsRefused(String name, String command) throws IOException {
        Path files = Releases.copy(FIRST, folder);
        edit(files.resolve(name), json -> json.put("schema", 99));

        assertThat(run(command.replace("{}", files.toString()))).isEqualTo(254);
        assertThat(err.toString().lines().filter(line -> line.startsWith("raft:")))
                .singleElement()
                .asString()
                .contains(name, "version 99", "newer version of the lab");
    }

    @Test
    void scriptOfANewerVersionIsRefused() throws IOException {
        Path script =
                Files.writeString(folder.resolve("s.raft"), "# raft script, schema 9\nhelp\n");

        assertThat(run("shell -f " + script)).isEqualTo(254);
        assertThat(out.toString()).isEmpty();
    }

    /** Returns a failure that another simulation has saved, and that passes today. */
    private Path fixedFailureOfAnotherSimulation() throws IOException {
        Path file = folder.resolve("small.json");
        assertThat(
                        run(
                                "shrink %s --bug C6 --budget 1 --file %s --store %s"
                                        .formatted(FIRST.resolve("scenario.json"), file, folder)))
                .isOne();
        edit(file, json -> json.withObject("showed").put("simulation", "another").remove("nodes"));
        return file;
    }

    @Test
    @Tag("nightly")
    void passingReplayOfAnotherSimulationShowsNoFix() throws IOException {
        Path file = fixedFailureOfAnotherSimulation();

        assertThat(run("replay " + file + " --store " + folder)).isEqualTo(2);
        assertThat(out.toString()).contains("DIVERGED");
    }

    @Test
    @Tag("nightly")
    void shrinkingAndLoadingDoubtThePassOfAnotherSimulation() throws IOException {
        Path file = fixedFailureOfAnotherSimulation();

        assertThat(run("shrink " + file + " --store " + folder)).isEqualTo(2);
        assertThat(shell("load " + file)).isEqualTo(2);
    }

    @Test
    void sessionOfAnotherSimulationKeepsItsData() throws IOException {
        Path file = folder.resolve("session.json");
        shell(
                "up sim --nodes 3 --seed 3; append l a; kill leader; append l b --timeout 5s;"
                        + " start all; append l c --timeout 5s; save "
                        + file);
        // Another seed elects other leaders, at other times.
        edit(file, json -> json.put("simulation", "another").withObject("options").put("seed", 8));
        out.getBuffer().setLength(0);

        assertThat(shell("load " + file + "; get l")).as("%s%s", out, err).isZero();
        assertThat(out.toString()).contains("[\"a\", \"b\", \"c\"]");
    }

    @Test
    void changeToOneEventIsReportedAsNotRepeated() throws IOException {
        Path file = folder.resolve("session.json");
        shell("up sim --seed 3; put x 1; drop next; step 9; save " + file);
        edit(file, json -> json.put("simulation", "another").withObject("options").put("seed", 8));

        assertThat(shell("load " + file)).isEqualTo(2);
        assertThat(out.toString()).containsIgnoringWhitespaces("Not repeated: 'drop next'");
    }

    @Test
    void ruleThatOnlyASentenceNamesIsStillExplained() throws IOException {
        Path run = Releases.copy(FIRST, folder).resolve("store/register/20261226T133638-3");
        edit(run.resolve("results.json"), json -> json.putArray("reasons").add("n1 and n2 differ"));

        assertThat(run("why " + run)).isOne();
        assertThat(out.toString()).contains("n1 and n2 differ");
    }

    @Test
    void failureOfAnOldSearchIsShownWithoutTheStoryOfAnotherRun() throws IOException {
        Path store = Files.createDirectory(folder.resolve("store"));
        Files.move(
                Releases.copy(FIRST, folder).resolve("store/sim-seeds"),
                store.resolve("sim-seeds"));

        assertThat(run("why --store " + store)).isOne();
        assertThat(out.toString())
                .containsIgnoringWhitespaces(
                        "n3 commits index 2 of term 1",
                        "another version of the lab",
                        "To explain that failure: ./raft replay 1")
                .doesNotContain("First wrong step", "another finding");
    }

    @Test
    void oldSearchesInBothKindsOfTimeKeepTheirFailures() throws IOException {
        Path files = Releases.copy(Releases.FOLDER.resolve("af317c31"), folder);
        for (String store : List.of("store", "project/found")) {
            String merge = "search --merge " + files.resolve(store).resolve("sim-seeds");
            assertThat(run(merge + " --store " + folder.resolve("merged"))).isOne();
            assertThat(out.toString())
                    .contains("To repeat: ./raft replay " + folder.resolve("merged"));
        }
    }

    @Test
    void oldNightIsResumedAndComparedWithLaterOnes() throws IOException {
        Path store = Releases.copy(FIRST, folder).resolve("store");
        Path night = Releases.in(store.resolve("nightly")).getFirst();
        Path unfinished = Files.createDirectory(night.resolveSibling("20261227T000000"));
        Files.copy(night.resolve("night.json"), unfinished.resolve("night.json"));
        Files.copy(night.resolve("progress.jsonl"), unfinished.resolve("progress.jsonl"));

        run(
                "nightly --budget 5m --time-limit 5s --rate 50 --rounds 1 --faults none,kill"
                        + " --workload register --nodes 3 --cluster sim --store "
                        + store);

        assertThat(err.toString()).contains("Continuing the nightly run in " + unfinished);
        assertThat(out.toString()).contains("2 of 2 combinations tested");
        assertThat(store.resolve("nightly/index.html")).content().contains("20261226T131435");
    }

    @Test
    void shardsOfAnOldNightAreMerged() throws IOException {
        Path night = Releases.in(FIRST.resolve("store/nightly")).getFirst();
        List<String> progress = Files.readAllLines(night.resolve("progress.jsonl"));
        for (int shard : List.of(1, 2)) {
            Path part =
                    Files.createDirectories(folder.resolve("parts/20261226T131435-shard-" + shard));
            Files.copy(night.resolve("summary.json"), part.resolve("summary.json"));
            Files.write(
                    part.resolve("progress.jsonl"),
                    List.of(progress.getFirst(), progress.get(shard)));
            edit(
                    Files.copy(night.resolve("night.json"), part.resolve("night.json")),
                    json ->
                            json.put("shard", shard)
                                    .put("shards", 2)
                                    .withArray("cells")
                                    .remove(2 - shard));
        }

        run("nightly --merge " + folder.resolve("parts") + " --store " + folder);

        assertThat(out.toString()).as("%s", err).contains("2 of 2 combinations tested");
    }

    private static void edit(Path file, Consumer<ObjectNode> change) throws IOException {
        ObjectNode json = (ObjectNode) JsonMapper.shared().readTree(Files.readString(file));
        change.accept(json);
        Files.writeString(file, json.toString());
    }

    private int run(String line) {
        return Commands.execute(out, err, line.split(" ", -1));
    }

    private int shell(String line) {
        try (Session session = new Session(folder, _ -> {})) {
            return Verbs.engine(session, new PrintWriter(out), new PrintWriter(err)).line(line);
        }
    }
}
