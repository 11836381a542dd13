package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import picocli.CommandLine;

import raft.shell.live.Session;
import raft.shell.repl.LineWords;
import raft.testing.InstalledPrograms;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The command lines of the latest release still work, and the files of every release open. */
final class ReleasedCommandsTest {
    private static final String PROMPT = "raft> ";

    @TempDir Path folder;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    @Tag("slow")
    void everyDocumentedLineIsAcceptedAfterItsUpgradeStep() throws IOException {
        try (Session session = new Session(folder, _ -> {})) {
            for (String released : Files.readAllLines(Releases.LATEST.resolve("lines.txt"))) {
                String line = upgraded(released);
                List<String> all = LineWords.commands(line).getFirst();
                String[] words = all.stream().skip(1).toArray(String[]::new);
                CommandLine parser =
                        line.startsWith(PROMPT)
                                ? Verbs.commandLine(session, words[0])
                                : Main.commandLine(session, words);

                assertThatCode(() -> parser.parseArgs(words)).as(line).doesNotThrowAnyException();
            }
        }
    }

    /** Takes the steps of the changelog. */
    private static String upgraded(String line) {
        return line.replace("raft sim run", "raft search")
                .replace("raft sim replay", "raft replay")
                .replace("raft sim shrink", "raft shrink")
                .replace("raft search --plan", "raft replay");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sim run",
                "sim replay 42",
                "sim shrink 42",
                "search --plan plan.json",
                "test --replay scenario.json",
                "test --search 1s",
                "sim seeds",
                "sim mutants",
                "test --plant L1",
                "history explain",
                "shell -c isolate"
            })
    void aRemovedSpellingIsRefused(String line) {
        assertThat(Commands.execute(out, err, line.split(" "))).isEqualTo(254);
        assertThat(err.toString()).containsPattern("no (command|option)|unknown command");
    }

    /** A line of results.txt: a command, its exit status, and a pattern that its output has. */
    record Case(Path release, String line, int status, String pattern) {
        @Override
        public String toString() {
            return release.getFileName() + ": " + line;
        }
    }

    static List<Case> cases() throws IOException {
        List<Case> cases = new ArrayList<>();
        for (Path release : Releases.all()) {
            for (String line : Files.readAllLines(release.resolve("results.txt"))) {
                String[] parts = line.split("\t", -1);
                cases.add(new Case(release, parts[0], Integer.parseInt(parts[1]), parts[2]));
            }
        }
        return cases;
    }

    @ParameterizedTest
    @MethodSource("cases")
    @Tag("slow")
    void commandGivesItsResult(Case given) throws IOException {
        if (given.line.contains(".py")) {
            // The launcher, which gcc builds, watched the disk in the saved runs.
            InstalledPrograms.assume("python3", "gcc");
        }
        String line =
                given.line.replace("{files}", Releases.copy(given.release, folder).toString());
        List<String> words = LineWords.commands(line).getFirst();

        int status =
                line.startsWith(PROMPT)
                        ? script(List.of(line.substring(PROMPT.length())))
                        : Commands.execute(
                                out, err, words.subList(1, words.size()).toArray(String[]::new));

        assertThat(status).as("%s%s", out, err).isEqualTo(given.status);
        assertThat(out.toString()).containsPattern("(?s)" + given.pattern);
    }

    static List<Path> scripts() throws IOException {
        return Releases.in(Releases.LATEST.resolve("scripts"));
    }

    /** Status 1 is the violation that a script shows. */
    @ParameterizedTest
    @MethodSource("scripts")
    @Tag("slow")
    void everyLineOfAScriptRuns(Path script) throws IOException {
        try (Session session = new Session(folder, _ -> {})) {
            var engine = Verbs.engine(session, new PrintWriter(out), new PrintWriter(err));
            for (String line : Files.readAllLines(script)) {
                assertThat(engine.line(line)).as("%s%n%s%s", line, out, err).isIn(0, 1);
            }
        }
    }

    private int script(List<String> lines) {
        try (Session session = new Session(folder.resolve("runs"), _ -> {})) {
            return Verbs.engine(session, new PrintWriter(out), new PrintWriter(err))
                    .script(lines, false, false);
        }
    }
}
