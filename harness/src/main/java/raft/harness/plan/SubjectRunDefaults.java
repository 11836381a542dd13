package raft.harness.plan;

import com.google.common.collect.Sets;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.FaultChoice;
import raft.harness.faults.FaultKind.Family;
import raft.harness.faults.Promise;
import raft.harness.judge.DeliveryRules;
import raft.harness.judge.Judge;
import raft.harness.judge.Judges;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The default faults, load and checks of a run, which depend on the kind of system under test. The
 * user's options override the defaults.
 *
 * @param load what clients do in a test with faults
 * @param storm what they do in a storm, if that is the subject's usual test
 * @param leastTimeout clients wait this long even if the user asks for less
 * @param judges the checks besides those that every run has
 */
public record SubjectRunDefaults(
        String usualFaults,
        Load load,
        @Nullable Load storm,
        Duration leastTimeout,
        Set<Trait> traits,
        List<Judge> judges) {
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

        /**
         * A saved plan runs whatever it contains, and a single node accepts faults that need
         * several.
         */
        TAKES_ANY_PLAN,
        /**
         * No client of the user stands between the lab and the nodes, so it is their fault if they
         * never take a write.
         */
        OWES_FIRST_WRITE,

        /** Every uncaught exception is a crash, because the node needs all its threads. */
        NEEDS_ALL_THREADS,
        /**
         * The nodes report each change of their state; see {@link
         * raft.harness.judge.ReportedGoals}.
         */
        REPORTS_CHANGES,
        /**
         * The nodes may be slow on purpose, so the run measures their {@link ClusterSpeed} and
         * adapts to it.
         */
        MEASURES_PACE,
        /** The run costs real time, so it ends soon after a violation is found. */
        ENDS_AT_VIOLATION,
        /** A generated plan gets a second try of each requested fault that was not proven. */
        RETRIES_FAULTS,
        /** The lab can carry the nodes' packets, so a storm is paced. */
        HAS_RELAY,
        /** The nodes run under the scheduler, so nothing in the run may depend on the true time. */
        IS_SCHEDULED,
        /** The nodes run in the simulator. */
        RUNS_IN_MEMORY,

        /** The nodes print what their Raft delivers; see {@link DeliveryRules}. */
        REPORTS_DELIVERIES,
        /**
         * No seed and no file of the user gives the plan, so only the run's own copy repeats it.
         */
        OWNS_PLAN,

        /** The nodes are known to save nothing, so durability is waived. */
        LACKS_PERSISTENCE
    }

    /** For our own node, in virtual time. */
    public static final SubjectRunDefaults SIMULATED =
            new SubjectRunDefaults(
                    Load.USUAL,
                    Set.of(
                            Trait.CHECKS_LOAD,
                            Trait.NEEDS_ALL_THREADS,
                            Trait.REPORTS_CHANGES,
                            Trait.RUNS_IN_MEMORY),
                    List.of(Judges.ACKNOWLEDGED, Judges.NODE_LOGS));

    /**
     * For a store with a client that the lab did not write.
     *
     * <p>While a cluster has no leader, our node refuses requests at once, but most stores keep the
     * clients waiting. Ten clients would then send few requests during a fault. So other stores get
     * more clients and a lower rate.
     */
    public static final SubjectRunDefaults STORE =
            new SubjectRunDefaults(
                    Load.USUAL.with(100, 20),
                    Set.of(
                            Trait.CHECKS_LOAD,
                            Trait.TESTS_CLIENT,
                            Trait.ENDS_AT_VIOLATION,
                            Trait.RETRIES_FAULTS),
                    List.of(Judges.NODE_LOGS));

    /** For the user's programs in virtual time. */
    public static final SubjectRunDefaults PROGRAM =
            new SubjectRunDefaults(
                    Load.USUAL.with("register:repeat=on"),
                    Set.of(
                            Trait.ADDS_RECIPES,
                            Trait.TAKES_ANY_PLAN,
                            Trait.OWES_FIRST_WRITE,
                            Trait.RUNS_IN_MEMORY),
                    List.of());

    /**
     * For the user's programs in real time, where a storm finds the most.
     *
     * <p>Only clients can notice a lost write there. With few keys, the next write covers it before
     * anybody reads it. Some clients hang on a deposed leader, and others must write to its
     * successor.
     */
    public static final SubjectRunDefaults REAL_TIME_PROGRAM =
            new SubjectRunDefaults(
                            USUAL_FAULTS,
                            PROGRAM.load,
                            Load.USUAL.with("register:keys=40,repeat=on").with(100, 40),
                            Duration.ofSeconds(1),
                            PROGRAM.traits,
                            PROGRAM.judges)
                    .with(Trait.RUNS_IN_MEMORY, false)
                    .with(Trait.ENDS_AT_VIOLATION, true);

    public SubjectRunDefaults {
        traits = Set.copyOf(traits);
        judges = List.copyOf(judges);
    }

    /** Creates a policy with the usual faults. */
    public SubjectRunDefaults(Load load, Set<Trait> traits, List<Judge> judges) {
        this(USUAL_FAULTS, load, null, Duration.ZERO, traits, judges);
    }

    /** Returns what clients do beside these faults, which are written as in {@code --faults}. */
    Load loadFor(String faults) {
        if (faults.equals(FaultChoice.NO_FAULTS)) {
            return load.with(Load.USUAL.rate(), Load.USUAL.clients());
        }
        return storm != null && faults.equals(FaultChoice.STORM) ? storm : load;
    }

    public boolean has(Trait trait) {
        return traits.contains(trait);
    }

    /** Returns the promises that a run leaves out if the user has waived these. */
    public Set<Promise> waived(Set<Promise> byUser) {
        return has(Trait.LACKS_PERSISTENCE)
                ? Set.copyOf(Sets.union(byUser, Set.of(Promise.DURABILITY)))
                : byUser;
    }

    /** Returns this policy with a paced storm as its usual test. */
    public SubjectRunDefaults withRelay() {
        return new SubjectRunDefaults(usualFaults, load, load, leastTimeout, traits, judges)
                .with(Trait.HAS_RELAY, true);
    }

    /** Returns this policy with or without a trait. */
    public SubjectRunDefaults with(Trait trait, boolean has) {
        Set<Trait> all = new HashSet<>(traits);
        if (has) {
            all.add(trait);
        } else {
            all.remove(trait);
        }
        return new SubjectRunDefaults(usualFaults, load, storm, leastTimeout, all, judges);
    }

    /** Returns this policy without some families in its usual faults. */
    public SubjectRunDefaults without(Collection<Family> families) {
        List<String> left = new ArrayList<>(List.of(usualFaults.split(",", -1)));
        families.forEach(family ->
                left.removeAll(List.of(family.label(), family.label() + FaultChoice.OPTIONAL)));
        return new SubjectRunDefaults(
                left.isEmpty() ? FaultChoice.NO_FAULTS : String.join(",", left),
                load,
                storm,
                leastTimeout,
                traits,
                judges);
    }
}
