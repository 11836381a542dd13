package raft.harness.virtual.bin;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class NodeClockTest {
    @Test
    void timeDriftsJumpsAndNeverGoesBack() {
        NodeClock clock = new NodeClock();
        clock.drift(1, 150, 1_000);
        assertThat(clock.read(3_000)).isEqualTo(4_000);
        assertThat(clock.read(clock.when(4_001))).isBetween(4_001L, 4_002L);
        clock.heal(1, 3_000);
        clock.jump(-500);
        assertThat(clock.read(3_100)).isEqualTo(4_600);
    }
}
