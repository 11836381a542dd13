package raft.checker.txn;

import org.jspecify.annotations.Nullable;

import raft.checker.model.Isolation.Order;
import raft.checker.txn.VersionOrder.Scope;

import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * A {@link Proof} on registers. It is looked up in the history too, and not in the {@link
 * VersionOrder}.
 *
 * @param order the one that puts the first step's version before the second's; ANY if none is
 *     needed
 * @param earlierStep with an order, a step that met the first version; otherwise NONE
 * @param laterStep a step of a later transaction that met the second version, or NONE
 */
record RegisterProof(Proof proof, Order order, int earlierStep, int laterStep) {
    private static final int NONE = Transactions.NONE;

    /**
     * @throws IllegalStateException if the history does not show this dependency
     */
    static RegisterProof of(
            Transactions txns, Registers registers, CycleSearch.Hop hop, int to, Scope scope) {
        var finder = new Finder(txns, registers, hop.from(), to, hop.dependency());
        // A reason without an order is the better one.
        return List.of(new Scope(Order.ANY, false), new Scope(scope.order(), false), scope).stream()
                .map(finder::within)
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow(() ->
                        new IllegalStateException(
                                "the history does not show why %s precedes %s"
                                        .formatted(txns.name(hop.from()), txns.name(to))));
    }

    private record Finder(
            Transactions txns, Registers registers, int from, int to, Dependency dependency) {
        @Nullable RegisterProof within(Scope scope) {
            if (dependency.isTemporal()) {
                Order order = Anomaly.orderOf(List.of(dependency));
                return precedes(from, to, order) ? plain(NONE, NONE) : null;
            }
            for (int first = txns.firstStep(from); first < txns.firstStep(from + 1); first++) {
                for (int second = txns.firstStep(to); second < txns.firstStep(to + 1); second++) {
                    RegisterProof found =
                            txns.key(first) == txns.key(second) ? of(first, second, scope) : null;
                    if (found != null) {
                        return found;
                    }
                }
            }
            return null;
        }

        private RegisterProof plain(int first, int second) {
            return new RegisterProof(
                    new Proof(from, to, dependency, first, second), Order.ANY, NONE, NONE);
        }

        private @Nullable RegisterProof of(int first, int second, Scope scope) {
            if (dependency == Dependency.WRITE_READ) {
                boolean isRead = txns.isAnswer(second) && registers.version(second) == first;
                return isRead ? plain(first, second) : null;
            }
            boolean fits =
                    dependency == Dependency.READ_WRITE
                            ? registers.isFirstRead(first)
                            : registers.installs(first);
            int version = registers.version(first);
            if (!fits || !registers.installs(second) || version == second) {
                return null;
            }
            int read = registers.readBefore(second);
            if (registers.isInitial(version)
                    || (read != NONE && registers.version(read) == version)) {
                return plain(first, second);
            }
            return byOrder(first, second, scope);
        }

        private @Nullable RegisterProof byOrder(int first, int second, Scope scope) {
            int[] earlier = meeting(registers.version(first));
            for (int later : scope.usesLaterReads() ? meeting(second) : new int[] {second}) {
                for (int step : earlier) {
                    if (precedes(txns.owner(step), txns.owner(later), scope.order())) {
                        return new RegisterProof(
                                plain(first, second).proof, scope.order(), step, later);
                    }
                }
            }
            return null;
        }

        private int[] meeting(int version) {
            return IntStream.range(0, txns.stepCount())
                    .filter(step ->
                            step == version
                                    || (registers.isFirstRead(step)
                                            && registers.version(step) == version))
                    .toArray();
        }

        private boolean precedes(int first, int second, Order order) {
            return switch (order) {
                case ANY -> false;
                case SESSION -> txns.precedesInSession(first, second);
                case REAL_TIME -> txns.precedes(first, second);
            };
        }
    }
}
