package raft.harness.virtual.sim.travel;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.NodeStatus;
import raft.harness.virtual.sim.Steppable;
import raft.harness.virtual.sim.Steppable.NodeView;

import java.util.ArrayList;
import java.util.List;

/** Turns the views of simulated nodes into statuses, with the JSON fields of a real node. */
final class ViewStatuses {
    private ViewStatuses() {}

    static List<NodeStatus> of(Steppable world) {
        return world.everyNode().stream().map(node -> status(world.view(node))).toList();
    }

    private static NodeStatus status(NodeView view) {
        if (!view.state().equals("up")) {
            return NodeStatus.unreachable(view.node());
        }
        String json =
                "{\"id\":\""
                        + view.node()
                        + "\",\"role\":\""
                        + view.role()
                        + "\",\"term\":"
                        + view.term()
                        + ",\"votedFor\":"
                        + quoted(view.votedFor())
                        + ",\"leader\":"
                        + quoted(view.leader())
                        + ",\"firstIndex\":"
                        + view.firstIndex()
                        + ",\"lastIndex\":"
                        + view.lastIndex()
                        + ",\"lastTerm\":"
                        + view.lastTerm()
                        + ",\"durableIndex\":"
                        + view.durableIndex()
                        + ",\"commitIndex\":"
                        + view.commitIndex()
                        + ",\"appliedIndex\":"
                        + view.appliedIndex()
                        + configuration(view)
                        + "}";
        return new NodeStatus(
                view.node(),
                true,
                view.role(),
                view.term(),
                view.leader(),
                view.commitIndex(),
                view.appliedIndex(),
                view.lastIndex(),
                json);
    }

    private static String configuration(NodeView view) {
        StringBuilder json = new StringBuilder(",\"configuration\":{\"index\":");
        json.append(view.configurationIndex());
        json.append(",\"committed\":").append(view.configurationIndex() <= view.commitIndex());
        json.append(",\"members\":[");
        List<String> members = new ArrayList<>();
        view.voters().forEach(node -> members.add(member(node, true)));
        view.learners().forEach(node -> members.add(member(node, false)));
        return json.append(String.join(",", members)).append("]}").toString();
    }

    private static String member(String node, boolean voter) {
        return "{\"id\":\"" + node + "\",\"voter\":" + voter + "}";
    }

    private static String quoted(@Nullable String name) {
        return name == null ? "null" : "\"" + name + "\"";
    }
}
