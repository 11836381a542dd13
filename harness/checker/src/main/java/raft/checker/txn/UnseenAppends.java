package raft.checker.txn;

import raft.checker.model.Isolation;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * For snapshot isolation: searches for an order of the appends that nobody read. Two transactions
 * that append to one key must not overlap, so one of them depends on the other, even if no list
 * shows which. Serializability needs no such search, because any serial order keeps them apart. For
 * the same reason, only transactions in one component of the graph matter.
 *
 * <p>The search first assumes the order in which the transactions ended. If that gives a cycle, it
 * turns one assumption of the cycle around.
 */
final class UnseenAppends {

    private static final int PAIR_BYTES = 120;

    /** Two transactions; {@code first} is assumed to commit before {@code second} begins. */
    record Pair(int first, int second) {
        Pair turned() {
            return new Pair(/* first= */ second, /* second= */ first);
        }
    }

    private final Transactions txns;
    private final Versions versions;
    private final Isolation level;
    private final Components all;
    private final Limits limits;
    private final Set<Pair> assumed = new LinkedHashSet<>();

    /** The assumptions that this branch of the search must keep. */
    private final Set<Pair> fixed = new HashSet<>();

    /**
     * @param heldBytes the memory that the check holds already
     */
    UnseenAppends(
            Transactions txns,
            Versions versions,
            Isolation level,
            Components all,
            Limits limits,
            long heldBytes) {
        this.txns = txns;
        this.versions = versions;
        this.level = level;
        this.all = all;
        this.limits = limits;
        Map<Long, Set<Integer>> rivals = new HashMap<>();
        for (int step = 0; step < txns.stepCount(); step++) {
            int txn = txns.owner(step);
            if (txns.isAppend(step)
                    && versions.position(step) == Versions.UNSEEN
                    && all.isOnCycle(txn)) {
                Set<Integer> earlier =
                        rivals.computeIfAbsent(
                                Transactions.pair(txns.key(step), all.rank(txn)),
                                key -> new LinkedHashSet<>());
                for (int other : earlier) {
                    limits.step();
                    if (other != txn) {
                        assumed.add(new Pair(other, txn));
                    }
                }
                earlier.add(txn);
                limits.holds(heldBytes + (long) PAIR_BYTES * assumed.size());
            }
        }
    }

    /**
     * Returns an empty list if some order gives no forbidden cycle. Otherwise returns the cycle of
     * one order.
     */
    List<CycleSearch.Hop> cycle() {
        if (assumed.isEmpty()) {
            return List.of();
        }
        List<CycleSearch.Hop> cycle =
                CycleSearch.worst(
                        new Graph(
                                txns,
                                new ListDependencies(txns, versions, level, assumed, limits),
                                level.order()),
                        all,
                        level,
                        limits);
        List<Pair> open = open(cycle);
        for (Pair pair : open) {
            assumed.remove(pair);
            assumed.add(pair.turned());
            fixed.add(pair.turned());
            cycle = cycle();
            if (cycle.isEmpty()) {
                return cycle;
            }
            fixed.remove(pair.turned());
            assumed.remove(pair.turned());
            assumed.add(pair);
            fixed.add(pair);
        }
        open.forEach(fixed::remove);
        return cycle;
    }

    /** Returns the assumptions of a cycle that may be turned around. */
    private List<Pair> open(List<CycleSearch.Hop> cycle) {
        return IntStream.range(0, cycle.size())
                .filter(i -> cycle.get(i).dependency() == Dependency.WRITE_WRITE)
                .mapToObj(i ->
                        new Pair(cycle.get(i).from(), cycle.get((i + 1) % cycle.size()).from()))
                .filter(pair -> assumed.contains(pair) && !fixed.contains(pair))
                .toList();
    }
}
