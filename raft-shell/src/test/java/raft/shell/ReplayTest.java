package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.explain.report.SavedRun;
import raft.harness.judge.FindingSignature;
import raft.harness.search.SearchPage;
import raft.harness.support.files.ShellWords;
import raft.testing.NeedsPrograms;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Each command that can report a finding in virtual time prints a command that shows it again. */
@NeedsPrograms("python3")
final class ReplayTest {
    @TempDir private Path folder;
    private Commands lab;
    private Path program;

    @BeforeEach
    void writeWrongProgram() throws IOException {
        lab = new Commands(folder.resolve("my runs"));
        program = folder.resolve("raft.py");
        String right = Files.readString(CommandRun.HOME.resolve("examples/raft.py"));
        Files.writeString(program, right.replace("len(nodes) // 2 + 1", "1"));
    }

    private Commands.Ended run(String line) {
        String bin = "--bin " + ShellWords.quoted("python3 " + program);
        return lab.run(ShellWords.split(line.replace("BIN", bin)).toArray(String[]::new));
    }

    private Path find(String line) throws IOException {
        Commands.Ended found = run(line);
        assertThat(found.status()).as("%s", found).isEqualTo(1);
        return lab.root().resolve("latest").toRealPath();
    }

    private void assertRepeats(String output) {
        for (List<String> words : PrintedCommands.repeats(output)) {
            assertThat(words).as("it names only the run").hasSize(2);
            Commands.Ended replay = run(ShellWords.line(words) + " --output json");
            assertThat(replay.status()).as("%s", replay).isEqualTo(1);
            JsonNode again = JsonMapper.shared().readTree(replay.out());
            SavedRun original = new SavedRun(Path.of(words.getLast()));
            assertThat(FindingSignature.read(again.at("/signatures/0")))
                    .isEqualTo(original.results().signatures().getFirst());
            assertThat(again.get("operations")).isEqualTo(original.resultsJson().get("operations"));
        }
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(
            strings = {
                "test --cluster sim --bug L1 --faults partition-leader-alone --time-limit 10s"
                        + " --seed 1",
                "search --bug L1 --fail-fast --no-shrink",
                "test BIN --nodes 3 --time-limit 10s --seed 1",
                "search BIN --fail-fast --no-shrink --output json"
            })
    void thePrintedCommandShowsTheFindingAgain(String line) {
        Commands.Ended found = run(line);
        assertThat(found.status()).as("%s", found).isEqualTo(1);

        assertRepeats(found.out() + run("why").out());
    }

    @Test
    @Tag("slow")
    void aNightAndMergedShardsPrintSuchCommandsToo() throws IOException {
        Commands.Ended night =
                run("nightly BIN --nodes 3 --time-limit 1s --rounds 1 -w register --canary none");
        assertThat(night.status()).as("%s", night).isEqualTo(1);
        Path page = Path.of(night.out().lines().toList().getLast());
        assertRepeats(Files.readString(page.resolveSibling("junit.xml")).replace("&#39;", "'"));

        Commands.Ended shard = run("search BIN --count 4 --fail-fast --no-shrink --print-results");
        Path log = Files.writeString(folder.resolve("shard.log"), shard.out());
        lab = new Commands(folder.resolve("merged"));
        Commands.Ended merged = run("search --merge " + log);
        assertThat(merged.out()).contains("Finding: ", "To repeat: ./raft replay " + lab.root());
        assertRepeats(merged.out());
    }

    @Test
    @Tag("slow")
    void aSearchIsListedAndLeadsToTheReportOfItsFinding() throws IOException {
        Path run = find("search BIN --fail-fast --no-shrink");
        Path search;
        try (Stream<Path> all = Files.list(lab.root().resolve("sim-seeds"))) {
            search = all.findFirst().orElseThrow();
        }

        assertThat(run("history list --verdict violation").out()).contains("search: a ");
        assertThat(run.resolve("report.html")).exists();
        assertThat(SearchPage.html(search, search, ""))
                .contains(search.relativize(run) + "/report.html");
        assertThat(run("replay sim-seeds/" + search.getFileName()).status()).isEqualTo(1);
        assertThat(run("history show sim-seeds/" + search.getFileName()).err())
                .contains("is a search");
    }

    @Test
    void theRunOfAStrangerStartsNoProgram() throws IOException {
        Path run = Files.createDirectory(folder.resolve("download"));
        Files.writeString(run.resolve("plan.json"), "{\"schema\": 8, \"faults\": []}");
        Files.writeString(
                run.resolve("test.json"),
                "{\"source\": {\"folder\": \"/elsewhere\", \"arguments\": [\"--run\", \"./node\","
                        + " \"--redis\"]}}");

        Commands.Ended refused = run("replay " + run);

        assertThat(refused.status()).isEqualTo(254);
        assertThat(refused.err()).contains("--run ./node", "--trust");
    }

    @Test
    void aPlanWithoutAProjectDoesNotTestOurOwnNode() throws IOException {
        Path plan =
                Files.writeString(folder.resolve("kept.json"), "{\"schema\": 8, \"faults\": []}");

        Commands.Ended refused = run("replay " + plan);

        assertThat(refused.status()).isEqualTo(254);
        assertThat(refused.err()).contains("a fault schedule does not name its nodes");
    }
}
