package raft.harness.support.files;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.nio.file.Path;

final class UploadablePathTest {
    private static String of(String path) {
        return UploadablePath.of(Path.of(path)).toString();
    }

    @Test
    void onlyRefusedCharactersChange() {
        assertThat(of("work/127.0.0.1:8000/100% a.db"))
                .isEqualTo("work/127.0.0.1%3A8000/100% a.db");
        assertThat(of("\"<>|*?\r\n")).isEqualTo("%22%3C%3E%7C%2A%3F%0D%0A");
    }

    @Test
    void twoFilesNeverGetTheSameName() {
        assertThat(of("a%3A")).isNotEqualTo(of("a:"));
        assertThat(of("a%253A")).isNotEqualTo(of("a%3A"));
    }
}
