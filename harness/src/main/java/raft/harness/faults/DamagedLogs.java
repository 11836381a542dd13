package raft.harness.faults;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Tracks the nodes whose logs were damaged by a {@link FaultAction.LogDamage} and are not repaired
 * yet.
 *
 * <p>Raft can lose acknowledged entries unless a majority of the voters has an intact log. So this
 * class decides whether one more log may be damaged, and whether the voters may change now. A node
 * counts as damaged until it runs with a repaired log, even if its fault is over. Thread-safe.
 */
public final class DamagedLogs {
    /** The reason for skipping a fault that would damage too many logs. */
    public static final String TOO_MANY = "a majority of the logs must stay intact";

    private final Predicate<String> isRepaired;
    private final TreeSet<String> damaged = new TreeSet<>();

    /** Nodes whose log is being damaged now. {@code isRepaired} may still be true for them. */
    private final TreeSet<String> underWay = new TreeSet<>();

    /**
     * @param isRepaired whether a node is running and has recovered all entries that it had
     *     acknowledged
     */
    public DamagedLogs(Predicate<String> isRepaired) {
        this.isRepaired = isRepaired;
    }

    /**
     * Runs {@code work}, which damages the log of {@code node}, unless too few logs would stay
     * intact.
     *
     * @param configurations every list of voters that may be active now
     * @return what {@code work} returned, or null if it did not run
     */
    public <T> @Nullable T damage(
            String node,
            Collection<? extends Collection<String>> configurations,
            Supplier<T> work) {
        return damage(node, configurations, () -> false, work);
    }

    /**
     * As {@link #damage(String, Collection, Supplier)}.
     *
     * @param anyway whether the cluster must survive the damage even without an intact majority
     */
    public <T> @Nullable T damage(
            String node,
            Collection<? extends Collection<String>> configurations,
            BooleanSupplier anyway,
            Supplier<T> work) {
        if (!begins(node, configurations, anyway)) {
            return null;
        }
        try {
            return work.get();
        } finally {
            ended(node);
        }
    }

    private synchronized boolean begins(
            String node,
            Collection<? extends Collection<String>> configurations,
            BooleanSupplier anyway) {
        forgetRepaired();
        boolean added = damaged.add(node);
        boolean allowed =
                configurations.stream().allMatch(this::hasIntactMajority) || anyway.getAsBoolean();
        if (allowed) {
            underWay.add(node);
        } else if (added) {
            damaged.remove(node);
        }
        return allowed;
    }

    private synchronized void ended(String node) {
        underWay.remove(node);
    }

    /**
     * Whether these voters may form a configuration now. A majority of them must have an intact
     * log.
     */
    public synchronized boolean allow(Collection<String> voters) {
        forgetRepaired();
        return hasIntactMajority(voters);
    }

    public synchronized boolean isEmpty() {
        forgetRepaired();
        return damaged.isEmpty();
    }

    private void forgetRepaired() {
        damaged.removeIf(node -> !underWay.contains(node) && isRepaired.test(node));
    }

    private boolean hasIntactMajority(Collection<String> voters) {
        long intactCount = voters.stream().filter(voter -> !damaged.contains(voter)).count();
        return intactCount > voters.size() / 2;
    }
}
