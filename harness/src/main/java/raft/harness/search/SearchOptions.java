package raft.harness.search;

import com.google.common.collect.Sets;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.FaultChoice;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Promise;
import raft.harness.plan.Asked;
import raft.harness.plan.Scenario;
import raft.harness.plan.SimOptions;
import raft.harness.search.shards.Shard;
import raft.harness.subject.Programs;
import raft.harness.subject.Subject;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What the user asks of a search. Set the fields before it begins; 0 and null leave the choice to
 * the search.
 */
public final class SearchOptions {
    private static final long BYTES_PER_CLUSTER = 400 << 20;

    /** The folder of all runs. */
    public final Path root;

    public int nodes;

    /** The names of the nodes, if the subject fixes them. */
    List<String> names = List.of();

    public @Nullable String workload;

    /** How long the clients of a storm send requests, in the nodes' time. */
    public @Nullable Duration time;

    /** Limits the faults; written as in {@code --faults}. */
    public @Nullable String faults;

    /** The plan of a finding, which is played instead of new storms. */
    public @Nullable Path plan;

    public Set<Promise> waived = Set.of();
    public long firstSeed = 1;

    /** The number of storms of all shards together. */
    public int count;

    public Shard shard = Shard.ALL;
    public Duration budget = Duration.ZERO;

    /** The most runs at a time. */
    public int jobs;

    /** The time for each finding; zero to leave it as it is. */
    public @Nullable Duration shrinking;

    public boolean failsFast;

    /** Whether nodes of {@code --run} use virtual time. */
    public @Nullable Boolean virtualTime;

    /** Whether the findings of earlier searches in {@link #root} run first. */
    public boolean retries;

    /**
     * Whether it precedes a test. It then saves only one seed of each finding, and counts the
     * others.
     */
    boolean isOfTest;

    /** Whether it is one of a night's searches, each of which continues the one before it. */
    public boolean isOfNight;

    public SubjectRun.Context context = new SubjectRun.Context("", null, false, "");

    public String labCommit = "";

    public SearchOptions(Path root) {
        this.root = root;
    }

    /**
     * Fits the search to the test that follows it. Call this after setting the other fields.
     *
     * @param size the test's number of nodes
     * @param isSizeChosen whether the user has asked for that number
     */
    public void precedeTest(Subject subject, Asked test, int size, boolean isSizeChosen) {
        isOfTest = true;
        workload = test.workload().equals(Scenario.REGISTER) ? null : test.workload();
        waived = test.waived();
        // The seeds of our own node choose their size.
        boolean keepsSize = subject.isVirtual() ? subject instanceof Programs : isSizeChosen;
        nodes = keepsSize && subject.nodes().isEmpty() ? size : 0;
        // In a night, a known bug must not hide the next one.
        failsFast = !isOfNight;
        if (subject.isVirtual()) {
            jobs = Runtime.getRuntime().availableProcessors();
            shrinking = Duration.ZERO;
        }
    }

    boolean demandsVirtualTime() {
        return Objects.equals(virtualTime, true);
    }

    /**
     * Returns how many clusters run at a time in virtual time. Each keeps one processor busy, and
     * its messages in memory.
     */
    int virtualWidth() {
        Runtime machine = Runtime.getRuntime();
        return jobs > 0
                ? jobs
                : Math.clamp(
                        machine.maxMemory() / BYTES_PER_CLUSTER, 1, machine.availableProcessors());
    }

    List<String> members(int size) {
        return names.isEmpty() ? Scenario.members(SimOptions.defaults(1, size)) : names;
    }

    /** Without a limit, a search also ends when it has found enough. */
    boolean hasLimit() {
        return count > 0 || !budget.isZero();
    }

    /** Returns a seed of this shard, counted from 0. All shards begin with low seeds. */
    long seed(long number) {
        return firstSeed + shard.number() - 1 + number * shard.of();
    }

    /**
     * Returns this shard's part of so many seeds. Integer.MAX_VALUE means that there is no limit.
     */
    long share(int all) {
        return all == Integer.MAX_VALUE
                ? all
                : ((long) all - shard.number() + shard.of()) / shard.of();
    }

    /** Returns those of some kinds that the user allows. */
    Set<FaultKind> allowed(Set<FaultKind> possible) {
        Set<FaultKind> kinds = Sets.newEnumSet(possible, FaultKind.class);
        kinds.removeIf(kind -> Promise.ruleOut(waived, kind));
        kinds.removeIf(kind -> kind.needsSeveralNodes() && nodes == 1);
        if (faults != null) {
            kinds.removeIf(Predicate.not(FaultChoice.parse(faults)::allows));
        }
        return kinds;
    }
}
