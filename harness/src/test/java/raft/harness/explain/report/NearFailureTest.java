package raft.harness.explain.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class NearFailureTest {
    private static NearFailure<Long> afterTwenty(long failureMicros) {
        var near = new NearFailure<Long>(failureMicros, 8);
        for (long micros = 1; micros <= 20; micros++) {
            near.add(micros, micros);
        }
        return near;
    }

    @Test
    void theItemsAroundTheFailureAreKept() {
        assertThat(afterTwenty(10).items()).containsExactly(5L, 6L, 7L, 8L, 9L, 10L, 11L, 12L);
        assertThat(afterTwenty(10).startsLate()).isTrue();
        assertThat(afterTwenty(10).endsEarly()).isTrue();
    }

    @Test
    void anEarlyFailureLeavesRoomForLaterItems() {
        assertThat(afterTwenty(2).items()).containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L);
        assertThat(afterTwenty(2).startsLate()).isFalse();
    }

    @Test
    void theLastItemsAreKeptIfNothingFailed() {
        assertThat(afterTwenty(Long.MAX_VALUE).items()).startsWith(13L).endsWith(20L).hasSize(8);
        assertThat(afterTwenty(Long.MAX_VALUE).endsEarly()).isFalse();
    }
}
