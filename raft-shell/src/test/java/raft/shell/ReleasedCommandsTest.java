package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import raft.shell.command.Dialect;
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

/** The command lines and scripts of every release still work. */
final class ReleasedCommandsTest {
    private static final String PROMPT = "raft> ";

    @TempDir Path folder;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @ParameterizedTest
    @MethodSource("raft.shell.Releases#all")
    @Tag("slow")
    void everyDocumentedLineIsAccepted(Path release) throws IOException {
        try (Session session = new Session(folder, _ -> {})) {
            for (String line : Files.readAllLines(release.resolve("lines.txt"))) {
                List<String> words = LineWords.commands(line).getFirst();
                List<String> given = words.subList(1, words.size());
                Dialect.Translation call =
                        line.startsWith(PROMPT)
                                ? verb(given, session)
                                : Main.translated(session, given);
                assertThatCode(() -> call.parser().parseArgs(call.words().toArray(String[]::new)))
                        .as(line)
                        .doesNotThrowAnyException();
                assertThat(call.notice()).as(line).doesNotContain("\n");
            }
        }
    }

    private static Dialect.Translation verb(List<String> words, Session session) {
        Dialect.Translation earlier =
                Dialect.load().verb(words, session, first -> Verbs.commandLine(session, first));
        return earlier != null
                ? earlier
                : new Dialect.Translation(Verbs.commandLine(session, words.getFirst()), words, "");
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
        List<Path> scripts = new ArrayList<>();
        for (Path release : Releases.all()) {
            scripts.addAll(Releases.in(release.resolve("scripts")));
        }
        return scripts;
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

    @Test
    void oldNamesAreToldOnceOnStandardError() {
        script(List.of("cluster up sim --seed 7", "isolate n1", "isolate n2", "get x --from n3"));

        assertThat(err.toString().lines())
                .containsExactly(
                        "raft: 'cluster up' is now 'up'",
                        "raft: 'isolate' is now 'partition'",
                        "raft: '--from' is now '--node'");
    }

    @Test
    void helpAndCompletionHaveNoOldNames() {
        script(List.of("help", "help sim run", "help test"));
        Commands.execute(out, err, "--help");
        Commands.execute(out, err, "completion");

        assertThat(out.toString())
                .doesNotContain("--plant", "--histories", "minimise", "mutants", "flight");
        assertThat(err.toString()).isEmpty();
    }

    private int script(List<String> lines) {
        try (Session session = new Session(folder.resolve("runs"), _ -> {})) {
            return Verbs.engine(session, new PrintWriter(out), new PrintWriter(err))
                    .script(lines, false, false);
        }
    }
}
