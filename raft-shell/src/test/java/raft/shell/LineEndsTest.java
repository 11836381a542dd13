package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Git for Windows converts line ends, unless .gitattributes forbids that. */
@NeedsPrograms("git")
final class LineEndsTest {
    @TempDir private Path clone;

    private void git(String... arguments) throws IOException, InterruptedException {
        var builder = new ProcessBuilder("git", "-c", "core.autocrlf=true");
        builder.command().addAll(List.of(arguments));
        // A hook of Git sets variables that name the real repository.
        builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        assertThat(builder.directory(clone.toFile()).start().waitFor()).isZero();
    }

    @Test
    void aCheckoutChangesNeitherScriptsNorSamples() throws Exception {
        Files.copy(Path.of("../.gitattributes"), clone.resolve(".gitattributes"));
        Path script = Files.writeString(clone.resolve("raft"), "a\nb\n");
        Path samples = Files.createDirectories(clone.resolve("harness/src/test/resources"));
        Path sample = Files.writeString(samples.resolve("history.csv"), "a\r\nb\n");
        git("init", "-q");
        git("add", ".");
        Files.delete(script);
        Files.delete(sample);

        git("checkout-index", "--all");

        assertThat(Files.readString(script)).isEqualTo("a\nb\n");
        assertThat(Files.readString(sample)).isEqualTo("a\r\nb\n");
    }
}
