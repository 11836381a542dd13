package raft.harness.support.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

final class UserTextTest {
    @TempDir private Path folder;

    private Path pipe() throws Exception {
        Path pipe = folder.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
        return pipe;
    }

    @Test
    void hugeFileIsRefused() throws IOException {
        Path file = folder.resolve("huge");
        try (var sparse = new RandomAccessFile(file.toFile(), "rw")) {
            sparse.setLength(1L << 30);
        }

        assertThatThrownBy(() -> UserText.read(file)).hasMessageContaining("limit of 64 MB");
    }

    @Test
    void onlyTheEmptyDeviceIsRead() throws IOException {
        assertThat(UserText.read(Path.of("/dev/null"))).isEmpty();
        assertThatThrownBy(() -> UserText.read(Path.of("/dev/zero")))
                .hasMessageContaining("is a device");
    }

    @Test
    @Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void pipeWithoutAWriterIsRefused() throws Exception {
        Path pipe = pipe();

        assertThatThrownBy(() -> UserText.read(pipe)).hasMessageContaining("no program writes");
    }

    @Test
    @Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void pipeThatNeverEndsIsReadOnlyUpToTheLimit() throws Exception {
        Path pipe = pipe();
        try (var writer = new RandomAccessFile(pipe.toFile(), "rw")) {
            writer.writeBytes("x".repeat(1001));

            assertThatThrownBy(() -> UserText.read(pipe, 1000))
                    .hasMessageContaining("limit of 1 KB");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void commentAndContinuationEndWithEveryKindOfLineEnd(String end) throws IOException {
        String options = "# small\n--nodes \\\n 3 # odd\n--seed 1\n".replace("\n", end);
        for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE")) {
            for (String mark :
                    charset.equals("UTF-8") ? List.of("", "\ufeff") : List.of("\ufeff")) {
                Path file =
                        Files.writeString(
                                folder.resolve("options"),
                                mark + options,
                                Charset.forName(charset));

                assertThat(ShellWords.split(UserText.read(file)))
                        .containsExactly("--nodes", "3", "--seed", "1");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ISO-8859-1", "UTF-16LE"})
    void anotherEncodingIsRefused(String charset) throws IOException {
        Path file =
                Files.writeString(folder.resolve("text"), "a\nb\né c", Charset.forName(charset));

        assertThatThrownBy(() -> UserText.read(file))
                .hasMessageContainingAll("save it as", "UTF-8");
    }
}
