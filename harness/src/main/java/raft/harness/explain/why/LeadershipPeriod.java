package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A period in which a node acted as the leader, as far as that was known at one moment of a run.
 *
 * @param began the first sign of it. Its term is 0 if the node does not report terms
 * @param ended the first sign that the node was no longer the leader, or null if there was none
 * @param silent the moment since which the node has not told its role, or null if it has. A paused
 *     leader is silent, but still leads when it continues
 */
record LeadershipPeriod(
        String node,
        ObservedRole began,
        @Nullable ObservedRole ended,
        @Nullable ObservedRole silent) {
    /**
     * Returns the leaderships that had begun by {@code micros}, in the order of terms, then times.
     */
    static List<LeadershipPeriod> upTo(Map<String, List<ObservedRole>> lanes, long micros) {
        List<LeadershipPeriod> all = new ArrayList<>();
        for (var lane : lanes.entrySet()) {
            ObservedRole began = null;
            ObservedRole silent = null;
            for (ObservedRole role : lane.getValue()) {
                if (role.micros() > micros) {
                    break;
                }
                if (role.isSilence()) {
                    silent = silent == null ? role : silent;
                    continue;
                }
                // Without terms, a leader that was silent may have been elected again.
                boolean same =
                        began != null
                                && role.isLeader()
                                && role.term() == began.term()
                                && (role.term() > 0 || silent == null);
                if (began != null && !same) {
                    all.add(new LeadershipPeriod(lane.getKey(), began, role, silent));
                }
                began = same ? began : role.isLeader() ? role : null;
                silent = null;
            }
            if (began != null) {
                all.add(new LeadershipPeriod(lane.getKey(), began, null, silent));
            }
        }
        all.sort(
                Comparator.comparingLong(LeadershipPeriod::term)
                        .thenComparingLong(one -> one.began.micros()));
        return all;
    }

    /**
     * Describes the leaders in a part of a run, one sentence each. There can be several at once.
     */
    static List<String> between(
            Map<String, List<ObservedRole>> lanes, long fromMicros, long toMicros) {
        List<LeadershipPeriod> all = upTo(lanes, toMicros);
        List<String> words =
                all.stream()
                        .filter(one -> one.isCurrent() || one.lastMicros() >= fromMicros)
                        .map(one -> one.sentence(one.term() < all.getLast().term()))
                        .toList();
        return words.isEmpty() ? List.of("No node was known to be the leader.") : words;
    }

    long term() {
        return began.term();
    }

    /** Returns whether the latest that the lab knows of the node is that it leads. */
    boolean isCurrent() {
        return ended == null && silent == null;
    }

    /** Returns when the node fell silent or was no longer the leader. */
    long lastMicros() {
        return silent != null ? silent.micros() : ended != null ? ended.micros() : Long.MAX_VALUE;
    }

    /** Returns " of term 3", or "" if the term is unknown. */
    String ofTerm() {
        return term() == 0 ? "" : " of term " + term();
    }

    /** A replaced leader may have stepped down unseen. */
    private String sentence(boolean isReplaced) {
        String from = began.micros() <= 0 ? "the start" : time(began);
        if (!began.sampled() && isCurrent()) {
            return isReplaced
                    ? node + " became the leader" + ofTerm() + " at " + from + "."
                    : node + " had been the leader" + ofTerm() + " since " + from + ".";
        }
        if (!began.sampled() && silent == null && ended != null && !ended.sampled()) {
            return node
                    + " was the leader"
                    + ofTerm()
                    + " from "
                    + from
                    + " to "
                    + time(ended)
                    + ".";
        }
        return node
                + (began.sampled() ? " said that it was the leader" : " was the leader")
                + ofTerm()
                + " from "
                + from
                + " on"
                + (silent != null
                        ? ", but did not answer at " + time(silent)
                        : ended != null ? ", but no longer at " + time(ended) : "")
                + ".";
    }

    private static String time(ObservedRole role) {
        return String.format(Locale.ROOT, "%.3f s", role.micros() / 1e6);
    }
}
