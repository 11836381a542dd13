package raft.harness.plan;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.plan.episodes.ClusterCapabilities;
import raft.harness.plan.episodes.Episode;
import raft.harness.plan.episodes.EpisodeCatalogue;
import raft.harness.plan.episodes.EpisodeChainPlanner;
import raft.harness.plan.episodes.RoundRobinEpisodeRun;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Turns a seed into a storm in virtual time, with its cluster and its load. Most seeds mix episodes
 * on a rough network. Some repeat one busy episode, which takes much longer. Every seventh is a
 * {@link RoundRobinEpisodeRun}.
 *
 * @param faults the kinds that it may use
 * @param nodeCount 0 to let the seed choose
 * @param workload if it is "register", the seed chooses its options
 */
public record ScenarioGenerator(
        Set<FaultKind> faults, int nodeCount, long runMillis, String workload) {
    /** A prime, so that each shard of a search gets busy runs. */
    private static final int BUSY_PERIOD = 5;

    /**
     * Most bugs show in cheap runs, so the first seeds have half as many busy ones, and no tours.
     */
    private static final int QUICK_SEEDS = 50;

    /** Another prime. */
    private static final int TOUR_PERIOD = 7;

    private static final int TOUR_NODES_MAX = 5;

    /** Few requests go to each key, so that no later write covers a lost one. */
    public static final Load DIRECTED_LOAD =
            new Load(
                    "register:keys=3,per-key=16",
                    10,
                    24,
                    Duration.ofMillis(FaultPlan.USUAL_ELECTION_MILLIS));

    private static final int BUSY_RATE = 60;

    /** Snapshots get two turns, because other runs have too few writes for them. */
    private static final List<Episode> BUSY =
            Stream.concat(
                            EpisodeCatalogue.ALL.stream(),
                            EpisodeCatalogue.ALL.stream().filter(ScenarioGenerator::needsSnapshots))
                    .filter(one -> one.needs().isBusy())
                    .toList();

    private static final List<String> REGISTERS =
            List.of(
                    "register:keys=1",
                    "register:keys=2,repeat=on",
                    "register:keys=2,repeat=on",
                    "register:keys=5,repeat=on");

    /** Clients hang on a leader that is cut off. Others must be free to write to its successor. */
    private static final int CLIENTS = 30;

    /** Clients outwait an election, to get the answer to a request that their node repeats. */
    private static final Duration BUSY_TIMEOUT = Duration.ofMillis(1_500);

    /**
     * @param workload null to let the seed choose
     */
    public static ScenarioGenerator ofOwnNode(long runMillis, @Nullable String workload) {
        return new ScenarioGenerator(
                SimulatedFaults.inStorms(),
                0,
                runMillis,
                Objects.requireNonNullElse(workload, Scenario.REGISTER));
    }

    /** Returns the largest cluster of its runs. */
    public ClusterCapabilities largest() {
        return cluster(SimOptions.defaults(0, nodeCount == 0 ? TOUR_NODES_MAX : nodeCount));
    }

    /** Returns null unless this seed is a tour. */
    public @Nullable RoundRobinEpisodeRun tour(long seed) {
        // These seeds would have had three nodes, as most others do.
        return seed > QUICK_SEEDS && seed % TOUR_PERIOD == TOUR_PERIOD - 1
                ? RoundRobinEpisodeRun.of(
                        (seed - QUICK_SEEDS) / TOUR_PERIOD, largest(), nodeCount == 0, runMillis)
                : null;
    }

    /** Returns a run whose timing is exact enough for outlines. */
    public Scenario directed(long seed, int size, FaultPlan plan) {
        return of(SimOptions.directed(seed, size), plan, DIRECTED_LOAD);
    }

    public Scenario scenario(long seed) {
        RoundRobinEpisodeRun tour = tour(seed);
        return tour == null ? storm(seed) : directed(seed, tour.size(), tour.plan());
    }

    private Scenario storm(long seed) {
        int turn = Math.floorMod(seed, BUSY_PERIOD);
        boolean isBusy = turn == 3 || (turn == 0 && seed > QUICK_SEEDS);
        Episode busy = BUSY.get(Math.floorMod(seed / BUSY_PERIOD + turn - 3, BUSY.size()));
        int size = nodeCount == 0 ? busy.needs().nodesMin() : nodeCount;
        if (isBusy && busy.isPossibleOn(cluster(SimOptions.defaults(seed, size)))) {
            return repeating(busy, SimOptions.defaults(seed, size));
        }
        SimOptions options =
                SimOptions.swarm(seed)
                        .withNodes(nodeCount == 0 ? EpisodeChainPlanner.size(seed) : nodeCount);
        long rate =
                EpisodeChainPlanner.requestsPerElection(seed)
                        * 1_000L
                        / FaultPlan.USUAL_ELECTION_MILLIS;
        String registers =
                REGISTERS.get(
                        Keyed.below(
                                Keyed.key(seed, Keyed.Purpose.WORKLOAD, 0, 0, 1),
                                REGISTERS.size()));
        return of(
                options,
                EpisodeChainPlanner.swarm(seed, cluster(options), runMillis),
                new Load(registers, (double) rate, CLIENTS, Load.USUAL.timeout()));
    }

    /** The same, without the random disturbances of the network and the disks. */
    public Scenario onlyFaults(long seed) {
        Scenario rough = scenario(seed);
        return tour(seed) == null ? rough.with(rough.options().calm()) : rough;
    }

    /** Returns a run with many requests that has only one episode. */
    public Scenario repeating(Episode episode, SimOptions options) {
        String registers = episode.needs().isBusy() ? episode.needs().busyWorkload() : workload;
        return of(
                options,
                EpisodeChainPlanner.repeating(episode, options.seed(), cluster(options), runMillis),
                new Load(registers, BUSY_RATE, BUSY_RATE, BUSY_TIMEOUT));
    }

    private ClusterCapabilities cluster(SimOptions options) {
        return ClusterCapabilities.inVirtualTime(Scenario.members(options), faults);
    }

    private Scenario of(SimOptions options, FaultPlan plan, Load load) {
        return new Scenario(options, plan, runMillis * 1_000_000, load.rate(), load.clients())
                .with(workload.equals(Scenario.REGISTER) ? load : load.with(workload));
    }

    private static boolean needsSnapshots(Episode episode) {
        return episode.goal().needs().contains(CoverageGoal.Need.SNAPSHOTS);
    }
}
