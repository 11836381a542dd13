package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A table of names lets the lab judge a program that reports nothing about itself. */
@Tag("nightly")
@Timeout(1800)
final class NamesTest {
    private static final Path QUORUM =
            CommandRun.HOME.resolveSibling("shared/findings/virtual/quorum.js");
    private static final String NAMES =
            """
            term = epoch
            preVote = poll, poll_r
            lastLogIndex = top
            lastLogTerm = topEpoch
            voteGranted = yes
            prevLogIndex = after
            prevLogTerm = afterEpoch
            entries = items
            entryTerm = e
            leaderCommit = firm
            matchIndex = has
            installSnapshot = image
            """;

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
        assumeTrue(Files.exists(QUORUM), "no shared data at " + QUORUM);
        Files.writeString(folder.resolve("raft.names"), NAMES);
        String bin =
                "node "
                        + Files.copy(QUORUM, folder.resolve("quorum.js"))
                        + " report=none bug="
                        + bug;

        Commands.Ended search =
                new Commands(folder.resolve("runs"))
                        .run("sim", "run", "--bin", bin, "--count", String.valueOf(count));

        assertThat(search.status()).as("%s", search).isEqualTo(status);
        assertThat(search.out()).contains(words);
    }
}
