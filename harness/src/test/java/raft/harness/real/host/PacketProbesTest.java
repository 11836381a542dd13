package raft.harness.real.host;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.harness.faults.FaultAction;
import raft.harness.faults.Link;
import raft.harness.real.host.PacketRules.Statistics;

import java.util.List;

final class PacketProbesTest {
    private static final List<Link> LINK = List.of(new Link("n1", "n2"));

    private static PacketProbes probes(long arrived, long seen, long held) {
        var after = new Statistics(seen, held, 0, 0, 20_000, 22_000, 21_000 * held);
        return new PacketProbes(500, arrived, Statistics.NONE, after);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "all probes went through the queue, 500, 1056, 56, true",
        "the kernel dropped probes in a burst, 173, 440, 23, true",
        "probes passed beside the queue, 500, 440, 23, false",
        "too few were held, 500, 1056, 5, false",
        "too many were held, 500, 1056, 200, false"
    })
    void reorderingNeedsItsShareOfTheQueue(
            String what, long arrived, long seen, long held, boolean isProven) {
        var fault = new FaultAction.PacketReordering(LINK, 5, 20);
        assertThat(probes(arrived, seen, held).show(fault, true)).as(what).isEqualTo(isProven);
    }

    @ParameterizedTest
    @CsvSource({"0, 300, true", "0, 0, false", "1, 500, false"})
    void longDelayNeedsProbesThatWaitInTheQueue(long arrived, long seen, boolean isProven) {
        var fault = new FaultAction.PacketDelay(LINK, 60_000, 0);
        assertThat(probes(arrived, seen, 0).show(fault, true)).isEqualTo(isProven);
    }
}
