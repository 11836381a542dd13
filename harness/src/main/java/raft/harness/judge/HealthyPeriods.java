package raft.harness.judge;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;

import raft.harness.faults.FaultAction;
import raft.harness.faults.Link;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Tells when a set of nodes was healthy: no fault touched one of them, or a link between them. */
record HealthyPeriods(List<RunRecord.FaultRecord> faults) {

    /** Returns those periods, in nanoseconds since the workload began. */
    RangeSet<Long> of(Set<String> nodes) {
        RangeSet<Long> healthy = TreeRangeSet.create(List.of(Range.atLeast(0L)));
        for (RunRecord.FaultRecord fault : faults) {
            if (!fault.wasSkipped() && touches(fault.resolved.action(), nodes)) {
                healthy.remove(Range.closed(fault.askedNanos, endNanos(fault)));
            }
        }
        return healthy;
    }

    /** Returns the faults that were active at some time of a period. */
    Stream<RunRecord.FaultRecord> activeIn(Range<Long> period) {
        return faults.stream()
                .filter(fault ->
                        !fault.wasSkipped()
                                && period.isConnected(
                                        Range.closed(fault.askedNanos, endNanos(fault))));
    }

    /** A node may rightly stay out of service after its disk has failed. */
    private long endNanos(RunRecord.FaultRecord fault) {
        FaultAction action = fault.resolved.action();
        if (action instanceof FaultAction.FailedSync
                || action instanceof FaultAction.FailedWrites) {
            return restartNanos(((FaultAction.Disk) action).nodes(), fault.healedNanos);
        }
        return fault.mayLast() || action instanceof FaultAction.LogDamage
                ? Long.MAX_VALUE
                : fault.healedNanos;
    }

    private long restartNanos(List<String> nodes, long afterNanos) {
        return faults.stream()
                .filter(fault ->
                        afterNanos >= 0 && fault.askedNanos >= afterNanos && fault.wasHealed())
                .filter(fault ->
                        fault.resolved.action() instanceof FaultAction.Kill kill
                                && kill.nodes().containsAll(nodes))
                .mapToLong(fault -> fault.healedNanos)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private static boolean touches(FaultAction action, Set<String> nodes) {
        return switch (action) {
            case FaultAction.Cut cut -> joinsAny(cut.links(), nodes);
            case FaultAction.Flap flap -> joinsAny(flap.links(), nodes);
            case FaultAction.Packets packets -> joinsAny(packets.links(), nodes);
            case FaultAction.Kill kill -> !Collections.disjoint(kill.nodes(), nodes);
            case FaultAction.Stop stop -> !Collections.disjoint(stop.nodes(), nodes);
            case FaultAction.Pause pause -> !Collections.disjoint(pause.nodes(), nodes);
            case FaultAction.Clock clock -> !Collections.disjoint(clock.nodes(), nodes);
            case FaultAction.Disk disk -> !Collections.disjoint(disk.nodes(), nodes);
            case FaultAction.CpuQuota quota -> !Collections.disjoint(quota.nodes(), nodes);
            case FaultAction.MemoryLimit limit -> !Collections.disjoint(limit.nodes(), nodes);
            case FaultAction.Maintenance maintenance -> nodes.contains(maintenance.node());
            case FaultAction.RaftCommand _ -> false;
            case FaultAction.AdminRequest request ->
                    request.change() != FaultAction.AdminRequest.Change.TRANSFER;
            // During a change of the members, a majority of the nodes may be none of the voters.
            case FaultAction.Membership _,
                    FaultAction.RollingRestart _,
                    FaultAction.HeldThreads _ ->
                    true;
        };
    }

    private static boolean joinsAny(List<Link> links, Set<String> nodes) {
        return links.stream()
                .anyMatch(link -> nodes.contains(link.from()) && nodes.contains(link.to()));
    }
}
