package raft.harness.plan;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.FaultChoice;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.Promise;
import raft.harness.judge.FindingSignature;
import raft.harness.workload.DataType;
import raft.harness.workload.Workload;
import raft.harness.workload.Workloads;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * The settings of a run that the user or a saved {@link Scenario} has requested. Null leaves the
 * choice to {@link Settings}.
 *
 * @param time how long clients send requests
 * @param availability share of the requests that must be served
 * @param waived what the store does not promise yet
 * @param maxOutage how long writes may fail while a majority is healthy
 */
public record RequestedSettings(
        Clients clients,
        Faults faults,
        @Nullable Duration time,
        @Nullable Double availability,
        Set<Promise> waived,
        @Nullable Duration maxOutage) {

    public static final String OUTAGE_NEEDS_PROGRESS =
            "--max-outage contradicts --waive progress; leave one of them out";

    /** Leaves every choice open. */
    public static final RequestedSettings NOTHING =
            new RequestedSettings(
                    new Clients(null, null, null, null, Duration.ZERO, null),
                    new Faults(null, null, null, null, null, null),
                    null,
                    null);

    /** Asks for a run that checks every promise. */
    public RequestedSettings(
            Clients clients,
            Faults faults,
            @Nullable Duration time,
            @Nullable Double availability) {
        this(clients, faults, time, availability, Set.of(), null);
    }

    /**
     * See {@link Load}.
     *
     * @param latency mean delay of the messages between nodes, for which clients must allow
     * @param script the list of operations, if the workload does not generate them
     */
    public record Clients(
            @Nullable String workload,
            @Nullable Double rate,
            @Nullable Integer count,
            @Nullable Duration timeout,
            Duration latency,
            @Nullable List<Scenario.Step> script) {}

    /**
     * @param names as in {@code --faults}
     * @param length about how long each fault lasts, and each pause between two
     * @param interval the same, in Maelstrom's way; {@code length} wins
     * @param plan the faults to repeat
     * @param planFile where the user keeps that plan
     * @param finding the violation that the plan once showed
     */
    public record Faults(
            @Nullable String names,
            @Nullable Duration length,
            @Nullable Duration interval,
            @Nullable FaultPlan plan,
            @Nullable Path planFile,
            @Nullable FindingSignature finding) {}

    /**
     * Returns the workload as far as it is known before the subject is: perhaps without options.
     */
    public String workload() {
        return Objects.requireNonNullElse(clients.workload, Scenario.REGISTER);
    }

    /** Returns this with all that a scenario fixes. */
    public RequestedSettings repeating(Scenario saved) {
        return new RequestedSettings(
                new Clients(
                        saved.workload(),
                        saved.rate(),
                        saved.concurrency(),
                        Duration.ofNanos(saved.operationTimeoutNanos()),
                        clients.latency,
                        saved.script()),
                withPlan(saved.plan(), faults.planFile).faults,
                Duration.ofNanos(saved.runNanos()),
                availability,
                waived,
                maxOutage);
    }

    public RequestedSettings withPlan(@Nullable FaultPlan plan, @Nullable Path file) {
        return with(
                new Faults(
                        faults.names, faults.length, faults.interval, plan, file, faults.finding));
    }

    public RequestedSettings withFinding(@Nullable FindingSignature finding) {
        return with(
                new Faults(
                        faults.names,
                        faults.length,
                        faults.interval,
                        faults.plan,
                        faults.planFile,
                        finding));
    }

    /**
     * Returns this for a plan that the seed has yet to generate, with faults as in {@code
     * --faults}.
     */
    public RequestedSettings withFaults(String names) {
        return with(new Faults(names, faults.length, faults.interval, null, null, faults.finding));
    }

    public RequestedSettings withAvailability(@Nullable Double share) {
        return new RequestedSettings(clients, faults, time, share, waived, maxOutage);
    }

    public RequestedSettings withTime(Duration limit) {
        return new RequestedSettings(clients, faults, limit, availability, waived, maxOutage);
    }

    public RequestedSettings withMaxOutage(@Nullable Duration limit) {
        return new RequestedSettings(clients, faults, time, availability, waived, limit);
    }

    public RequestedSettings waiving(Set<Promise> promises) {
        return new RequestedSettings(clients, faults, time, availability, promises, maxOutage);
    }

    private RequestedSettings with(Faults other) {
        return new RequestedSettings(clients, other, time, availability, waived, maxOutage);
    }

    /**
     * Checks the limits. The lab's own choices are always within them.
     *
     * @throws IllegalArgumentException with one sentence that says what is wrong
     */
    public void check() {
        String refusal = whyNotWaived(waived, Workloads.parse(workload()).make(1, 1, 1));
        require(refusal.isEmpty(), refusal);
        require(
                time == null || (!time.isZero() && time.compareTo(Duration.ofHours(24)) <= 0),
                "--time-limit must be more than 0 and at most 24h");
        require(
                clients.rate == null || (clients.rate > 0 && clients.rate <= 1_000_000),
                "--rate must be positive and at most 1000000, got " + clients.rate);
        require(
                clients.count == null || (clients.count >= 1 && clients.count <= 1000),
                "--concurrency must be between 1 and 1000, got " + clients.count);
        require(
                clients.timeout == null || !clients.timeout.isZero(),
                "--timeout must be more than 0");
        require(
                faults.length == null || faults.length.toMillis() >= 50,
                "--fault-length must be at least 50ms");
        require(maxOutage == null || !waived.contains(Promise.PROGRESS), OUTAGE_NEEDS_PROGRESS);
        if (faults.names != null) {
            var _ = FaultChoice.parse(faults.names);
        }
    }

    /** Returns why a workload cannot run without these promises, or "". */
    public static String whyNotWaived(Set<Promise> waived, Workload workload) {
        return waived.contains(Promise.FRESH_READS)
                        && workload.profile().data() != DataType.REGISTER
                ? "--waive fresh-reads needs the workload register or cas-register"
                : "";
    }

    private static void require(boolean holds, String words) {
        if (!holds) {
            throw new IllegalArgumentException(words);
        }
    }
}
