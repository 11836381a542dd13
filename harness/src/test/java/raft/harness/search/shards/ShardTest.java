package raft.harness.search.shards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ShardTest {
    @Test
    void schedulersMayCountFromZero() {
        assertThat(Shard.parse("2/3")).isEqualTo(new Shard(2, 3));
        assertThat(Shard.parse("0/3")).isEqualTo(new Shard(3, 3)).hasToString("3/3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "3", "4/3", "1/0", "-1/3", "a/b", "1/3/5"})
    void invalidShardsAreRefused(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Shard.parse(text))
                .withMessageStartingWith("'" + text + "'");
    }
}
