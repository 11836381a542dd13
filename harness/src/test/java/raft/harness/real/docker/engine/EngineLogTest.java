package raft.harness.real.docker.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.Arrays;

final class EngineLogTest {
    private final EngineLog log = new EngineLog();

    /** The engine's clock is an hour behind. */
    private boolean read(int kilobytes, long stampMillis, long lagMillis) {
        byte[] piece = new byte[kilobytes << 10];
        Arrays.fill(piece, (byte) 'x');
        Instant stamp = Instant.ofEpochMilli(stampMillis);
        return log.mayHaveSkipped(piece, stamp, stamp.plusMillis(3_600_000 + lagMillis));
    }

    private void readPromptly() {
        for (int second = 1; second <= 20; second++) {
            assertThat(read(1_024, second * 1_000L, 0)).isFalse();
        }
    }

    @Test
    void aGapBehindWhichTheReaderLagsInAFloodMayBeASkippedFile() {
        readPromptly();
        assertThat(read(2_000, 20_001, 900)).isFalse();
        assertThat(read(1, 20_500, 400)).isTrue();
    }

    @Test
    void aGapThatIsTooShortForAFileAtTheNodesSpeedIsAPause() {
        readPromptly();
        assertThat(read(2_000, 21_000, 900)).isFalse();
        assertThat(read(1, 21_500, 400)).isFalse();
    }

    @Test
    void aLateReaderOfAFewLinesHasMissedNothing() {
        readPromptly();
        assertThat(read(1, 20_001, 900)).isFalse();
        assertThat(read(1, 20_500, 400)).isFalse();
    }
}
