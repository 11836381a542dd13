package raft.harness.traffic.messages;

import java.util.ArrayList;
import java.util.List;

/**
 * Compares the messages that a node sends while it handles one event with the state that it reports
 * afterwards.
 */
final class StateReportCrossCheck {
    /** A program in real time may report only now and then. */
    private static final int WAITING_MAX = 32;

    private final List<Rpc> waiting = new ArrayList<>();

    void sent(Rpc rpc) {
        if (waiting.size() == WAITING_MAX) {
            waiting.clear();
        } else if (rpc.from.state.reports()) {
            waiting.add(rpc);
        }
    }

    /** Returns whether a report is due that could put a message in doubt. */
    boolean isDue() {
        return !waiting.isEmpty();
    }

    /** Returns the messages since the last report that this node's report contradicts. */
    List<Rpc> reported(ObservedNode node) {
        List<Rpc> contradicted = new ArrayList<>();
        for (Rpc rpc : waiting) {
            if (rpc.from.equals(node) && contradicts(node.state, rpc)) {
                contradicted.add(rpc);
            }
        }
        waiting.clear();
        return contradicted;
    }

    private static boolean contradicts(NodeState state, Rpc rpc) {
        if (state.term() > rpc.term) {
            return false;
        }
        String vote = state.vote();
        return switch (rpc.kind) {
            case APPEND -> !state.role().isEmpty() && !state.role().equals("leader");
            case VOTE_ANSWER -> rpc.isYes() && vote != null && !vote.equals(rpc.to.name);
            case APPEND_ANSWER ->
                    state.knowsLog()
                            && rpc.accepted.stream()
                                    .anyMatch(append -> append.end() > state.lastIndex());
            default -> false;
        };
    }
}
