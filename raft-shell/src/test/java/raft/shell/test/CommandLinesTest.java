package raft.shell.test;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

import raft.harness.explain.report.RunParameters;
import raft.harness.support.files.ShellWords;
import raft.shell.GoldenFile;
import raft.shell.live.UsageException;
import raft.testing.InstalledPrograms;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** What each command line of {@code test} would run. No cluster starts. */
@Timeout(300)
final class CommandLinesTest {
    /** A command line begins with "$ ". The lines below it say what it runs, or why it does not. */
    private static final Path TABLE = Path.of("src/test/resources/raft/shell/test-commands.txt");

    private static final long SEED = 7;

    /** A program that only introduces itself. */
    private static final String PROGRAM =
            """
            #!/bin/sh
            read line
            id=$(echo "$line" | sed 's/.*"node_id":"\\([^"]*\\)".*/\\1/')
            echo '{"src":"'$id'","dest":"c0","body":{"type":"init_ok","in_reply_to":1ABILITIES}}'
            REST
            """;

    private static final String STEP =
            "echo '{\"src\":\"'$id'\",\"dest\":\"lab\",\"body\":{\"type\":\"step\",\"wake\":1}}';"
                    + " read line";

    @TempDir private Path folder;

    @Test
    @Tag("slow")
    void eachCommandLineRunsWhatTheTableSays() throws Exception {
        program("real", "", "cat >/dev/null");
        program("real-disk", ",\"lab\":{\"disk\":true}", "cat >/dev/null");
        program("virtual", ",\"lab\":{\"steps\":true}", STEP);
        program("virtual-disk", ",\"lab\":{\"steps\":true,\"disk\":true}", STEP);
        Files.writeString(folder.resolve("plan.json"), "{\"schema\":3,\"faults\":[]}");

        assertOutcomes(TABLE);
    }

    /** These lines depend on the services of a file, which only Compose can read. */
    @Test
    @Tag("slow")
    void servicesOfAComposeFileAreTheNodes() throws Exception {
        InstalledPrograms.assumeCompose();
        program("real", "", "cat >/dev/null");
        Files.writeString(
                folder.resolve("compose.yml"), "services: {a: {image: db}, b: {image: db}}");

        assertOutcomes(TABLE.resolveSibling("test-commands-compose.txt"));
    }

    private void assertOutcomes(Path table) throws Exception {
        StringBuilder seen = new StringBuilder();
        for (String line : Files.readAllLines(table)) {
            if (line.startsWith("$ ")) {
                String outcome = outcome(line.substring(2).replace("DIR", folder.toString()));
                seen.append(line).append('\n').append(neutral(outcome)).append("\n\n");
            }
        }
        GoldenFile.assertSame(table, seen.toString());
    }

    private void program(String name, String abilities, String rest) throws IOException {
        Path file = folder.resolve(name);
        Files.writeString(file, PROGRAM.replace("ABILITIES", abilities).replace("REST", rest));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private String neutral(String text) {
        return text.replace(folder.toString(), "DIR")
                .replace(folder.getFileName().toString(), "FOLDER")
                .replaceAll("@[0-9a-f]{8}", "@VERSION");
    }

    private static String outcome(String arguments) throws IOException, InterruptedException {
        TestCommand command = new TestCommand();
        CommandLine line = new CommandLine(command).setErr(new PrintWriter(Writer.nullWriter()));
        try {
            line.parseArgs(ShellWords.split(arguments).toArray(String[]::new));
            OneTest test = command.plan(command.request(), SEED);
            ObjectNode json =
                    JsonMapper.shared()
                            .valueToTree(RunParameters.ofTest(test.origin(), test.settings));
            String repeat = json.path("repeat").asString();
            json.remove(List.of("run", "versions", "source", "repeat"));
            return json + "\n" + repeat;
        } catch (ParameterException e) {
            return "wrong option: " + e.getMessage();
        } catch (UsageException e) {
            return "wrong use: " + e.getMessage();
        }
    }
}
