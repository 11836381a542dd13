package raft.checker.txn;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The two steps that show that one transaction must precede another. A proof is looked up in the
 * history, not in the {@link Graph}. So a mistake in the graph cannot become an accusation.
 *
 * @param fromStep NONE for real time and the order of a session
 */
record Proof(int from, int to, Dependency dependency, int fromStep, int toStep) {

    /** Returns whether this is only an assumed order of two appends that nobody read. */
    boolean isAssumed(Versions versions) {
        return dependency == Dependency.WRITE_WRITE
                && versions.position(fromStep) == Versions.UNSEEN;
    }

    /** Returns null if the history does not show this dependency. */
    private static @Nullable Proof of(
            Transactions txns,
            Versions versions,
            int from,
            int to,
            Dependency dependency,
            boolean assumes) {
        if (dependency.isTemporal()) {
            boolean precedes =
                    dependency == Dependency.PROCESS
                            ? txns.precedesInSession(from, to)
                            : txns.precedes(from, to);
            return precedes
                    ? new Proof(from, to, dependency, Transactions.NONE, Transactions.NONE)
                    : null;
        }
        // For each key: the first transaction's step that is earliest in the order.
        Map<Integer, Integer> earliest = new HashMap<>();
        for (int step = txns.firstStep(from); step < txns.firstStep(from + 1); step++) {
            if (dependency == Dependency.READ_WRITE ? txns.isAnswer(step) : txns.isAppend(step)) {
                earliest.putIfAbsent(txns.key(step), step);
            }
        }
        for (int second = txns.firstStep(to); second < txns.firstStep(to + 1); second++) {
            Integer first = earliest.get(txns.key(second));
            if (first == null
                    || !(dependency == Dependency.WRITE_READ
                            ? txns.isAnswer(second)
                            : txns.isAppend(second))) {
                continue;
            }
            int place =
                    dependency == Dependency.READ_WRITE
                            ? versions.foreignLength(first) - 1
                            : versions.position(first);
            int later =
                    dependency == Dependency.WRITE_READ
                            ? txns.value(second)
                            : versions.position(second);
            if (place < later || (assumes && later == Versions.UNSEEN)) {
                return new Proof(from, to, dependency, first, second);
            }
        }
        return null;
    }

    /**
     * Proves each step of a cycle. The graph links only neighbours in a list, so steps along one
     * list are joined.
     *
     * @param assumes whether the cycle comes from {@link UnseenAppends}
     * @throws IllegalStateException if the history does not show a step
     */
    static List<Proof> of(
            Transactions txns, Versions versions, List<CycleSearch.Hop> cycle, boolean assumes) {
        // Start with a read-write dependency, so that no step to join goes around the end.
        List<CycleSearch.Hop> hops = new ArrayList<>(cycle);
        List<Dependency> kinds = hops.stream().map(CycleSearch.Hop::dependency).toList();
        Collections.rotate(hops, -Math.max(0, kinds.indexOf(Dependency.READ_WRITE)));
        boolean mayTouch = CycleKind.of(kinds).kind() == Anomaly.Kind.G2_ITEM;
        List<Proof> proofs = new ArrayList<>();
        for (int i = 0; i < hops.size(); i++) {
            CycleSearch.Hop hop = hops.get(i);
            CycleSearch.Hop next = hops.get((i + 1) % hops.size());
            Dependency joined =
                    proofs.isEmpty() || proofs.getLast().from == next.from()
                            ? null
                            : joined(proofs.getLast().dependency, hop.dependency());
            boolean touches =
                    joined == Dependency.READ_WRITE && next.dependency() == Dependency.READ_WRITE;
            Proof proof =
                    joined == null || (touches && !mayTouch)
                            ? null
                            : of(txns, versions, proofs.getLast().from, next.from(), joined, false);
            if (proof != null) {
                proofs.removeLast();
            } else {
                proof =
                        of(
                                txns,
                                versions,
                                hop.from(),
                                next.from(),
                                hop.dependency(),
                                assumes && hop.dependency() == Dependency.WRITE_WRITE);
            }
            if (proof == null) {
                throw new IllegalStateException(
                        "the history does not show why %s precedes %s"
                                .formatted(txns.name(hop.from()), txns.name(next.from())));
            }
            proofs.add(proof);
        }
        return proofs;
    }

    /** Returns the dependency that two steps along one list or session amount to, or null. */
    private static @Nullable Dependency joined(Dependency first, Dependency second) {
        if ((first == Dependency.WRITE_WRITE && second == Dependency.WRITE_READ)
                || (first == Dependency.PROCESS && second == first)) {
            return second;
        }
        return second == Dependency.WRITE_WRITE
                        && (first == second || first == Dependency.READ_WRITE)
                ? first
                : null;
    }
}
