package raft.harness.virtual.sim;

import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.Transition;
import raft.harness.run.Interpreter;

import java.util.ArrayList;
import java.util.List;

/** Collects the log lines of simulated nodes, so that a line can trigger a fault. */
final class MemoryLog implements SimulatedCluster.NodeLog, Interpreter.Observer {
    private final List<String> lines = new ArrayList<>();

    @Override
    public void line(String node, long timeNanos, Level level, String text) {
        lines.add(text);
    }

    @Override
    public List<String> newLogLines() {
        List<String> taken = List.copyOf(lines);
        lines.clear();
        return taken;
    }

    @Override
    public void observed(long timeNanos, List<NodeStatus> nodes) {}

    @Override
    public void changed(Transition change) {}

    @Override
    public void sent(long timeNanos, String from, String to, String words, long arrivesNanos) {}

    @Override
    public void close() {}
}
