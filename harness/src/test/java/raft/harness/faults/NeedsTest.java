package raft.harness.faults;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;

final class NeedsTest {
    private static Needs of(String faults) {
        return Needs.of(FaultChoice.parse(faults));
    }

    @Test
    void nodesGetOnlyWhatTheFaultsNeed() {
        assertThat(of("partition,kill,pause")).isEqualTo(Needs.NONE);
        assertThat(of("clock?")).isEqualTo(new Needs(true, false, false, false));
        assertThat(of("disk-slow,kill-power-after-write"))
                .isEqualTo(new Needs(false, true, false, true));
        assertThat(of("all")).isEqualTo(Needs.ALL);
    }

    @Test
    void optionalFaultsAreLeftOutWhereTheyAreImpossible() {
        List<FaultKind> clocks = FaultKind.drawnOf(FaultKind.Family.CLOCK);
        assertThat(FaultChoice.parse("kill,clock?").within(clocks).labels())
                .containsExactly("kill");
        assertThat(FaultChoice.parse("kill,clock").within(clocks).labels())
                .containsExactly("kill", "clock");
    }
}
