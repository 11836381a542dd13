package raft.harness.traffic.messages;

import com.google.common.collect.MapMaker;

import raft.harness.clients.program.JsonOperations;
import raft.harness.clients.program.Message;
import raft.harness.faults.CoverageGoal;

import java.util.List;
import java.util.Map;

/**
 * Counts the {@link CoverageGoal}s that a client's request can reach, such as a forwarded write
 * that arrives twice.
 */
final class ClientRequestCoverage {
    private final CoverageGoalCounter hard;

    /** Whether a node's last input was a client's write; indexed by node number. */
    private final boolean[] handlesWrite;

    /** The messages in which followers forwarded a write, and whether each has arrived. */
    private final Map<Message, Boolean> forwarded =
            new MapMaker().weakKeys().concurrencyLevel(1).makeMap();

    ClientRequestCoverage(List<ObservedNode> nodes, CoverageGoalCounter hard) {

        this.hard = hard;

        this.handlesWrite = new boolean[nodes.size()];
    }

    /** Takes each message that a node sends to another node. */
    void sent(ObservedNode from, Message message) {
        if (handlesWrite[from.number] && from.state.role().equals("follower")) {
            forwarded.put(message, false);
        }
    }

    void received(ObservedNode node, Message message) {
        boolean isRequest = JsonOperations.REQUESTS.contains(message.type());
        boolean isRead = message.type().equals("read");
        handlesWrite[node.number] = isRequest && !isRead;
        if (Boolean.TRUE.equals(forwarded.replace(message, true))) {
            hard.reach(CoverageGoal.REPEATED_WRITE);
        }
        if (isRead) {
            hard.read(node);
        }
    }
}
