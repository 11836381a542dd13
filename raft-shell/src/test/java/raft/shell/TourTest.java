package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import raft.shell.live.Session;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;

/**
 * Compares the output of each tour of the shell with a golden file. Simulated time makes the output
 * the same on every machine. After you change the node or the simulation, update the files with
 * {@code -Draft.golden.rewrite=true} and review the diff.
 */
final class TourTest {
    private static final Path GOLDEN = Path.of("src/test/resources/raft/shell/tours");

    @TempDir Path folder;

    static List<String> tours() {
        return TourCommand.names();
    }

    @ParameterizedTest
    @MethodSource("tours")
    @Tag("slow")
    void aTourShowsWhatItSays(String name) throws IOException {
        String seen = transcript(name);
        assertThat(seen.lines()).allMatch(line -> line.length() <= 80);
        Path golden = GOLDEN.resolve(name + ".txt");
        GoldenFile.assertSame(golden, seen);
    }

    private String transcript(String name) {
        StringWriter seen = new StringWriter();
        PrintWriter writer = new PrintWriter(seen, true);
        try (Session session = new Session(folder, line -> {})) {
            int status =
                    Verbs.engine(session, writer, writer)
                            .script(List.of("tour " + name), false, false);
            assertThat(status).as(seen.toString()).isIn(0, 1);
        }
        return seen.toString().replace(folder.toString(), "HISTORIES");
    }
}
