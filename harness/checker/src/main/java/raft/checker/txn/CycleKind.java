package raft.checker.txn;

import org.jspecify.annotations.Nullable;

import raft.checker.model.Isolation;

import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The dependencies that a kind of cycle may have. A search follows them with one bit of state. For
 * G-single, the bit says that the path has its one read-write dependency. For G-nonadjacent, it
 * says that the last dependency was one.
 *
 * @param kind G0, G1c, G-single, G-nonadjacent or G2-item. Each includes the cycles of those before
 *     it
 * @param temporal whether the cycle may use the order of sessions or of real time. A graph has only
 *     the one that its level demands
 */
record CycleKind(Anomaly.Kind kind, boolean temporal) {

    static final int FORBIDDEN = -1;

    /** Allows every cycle. */
    static final CycleKind ANY = new CycleKind(Anomaly.Kind.G2_ITEM, true);

    private static final List<Anomaly.Kind> KINDS =
            List.of(
                    Anomaly.Kind.G0,
                    Anomaly.Kind.G1C,
                    Anomaly.Kind.G_SINGLE,
                    Anomaly.Kind.G_NONADJACENT,
                    Anomaly.Kind.G2_ITEM);

    /** Returns the kinds that a level forbids, the most serious first. */
    static List<CycleKind> forbiddenBy(Isolation level) {
        return Stream.of(false, true)
                .filter(temporal -> !temporal || level.order() != Isolation.Order.ANY)
                .flatMap(temporal ->
                        KINDS.stream()
                                .filter(kind -> kind.breaks(level))
                                .map(kind -> new CycleKind(kind, temporal)))
                .toList();
    }

    /** Returns the most serious kind of a cycle. */
    static CycleKind of(List<Dependency> cycle) {
        int misses = Collections.frequency(cycle, Dependency.READ_WRITE);
        boolean adjacent =
                IntStream.range(0, cycle.size())
                        .anyMatch(i ->
                                cycle.get(i) == Dependency.READ_WRITE
                                        && cycle.get((i + 1) % cycle.size())
                                                == Dependency.READ_WRITE);
        Anomaly.Kind kind =
                switch (misses) {
                    case 0 ->
                            cycle.contains(Dependency.WRITE_READ)
                                    ? Anomaly.Kind.G1C
                                    : Anomaly.Kind.G0;
                    case 1 -> Anomaly.Kind.G_SINGLE;
                    default -> adjacent ? Anomaly.Kind.G2_ITEM : Anomaly.Kind.G_NONADJACENT;
                };
        return new CycleKind(kind, cycle.stream().anyMatch(Dependency::isTemporal));
    }

    int stateCount() {
        return kind == Anomaly.Kind.G_SINGLE || kind == Anomaly.Kind.G_NONADJACENT ? 2 : 1;
    }

    /**
     * Returns the state after an edge, or FORBIDDEN. The dependency of an edge out of a junction is
     * null.
     */
    int next(int state, @Nullable Dependency dependency) {
        if (dependency == null) {
            return state;
        }
        boolean allowed =
                switch (dependency) {
                    case WRITE_WRITE -> true;
                    case WRITE_READ -> kind != Anomaly.Kind.G0;
                    case READ_WRITE ->
                            kind != Anomaly.Kind.G0 && kind != Anomaly.Kind.G1C && state == 0;
                    case REAL_TIME, PROCESS -> temporal;
                };
        if (!allowed) {
            return FORBIDDEN;
        }
        if (dependency == Dependency.READ_WRITE) {
            return stateCount() - 1;
        }
        return kind == Anomaly.Kind.G_SINGLE ? state : 0;
    }

    /**
     * Returns whether {@link Components} show exactly which nodes are on such a cycle. G-single
     * never returns to its first state.
     */
    boolean hasComponents() {
        return kind != Anomaly.Kind.G_SINGLE;
    }

    /** Returns the narrowest kind that has components and includes this one. */
    CycleKind withComponents() {
        return hasComponents() ? this : new CycleKind(Anomaly.Kind.G_NONADJACENT, temporal);
    }
}
