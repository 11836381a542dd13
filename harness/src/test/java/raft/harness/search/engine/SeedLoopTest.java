package raft.harness.search.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.search.SearchOptions;
import raft.harness.search.shards.Shard;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;

final class SeedLoopTest {
    private static final int ENDLESS = Integer.MAX_VALUE;

    @Test
    void progressIsOneShortLineWithTheTimeLeft() {
        double noBudget = 1e9;
        assertThat(SeedLoop.progress(157, 1000, 4, 112, noBudget))
                .isEqualTo("157 of 1000 runs, 4 failed, 10 min left");
        assertThat(SeedLoop.progress(990, 1000, 0, 990, noBudget))
                .isEqualTo("990 of 1000 runs, 0 failed, 10 s left");
        assertThat(SeedLoop.progress(157, ENDLESS, 4, 60, 600))
                .isEqualTo("157 runs, 4 failed, 9 min left");
        assertThat(SeedLoop.progress(0, 1000, 0, 5, noBudget))
                .isEqualTo("0 of 1000 runs, 0 failed");
    }

    @Test
    void aShardOfASearchWithoutLimitHasNoLimit() {
        var options = new SearchOptions.Builder(Path.of(""));
        options.shard = new Shard(1, 2);
        assertThat(options.build(List.of(), Set.of()).share(1001)).isEqualTo(501);
        assertThat(options.build(List.of(), Set.of()).share(ENDLESS)).isEqualTo(ENDLESS);
    }
}
