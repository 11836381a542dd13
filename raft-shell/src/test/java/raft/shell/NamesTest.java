package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.file.Path;

/** A table of names lets the lab judge a program that reports nothing about itself. */
@Tag("nightly")
@Timeout(1800)
@NeedsPrograms("node")
final class NamesTest {
    private static final Path QUORUM = CommandRun.HOME.resolve("examples/quorum/quorum.js");

    @TempDir private Path folder;

    @ParameterizedTest
    @CsvSource({
        "C2, 45, 1, acknowledged entries are kept",
        "C6, 45, 1, one vote per term",
        "P1, 45, 1, election (§5.2)",
        "none, 300, 0, no violation"
    })
    void aMistakeIsFoundFromTheMessagesAlone(String bug, int count, int status, String words)
            throws IOException {

        String bin = "node " + QUORUM + " report=none bug=" + bug;

        Commands.Ended search =
                new Commands(folder.resolve("runs"))
                        .run("search", "--bin", bin, "--count", String.valueOf(count));

        assertThat(search.status()).as("%s", search).isEqualTo(status);
        assertThat(search.out()).contains(words);
    }
}
