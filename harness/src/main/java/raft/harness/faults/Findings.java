package raft.harness.faults;

import raft.harness.faults.FaultOutcome.Status;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Combines a fault's outcomes on several nodes into one outcome. */
public final class Findings {
    private Findings() {}

    public static FaultOutcome of(Status status, String... evidence) {
        return new FaultOutcome(status, List.of(evidence));
    }

    /**
     * Combines outcomes that must all agree. If a fault was installed on some nodes and skipped on
     * others, it is not the fault that was asked for, so the result is indeterminate.
     */
    public static FaultOutcome all(List<FaultOutcome> parts) {
        Set<Status> seen = EnumSet.noneOf(Status.class);
        parts.forEach(part -> seen.add(part.status()));
        return new FaultOutcome(
                seen.size() == 1 ? seen.iterator().next() : Status.INDETERMINATE, evidence(parts));
    }

    /**
     * Combines the outcomes of a fault that some nodes may never run into. For example, a follower
     * without a leader may write nothing to its faulty disk. The fault counts as proven if it is
     * proven on at least one node and was skipped on none.
     */
    public static FaultOutcome onSome(List<FaultOutcome> parts) {
        return provenBeside(Status.INDETERMINATE, parts);
    }

    /**
     * Combines outcomes of healing. Nodes that had nothing to heal are ignored if other nodes were
     * healed. For example, a pause fault skips a dead node, so that node needs no healing.
     */
    public static FaultOutcome gone(List<FaultOutcome> parts) {
        return provenBeside(Status.SKIPPED, parts);
    }

    /** Like {@link #all}, but a mix of INSTALLED and {@code other} counts as INSTALLED. */
    private static FaultOutcome provenBeside(Status other, List<FaultOutcome> parts) {
        Set<Status> seen = EnumSet.noneOf(Status.class);
        parts.forEach(part -> seen.add(part.status()));
        return seen.equals(EnumSet.of(Status.INSTALLED, other))
                ? new FaultOutcome(Status.INSTALLED, evidence(parts))
                : all(parts);
    }

    /** Collects the evidence of all outcomes. The evidence of unproven outcomes comes last. */
    private static List<String> evidence(List<FaultOutcome> parts) {
        List<String> evidence = new ArrayList<>();
        for (boolean proven : new boolean[] {true, false}) {
            for (FaultOutcome part : parts) {
                if (proven == (part.status() == Status.INSTALLED)) {
                    evidence.addAll(part.evidence());
                }
            }
        }
        return evidence;
    }
}
