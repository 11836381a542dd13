package raft.harness.cluster;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Uses the reported role changes and votes to explain how a node got its role. */
public final class RoleStory {
    /**
     * A sentence about a role change or a vote, without a full stop. The time is from the clock of
     * the node that reported the event.
     */
    public record Line(long millis, String words) {}

    private RoleStory() {}

    /**
     * Tells how a node got its current role.
     *
     * @param changes the changes of all nodes; those of each node must be sorted oldest first
     * @return the lines, newest first; empty if the node reported no role change
     */
    public static List<Line> of(List<Transition> changes, String node) {
        List<Line> lines = new ArrayList<>();
        List<Transition> roles =
                changes.stream()
                        .filter(one -> one.node().equals(node) && one.topic().equals("role"))
                        .filter(one -> one.after().isEmpty() || !one.after().equals(one.before()))
                        .toList()
                        .reversed();
        for (Transition role : roles) {
            if (!lines.isEmpty() && !role.value().endsWith("candidate")) {
                break; // Go back only through the candidacies that led to the current role.
            }
            lines.add(new Line(role.millis(), node + " " + words(role)));
            if (role.value().equals("leader")) {
                changes.stream()
                        .filter(one -> one.topic().equals("vote") && one.value().equals(node))
                        .filter(one -> one.term() == role.term() && !one.node().equals(node))
                        .sorted(Comparator.comparingLong(Transition::millis).reversed())
                        .map(one -> new Line(one.millis(), one.node() + " voted for " + node))
                        .forEach(lines::add);
            }
        }
        return lines;
    }

    private static String words(Transition role) {
        return (role.value().isEmpty() ? "started again" : "became " + role.value())
                + (role.term() > 0 ? " in term " + role.term() : "")
                + (role.cause().isEmpty() ? "" : ": " + role.cause());
    }
}
