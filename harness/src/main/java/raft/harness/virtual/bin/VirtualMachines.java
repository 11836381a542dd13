package raft.harness.virtual.bin;

import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultOutcome;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** In virtual time, a program knows only the time that the lab tells it. */
final class VirtualMachines implements Machines {
    private final StepCluster cluster;

    VirtualMachines(StepCluster cluster) {
        this.cluster = cluster;
    }

    static String reason(FaultAction action) {
        return action instanceof FaultAction.LostWrites
                        || action instanceof FaultAction.ClockJump
                        || action instanceof FaultAction.ClockDrift
                ? ""
                : action instanceof FaultAction.Clock
                        ? "in the simulator, a program's time never goes back"
                        : "in the simulator, a sync takes no time and never fails";
    }

    @Override
    public String whyNot(FaultAction action) {
        return reason(action);
    }

    @Override
    public FaultOutcome turn(Event.FaultChange change, List<ProgramNode> nodes) {
        long now = cluster.nowNanos();
        List<String> evidence = new ArrayList<>();
        for (ProgramNode node : nodes) {
            if (!change.inject) {
                node.clock.heal(change.fault.id(), now);
            } else if (change.fault.action() instanceof FaultAction.ClockDrift drift) {
                node.clock.drift(change.fault.id(), drift.ratePercent(), now);
            } else if (change.fault.action() instanceof FaultAction.ClockJump jump) {
                node.clock.jump(jump.offsetMillis() * 1_000_000);
            }
            cluster.resetTimer(node);
            evidence.add(
                    String.format(
                            Locale.ROOT,
                            "%s's time is off by %+d ms and runs at %d %%",
                            node,
                            (node.clock.read(now) - now) / 1_000_000,
                            node.clock.ratePercent()));
        }
        return new FaultOutcome(FaultOutcome.Status.INSTALLED, evidence);
    }

    @Override
    public void healAll() {
        for (ProgramNode node : cluster.nodes) {
            if (node.clock.ratePercent() != 100) {
                node.clock.healAll(cluster.nowNanos());
                cluster.resetTimer(node);
            }
        }
    }
}
