package raft.harness.real.host;

import raft.harness.clients.protocol.StatusProbe;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.faults.Findings;
import raft.harness.real.launcher.Adjustment;
import raft.harness.real.launcher.Launcher;

import java.io.IOException;

/**
 * Injects the faults of clocks and syncs into one node, through its {@link Launcher}. Thread-safe.
 */
final class Launched {
    private static final long PAUSE_MILLIS = 25;

    private static final int LOOKS_PER_STATUS = 10;
    private static final long STATUS_MILLIS = 200;

    private final NodeHost host;
    private final StatusProbe statuses;

    Launched(NodeHost host, StatusProbe statuses) {
        this.statuses = statuses;
        this.host = host;
    }

    FaultOutcome inject(long fault, FaultAction action) {
        return change(fault, action, true);
    }

    FaultOutcome heal(long fault, FaultAction action) {
        return change(fault, action, false);
    }

    private FaultOutcome change(long fault, FaultAction action, boolean injects) {
        try {
            Launcher launcher = host.instruments().launcher().get();
            launcher.onClockChange((jump, rate) -> statuses.clockChanged(host.node(), jump, rate));
            Adjustment change = new Adjustment(launcher, host.node(), fault, action, injects);
            for (int looks = 1; !Thread.currentThread().isInterrupted(); looks++) {
                // An idle node may read its clock only to answer.
                if (looks % LOOKS_PER_STATUS == 0) {
                    var _ = statuses.askNow(host.node(), STATUS_MILLIS);
                }
                statuses.timeline().pause(PAUSE_MILLIS);
                FaultOutcome outcome = change.look(host.process().state().running());
                if (outcome != null) {
                    return outcome;
                }
            }
            throw new IOException("interrupted");
        } catch (IOException | RuntimeException e) {
            return Findings.of(
                    Status.INDETERMINATE,
                    "the ptrace shim of " + host.node() + " failed: " + Failures.rootMessage(e));
        }
    }

    void removeAll() {
        Launcher launcher = host.instruments().launcher().value();
        if (launcher != null) {
            launcher.removeAll();
        }
    }
}
