package raft.harness.clients.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import raft.harness.cluster.Transition;
import raft.testing.Size;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** All views read the times that this class gives to the events of a node. */
@Tag("sized")
final class TraceTimesTest {
    private static final long BEGIN = 1_800_000_000_000L;
    private static final long[] JUMPS = {
        0, 0, 0, 2_000, -2_000, 16_000, -60_000, 288_000, -288_000
    };
    private static final int POLL_MILLIS = 500;

    @Test
    void eventsKeepTheirOrderAndTrueTimeThroughJumpsInBothDirections() {
        for (int seed = 0; seed < Size.of(100, 1_000); seed++) {
            Random random = new Random(seed);
            TraceTimes times = new TraceTimes();
            List<Transition> stamped = new ArrayList<>();
            List<Transition> expected = new ArrayList<>();
            List<Transition> placed = new ArrayList<>();
            long shown = 0;
            long wanted = 0;
            for (long now = BEGIN; now <= BEGIN + 30_000; now += 10) {
                // The node gets its settings a little late.
                shown = random.nextInt(4) == 0 ? wanted : shown;
                if (random.nextInt(200) == 0) {
                    wanted = JUMPS[random.nextInt(JUMPS.length)];
                    times.clock.set(now, wanted, 100);
                }
                if (random.nextInt(1 + seed % 300) == 0) {
                    expected.add(event(stamped.size() + 1, now));
                    stamped.add(expected.getLast().at(now + shown));
                }
                if (now % POLL_MILLIS == 0) {
                    placed.addAll(
                            times.place(
                                    stamped.subList(placed.size(), stamped.size()), now, now + 5));
                }
            }

            assertThat(placed).as("seed %d", seed).isEqualTo(expected);
            assertThat(times.place(stamped, BEGIN + 40_000, BEGIN + 40_005))
                    .as("a later view")
                    .isEqualTo(expected);
        }
    }

    @Test
    void driftAndTheOffsetOfAnotherMachineAreTakenOut() {
        TraceTimes times = new TraceTimes();
        times.compare(BEGIN + 7_001, BEGIN, BEGIN + 2);
        times.clock.set(BEGIN + 1_000, 0, 50);

        Transition stamped = event(1, BEGIN + 7_000 + 3_000);
        Transition placed = times.place(List.of(stamped), BEGIN + 5_200, BEGIN + 5_205).getFirst();

        assertThat(placed.millis()).isCloseTo(BEGIN + 5_000, within(5L));
        assertThat(times.isSame(stamped, placed)).isTrue();
        assertThat(times.isSame(event(1, BEGIN + 20_000), placed)).as("after a restart").isFalse();
    }

    private static Transition event(long number, long millis) {
        return new Transition("n1", number, millis, "commit", 1, "1", "");
    }
}
