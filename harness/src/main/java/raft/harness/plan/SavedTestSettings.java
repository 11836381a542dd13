package raft.harness.plan;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.common.base.Strings;

import org.jspecify.annotations.Nullable;

import java.time.Duration;

/**
 * The settings that a saved test needs to run again, besides its fault plan and its nodes.
 *
 * @param scheduled whether it ran under the scheduler
 * @param selfTest whether it began with the test of the client
 * @param faultLengthMillis null for the usual pace
 * @param availability the share of the requests that must be served, or null
 * @param playsOn true if it came to its end although it had a wrong answer; otherwise null
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record SavedTestSettings(
        boolean scheduled,
        boolean selfTest,
        long seed,
        int nodes,
        String workload,
        double rate,
        int concurrency,
        long timeoutMillis,
        long timeMillis,
        @Nullable Long faultLengthMillis,
        @Nullable Double availability,
        @Nullable Boolean playsOn) {

    /** Returns its settings, without faults. What an old file lacks is left to the lab. */
    public RequestedSettings asked() {
        return new RequestedSettings(
                new RequestedSettings.Clients(
                        Strings.emptyToNull(workload),
                        rate > 0 ? rate : null,
                        concurrency > 0 ? concurrency : null,
                        millis(timeoutMillis),
                        Duration.ZERO,
                        null),
                new RequestedSettings.Faults(
                        null,
                        faultLengthMillis == null ? null : millis(faultLengthMillis),
                        null,
                        null,
                        null,
                        null),
                millis(timeMillis),
                availability);
    }

    public Load load() {
        return new Load(workload, rate, concurrency, Duration.ofMillis(timeoutMillis));
    }

    private static @Nullable Duration millis(long count) {
        return count > 0 ? Duration.ofMillis(count) : null;
    }
}
