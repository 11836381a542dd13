package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.shell.live.Session;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Checks that docs/shell.md matches the shell's output. {@code -Draft.golden.rewrite=true} updates
 * the document.
 */
final class ScreensTest {
    private static final Path DOCS = Path.of("../docs/shell.md");

    private static final List<String> TYPED =
            List.of(
                    "up sim --seed 11",
                    "put x 1",
                    "partition leader-minority",
                    "try put x lost --node leader --timeout 300ms",
                    "wait term>=2",
                    "wait 300ms",
                    "status",
                    "put x kept",
                    "log");

    @TempDir Path folder;

    @Test
    @Tag("slow")
    void theExampleOfTimeTravelRemovesTheViolation() throws IOException {
        List<String> typed =
                Files.readAllLines(DOCS).stream()
                        .dropWhile(line -> !line.startsWith("load "))
                        .takeWhile(line -> !line.startsWith("save "))
                        .map(line -> line.replaceFirst("  .*", ""))
                        .toList();
        assertThat(screen(typed)).containsSubsequence("BROKEN", "delayed", "no violation");
    }

    private String screen(List<String> typed) throws IOException {
        StringWriter seen = new StringWriter();
        PrintWriter writer = new PrintWriter(seen, true);
        try (Session session = new Session(folder, line -> {})) {
            int status = Verbs.engine(session, writer, writer).script(typed, false, true);
            assertThat(status).as(seen.toString()).isZero();
        }
        return seen.toString();
    }

    @Test
    @Tag("slow")
    void theDocumentShowsWhatTheShellPrints() throws IOException {
        String seen = screen(TYPED);
        String begin = "<!-- screens -->\n```\n";
        String text = Files.readString(DOCS);
        int from = text.indexOf(begin) + begin.length();
        int to = text.indexOf("```\n<!-- end -->", from);
        if (Boolean.getBoolean("raft.golden.rewrite")) {
            text = text.substring(0, from) + seen + text.substring(to);
            to = from + seen.length();
            Files.writeString(DOCS, text);
        }
        assertThat(text.substring(from, to))
                .as("-Draft.golden.rewrite=true updates %s", DOCS)
                .isEqualTo(seen);
    }
}
