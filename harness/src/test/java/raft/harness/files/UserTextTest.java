package raft.harness.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

final class UserTextTest {
    @TempDir private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void commentAndContinuationEndWithEveryKindOfLineEnd(String end) throws IOException {
        String options = "# small\n--nodes \\\n 3 # odd\n--seed 1\n".replace("\n", end);
        for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE")) {
            for (String mark : List.of("", "\ufeff")) {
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
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void damagedBytesAreReportedWithTheirLine(String end) throws IOException {
        Path file =
                Files.writeString(
                        folder.resolve("text"),
                        String.join(end, "a", "b", "é c"),
                        StandardCharsets.ISO_8859_1);

        assertThatThrownBy(() -> UserText.read(file))
                .hasMessageContaining("line 3: these bytes are not UTF-8");
    }
}
