package raft.harness.traffic.messages;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Records how the voters' logs compared with the winner's at each election, as a measure of
 * coverage. A search prefers the fault plans that lead to new combinations.
 */
final class ElectionLogCoverage {
    private final Set<String> seen = new TreeSet<>();

    /** Takes the first append of a leader. */
    void elected(ObservedNode leader, Collection<ObservedNode> voters) {
        NodeState own = leader.state;
        List<String> others =
                voters.stream()
                        .filter(node -> !node.equals(leader))
                        .map(node -> compared(node.state, own))
                        .sorted()
                        .toList();
        seen.add(String.join(" ", others) + (own.commit() < own.lastIndex() ? " open" : ""));
    }

    /** Compares the last terms and the lengths of two logs. */
    private static String compared(NodeState node, NodeState leader) {
        return ""
                + sign(node.lastTerm(), leader.lastTerm())
                + sign(node.lastIndex(), leader.lastIndex())
                + (node.role().equals("leader") ? "L" : "");
    }

    private static char sign(long one, long other) {
        return one < other ? '<' : one > other ? '>' : '=';
    }

    Set<String> seen() {
        return Set.copyOf(seen);
    }
}
