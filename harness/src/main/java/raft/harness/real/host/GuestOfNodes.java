package raft.harness.real.host;

import raft.harness.cluster.Completion;
import raft.harness.cluster.Guest;
import raft.harness.cluster.Inspection;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.faults.Findings;

import java.util.EnumMap;
import java.util.Map;

/** Real nodes of another process. A guest can observe them, but skips every fault. */
public abstract class GuestOfNodes extends ObservedCluster implements Guest {
    protected GuestOfNodes(Inspection statuses) {
        super(statuses);
    }

    @Override
    public void inject(ActiveFault fault) {
        complete(
                new Completion.FaultChange(
                        fault.id(), true, Findings.of(Status.SKIPPED, host().whyNoFaults())));
    }

    @Override
    public void heal(ActiveFault fault) {
        complete(
                new Completion.FaultChange(
                        fault.id(), false, Findings.of(Status.SKIPPED, host().whyNoFaults())));
    }

    @Override
    public Map<FaultKind, String> impossible() {
        Map<FaultKind, String> all = new EnumMap<>(FaultKind.class);
        for (FaultKind kind : FaultKind.values()) {
            all.put(kind, host().whyNoFaults());
        }
        return all;
    }

    @Override
    public void healAll() {
        // This process injected no faults.
    }
}
