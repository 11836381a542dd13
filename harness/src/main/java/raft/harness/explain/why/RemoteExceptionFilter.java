package raft.harness.explain.why;

import raft.harness.explain.why.RecordedFacts.Thrown;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Leaves out the exceptions that a node has only logged, after another node had thrown them. A
 * library for RPCs hands them to the caller.
 */
final class RemoteExceptionFilter {
    /** A shorter message may be equal by chance. */
    private static final int MESSAGE_CHARS_MIN = 12;

    /** The caller may print it before the node that threw it. */
    private static final long LEAD_NANOS = NodeOutputExcerpts.STAMP_NANOS;

    private RemoteExceptionFilter() {}

    static List<Thrown> own(List<Thrown> all) {
        Map<List<String>, Thrown> firsts = new HashMap<>();
        all.stream()
                .sorted(Comparator.comparingLong(Thrown::nanos))
                .forEach(one -> firsts.putIfAbsent(List.of(one.node(), one.words()), one));
        Set<List<String>> remote = new HashSet<>();
        firsts.forEach((key, first) -> {
            if (firsts.values().stream().anyMatch(other -> repeats(first, other))) {
                remote.add(key);
            }
        });
        return all.stream()
                .filter(one ->
                        one.isUncaught() || !remote.contains(List.of(one.node(), one.words())))
                .toList();
    }

    /**
     * Two nodes may also throw the same exception, so the words must wrap the other's, or name it.
     */
    private static boolean repeats(Thrown logged, Thrown origin) {
        String message =
                origin.words().replaceFirst("^(?:Caused by: |[\\w.$]*(?:Exception|Error): )+", "");
        if (logged.node().equals(origin.node())
                || message.length() < MESSAGE_CHARS_MIN
                || !logged.words().contains(message)
                || (origin.nanos() != Thrown.UNKNOWN_TIME
                        && origin.nanos() - LEAD_NANOS > logged.nanos())) {
            return false;
        }
        boolean wraps =
                logged.words().endsWith(origin.words())
                        && logged.words().length() > origin.words().length()
                        && !logged.words().startsWith("Caused by: ");
        return wraps ? !names(message, logged.node()) : beginsWith(message, origin.node());
    }

    private static boolean names(String message, String node) {
        return List.of(message.split("\\W+")).contains(node);
    }

    /** A node that names itself does that first. Later names are those of its peers. */
    private static boolean beginsWith(String message, String node) {
        return message.matches(Pattern.quote(node) + "(?s)\\W.*");
    }
}
