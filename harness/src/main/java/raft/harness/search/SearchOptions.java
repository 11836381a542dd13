package raft.harness.search;

import com.google.common.collect.Sets;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ExecutionMode;
import raft.harness.faults.FaultChoice;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Promise;
import raft.harness.plan.RequestedSettings;
import raft.harness.plan.Scenario;
import raft.harness.plan.ScenarioGenerator;
import raft.harness.plan.SimOptions;
import raft.harness.plan.SimulatedFaults;
import raft.harness.plan.episodes.EpisodeCatalogue;
import raft.harness.search.kept.KeptFindings;
import raft.harness.search.shards.Shard;
import raft.harness.subject.Programs;
import raft.harness.subject.Subject;
import raft.harness.virtual.bin.ProgramRuns;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What the user asks of a search. 0 and null leave the choice to the search.
 *
 * @param root the folder of all runs
 * @param names the names of the nodes, if the subject fixes them
 * @param time how long the clients of a storm send requests, in the nodes' time
 * @param faults limits the faults; written as in {@code --faults}
 * @param maxOutage see {@link RequestedSettings#maxOutage}
 * @param namesSeed whether the user has chosen the first seed
 * @param count the number of storms of all shards together
 * @param deadline when all work must stop, also the shrinking. The listener is stopped from then on
 * @param jobs the most runs at a time
 * @param shrinking the time for each finding; zero to leave it as it is
 * @param mode the one that the user demands for nodes of {@code --run}
 * @param retries whether the findings of earlier searches in {@code root} run first
 * @param isOfSeries whether it continues the previous search in {@code root}, as those of a nightly
 *     run do. It then keeps its budget strictly, adds clock skew, and ends in real time
 */
public record SearchOptions(
        Path root,
        int nodes,
        List<String> names,
        @Nullable String workload,
        @Nullable Duration time,
        @Nullable String faults,
        Set<Promise> waived,
        @Nullable Duration maxOutage,
        KeptFindings kept,
        long firstSeed,
        boolean namesSeed,
        int count,
        Shard shard,
        Duration budget,
        Deadline deadline,
        int jobs,
        @Nullable Duration shrinking,
        boolean failsFast,
        @Nullable ExecutionMode mode,
        boolean retries,
        boolean isOfSeries,
        SubjectRun.Context context,
        String labCommit) {

    public static final int NODES_MAX = 9;

    /** The usual length of a run of our node, which a command need not name. */
    public static final int FULL_SECONDS = 60;

    /** The longest time limit of a run in memory. */
    public static final int SECONDS_MAX = 3600;

    private static final long BYTES_PER_CLUSTER = 400 << 20;

    public SearchOptions {
        names = List.copyOf(names);
        waived = Set.copyOf(waived);
    }

    /** Collects the options. Each field is the component of the same name. */
    public static final class Builder {
        public int nodes;
        public @Nullable String workload;
        public @Nullable Duration time;
        public @Nullable String faults;

        public Set<Promise> waived = Set.of();
        public @Nullable Duration maxOutage;
        public KeptFindings kept = KeptFindings.NONE;
        public long firstSeed = 1;
        public boolean namesSeed;
        public int count;
        public Shard shard = Shard.ALL;
        public Duration budget = Duration.ZERO;
        public Deadline deadline = Deadline.NEVER;
        public int jobs;
        public @Nullable Duration shrinking;
        public boolean failsFast;
        public @Nullable ExecutionMode mode;
        public boolean retries;
        public boolean isOfSeries;
        public SubjectRun.Context context = SubjectRun.Context.NONE;
        public String labCommit = "";

        private final Path root;

        public Builder(Path root) {
            this.root = root;
        }

        /** Returns the options, with the nodes and the waivers that a prepared subject fixes. */
        public SearchOptions build(Subject subject) {
            return build(subject.nodes(), subject.policy().waived(waived));
        }

        public SearchOptions build(List<String> names, Set<Promise> allWaived) {
            return new SearchOptions(
                    root,
                    names.isEmpty() ? nodes : names.size(),
                    names,
                    workload,
                    time,
                    faults,
                    allWaived,
                    maxOutage,
                    kept,
                    firstSeed,
                    namesSeed,
                    count,
                    shard,
                    budget,
                    deadline,
                    jobs,
                    shrinking,
                    failsFast,
                    mode,
                    retries,
                    isOfSeries,
                    context,
                    labCommit);
        }
    }

    public boolean demandsVirtualTime() {
        return mode == ExecutionMode.SCHEDULED;
    }

    /**
     * Returns whether the search must be the same on a busy machine. Its clusters then run one
     * after the other, because each learns from those before it.
     */
    public boolean repeatsIn(ExecutionMode present) {
        return present.repeatsExactly() && namesSeed && count > 0 && budget.isZero() && jobs <= 1;
    }

    /** Returns how many clusters run at a time in virtual time. */
    public int virtualWidth() {
        return jobs > 0 ? jobs : usualVirtualWidth();
    }

    /**
     * Returns how many clusters in virtual time fit this machine. Each keeps one processor busy,
     * and its messages in memory.
     */
    public static int usualVirtualWidth() {
        Runtime machine = Runtime.getRuntime();
        return Math.clamp(
                machine.maxMemory() / BYTES_PER_CLUSTER, 1, machine.availableProcessors());
    }

    /** Returns the workload of a warm cluster, unless the search adds to it. */
    public String usualWorkload() {
        return Objects.requireNonNullElse(workload, ScenarioGenerator.DIRECTED_LOAD.workload());
    }

    public List<String> members(int size) {
        return names.isEmpty() ? Scenario.members(SimOptions.defaults(1, size)) : names;
    }

    /** Returns how long the clients of a run in memory send requests; 0 for other runs. */
    public int workSeconds(Subject subject) {
        if (!subject.mode().runsInMemory()) {
            return 0;
        }
        int usual = subject.choice().isOwnNode() ? FULL_SECONDS : ProgramRuns.SEARCH_MILLIS / 1_000;
        return time == null ? usual : Math.toIntExact(time.toSeconds());
    }

    public boolean hasDeadline() {
        return !deadline.equals(Deadline.NEVER);
    }

    public boolean shrinks() {
        return !Duration.ZERO.equals(shrinking);
    }

    /** Without a limit, a search also ends when it has found enough. */
    public boolean hasLimit() {
        return count > 0 || !budget.isZero();
    }

    /** Returns a seed of this shard, counted from 0. All shards begin with low seeds. */
    public long seed(long number) {
        return firstSeed + shard.number() - 1 + number * shard.of();
    }

    /**
     * Returns this shard's part of so many seeds. Integer.MAX_VALUE means that there is no limit.
     */
    public long share(int all) {
        return all == Integer.MAX_VALUE
                ? all
                : ((long) all - shard.number() + shard.of()) / shard.of();
    }

    /**
     * Returns the kinds that damage files, if the user has named them one by one. A family is not
     * enough.
     */
    public Set<FaultKind> namedDamage() {
        return FaultChoice.parse(Objects.requireNonNullElse(faults, "all")).requests().stream()
                .filter(request -> request.kinds().size() == 1)
                .flatMap(request -> request.kinds().stream())
                .filter(EpisodeCatalogue.DAMAGE::contains)
                .collect(Sets.toImmutableEnumSet());
    }

    /** Like {@link #usualFaults}, with those that only the user can ask for. */
    public Set<FaultKind> possibleFaults(Subject subject) {
        return subject.mode().runsInMemory() || demandsVirtualTime()
                ? usualFaults(subject)
                : Sets.union(usualFaults(subject), namedDamage());
    }

    /** Returns the kinds of faults that a search may use on a subject. */
    public static Set<FaultKind> usualFaults(Subject subject) {
        if (subject.mode().runsInMemory()) {
            return subject instanceof Programs bin
                    ? bin.runs().faults()
                    : SimulatedFaults.inStorms();
        }
        return Sets.filter(
                EpisodeCatalogue.faultsInRealTime(),
                kind -> !kind.restarts() || !subject.lacks().contains(FaultKind.Family.KILL));
    }

    /** Returns those of some kinds that the user allows. */
    public Set<FaultKind> allowed(Set<FaultKind> possible) {
        Set<FaultKind> kinds = Sets.newEnumSet(possible, FaultKind.class);
        kinds.removeIf(kind -> Promise.ruleOut(waived, kind));
        kinds.removeIf(kind -> kind.needsSeveralNodes() && nodes == 1);
        if (faults != null) {
            kinds.removeIf(Predicate.not(FaultChoice.parse(faults)::allows));
        }
        return kinds;
    }
}
