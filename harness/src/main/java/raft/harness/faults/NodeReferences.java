package raft.harness.faults;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;

/**
 * Names nodes by the earlier faults of the plan that chose them. A fault's node is the first one
 * that it picked. A fault that has not started has none.
 *
 * @param like the nodes of these faults are picked first, in this order
 * @param unlike the nodes of these faults are picked last
 */
public record NodeReferences(List<Long> like, List<Long> unlike) {
    public static final NodeReferences NONE = new NodeReferences(List.of(), List.of());

    public NodeReferences {
        like = List.copyOf(like);
        unlike = List.copyOf(unlike);
    }

    List<Long> ids() {
        return Stream.concat(like.stream(), unlike.stream()).toList();
    }

    NodeReferences renumbered(LongUnaryOperator ids) {
        return new NodeReferences(
                like.stream().map(ids::applyAsLong).toList(),
                unlike.stream().map(ids::applyAsLong).toList());
    }

    NodeReferences within(Set<Long> ids) {
        return new NodeReferences(
                like.stream().filter(ids::contains).toList(),
                unlike.stream().filter(ids::contains).toList());
    }

    /**
     * @param chosen the node of each fault that has started
     */
    Comparator<String> order(Map<Long, String> chosen) {
        List<String> first = like.stream().map(id -> chosen.getOrDefault(id, "")).toList();
        List<String> last = unlike.stream().map(id -> chosen.getOrDefault(id, "")).toList();
        return Comparator.<String>comparingInt(node -> Target.rank(node, first))
                .thenComparing(last::contains);
    }
}
