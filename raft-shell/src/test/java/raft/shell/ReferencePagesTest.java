package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Path;

/** Generates the pages in docs/reference from the code, and fails if one is stale. */
final class ReferencePagesTest {
    private static final String REWRITE =
            "./raft dev test ReferencePagesTest -Draft.golden.rewrite=true";

    @Test
    void commandsAreUpToDate() throws IOException {
        assertUpToDate("commands.md", CommandsPage.text());
    }

    @Test
    void faultsAreUpToDate() throws IOException {
        assertUpToDate("faults.md", FaultsPage.text());
    }

    @Test
    void variablesAreUpToDate() throws IOException {
        assertUpToDate("environment.md", EnvironmentPage.text());
    }

    @Test
    void markdownShowsHelpAsItIs() {
        assertThat(Markdown.escaped("'*.wal', <(a), 404|409"))
                .isEqualTo("'\\*.wal', \\<(a), 404|409");
        assertThat(Markdown.row("`a|b`", "c")).isEqualTo("| `a\\|b` | c |\n");
    }

    private static void assertUpToDate(String name, String text) throws IOException {
        String note =
                "*This page is generated from the code by `" + REWRITE + "`; do not edit it.*";
        GoldenFile.assertSame(
                Path.of("../docs/reference", name),
                text.replaceFirst("\n", "\n\n" + note + "\n"),
                REWRITE);
    }
}
