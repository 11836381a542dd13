package raft.harness.traffic.messages;

import com.google.common.collect.MapMaker;

import raft.harness.clients.program.JsonOperations;
import raft.harness.clients.program.Message;
import raft.harness.faults.CoverageGoal;

import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Notices the {@link CoverageGoal} situations in which a client's request reaches a node. */
final class HardRequests {
    private final List<ObservedNode> nodes;
    private final GoalCounter hard;

    /** The commit index of each node when it was last elected, or -1; indexed by node number. */
    private final long[] commitAtElection;

    /** Whether a node's last input was a client's write; indexed by node number. */
    private final boolean[] handlesWrite;

    /** The messages in which followers forwarded a write, and whether each has arrived. */
    private final Map<Message, Boolean> forwarded =
            new MapMaker().weakKeys().concurrencyLevel(1).makeMap();

    HardRequests(List<ObservedNode> nodes, GoalCounter hard) {
        this.nodes = nodes;
        this.hard = hard;
        this.commitAtElection = new long[nodes.size()];
        this.handlesWrite = new boolean[nodes.size()];
        Arrays.fill(commitAtElection, -1);
    }

    void elected(ObservedNode leader) {
        // Without earlier commits, a read cannot miss anything.
        boolean hasCommits = nodes.stream().anyMatch(node -> node.state.commit() > 0);
        commitAtElection[leader.number] = hasCommits ? leader.state.commit() : -1;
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
        long term = node.termAsLeader();
        if (!isRead || term < 0) {
            return;
        }
        if (nodes.stream().anyMatch(other -> other.termAsLeader() > term)) {
            hard.reach(CoverageGoal.READ_AT_OLD_LEADER);
        } else if (node.state.commit() == commitAtElection[node.number]) {
            hard.reach(CoverageGoal.READ_AT_NEW_LEADER);
        }
    }
}
