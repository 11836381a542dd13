package raft.harness.search;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.shards.Shard;

final class CampaignTest {
    private static final long ENDLESS = Integer.MAX_VALUE;

    @Test
    void progressIsOneShortLineWithTheTimeLeft() {
        double noBudget = 1e9;
        assertThat(Campaign.progress(157, 1000, 4, 112, noBudget))
                .isEqualTo("157 of 1000 runs, 4 failed, 10 min left");
        assertThat(Campaign.progress(990, 1000, 0, 990, noBudget))
                .isEqualTo("990 of 1000 runs, 0 failed, 10 s left");
        assertThat(Campaign.progress(157, ENDLESS, 4, 60, 600))
                .isEqualTo("157 runs, 4 failed, 9 min left");
        assertThat(Campaign.progress(0, 1000, 0, 5, noBudget))
                .isEqualTo("0 of 1000 runs, 0 failed");
    }

    @Test
    void aShardOfASearchWithoutLimitHasNoLimit() {
        assertThat(Campaign.runsOf(new Shard(1, 2), 1001)).isEqualTo(501);
        assertThat(Campaign.runsOf(new Shard(1, 2), ENDLESS)).isEqualTo(ENDLESS);
    }
}
