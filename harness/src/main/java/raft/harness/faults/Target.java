package raft.harness.faults;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The node that a fault prefers when it picks the nodes to affect. {@link #NOT_LEADER}, {@link
 * #REJOINED_LAST} and {@link #FURTHEST_BEHIND} avoid nodes that are away, if possible. A node is
 * away while a fault has stopped, paused or removed it, or cut it off from the majority.
 */
public enum Target {
    /** A random node: the first one in {@link PlannedFault#order}. */
    ANY,
    LEADER,
    NOT_LEADER,
    /** The node that most recently returned after a fault had kept it away. */
    REJOINED_LAST,
    /**
     * The node with the lowest commit index. If nodes report no commit index, the target is the
     * node that went away first, among those that have not caught up.
     */
    FURTHEST_BEHIND,
    /** The sender of the last message that a fault has waited for, and then its receiver. */
    SENDER,
    /** The receiver of that message, and then its sender. */
    RECEIVER,
    /** The node that a fault has most recently taken away. */
    AWAY_LAST;

    /** Number of equally likely cases in {@link #drawn}. */
    public static final int DRAWN = 9;

    /**
     * Picks the target of a fault in a generated plan. This is usually the target of {@code kind}.
     * If that is {@link #ANY}, one fault in three gets a target that depends on the cluster's
     * state.
     *
     * @param number a random number from 0 to {@link #DRAWN} - 1
     */
    public static Target drawn(FaultKind kind, int number) {
        if (kind.target() != ANY) {
            return kind.target();
        }
        return switch (number) {
            case 0 -> NOT_LEADER;
            case 1 -> REJOINED_LAST;
            case 2 -> FURTHEST_BEHIND;
            default -> ANY;
        };
    }

    /** Name in plans, for example "furthest-behind". */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Whether this target can be found only if the leader is known. */
    public boolean needsLeader() {
        return this == LEADER || this == NOT_LEADER;
    }

    /** Sorts nodes so that the best match for this target comes first. */
    Comparator<String> order(View view) {
        Comparator<String> present = Comparator.comparing(view.away()::contains);
        return switch (this) {
            case ANY -> Comparator.comparingInt(_ -> 0);
            case LEADER -> Comparator.comparing(node -> !node.equals(view.leader()));
            case NOT_LEADER ->
                    Comparator.<String, Boolean>comparing(node -> node.equals(view.leader()))
                            .thenComparing(present);
            case REJOINED_LAST -> present.thenComparingInt(node -> rank(node, view.rejoined()));
            case FURTHEST_BEHIND -> present.thenComparingInt(node -> rank(node, view.behind()));
            case SENDER -> Comparator.comparingInt(node -> rank(node, view.heard()));
            case RECEIVER -> Comparator.comparingInt(node -> rank(node, view.heard().reversed()));
            case AWAY_LAST -> Comparator.comparingInt(node -> rank(node, view.left()));
        };
    }

    static int rank(String node, List<String> ranking) {
        int index = ranking.indexOf(node);
        return index < 0 ? Integer.MAX_VALUE : index;
    }

    /**
     * @throws IllegalArgumentException if the label is unknown; the message lists all targets
     */
    static Target ofLabel(String label) {
        return Stream.of(values())
                .filter(target -> target.label().equals(label))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "unknown target '"
                                        + label
                                        + "'; choose from "
                                        + Stream.of(values()).map(Target::label).toList()));
    }
}
