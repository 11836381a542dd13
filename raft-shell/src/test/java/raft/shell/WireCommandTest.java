package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.real.netns.Namespaces;
import raft.testing.NeedsPrograms;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Tests that the lab reads the messages of the example with sockets, whose client has no status.
 */
@Tag("containers") // Like containers, namespaces need real time and the built lab.
@NeedsPrograms({"python3", "gcc"})
final class WireCommandTest {
    private static final Path SOCKETS = CommandRun.HOME.resolve("examples/sockets");

    @TempDir private Path folder;

    @BeforeAll
    static void namespacesAreAllowed() {
        String problem = Namespaces.problem();
        assumeTrue(problem.isEmpty(), problem);
    }

    /** Copies a file of the example, and replaces pairs of texts in it. */
    private void copy(String name, String... edits) throws IOException {
        String text = Files.readString(SOCKETS.resolve(name));
        for (int i = 0; i < edits.length; i += 2) {
            assertThat(text).contains(edits[i]);
            text = text.replace(edits[i], edits[i + 1]);
        }
        Files.writeString(Files.createDirectories(folder.resolve("project")).resolve(name), text);
    }

    private JsonNode test(String options) {
        Path project = folder.resolve("project");
        Commands.Ended test =
                new Commands(folder.resolve("runs"))
                        .run(
                                Stream.concat(
                                                Stream.of(
                                                        ("test --output json --port {8000+index} "
                                                                        + options)
                                                                .split(" ")),
                                                Stream.of(
                                                        "--workdir",
                                                        project.toString(),
                                                        "--client",
                                                        "python3 " + project.resolve("client.py"),
                                                        "--run",
                                                        "python3 node.py {index} {count}"))
                                        .toArray(String[]::new));
        // A short run may have too little evidence for the verdict "valid".
        assertThat(test.status()).as("%s", test).isBetween(0, 2);
        return JsonMapper.shared().readTree(test.out());
    }

    private void copyWithoutStatus(String... editsOfNode) throws IOException {
        copy("node.py", editsOfNode);
        copy("client.py", "status=", "unused=");
        copy("raft.names");
    }

    @Test
    void aCommitWithTooFewCopiesIsNamedAndQuoted() throws IOException {
        copyWithoutStatus("[(COUNT - 1) // 2]", "[(COUNT - 1) // 2 + 1]");

        JsonNode results =
                test(
                        "--nodes 3 --rate 30 --faults partition-leader-alone --time-limit 6s --seed"
                                + " 1");

        assertThat(results.get("reasons").toString())
                .contains("but only 1 of the nodes had acknowledged it", "{type: \\\"append\\\"");
        assertThat(results.get("leaders")).isNotEmpty();
    }

    @Test
    void aPrivateEncodingIsReadWithTheClientsDecoder() throws IOException {
        copyWithoutStatus(
                ".encode(), (\"127.0.0.1\"",
                ".encode()[::-1], (\"127.0.0.1\"",
                "json.loads(data)",
                "json.loads(data[::-1])");
        copy("client.py", "status=", "decode=lambda data: json.loads(data[::-1]),\n    unused=");

        JsonNode results = test("--nodes 3 --rate 30 --faults none --time-limit 2s");

        assertThat(results.get("brokenRules")).isEmpty();
        assertThat(results.at("/messages/unchecked")).isEmpty();
        assertThat(results.at("/messages/checked").toString()).contains("votes", "logs", "commits");
    }

    @Test
    void withoutNamesNothingIsJudgedAndADraftIsSaved() throws IOException {
        copy("node.py");
        copy("client.py");

        JsonNode results = test("--nodes 3 --rate 30 --faults none --time-limit 1s");

        assertThat(results.at("/messages/checked")).isEmpty();
        assertThat(Path.of(results.get("run").asString(), "raft.names.draft"))
                .content()
                .contains("{type: \"has\"", "# prevLogIndex = ");
    }

    @Tag("nightly")
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void theCorrectExampleIsNotAccusedInAStorm(int seed) throws IOException {
        copyWithoutStatus();

        JsonNode results = test("--faults storm --time-limit 20s --seed " + seed);

        assertThat(results.get("verdict").asString()).as("%s", results).isEqualTo("valid");
        assertThat(results.at("/messages/unchecked")).isEmpty();
    }
}
