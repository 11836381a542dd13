package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.shell.live.Session;
import raft.shell.repl.Engine;
import raft.shell.repl.Script;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The verb 'source', and the places of errors in scripts. */
final class SourceTest {
    @TempDir private Path folder;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private Session session;
    private Engine engine;

    @BeforeEach
    void up() {
        session = new Session(folder.resolve("runs"), _ -> {});
        engine = Verbs.engine(session, new PrintWriter(out), new PrintWriter(err));
        assertThat(engine.line("up sim --seed 7")).isZero();
    }

    @AfterEach
    void close() {
        session.close();
    }

    private Path file(String name, String... lines) throws IOException {
        Files.createDirectories(folder.resolve(name).getParent());
        return Files.write(folder.resolve(name), List.of(lines));
    }

    private List<String> noted() throws IOException {
        List<String> lines = Files.readAllLines(session.cluster().folder().resolve("session.raft"));
        return lines.subList(2, lines.size());
    }

    @Test
    void aFileFindsOthersFromItsOwnFolderAndTheSessionNotesTheirLines() throws IOException {
        file("lib/count.raft", "incr n");
        file("lib/twice.raft", "source count.raft; source count.raft");
        Path main = file("main.raft", "source lib/twice.raft", "get n");

        assertThat(engine.line("source " + main)).as("%s", err).isZero();

        assertThat(noted()).containsExactly("incr n", "incr n", "get n");
    }

    @Test
    void anErrorNamesItsLineAndEachLineThatLedThere() throws IOException {
        file("inner.raft", "# a comment", "put x 'two", "lines'", "", "get x; kill n9", "put y 1");
        Path main = file("main.raft", "put x 1", "source inner.raft", "put y 2");

        assertThat(engine.script(Script.read(main), false, false)).isEqualTo(254);

        assertThat(err.toString())
                .containsSubsequence(
                        "there is no node 'n9'",
                        "inner.raft, line 5: 'kill n9' failed",
                        "main.raft, line 2: 'source inner.raft' failed");
        assertThat(out.toString()).doesNotContain("y = ");
    }

    @Test
    void standardInputNamesTheLineOfAnOpenQuote() {
        Script script = Script.ofStandardInput(List.of("put x 1", "put x 'a", "get x"));

        assertThat(engine.script(script, false, false)).isEqualTo(254);

        assertThat(err)
                .hasToString("raft: standard input, line 2: the closing quote ' is missing\n");
    }

    @Test
    void aFileThatSourcesItselfIsRefusedUnderAnyName() throws IOException {
        Path first = file("a.raft", "incr n", "source b.raft");
        file("b.raft", "source link.raft");
        Files.createSymbolicLink(folder.resolve("link.raft"), first);

        assertThat(engine.line("source " + first)).isEqualTo(254);

        assertThat(err.toString()).contains("a.raft sources itself through ", "b.raft, line 1");
        assertThat(noted()).containsExactly("incr n");
    }

    @Test
    void tryAndKeepGoingApplyToASourcedFile() throws IOException {
        Path bad = file("bad.raft", "kill n9", "put x 1");

        assertThat(engine.line("try source " + bad)).isZero();
        assertThat(noted()).containsExactly("try kill n9");

        assertThat(engine.script(List.of("source " + bad), true, false)).isEqualTo(254);
        assertThat(out.toString()).contains("x = 1");
    }

    @Test
    void exitInAFileLeavesTheShell() throws IOException {
        assertThat(engine.line("source " + file("end.raft", "exit") + "; kill n9")).isZero();
        assertThat(engine.isLeaving()).isTrue();
    }

    @Test
    void aMissingFileAndAFolderGetOneSentence() {
        assertThat(engine.line("source " + folder.resolve("none"))).isEqualTo(254);
        assertThat(engine.line("source " + folder)).isEqualTo(254);
        assertThat(err.toString()).hasLineCount(2).contains("does not exist", "is a folder");
    }
}
