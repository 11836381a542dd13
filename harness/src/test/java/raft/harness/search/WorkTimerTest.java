package raft.harness.search;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.Map;

final class WorkTimerTest {
    private double load;
    private long nanos;
    private Map<Long, Long> used = Map.of(1L, 0L);

    @Test
    void waitingCountsOnlyOnAnIdleMachine() {
        WorkTimer timer = new WorkTimer(() -> load, () -> nanos, () -> used);

        load = 1;
        nanos = 10_000_000_000L;
        used = Map.of(1L, 1_000_000_000L, 2L, 2_000_000_000L);
        assertThat(timer.seconds()).isEqualTo(3);

        load = 0.1;
        nanos *= 2;
        assertThat(timer.seconds()).isEqualTo(13);
    }
}
