package raft.harness.plan;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ClusterSpeedTest {
    @Test
    void usualStoreNeedsNoOtherSettings() {
        assertThat(new ClusterSpeed(1_500, 20, 200).isSlow()).isFalse();
    }

    @Test
    void raftThatReplicatesOnceASecondGetsTimeForIt() {
        ClusterSpeed clusterSpeed = new ClusterSpeed(20_000, 1_010, 0.98);
        assertThat(clusterSpeed.timeoutMillis()).isEqualTo(4_500);
        assertThat(clusterSpeed.rate()).isEqualTo(0.9);
        assertThat(clusterSpeed.faultMillis(4_500)).isEqualTo(54_000);
    }
}
