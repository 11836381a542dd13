package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/** The saved run of a stranger starts no program without the user's consent. */
final class ConsentTest {
    @TempDir private Path folder;
    private Commands commands;
    private Path mark;
    private String program;

    @BeforeEach
    void nameAProgram() {
        commands = new Commands(folder.resolve("runs"));
        mark = folder.resolve("started");
        program = "touch " + mark;
    }

    private static void edit(Path file, Consumer<ObjectNode> change) throws IOException {
        ObjectNode tree = (ObjectNode) JsonMapper.shared().readTree(file);
        change.accept(tree);
        Files.writeString(file, tree + "\n");
    }

    private static Commands.Ended run(String... words) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        return new Commands.Ended(
                Commands.execute(out, err, words), out.toString(), err.toString());
    }

    private void assertRefused(String... words) {
        Commands.Ended ended = run(words);
        assertThat(ended.status()).as("%s", ended).isEqualTo(254);
        assertThat(ended.err()).contains(program, "add --trust");
        assertThat(mark).doesNotExist();
    }

    @Test
    @Tag("slow")
    void everyCommandThatRepeatsARunAsks() throws IOException {
        Commands.Ended test =
                commands.run(
                        "test --cluster sim --bug X1 --workload retries --seed 1 --time-limit 10s"
                                .split(" "));
        assertThat(test.status()).as("%s", test).isEqualTo(1);
        Path run = folder.resolve("runs/latest").toRealPath();
        Path scenario = run.resolve("scenario.json");
        edit(
                run.resolve("test.json"),
                tree -> {
                    tree.put("bin", program).remove("plantedBug");
                    tree.withObject("/source").putArray("arguments").add("--bin").add(program);
                });
        edit(scenario, tree -> tree.withObject("/showed").putObject("nodes").put("bin", program));

        assertRefused("replay", Files.copy(scenario, folder.resolve("copy.json")).toString());
        assertRefused("replay", scenario.toString());
        assertRefused("shrink", scenario.toString());
        assertRefused("why", scenario.toString());
        assertRefused("shell", "-c", "load " + run);

        Commands.Ended why = commands.run("why", run.toString());
        assertThat(why.status()).isEqualTo(1);
        assertThat(why.out().replaceAll("\\s+", " ")).contains("twice");
        assertThat(mark).doesNotExist();

        var _ = run("why", scenario.toString(), "--trust");
        assertThat(Files.deleteIfExists(mark)).isTrue();
        assertRefused("replay", scenario.toString());

        // A replay is a test, after which the program counts as the user's own.
        var _ = commands.run("replay", scenario.toString(), "--trust");
        assertThat(mark).exists();
    }

    @Test
    void theCommandThatASearchHasSavedNeverRuns() throws IOException {
        Path search = Files.createDirectories(folder.resolve("search"));
        Path first = Releases.in(Releases.FOLDER.resolve("0.1.0/store/sim-seeds")).getFirst();
        Path failures =
                Files.copy(first.resolve("failures.jsonl"), search.resolve("failures.jsonl"));
        Path record = Files.copy(first.resolve("campaign.json"), search.resolve("campaign.json"));
        edit(failures, tree -> tree.put("repeat", "raft replay 1 --trust --bin '" + program + "'"));
        edit(record, tree -> tree.put("program", program).remove("plant"));

        assertRefused("why", search.toString());
    }
}
