package raft.shell;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import raft.shell.live.Session;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Runs the commands of {@code ./raft dev bench} as a user types them. */
@Tag("slow")
final class BenchCommandsTest {
    @TempDir private Path folder;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int execute(String line) {
        try (Session session = new Session(folder, _ -> {})) {
            return Main.execute(
                    session,
                    List.of(line.split(" ", -1)),
                    new PrintWriter(out, true),
                    new PrintWriter(err, true));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"checker", "history", "node", "shell", "start"})
    void helpHasAnExample(String name) {
        assertThat(execute("help dev bench " + name)).isZero();
        assertThat(out.toString()).containsPattern("(?s)Examples?:.*dev bench " + name);
        assertThat(out.toString().lines()).allMatch(line -> line.length() <= 100);
    }

    @Test
    void releasedLinesAreAccepted() throws IOException {
        List<String> lines =
                Files.readAllLines(Path.of("../src/test/releases/72a9d109/lines.txt")).stream()
                        .filter(line -> line.startsWith("./raft dev bench "))
                        // The changelog lists these as removed.
                        .filter(line ->
                                !line.matches(".* bench (capture|harness|launcher|program|sim) .*"))
                        .toList();
        assertThat(lines).isNotEmpty();
        try (Session session = new Session(folder, _ -> {})) {
            for (String line : lines) {
                String[] words = line.substring("./raft ".length()).split(" ", -1);
                assertThat(Main.commandLine(session, words).parseArgs(words).asCommandLineList())
                        .as(line)
                        .hasSize(4);
            }
        }
    }

    @Test
    void benchmarksUseNeitherDockerNorTheInternalsOfTheNode() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "raft.core..",
                        "raft.kv..",
                        "raft.storage..",
                        "raft.peer..",
                        "raft.node..",
                        "com.github.dockerjava..")
                .check(new ClassFileImporter().importPackages("raft.shell.bench"));
    }

    @Test
    void checkerBenchDoesNotReportAnUnexpectedVerdictAsATimeout() {
        assertThat(
                        execute(
                                "dev bench checker --quick --part unique --concurrency 1"
                                        + " --operations 1"))
                .isEqualTo(254);
        assertThat(err.toString()).contains("too few operations");
    }

    private int compareWith(Path program) {
        return execute(
                "dev bench checker --quick --part porcupine --count 1 --porcupine " + program);
    }

    private Path program(String script) throws IOException {
        Path file = Files.writeString(folder.resolve("fake"), "#!/bin/sh\n" + script + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
        return file;
    }

    @Test
    @Tag("packaged")
    void programForPorcupineGetsTheHistoriesAndItsVerdictsAreCompared() throws IOException {
        Path program =
                program(
                        """
                        [ "$2" = 1000ms ] && cd "$1" || exit 1
                        for file in *.jsonl; do
                          head -1 "$file" | grep -q '"model"' && echo "$file Ok 12.5"
                        done
                        """);

        assertThat(compareWith(program)).as("%s", err).isZero();
        assertThat(out.toString())
                .containsPattern("the same, but smaller +\\d+ ms +\\d+ ms +1 differ")
                .containsPattern("(?m)^lock +1 +1 ");
    }

    @ParameterizedTest
    @CsvSource({
        "exit 3, exited with status 3",
        "echo 000000.jsonl Fine 1, unexpected line '000000.jsonl Fine 1'",
        "echo other.jsonl Ok 1, unexpected line 'other.jsonl Ok 1'",
        "true, no line for 000000.jsonl"
    })
    void mistakeOfTheProgramIsNamed(String script, String expected) throws IOException {
        assertThat(compareWith(program(script))).isEqualTo(254);
        assertThat(err.toString()).hasLineCount(1).contains(expected);
    }

    @ParameterizedTest
    @CsvSource({"., is a folder", "missing, is not an executable file"})
    void porcupineMustBeAProgram(String name, String expected) {
        assertThat(compareWith(folder.resolve(name))).isEqualTo(254);
        assertThat(err.toString()).hasLineCount(1).contains(expected, "docs/porcupine-program.md");
    }
}
