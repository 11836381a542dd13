package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Input beyond a limit is bad usage, and the answer is short. */
final class InputLimitsTest {
    @TempDir private Path folder;

    private void assertRefused(String sentence, String... words) {
        Commands.Ended ended = new Commands(folder).run(words);

        assertThat(ended.status()).as(ended.err()).isEqualTo(254);
        assertThat(ended.err()).contains(sentence).hasSizeLessThan(1000);
    }

    @Test
    @NeedsPrograms("python3")
    void listsThatAreTooLongOnlyForTheWholeCluster() {
        String lists = "{all:".repeat(4) + "x".repeat(200) + "}".repeat(4);

        assertRefused("more than 100,000", "test", "--run", lists, "--port", "7000", "--redis");
    }

    @Test
    @NeedsPrograms("python3")
    void listsThatAreTooDeep() {
        String lists = "{all:".repeat(20) + "x" + "}".repeat(20);

        assertThat(new Commands(folder).run("test", "--run", lists, "--port", "7000", "--redis"))
                .isEqualTo(
                        new Commands.Ended(
                                254,
                                "",
                                "raft: --run has more than 4 lists such as {all:…} inside each"
                                        + " other; use fewer\n"));
    }

    @Test
    void longValueIsNotRepeated() {
        String value = "x".repeat(300_000);

        assertRefused("is not a request", "test", "--http-read", value);
        assertRefused("--nodes", "test", "--nodes", value);
        assertRefused("--xxx", "test", "--" + value);
    }

    @Test
    void argumentFileOnTheCommandLineAndInTheShell() {
        assertRefused("raft: /dev/zero is a device", "test", "@/dev/zero");
        assertRefused("raft: /dev/zero is a device", "shell", "-c", "up @/dev/zero");
    }

    @Test
    void argumentFileThatIsTooLargeOrHasAMark() throws IOException {
        Path large = Files.writeString(folder.resolve("large"), "x ".repeat(500_001));
        Path marked = Files.writeString(folder.resolve("marked"), "\ufeff--nodes 3");

        assertRefused("larger than the limit of 1 MB", "test", "@" + large);
        assertRefused("begins with a byte order mark", "test", "@" + marked);
    }
}
