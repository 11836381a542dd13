package raft.harness.search;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.search.Service.Wait;

import java.util.List;
import java.util.Objects;
import java.util.Random;

/** Tests the comparison of waiting times between a node with a planted bug and the correct node. */
final class ServiceTest {
    private static final long SECOND = 1_000_000_000;

    private final Random random = new Random(1);
    private final Service service = new Service();

    /** Adds runs with one fault each. Waits vary by a factor of two. */
    private void add(int runCount, double seconds, double rightSeconds) {
        for (int seed = 1; seed <= runCount; seed++) {
            service.add(List.of(wait(seed, seconds)), List.of(wait(seed, rightSeconds)));
        }
    }

    private Wait wait(long seed, double seconds) {
        long nanos = (long) (seconds * SECOND * (1 + random.nextDouble()));
        return new Wait("pause-leader", false, seed, nanos);
    }

    @Test
    void longerWaitsAreReportedWithTheRunOfTheLongest() {
        add(30, 2, 1);
        Service.Worse worse = Objects.requireNonNull(service.worse());
        assertThat(worse.words()).startsWith("under pause-leader, clients wait ");
        assertThat(worse.seed()).isBetween(1L, 30L);
    }

    @Test
    void equalAndShorterWaitsAreNotWorse() {
        add(1_000, 1, 1);
        assertThat(service.worse()).isNull();
        add(1_000, 1, 2);
        assertThat(service.worse()).isNull();
    }

    @Test
    void fewFaultsProveNothing() {
        add(14, 9, 1);
        assertThat(service.worse()).isNull();
    }

    @Test
    void aRequestThatNeverWorksIsTheLongestWait() {
        for (int seed = 1; seed <= 20; seed++) {
            service.add(
                    List.of(new Wait("raft-transfer", true, seed, Long.MAX_VALUE)),
                    List.of(new Wait("raft-transfer", true, seed, SECOND)));
        }
        assertThat(Objects.requireNonNull(service.worse()).words())
                .isEqualTo(
                        "under raft-transfer, operators wait forever for a success; with the"
                                + " correct node, they wait 1.00 s (median of 20 faults)");
    }
}
