package raft.harness.virtual.sim.world;

import raft.core.LogEnd;
import raft.core.NodeId;
import raft.core.Raft;
import raft.harness.cluster.NodeStatus;

import java.util.List;

/** Answers a run's question for the status of the simulated nodes. */
final class SimStatuses {
    private SimStatuses() {}

    static List<NodeStatus> of(List<SimNode> nodes) {
        return nodes.stream().filter(node -> !node.isUnused()).map(SimStatuses::status).toList();
    }

    private static NodeStatus status(SimNode node) {
        SimNode.Life life = node.life;
        if (life == null || node.isPaused()) {
            return NodeStatus.unreachable(node.id.name());
        }
        var raft = life.raft;
        NodeId leader = raft.leader();
        String role = Words.role(raft.role());
        return new NodeStatus(
                node.id.name(),
                true,
                role,
                raft.term(),
                leader == null ? null : leader.name(),
                raft.commitIndex(),
                raft.appliedIndex(),
                raft.lastIndex(),
                raft.committedConfiguration().voters().stream().map(NodeId::name).toList(),
                null,
                "{\"id\":\""
                        + node.id.name()
                        + "\",\"role\":\""
                        + role
                        + "\",\"term\":"
                        + raft.term()
                        + ",\"commitIndex\":"
                        + raft.commitIndex()
                        + ",\"durableIndex\":"
                        + raft.durableIndex()
                        + ",\"wallClockErrorMillis\":"
                        + node.clock.wallErrorMillis()
                        + ",\"lastIndex\":"
                        + raft.lastIndex()
                        + ",\"repair\":"
                        + repair(raft)
                        + ",\"noSpace\":"
                        + (raft.isDiskFull() ? "\"the disk is full\"" : "null")
                        + "}");
    }

    private static String repair(Raft raft) {
        LogEnd target = raft.repairTarget();
        return target == null
                ? "null"
                : "{\"index\":" + target.index() + ",\"term\":" + target.term() + "}";
    }
}
