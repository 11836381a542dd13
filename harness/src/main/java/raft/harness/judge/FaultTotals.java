package raft.harness.judge;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

import raft.harness.faults.FaultKind;

import tools.jackson.databind.JsonNode;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The faults of some runs whose effect was proven.
 *
 * @param byFamily by {@link FaultKind.Family#label}; a family without such a fault is missing
 */
public record FaultTotals(@JsonValue Map<String, Total> byFamily) {
    public static final FaultTotals NONE = new FaultTotals(Map.of());

    /**
     * @param millis how long they were active, on the nodes' clocks
     */
    public record Total(long count, long millis) {
        Total plus(Total other) {
            return new Total(count + other.count, millis + other.millis);
        }
    }

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public FaultTotals {
        byFamily = Collections.unmodifiableMap(new TreeMap<>(byFamily));
    }

    public static FaultTotals of(RunRecord run) {
        Map<String, Total> totals = new TreeMap<>();
        for (RunRecord.FaultRecord fault : run.faults()) {
            if (fault.wasInstalled()) {
                long endNanos = fault.healedNanos >= 0 ? fault.healedNanos : run.totalNanos();
                long millis = Math.max(0, endNanos - fault.askedNanos) / 1_000_000;
                totals.merge(
                        fault.planned.kind().family().label(), new Total(1, millis), Total::plus);
            }
        }
        return new FaultTotals(totals);
    }

    /** Reads the totals from a file's JSON. Older files have none. */
    public static FaultTotals read(JsonNode json) {
        Map<String, Total> totals = new TreeMap<>();
        json.forEachEntry((family, total) ->
                totals.put(
                        family,
                        new Total(total.path("count").asLong(0), total.path("millis").asLong(0))));
        return new FaultTotals(totals);
    }

    public FaultTotals plus(FaultTotals other) {
        Map<String, Total> sums = new TreeMap<>(byFamily);
        other.byFamily.forEach((family, total) -> sums.merge(family, total, Total::plus));
        return new FaultTotals(sums);
    }

    /** Leaves out a part of these faults. */
    public FaultTotals minus(FaultTotals part) {
        Map<String, Total> rest = new TreeMap<>(byFamily);
        part.byFamily.forEach((family, total) ->
                rest.computeIfPresent(
                        family,
                        (_, all) ->
                                all.count > total.count
                                        ? new Total(
                                                all.count - total.count, all.millis - total.millis)
                                        : null));
        return new FaultTotals(rest);
    }

    public boolean has(FaultKind.Family family) {
        return byFamily.containsKey(family.label());
    }
}
