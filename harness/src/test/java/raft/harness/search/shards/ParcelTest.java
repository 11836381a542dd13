package raft.harness.search.shards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;

/**
 * A job on another machine appends its results to its log. They are read back completely or not at
 * all.
 */
final class ParcelTest {
    @TempDir private Path folder;

    private Path log(int cut) throws IOException {
        byte[] content = new byte[100_000];
        new Random(1).nextBytes(content);
        Path night = Files.createDirectories(folder.resolve("night/runs")).getParent();
        Files.write(night.resolve("runs/history"), content);
        Files.writeString(night.resolve("night.json"), "{}");
        StringWriter text = new StringWriter();
        text.write("valid 3 s\n");
        Parcel.write(night, 1, text);
        assertThat(text.toString().lines()).allMatch(line -> line.length() <= 8_000);
        return Files.writeString(
                folder.resolve("log"),
                text.toString().substring(0, text.toString().length() - cut));
    }

    @Test
    void folderComesOutAsItWentIn() throws IOException {
        Path log = log(0);
        assertThat(Parcel.exitStatus(log)).hasValue(1);
        try (ShardFolders folders = new ShardFolders(List.of(log))) {
            Path found = folders.with("night.json").getFirst();
            assertThat(found).hasFileName("night");
            assertThat(found.resolve("runs/history"))
                    .hasSameBinaryContentAs(folder.resolve("night/runs/history"));
        }
    }

    @Test
    void truncatedLogHasNoResults() throws IOException {
        Path log = log(20);
        assertThat(Parcel.exitStatus(log)).isEmpty();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Parcel.read(log, folder.resolve("out")))
                .withMessageContaining("does not end with results");
    }
}
