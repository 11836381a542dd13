package raft.harness.judge;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks what a Raft delivers to its state machine: no gap, nothing twice, and the same command for
 * an index on all nodes. The server of kit/mit prints a report of each delivery.
 *
 * <p>A report names the index before it. So the lines may come in any order, and a missing one
 * breaks no rule.
 */
public final class DeliveryRules {
    private static final String MARK = "raftlab-delivery ";

    /**
     * @param after the last index that the state machine had applied
     * @param command "" if no client sent it
     * @param holds the last index in the content of a snapshot; null for a command
     */
    private record Delivery(
            String node,
            long millis,
            long after,
            long index,
            String command,
            @Nullable Long holds) {
        String shown() {
            return command.isEmpty() ? "no command" : "'" + command + "'";
        }
    }

    private final Map<Long, Delivery> firstByIndex = new HashMap<>();
    private final Map<String, Delivery> firstByCommand = new HashMap<>();

    /** Later breaches of a rule mostly follow from its first. */
    private final Map<Rule, Judgment> firstByRule = new HashMap<>();

    /** Returns whether a line of a node's output is a report, and not the user's own words. */
    public static boolean isReport(String line) {
        return line.startsWith(MARK);
    }

    /** Takes a line of a node's output. The user's code may have begun that line. */
    public void see(String node, String line) {
        int at = line.indexOf(MARK);
        Delivery one = at < 0 ? null : read(node, line.substring(at + MARK.length()));
        if (one == null) {
            return;
        }
        if (one.holds != null) {
            checkSnapshot(one, one.holds);
            return;
        }
        if (one.index > one.after) {
            compare(one);
        }
        if (one.index != one.after + 1) {
            broken(
                    Rules.DELIVERY,
                    one,
                    "%s delivered index %d %s".formatted(node, one.index, disorder(one)));
        }
    }

    private static String disorder(Delivery one) {
        if (one.index > one.after) {
            return "after index %d, and left a gap".formatted(one.after);
        }
        return "although it had already delivered up to index " + one.after;
    }

    private static @Nullable Delivery read(String node, String json) {
        try {
            JsonNode report = JsonMapper.shared().readTree(json);
            return new Delivery(
                    node,
                    report.required("millis").asLong(),
                    report.required("after").asLong(),
                    report.required("index").asLong(),
                    report.path("command").asString(""),
                    report.has("holds") ? report.path("holds").asLong() : null);
        } catch (JacksonException e) {
            return null; // The line is cut off.
        }
    }

    private void checkSnapshot(Delivery one, long holds) {
        if (holds != one.index) {
            String content =
                    holds == 0 ? "is none that the service made" : "is that of index " + holds;
            broken(
                    Rules.SNAPSHOT,
                    one,
                    "%s delivered a snapshot as index %d, but its content %s"
                            .formatted(one.node, one.index, content));
        } else if (one.index < one.after) {
            broken(
                    Rules.DELIVERY,
                    one,
                    "%s delivered a snapshot of index %d %s"
                            .formatted(one.node, one.index, disorder(one)));
        }
    }

    private void compare(Delivery one) {
        Delivery atIndex = earlier(firstByIndex, one.index, one);
        if (atIndex != null && !atIndex.command.equals(one.command)) {
            List<Delivery> both = inOrder(atIndex, one);
            broken(
                    Rules.STATE_MACHINE_SAFETY,
                    both.getLast(),
                    "%s delivered %s at index %d, but %s had delivered %s there"
                            .formatted(
                                    both.getLast().node,
                                    both.getLast().shown(),
                                    one.index,
                                    both.getFirst().node,
                                    both.getFirst().shown()));
            return;
        }
        // Each call of Start gets another command.
        Delivery same =
                one.command.contains("#") ? earlier(firstByCommand, one.command, one) : null;
        if (same != null && same.index != one.index) {
            List<Delivery> both = inOrder(same, one);
            broken(
                    Rules.STATE_MACHINE_SAFETY,
                    both.getLast(),
                    "%s delivered %s at index %d, but %s had delivered it at index %d"
                            .formatted(
                                    both.getLast().node,
                                    one.shown(),
                                    both.getLast().index,
                                    both.getFirst().node,
                                    both.getFirst().index));
        }
    }

    /** Returns what the map had for a key, and keeps the earlier of both. */
    private static <K> @Nullable Delivery earlier(Map<K, Delivery> first, K key, Delivery one) {
        Delivery known = first.get(key);
        first.put(key, known == null ? one : inOrder(known, one).getFirst());
        return known;
    }

    private static List<Delivery> inOrder(Delivery one, Delivery other) {
        return other.millis < one.millis ? List.of(other, one) : List.of(one, other);
    }

    private void broken(Rule rule, Delivery wrong, String words) {
        firstByRule.merge(
                rule,
                Judgment.violation(rule, words).at(wrong.millis).by(wrong.node).named(),
                (one, other) -> other.millis() < one.millis() ? other : one);
    }

    /** Returns the first breach of each rule, oldest first. */
    public List<Judgment> broken() {
        List<Judgment> all = new ArrayList<>(firstByRule.values());
        all.sort(Comparator.comparingLong(Judgment::millis));
        return all;
    }
}
