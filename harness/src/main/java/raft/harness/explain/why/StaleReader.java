package raft.harness.explain.why;

import com.fasterxml.jackson.annotation.JsonValue;

import raft.checker.WrongAnswer;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * The role of a node that has answered a stale read. A leader and a follower serve reads with
 * different code, so their stale reads are different bugs.
 */
public enum StaleReader {
    /** It may have been deposed without knowing. */
    LEADER,

    /** Or a candidate. */
    FOLLOWER;

    /** Returns the roles behind some reads; none if the lab has seen no leader. */
    public static Set<StaleReader> of(
            Map<String, List<ObservedRole>> roles, List<WrongAnswer.Call> reads) {
        Set<StaleReader> all = EnumSet.noneOf(StaleReader.class);
        if (roles.values().stream().flatMap(List::stream).anyMatch(ObservedRole::isLeader)) {
            reads.forEach(read -> all.add(of(roles, read)));
        }
        return all;
    }

    private static StaleReader of(Map<String, List<ObservedRole>> roles, WrongAnswer.Call read) {
        // A paused leader does not tell its role, and may step down right after its answer.
        long beginMicros = read.invocation().timeNanos() / 1000;
        boolean hasLed =
                LeadershipPeriod.upTo(roles, read.end().timeNanos() / 1000).stream()
                        .filter(period -> period.node().equals(read.node()))
                        .anyMatch(period ->
                                period.ended() == null || period.ended().micros() >= beginMicros);
        return hasLed ? LEADER : FOLLOWER;
    }

    @JsonValue
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
