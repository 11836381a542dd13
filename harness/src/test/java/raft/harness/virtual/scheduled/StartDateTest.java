package raft.harness.virtual.scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.time.Instant;

final class StartDateTest {
    private static final Instant NOW = Instant.parse("2031-03-04T23:59:58Z");

    @Test
    void aNewRunStartsAtTheNextMidnight() throws IOException {
        assertThat(StartDate.ofNewRun(null, NOW)).isEqualTo("2031-03-05T00:00:00Z");
    }

    @Test
    void theVariableNamesADayOrAnInstant() throws IOException {
        assertThat(StartDate.ofNewRun("2028-02-29", NOW)).isEqualTo("2028-02-29T00:00:00Z");
        assertThat(StartDate.ofNewRun("2028-02-29T08:00:00Z", NOW))
                .isEqualTo("2028-02-29T08:00:00Z");
    }

    @ParameterizedTest
    @ValueSource(strings = {"tomorrow", "2027-02-30", "1969-12-31", "2065-01-01"})
    void anInvalidDateIsQuoted(String text) {
        assertThatIOException()
                .isThrownBy(() -> StartDate.ofNewRun(text, NOW))
                .withMessageStartingWith("invalid RAFT_DATE '" + text + "'");
    }
}
