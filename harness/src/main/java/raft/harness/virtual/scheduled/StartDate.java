package raft.harness.virtual.scheduled;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;

/** Chooses what the wall clocks show at the start of a run in virtual time. */
final class StartDate {
    static final String VARIABLE = "RAFT_DATE";

    /** The scheduler's sums of nanoseconds could overflow later. */
    private static final Instant END = Instant.parse("2065-01-01T00:00:00Z");

    private StartDate() {}

    /**
     * Returns the start of a new run. By default that is the next midnight in UTC. So a certificate
     * of today is valid, and a seed holds all day.
     *
     * @param wanted the value of {@value #VARIABLE}, or null
     * @throws IOException with one sentence for the user
     */
    static Instant ofNewRun(@Nullable String wanted, Instant now) throws IOException {
        if (wanted == null || wanted.isEmpty()) {
            return now.truncatedTo(ChronoUnit.DAYS).plus(Duration.ofDays(1));
        }
        Instant date = parse(wanted);
        if (date == null) {
            throw new IOException(
                    "invalid %s '%s': write a date from 1970 to 2064, such as 2027-01-15 or 2027-01-15T08:00:00Z"
                            .formatted(VARIABLE, wanted));
        }
        return date;
    }

    /** Returns null unless the text is a day or an instant at which a run can start. */
    static @Nullable Instant parse(String text) {
        try {
            Instant date = Instant.parse(text.contains("T") ? text : text + "T00:00:00Z");
            return date.isBefore(Instant.EPOCH) || !date.isBefore(END)
                    ? null
                    : date.truncatedTo(ChronoUnit.SECONDS);
        } catch (DateTimeParseException e) {
            return null;
        }
    }
}
