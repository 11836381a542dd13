package raft.harness.judge;

import raft.checker.history.Value;
import raft.harness.cluster.NodeStatus;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Compares the final states of all members. Nodes that applied the same log must hold the same
 * state (State Machine Safety, §5.4.3).
 *
 * <p>The states are compared by the hash in each node's status, or by the {@link Copies} that a
 * client has read. Those also show a member that never catches up.
 */
public final class FinalStates {

    /**
     * @param hash hash of the state
     */
    private record State(long appliedIndex, String hash) {}

    private final List<String> members;
    private final Map<String, State> states = new TreeMap<>();
    private final Judgment ofCopies;

    private FinalStates(Rule rule, String words, List<String> nodes) {
        this.members = List.of();
        this.ofCopies = Judgment.violation(rule, words).about(nodes).named();
    }

    /** All members have a later write, but still differ in this key. */
    public static FinalStates diverged(Copies copies) {
        return new FinalStates(
                Rules.SAME_STATE,
                "All members have applied the same later write, but " + copies.words(),
                copies.outliers());
    }

    /** Some members have not got a write that the cluster has acknowledged. */
    public static FinalStates lagging(Copies copies, Value written, long nanos) {
        List<String> behind = copies.without(written);
        return new FinalStates(
                Rules.LIVENESS_OF_REPLICATION,
                "In %d s without faults, %s did not catch up: %s"
                        .formatted(
                                nanos / 1_000_000_000,
                                String.join(" and ", behind),
                                copies.words()),
                behind);
    }

    /** The members differed under one leader, until a client wrote again. */
    public static FinalStates awaitingWrite(Copies copies, String leader, long nanos) {
        List<String> behind = copies.without(copies.values().getOrDefault(leader, Value.NIL));
        return new FinalStates(
                Rules.LIVENESS_OF_REPLICATION,
                "%s caught up only at the next write. After %d s without faults, in which %s led, %s"
                        .formatted(
                                String.join(" and ", behind),
                                nanos / 1_000_000_000,
                                leader,
                                copies.words()),
                behind);
    }

    /**
     * @param statuses one observation of the nodes
     * @param members nodes whose states must be equal; other nodes are ignored
     */
    public FinalStates(List<NodeStatus> statuses, List<String> members) {
        this.members = List.copyOf(members);
        this.ofCopies = Judgment.VALID;
        for (NodeStatus status : statuses) {
            String hash = hash(status);
            if (!hash.isEmpty() && members.contains(status.node())) {
                states.put(status.node(), new State(status.appliedIndex(), hash));
            }
        }
    }

    private static String hash(NodeStatus status) {
        if (!status.json().contains("\"stateHash\"")) {
            return "";
        }
        try {
            return JsonMapper.shared().readTree(status.json()).path("stateHash").asString("");
        } catch (JacksonException e) {
            return "";
        }
    }

    /** Returns whether any node reported a hash. */
    public boolean isTold() {
        return !states.isEmpty();
    }

    /** Returns whether every member reported a hash, all at the same log index. */
    public boolean isComplete() {
        return states.size() == members.size()
                && states.values().stream().map(State::appliedIndex).distinct().count() == 1;
    }

    /** Reports unequal copies, or two nodes whose states differ at the same log index. */
    public Judgment judgment() {
        Map<Long, String> first = new TreeMap<>();
        for (Map.Entry<String, State> entry : states.entrySet()) {
            State state = entry.getValue();
            String node = first.putIfAbsent(state.appliedIndex, entry.getKey());
            State other = node == null ? null : states.get(node);
            if (node != null && other != null && !other.hash.equals(state.hash)) {
                return Judgment.violation(
                                Rules.STATE_MACHINE_SAFETY,
                                String.format(
                                        "%s and %s have applied the log up to index %d and hold"
                                                + " different states (hashes %s and %s)",
                                        node,
                                        entry.getKey(),
                                        state.appliedIndex,
                                        other.hash,
                                        state.hash))
                        .about(List.of(node, entry.getKey()));
            }
        }
        return ofCopies;
    }

    /** Describes the comparison in one clause. */
    String words() {
        Judgment judgment = judgment();
        if (judgment.isViolation()) {
            return "the members' states differ: " + judgment.words();
        }
        if (isComplete()) {
            State any = states.values().iterator().next();
            return String.format(
                    "all %d members hold the same state %s after index %d",
                    members.size(), any.hash, any.appliedIndex);
        }
        StringBuilder words = new StringBuilder("the members' states could not be compared:");
        for (String member : members) {
            State state = states.get(member);
            words.append(words.charAt(words.length() - 1) == ':' ? " " : ", ")
                    .append(member)
                    .append(
                            state == null
                                    ? " reports no hash"
                                    : " has applied index " + state.appliedIndex);
        }
        return words.toString();
    }
}
