package raft.harness.traffic.messages;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class LeaderGuesserTest {
    private final LeaderGuesser leaderGuesser = new LeaderGuesser(3);
    private long nanos;

    /** Lets a node send to all others, of which some answer. Returns whether it is a new leader. */
    private boolean round(int from, int... answering) {
        nanos += 50_000_000;
        boolean leads = false;
        for (int to = 0; to < 3; to++) {
            leads |= to != from && leaderGuesser.sent(from, to, true, nanos);
        }
        for (int node : answering) {
            assertThat(leaderGuesser.sent(node, from, true, nanos + 1)).isFalse();
        }
        return leads;
    }

    @Test
    void leaderIsWhoKeepsSendingToAllAndIsAnswered() {
        assertThat(round(0, 1, 2)).as("a candidate").isFalse();
        assertThat(round(0, 1, 2)).isTrue();
        assertThat(round(0)).isFalse();
        assertThat(round(0)).isFalse();
        assertThat(round(1, 2)).isFalse();
        assertThat(round(1, 2)).isTrue();
        assertThat(round(0)).as("the old leader is cut off").isFalse();
    }
}
