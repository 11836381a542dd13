package raft.harness.real.docker.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.checker.history.TemporaryFiles;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

final class CleanerTest {
    @Test
    void downloadedJavaAndMavenStayInTheCache(@TempDir Path cache) throws IOException {
        for (String folder : List.of("jdk/bin", "maven/bin", "runtime-1/jre", "context.1/lib")) {
            Files.createDirectories(cache.resolve(folder));
        }

        Cleaner.removeCache(cache);

        assertThat(cache.toFile().list()).containsExactlyInAnyOrder("jdk", "maven", "lock");
    }

    @Test
    void temporaryFilesOfARunningLabStayInTheCache(@TempDir Path cache) throws IOException {
        Path context = TemporaryFiles.folder(cache, "context.");

        Cleaner.removeCache(cache);

        assertThat(context).exists();
    }
}
