package raft.harness.search.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ParallelismTunerTest {
    @Test
    void anotherClusterStaysOnlyIfItRaisesTheThroughput() {
        ParallelismTuner clusters = new ParallelismTuner(4);
        clusters.saw(10, 8, 0.95, 1);
        assertThat(clusters.width()).isOne();
        clusters.saw(10, 8, 0.4, 1);
        clusters.saw(10, 15, 0.7, 1);
        assertThat(clusters.width()).isEqualTo(3);
        clusters.saw(10, 14, 0.7, 1);
        clusters.saw(10, 15, 0.7, 1);
        assertThat(clusters.width()).isEqualTo(2);
    }
}
