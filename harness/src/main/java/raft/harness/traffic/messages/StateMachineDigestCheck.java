package raft.harness.traffic.messages;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.LogLine;
import raft.harness.judge.RaftRules;
import raft.harness.judge.Rules;

import tools.jackson.databind.JsonNode;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Compares the state machines of programs that report {@code applied} and {@code digest} in their
 * steps. The same index must have the same digest, on every node and after every restart.
 */
final class StateMachineDigestCheck {
    private static final int DIGEST_CHARS_SHOWN = 40;

    private final RaftRules rules;

    /** The first report for each index. */
    private final NavigableMap<Long, Report> first = new TreeMap<>();

    private final Map<ObservedNode, Machine> machines = new HashMap<>();

    /** Whether two states have differed. Later differences are only consequences. */
    private boolean hasDiffered;

    /** The ways in which a node gets a state other than by applying entries. */
    private enum Source {
        NONE,
        RESTART,
        SNAPSHOT
    }

    /**
     * The last state that a node did not compute itself.
     *
     * @param index the applied index right after that, or 0 if it is unknown
     */
    private record Origin(Source source, long index) {}

    private record Report(ObservedNode node, long index, String digest, Origin origin) {}

    /** The state machine of one process. */
    private static final class Machine {
        final int life;
        @Nullable Report last;
        boolean hasStepped;

        /** Whether a snapshot has arrived since the last step. */
        boolean hasSnapshot;

        Machine(int life) {
            this.life = life;
        }
    }

    StateMachineDigestCheck(RaftRules rules) {
        this.rules = rules;
    }

    private Machine machine(ObservedNode node) {
        return machines.compute(
                node,
                (_, known) ->
                        known != null && known.life == node.life ? known : new Machine(node.life));
    }

    /** Notes that a node receives a snapshot, which it may install or ignore. */
    void offered(ObservedNode node) {
        machine(node).hasSnapshot = true;
    }

    /** Checks a step. A program may compute its digest rarely, so only a complete pair counts. */
    void reported(ObservedNode node, JsonNode step) {
        Machine machine = machine(node);
        boolean hadSnapshot = machine.hasSnapshot;
        boolean isFirstStep = !machine.hasStepped;
        machine.hasSnapshot = false;
        machine.hasStepped = true;
        JsonNode applied = step.path("applied");
        JsonNode digest = step.path("digest");
        if (hasDiffered
                || !applied.isIntegralNumber()
                || !(digest.isString() || digest.isNumber())) {
            return;
        }
        Report last = machine.last;
        long index = applied.asLong(0);
        String text = digest.asString();
        if (last != null && last.index == index && last.digest.equals(text)) {
            return;
        }
        Origin origin;
        if (hadSnapshot) {
            origin = new Origin(Source.SNAPSHOT, index);
        } else if (last == null) {
            origin =
                    new Origin(
                            node.life > 1 ? Source.RESTART : Source.NONE, isFirstStep ? index : 0);
        } else {
            origin = last.origin;
        }
        Report report = new Report(node, index, text, origin);
        machine.last = report;
        Report other = first.putIfAbsent(index, report);
        if (other != null && !other.digest.equals(text)) {
            hasDiffered = true;
            rules.broken(
                    Rules.SAME_STATE,
                    node.name,
                    difference(report, other)
                            + cause(report, other, last == null ? 0 : last.index));
        }
    }

    private static String difference(Report now, Report other) {
        return now.node
                + " has applied the log up to index "
                + now.index
                + " and has the digest "
                + shown(now.digest)
                + ", but "
                + (now.node.equals(other.node) ? "earlier it" : other.node)
                + " had "
                + shown(other.digest)
                + " there";
    }

    private static String shown(String digest) {
        return digest.length() <= DIGEST_CHARS_SHOWN
                ? digest
                : digest.substring(0, DIGEST_CHARS_SHOWN) + "…";
    }

    /**
     * @param before the index of the node's previous report
     */
    private String cause(Report now, Report other, long before) {
        StringBuilder words = new StringBuilder(". ").append(origin(now));
        if (!now.node.equals(other.node)) {
            words.append("; ").append(origin(other));
        }
        if (before == now.index) {
            first.headMap(now.index, false).descendingMap().values().stream()
                    .filter(older -> older.digest.equals(now.digest))
                    .findFirst()
                    .ifPresent(older ->
                            words.append(". ")
                                    .append(now.node)
                                    .append(" went back to the state of index ")
                                    .append(older.index));
        }
        return words.append(repetition(now, before)).toString();
    }

    private static String origin(Report report) {
        long index = report.origin.index;
        return report.node
                + switch (report.origin.source) {
                    case NONE -> " has had no restart or known snapshot";
                    case RESTART ->
                            index == 0
                                    ? " has restarted"
                                    : " restarted with a saved state at index " + index;
                    case SNAPSHOT -> " installed a snapshot and was then at index " + index;
                };
    }

    /** Names a write among the newly applied entries that the log already had, or returns "". */
    private static String repetition(Report now, long before) {
        Map<LogLine.Command, Long> seen = new HashMap<>();
        for (LogLine line : now.node.state.knownEntries()) {
            if (line.index() > now.index || !line.writes()) {
                continue;
            }
            Long earlier = seen.put(line.command(), line.index());
            if (earlier != null && line.index() > Math.max(before, now.origin.index)) {
                return ". The entries "
                        + earlier
                        + " and "
                        + line.index()
                        + " are both '"
                        + line.summary()
                        + "', so only one of the nodes may have recognized a repeated request";
            }
        }
        return "";
    }
}
