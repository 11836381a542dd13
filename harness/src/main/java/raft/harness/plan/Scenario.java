package raft.harness.plan;

import org.jspecify.annotations.Nullable;

import raft.checker.history.Value;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultKind.Family;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.Parameter;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Recipe;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;
import raft.harness.plan.Keyed.Purpose;
import raft.harness.plan.episodes.ClusterCapabilities;
import raft.harness.plan.episodes.EpisodeChainPlanner;
import raft.harness.workload.Workload;
import raft.harness.workload.Workloads;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A whole simulated run as data. The same scenario always gives the same events.
 *
 * @param options the cluster's options
 * @param plan the faults
 * @param runNanos how long the workload runs
 * @param rate operations per second that the workload starts
 * @param concurrency number of client processes
 * @param operationTimeoutNanos how long a client waits for an answer
 * @param workload as on the command line, for example {@code counter:keys=1}; it also selects the
 *     model
 * @param script the list of operations; null if the workload generates them from the seed
 */
public record Scenario(
        SimOptions options,
        FaultPlan plan,
        long runNanos,
        double rate,
        int concurrency,
        long operationTimeoutNanos,
        String workload,
        @Nullable List<Step> script) {
    /** How long the clients of a generated scenario wait for an answer. */
    public static final long OPERATION_TIMEOUT_NANOS = 2_000_000_000L;

    /** The default workload. */
    public static final String REGISTER = "register";

    /**
     * The workloads from which a seed picks one; repeated entries are more likely. Registers are
     * the most frequent, because their checker can handle the longest histories. The other
     * workloads are included because each finds some bugs that the rest miss.
     */
    private static final List<String> DRAWN =
            List.of(
                    REGISTER,
                    REGISTER,
                    REGISTER,
                    REGISTER,
                    REGISTER,
                    "retries",
                    "retries",
                    "retries:keys=1,per-key=40",
                    "list-append",
                    "counter",
                    "set",
                    "queue:per-key=16",
                    "lock",
                    "versioned-register");

    private static final List<FaultKind> POWER_LOSSES =
            List.of(
                    FaultKind.DISK_LOST_WRITES,
                    FaultKind.DISK_LOST_WRITES,
                    FaultKind.DISK_TORN_WRITE);

    public Scenario {
        Workloads.parse(workload);
        script = script == null ? null : List.copyOf(script);
    }

    /** Creates a scenario with the register workload. */
    public Scenario(
            SimOptions options, FaultPlan plan, long runNanos, double rate, int concurrency) {
        this(options, plan, runNanos, rate, concurrency, OPERATION_TIMEOUT_NANOS, REGISTER, null);
    }

    /** Returns a scenario for nodes in real time. The lab adds no delay to their messages. */
    public static Scenario ofRealNodes(long seed, List<String> members, FaultPlan plan, Load load) {
        SimOptions options =
                SimOptions.defaults(seed, members.size())
                        .withNames(members)
                        .withNetwork(SimOptions.Network.PERFECT);
        return new Scenario(options, plan, 0, load.rate(), load.clients()).with(load);
    }

    public Load load() {
        return new Load(workload, rate, concurrency, Duration.ofNanos(operationTimeoutNanos));
    }

    /** Returns this scenario with other clients. */
    public Scenario with(Load load) {
        return new Scenario(
                options,
                plan,
                runNanos,
                load.rate(),
                load.clients(),
                load.timeout().toNanos(),
                load.workload(),
                script);
    }

    /** Returns this scenario with other faults. */
    public Scenario with(FaultPlan other) {
        return new Scenario(
                options,
                other,
                runNanos,
                rate,
                concurrency,
                operationTimeoutNanos,
                workload,
                script);
    }

    /** Returns this scenario with other cluster options. */
    public Scenario with(SimOptions other) {
        return new Scenario(
                other, plan, runNanos, rate, concurrency, operationTimeoutNanos, workload, script);
    }

    /** Returns this scenario with other operations. */
    public Scenario with(@Nullable List<Step> other) {
        return new Scenario(
                options, plan, runNanos, rate, concurrency, operationTimeoutNanos, workload, other);
    }

    /** Returns this scenario with another duration of the workload. */
    public Scenario lasting(long nanos) {
        return new Scenario(
                options, plan, nanos, rate, concurrency, operationTimeoutNanos, workload, script);
    }

    /** Returns what the clients do: the script, or the workload generated from the seed. */
    public Workload makeWorkload() {
        return workload(workload, options.seed(), concurrency, rate, script);
    }

    static Workload workload(
            String name, long seed, int clients, double rate, @Nullable List<Step> script) {
        Workload drawn = Workloads.parse(name).make(seed, clients, rate);
        return script == null ? drawn : new ScriptedWorkload(drawn, script, clients);
    }

    /** Returns the workload, the number of faults and the cluster options in one line. */
    public String words() {
        return "workload " + workload + ", " + plan.faults().size() + " faults; " + options.words();
    }

    /** One operation: when it starts, in which process, and what it does. */
    public record Step(long nanos, long process, String f, Value key, Value value) {}

    /**
     * Returns a random scenario. The seed determines the options, the fault plan and the workload.
     */
    public static Scenario ofSeed(long seed, long runMillis) {
        return ofSeed(seed, runMillis, null);
    }

    /**
     * As {@link #ofSeed(long, long)}, but with a given workload.
     *
     * @param workload null to let the seed choose
     */
    public static Scenario ofSeed(long seed, long runMillis, @Nullable String workload) {
        ScenarioGenerator storms = ScenarioGenerator.ofOwnNode(runMillis, workload);
        if (storms.tour(seed) != null) {
            return storms.scenario(seed);
        }
        SimOptions drawn = SimOptions.swarm(seed);
        SimOptions options = losesPowerOnly(seed) ? drawn.testingLogs() : drawn;
        return new Scenario(
                options,
                plan(seed, options, runMillis),
                runMillis * 1_000_000,
                60,
                10,
                OPERATION_TIMEOUT_NANOS,
                workload == null ? workload(seed) : workload,
                null);
    }

    private static String workload(long seed) {
        return DRAWN.get(Keyed.below(Keyed.key(seed, Purpose.WORKLOAD, 0, 0, 0), DRAWN.size()));
    }

    private static int sort(long seed) {
        return Keyed.below(Keyed.key(seed, Purpose.PLAN, 0, 0, 0), 8);
    }

    /**
     * Returns whether the only faults are power losses of single nodes. This applies to a small
     * share of the seeds. Leaders then last long, and their followers can fall far behind.
     */
    private static boolean losesPowerOnly(long seed) {
        return sort(seed) >= 2 && Keyed.below(Keyed.key(seed, Purpose.PLAN, 0, 0, 4), 8) == 0;
    }

    /**
     * Returns the fault plan of a seed. A quarter of the seeds get a plan like that of a run on
     * containers. The others get many short faults that overlap freely, so leaders change far more
     * often. These plans sometimes include a {@link Recipe}, or are a storm.
     */
    private static FaultPlan plan(long seed, SimOptions options, long runMillis) {
        List<String> members = members(options);
        int sort = sort(seed);
        if (sort < 2) {
            return FaultPlan.generate(
                    seed,
                    members,
                    sort == 0 ? SimulatedFaults.USUAL : SimulatedFaults.ALL,
                    runMillis);
        }
        if (!losesPowerOnly(seed) && Keyed.below(Keyed.key(seed, Purpose.PLAN, 0, 0, 5), 10) == 0) {
            return EpisodeChainPlanner.swarm(
                    seed,
                    ClusterCapabilities.inVirtualTime(members, SimulatedFaults.inStorms()),
                    runMillis);
        }
        long spacingMillis = 300L + Keyed.below(Keyed.key(seed, Purpose.PLAN, 0, 0, 1), 2_500);
        long longestMillis = 500L + Keyed.below(Keyed.key(seed, Purpose.PLAN, 0, 0, 2), 5_000);
        List<FaultKind> kinds =
                losesPowerOnly(seed) ? POWER_LOSSES : kinds(Keyed.key(seed, Purpose.PLAN, 0, 0, 3));
        List<Recipe> recipes =
                Stream.of(Recipe.values())
                        .filter(recipe -> recipe.isUsual() && kinds.containsAll(recipe.kinds()))
                        .toList();
        List<PlannedFault> faults = new ArrayList<>();
        long at = 1_500;
        while (at < runMillis - 1_000) {
            long id = faults.size() + 1L;
            long draw = Keyed.key(seed, Purpose.PLAN, 1, 0, id);
            if (!recipes.isEmpty() && Keyed.below(Keyed.part(draw, 5), 12) == 0) {
                Recipe recipe = recipes.get(Keyed.below(Keyed.part(draw, 6), recipes.size()));
                long length = Keyed.between(Keyed.part(draw, 7), 1_500, 6_000);
                faults.addAll(recipe.faults(id, at, length, shuffled(members, draw)));
                at += length;
                continue;
            }
            FaultKind kind = kinds.get(Keyed.below(draw, kinds.size()));
            long lasts = Keyed.between(Keyed.part(draw, 1), 50, longestMillis);
            boolean onElection = Keyed.below(Keyed.part(draw, 3), 8) == 0;
            faults.add(
                    new PlannedFault(
                                    id,
                                    kind,
                                    onElection ? new Trigger.LeaderElected() : Trigger.TIME,
                                    at,
                                    at + lasts,
                                    shuffled(members, draw),
                                    parameters(kind, Keyed.part(draw, 4)))
                            .aimedAt(
                                    Target.drawn(
                                            kind, Keyed.below(Keyed.part(draw, 8), Target.DRAWN))));
            at += Keyed.between(Keyed.part(draw, 2), 50, 2 * spacingMillis);
        }
        if (!faults.isEmpty()) {
            faults.add(lastingMinority(faults));
        }
        return new FaultPlan(faults);
    }

    /** Cuts off a minority around the last fault's node, until all other faults are healed. */
    private static PlannedFault lastingMinority(List<PlannedFault> faults) {
        PlannedFault last = faults.getLast();
        long endMillis = faults.stream().mapToLong(PlannedFault::endMillis).max().orElseThrow();
        return new PlannedFault(
                last.id() + 1,
                FaultKind.PARTITION_BARE_MAJORITY,
                last.startMillis() + 1,
                endMillis + 1,
                last.order());
    }

    /**
     * Picks the kinds of faults. At least one of the default families (partition, kill, pause) is
     * included, because they find the most bugs. Each of the other families is included in a third
     * of the seeds. Every family gets the same share of faults, however many kinds it has.
     */
    private static List<FaultKind> kinds(long draw) {
        int usual = 1 + Keyed.below(draw, 7);
        List<FaultKind> kinds = new ArrayList<>();
        List<List<FaultKind>> families = new ArrayList<>();
        for (Family family : Family.values()) {
            boolean on =
                    Family.USUAL.contains(family)
                            ? (usual >> family.ordinal() & 1) == 1
                            : Keyed.below(Keyed.part(draw, 1 + family.ordinal()), 3) == 0;
            List<FaultKind> known =
                    FaultKind.drawnOf(family).stream()
                            .filter(SimulatedFaults.ALL.kinds()::contains)
                            .toList();
            if (on && !known.isEmpty()) {
                families.add(known);
            }
        }
        int most = families.stream().mapToInt(List::size).max().orElse(1);
        for (List<FaultKind> family : families) {
            for (int i = 0; i < most; i++) {
                kinds.add(family.get(i % family.size()));
            }
        }
        return kinds;
    }

    private static SortedMap<String, Long> parameters(FaultKind kind, long draw) {
        SortedMap<String, Long> drawn = new TreeMap<>();
        for (Parameter parameter : kind.parameters()) {
            drawn.put(
                    parameter.name(),
                    parameter.drawn().get(Keyed.below(draw, parameter.drawn().size())));
        }
        return kind.complete(drawn);
    }

    private static List<String> shuffled(List<String> members, long draw) {
        List<String> order = new ArrayList<>(members);
        for (int i = order.size() - 1; i > 0; i--) {
            Collections.swap(order, i, Keyed.below(Keyed.part(draw, 10 + i), i + 1));
        }
        return order;
    }

    /** Returns the names of a cluster's initial members. */
    public static List<String> members(SimOptions options) {
        if (!options.names().isEmpty()) {
            return options.names().subList(0, options.nodeCount());
        }
        return IntStream.rangeClosed(1, options.nodeCount()).mapToObj(i -> "n" + i).toList();
    }
}
