package raft.harness.clients.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.Map;

final class SecretHeadersTest {
    @Test
    void headersAreOnePerLineAndAMistakeDoesNotShowThem() throws IOException {
        assertThat(SecretHeaders.parse("A: b:c\r\n\n X-Token:d "))
                .isEqualTo(Map.of("A", "b:c", "X-Token", "d"));
        assertThatThrownBy(() -> SecretHeaders.parse("A: b\nBearer s3cr3t"))
                .hasMessageContaining("line 2 of $RAFT_HTTP_HEADERS")
                .hasMessageNotContaining("s3cr3t");
    }
}
