package raft.harness.traffic.messages;

import raft.harness.traffic.messages.DialectAssumption.AcceptedCount;
import raft.harness.traffic.messages.DialectAssumption.FieldChoice;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Infers which number in a successful AppendEntries answer says how far the follower's log matches.
 * It compares each number with the request.
 */
final class MatchIndexFieldInference {
    private static final int PATHS_MAX = 50;

    /** A constant fits now and then. A reading must fit with so many different values. */
    private static final int VALUES_MIN = 3;

    /** How one field has related to the appends. */
    private static final class Fit {
        final Set<Long> asIndex = new HashSet<>();
        final Set<Long> asNextIndex = new HashSet<>();
        final Set<Long> asCount = new HashSet<>();
        boolean exceedsCount;
    }

    private final Map<String, Fit> fits = new LinkedHashMap<>();

    /** Takes a success that surely answers this append. */
    void see(Rpc append, Rpc success) {
        for (var number : success.numbers.entrySet()) {
            if (fits.size() < PATHS_MAX) {
                Fit fit = fits.computeIfAbsent(number.getKey(), _ -> new Fit());
                long value = number.getValue();
                note(fit.asIndex, value, append.end());
                note(fit.asNextIndex, value, append.end() + 1);
                note(fit.asCount, value, append.entryTerms.length);
                fit.exceedsCount |= value > append.entryTerms.length;
            }
        }
    }

    private static void note(Set<Long> fitting, long value, long expected) {
        if (value == expected && fitting.size() < VALUES_MIN) {
            fitting.add(value);
        }
    }

    static FieldChoice index(String path, int shift) {
        return new FieldChoice(RpcKind.APPEND_ANSWER, RaftFieldName.MATCH_INDEX, path, shift);
    }

    /**
     * Returns the readings in which a success has covered its append, and whether each has done so
     * with several values.
     */
    Map<DialectAssumption, Boolean> fitting() {
        Map<DialectAssumption, Boolean> readings = new LinkedHashMap<>();
        fits.forEach((path, fit) -> {
            add(index(path, 0), fit.asIndex, readings);
            add(index(path, -1), fit.asNextIndex, readings);
            add(new AcceptedCount(path), fit.exceedsCount ? Set.of() : fit.asCount, readings);
        });
        return readings;
    }

    private static void add(
            DialectAssumption reading, Set<Long> values, Map<DialectAssumption, Boolean> readings) {
        if (values.size() > 1) {
            readings.put(reading, values.size() == VALUES_MIN);
        }
    }
}
