package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.support.files.ShellWords;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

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
        edit(run.resolve("test.json"), tree -> tree.put("bin", program).remove("plantedBug"));
        edit(scenario, tree -> tree.withObject("/showed").putObject("nodes").put("bin", program));

        assertRefused("sim", "replay", scenario.toString());
        assertRefused("sim", "shrink", scenario.toString());
        assertRefused("why", scenario.toString());
        assertRefused("shell", "-c", "load " + run);

        Commands.Ended why = commands.run("why", run.toString());
        assertThat(why.status()).isEqualTo(1);
        assertThat(why.out().replaceAll("\\s+", " ")).contains("twice");
        assertThat(mark).doesNotExist();

        for (List<String> command :
                List.of(
                        List.of("sim", "replay", scenario.toString(), "--trust"),
                        List.of("why", scenario.toString(), "--trust"))) {
            var _ = run(command.toArray(String[]::new));
            assertThat(Files.deleteIfExists(mark)).as("%s", command).isTrue();
        }
        assertRefused("sim", "replay", scenario.toString());
    }

    @Test
    void searchCanNameOnlyAReplay() throws IOException {
        Path search = Files.createDirectories(folder.resolve("search"));
        Path failures = search.resolve("failures.jsonl");
        Files.writeString(
                failures, "{\"seed\": 1, \"rule\": \"\", \"what\": \"\", \"digest\": \"0\"}");
        String bin = " --bin " + ShellWords.quoted(program);
        edit(failures, tree -> tree.put("explain", "x").put("repeat", "raft sim replay 1" + bin));
        assertRefused("why", search.toString());

        for (String line :
                Stream.of("test", "sim run", "sim replay 1 --trust")
                        .map(command -> "raft " + command + bin)
                        .toList()) {
            edit(failures, tree -> tree.put("repeat", line));
            Commands.Ended why = commands.run("why", search.toString());
            assertThat(why.status()).as("%s", why).isEqualTo(254);
            assertThat(why.err()).contains("does not repeat a run");
            assertThat(mark).doesNotExist();
        }
    }
}
