package raft.harness.plan;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class PaceTest {
    @Test
    void usualStoreNeedsNoOtherSettings() {
        assertThat(new Pace(1_500, 20, 200).isSlow()).isFalse();
    }

    @Test
    void raftThatReplicatesOnceASecondGetsTimeForIt() {
        Pace pace = new Pace(20_000, 1_010, 0.98);
        assertThat(pace.timeoutMillis()).isEqualTo(4_500);
        assertThat(pace.rate()).isEqualTo(0.9);
        assertThat(pace.faultMillis(4_500)).isEqualTo(54_000);
    }
}
