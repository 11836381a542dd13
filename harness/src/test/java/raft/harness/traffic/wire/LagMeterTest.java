package raft.harness.traffic.wire;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class LagMeterTest {
    private static final long MILLISECOND = 1_000_000;
    private final LagMeter meter = new LagMeter(0);
    private long now;

    private boolean isBehindAfter(int probes, long lagMillis) {
        for (int i = 0; i < probes; i++) {
            now += 250 * MILLISECOND;
            assertThat(meter.beginsProbe(now)).isTrue();
            now += lagMillis * MILLISECOND;
            meter.probeReturned(now);
        }
        return meter.isBehind(now);
    }

    @Test
    void onlyALastingAndRecentLagCounts() {
        assertThat(isBehindAfter(100, 2)).isFalse();
        assertThat(isBehindAfter(1, 1_000)).isFalse();
        assertThat(isBehindAfter(20, 1_000)).isTrue();
        assertThat(isBehindAfter(200, 2)).isFalse();
    }

    @Test
    void aProbeThatNeverReturnsCounts() {
        assertThat(meter.beginsProbe(300 * MILLISECOND)).isTrue();
        assertThat(meter.isBehind(10_000 * MILLISECOND)).isTrue();
    }
}
