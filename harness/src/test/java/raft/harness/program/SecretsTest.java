package raft.harness.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

final class SecretsTest {
    @TempDir private Path run;
    @TempDir private Path elsewhere;

    @Test
    void secretIsHiddenAnywhereInALargeFileButNotBehindALink() throws IOException {
        String start = "x".repeat((1 << 20) - 3);
        Path node = Files.createDirectories(run.resolve("nodes/n1"));
        Path log =
                Files.writeString(node.resolve("node.log"), start + "s3cr3t-t0ken Bearer 87654321");
        Path own = Files.writeString(elsewhere.resolve("token"), "s3cr3t-t0ken");
        Files.createSymbolicLink(node.resolve("link"), own);

        Secrets.hide(List.of("Bearer s3cr3t-t0ken", "87654321", ""), run);

        assertThat(log).hasContent(start + "************ Bearer 11111111");
        assertThat(own).hasContent("s3cr3t-t0ken");
    }

    @Test
    void headersAreOnePerLineAndAMistakeDoesNotShowThem() throws IOException {
        assertThat(SecretHeaders.parse("A: b:c\r\n\n X-Token:d "))
                .isEqualTo(Map.of("A", "b:c", "X-Token", "d"));
        assertThatThrownBy(() -> SecretHeaders.parse("A: b\nBearer s3cr3t"))
                .hasMessageContaining("line 2 of $RAFT_HTTP_HEADERS")
                .hasMessageNotContaining("s3cr3t");
    }
}
