package raft.harness.search.warm;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class MessageLoopDetectorTest {
    private long messageCount;
    private final MessageLoopDetector detector = new MessageLoopDetector(() -> messageCount);

    private void outage(int seconds, int messagesPerSecond) {
        for (long second = 0; second <= seconds; second++) {
            messageCount += messagesPerSecond;
            detector.look(second * 1_000_000_000);
        }
    }

    @Test
    void onlyAFloodThatLastsIsALoop() {
        outage(60, 200);
        outage(3, 2_000);
        outage(3, 2_000);
        assertThat(detector.loopNanos()).isZero();
        outage(4, 2_000);
        assertThat(detector.loopNanos()).isEqualTo(4_000_000_000L);
    }
}
