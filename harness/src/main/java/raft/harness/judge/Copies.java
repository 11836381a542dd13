package raft.harness.judge;

import raft.checker.history.Value;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * What the members hold for one key.
 *
 * @param values by node
 */
public record Copies(Value key, SortedMap<String, Value> values) {

    public boolean areEqual() {
        return values.values().stream().distinct().count() <= 1;
    }

    /** Returns the nodes that have another value than most. */
    List<String> outliers() {
        Value usual =
                Collections.max(
                        values.values(),
                        Comparator.comparingInt(
                                value -> Collections.frequency(values.values(), value)));
        return without(usual);
    }

    List<String> without(Value value) {
        return values.keySet().stream().filter(node -> !value.equals(values.get(node))).toList();
    }

    String words() {
        return "key "
                + key
                + " is "
                + values.entrySet().stream()
                        .map(copy -> Value.shown(copy.getValue()) + " at " + copy.getKey())
                        .collect(Collectors.joining(", "));
    }
}
