package raft.harness.plan;

import raft.harness.faults.FaultChoice;
import raft.harness.faults.FaultKind.Family;
import raft.harness.judge.Judge;
import raft.harness.judge.Judges;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * How a run treats what it tests.
 *
 * @param rate requests per second in a test with faults, unless the user names a rate
 * @param concurrency the same for the number of clients
 * @param judges the checks besides those that every run has
 */
public record Policy(
        String usualFaults, double rate, int concurrency, Set<Trait> traits, List<Judge> judges) {
    public static final String USUAL_FAULTS = "partition,kill,pause,clock" + FaultChoice.OPTIONAL;

    /** What only some runs do. */
    public enum Trait {
        /** The client is not the lab's own, so it is tested before the run. */
        TESTS_CLIENT,
        /** A long run gets the extra faults of {@link FaultChoice#forPrograms}. */
        ADDS_RECIPES,
        /**
         * Operations must overlap, and clients must reach a rate that the user has named. Not for
         * nodes that make their clients slow.
         */
        CHECKS_LOAD,
        /** The user has named the rate. A rate that the lab chose cannot be missed. */
        HAS_NAMED_RATE,
        /**
         * A saved plan runs whatever it contains, and a single node accepts faults that need
         * several.
         */
        TAKES_ANY_PLAN,
        /** Every uncaught exception is a crash, because the node needs all its threads. */
        NEEDS_ALL_THREADS,
        /**
         * The nodes may be slow on purpose, so the run measures their {@link Pace} and adapts to
         * it.
         */
        MEASURES_PACE,
        /** The run costs real time, so it ends soon after a violation is found. */
        ENDS_AT_VIOLATION
    }

    /** For our own node, in virtual time. */
    public static final Policy SIMULATED =
            new Policy(
                    USUAL_FAULTS,
                    200,
                    10,
                    Set.of(Trait.CHECKS_LOAD, Trait.NEEDS_ALL_THREADS),
                    List.of(Judges.ACKNOWLEDGED, Judges.NODE_LOGS));

    /**
     * For a store with a client that the lab did not write.
     *
     * <p>While a cluster has no leader, our node refuses requests at once, but most stores keep the
     * clients waiting. Ten clients would then send few requests during a fault. So other stores get
     * more clients and a lower rate.
     */
    public static final Policy STORE =
            new Policy(
                    USUAL_FAULTS,
                    100,
                    20,
                    Set.of(Trait.CHECKS_LOAD, Trait.TESTS_CLIENT, Trait.ENDS_AT_VIOLATION),
                    List.of(Judges.NODE_LOGS));

    /**
     * For the user's programs in virtual time. The lab never damages their disks, so a stuck
     * cluster is a violation.
     */
    public static final Policy PROGRAM =
            new Policy(
                    USUAL_FAULTS,
                    200,
                    10,
                    Set.of(Trait.ADDS_RECIPES, Trait.TAKES_ANY_PLAN),
                    List.of(Judges.PROGRESS));

    public Policy {
        traits = Set.copyOf(traits);
        judges = List.copyOf(judges);
    }

    public boolean has(Trait trait) {
        return traits.contains(trait);
    }

    /** Returns this policy with or without a trait. */
    public Policy with(Trait trait, boolean has) {
        Set<Trait> all = new HashSet<>(traits);
        if (has) {
            all.add(trait);
        } else {
            all.remove(trait);
        }
        return new Policy(usualFaults, rate, concurrency, all, judges);
    }

    /** Returns this policy without some families in its usual faults. */
    public Policy without(Collection<Family> families) {
        List<String> left = new ArrayList<>(List.of(usualFaults.split(",", -1)));
        families.forEach(
                family ->
                        left.removeAll(
                                List.of(family.label(), family.label() + FaultChoice.OPTIONAL)));
        return new Policy(
                left.isEmpty() ? "none" : String.join(",", left),
                rate,
                concurrency,
                traits,
                judges);
    }
}
