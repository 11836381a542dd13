package raft.harness.plan.episodes;

import com.google.common.collect.Sets;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.GoalCounts;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Trigger;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Plans the episodes with which a search looks for the rest of a known mistake (docs/replay.md).
 * They have only {@link RelatedFaults}. Thread-safe.
 */
public final class AimedEpisodes {

    /** Where the faults of an episode come from. */
    private enum Source {
        SAVED,

        /** The episodes that have led to the finding, and those that resemble its faults. */
        RELATED,

        /** Those that a search draws. */
        DRAWN
    }

    /** One place in the cycle of episodes. */
    private record Slot(Source source, boolean isContinued) {}

    private static final List<Slot> CYCLE =
            List.of(
                    new Slot(Source.SAVED, true),
                    new Slot(Source.RELATED, false),
                    new Slot(Source.DRAWN, false),
                    new Slot(Source.SAVED, true),
                    new Slot(Source.RELATED, true),
                    new Slot(Source.DRAWN, false));

    private static final int SIMILAR_COUNT = 6;

    /**
     * @param turn null if the faults are the saved ones, which keep their load
     */
    public record Variant(FaultPlan plan, EpisodeSelector.@Nullable Turn turn) {}

    private final List<FaultPlan> saved;
    private final FindingOrigin origin;
    private final Set<FaultKind> kinds;

    /** Episodes that wait for a snapshot are the longest, and many stores have none. */
    private volatile boolean hasSnapshots;

    private final Map<ClusterCapabilities, List<Episode>> rankings = new ConcurrentHashMap<>();

    /**
     * @param saved the episodes of the finding's plan that have faults
     * @param allowed the kinds that the user's options leave
     */
    public AimedEpisodes(List<FaultPlan> saved, FindingOrigin origin, Set<FaultKind> allowed) {
        this.saved = saved;
        this.origin = origin;
        this.kinds =
                Sets.immutableEnumSet(
                        Sets.intersection(
                                RelatedFaults.of(saved, origin),
                                Sets.intersection(allowed, EpisodeCatalogue.faultsInRealTime())));
    }

    /**
     * Plans the episode with this number. Few numbers from 0 on try each idea.
     *
     * @param goals what the cluster has reached so far
     * @return null if the cluster can have none of the faults
     */
    public @Nullable Variant variant(
            long seed, int number, ClusterCapabilities whole, GoalCounts goals) {
        if (goals.count(CoverageGoal.SNAPSHOT) > 0) {
            hasSnapshots = true;
        }
        ClusterCapabilities cluster = whole.within(kinds);
        Slot slot = CYCLE.get(number % CYCLE.size());
        // Each source has two slots, which count on together.
        int turn = number / (CYCLE.size() / 2);
        var seeds = new SplittableRandom(new SplittableRandom(seed).nextLong() + number);
        if (slot.source == Source.SAVED && !saved.isEmpty()) {
            FaultPlan first =
                    saved.reversed().get(turn / Continuation.values().length % saved.size());
            FaultPlan plan = continued(first, turn, builder(cluster, seeds));
            if (!plan.equals(first)) {
                return new Variant(plan, null);
            }
        }
        List<Episode> near = related(cluster);
        List<Episode> episodes =
                slot.source == Source.RELATED && !near.isEmpty() ? near : drawn(cluster);
        int place = slot.source == Source.RELATED ? turn / 2 : turn;
        for (int i = 0; i < episodes.size() && !cluster.faults().isEmpty(); i++) {
            Episode episode = episodes.get((place + i) % episodes.size());
            FaultPlan plan = plan(episode, cluster, seeds);
            if (!plan.faults().isEmpty()) {
                if (slot.isContinued) {
                    plan =
                            continued(
                                    plan,
                                    seeds.nextInt(Integer.MAX_VALUE),
                                    builder(cluster, seeds));
                }
                return new Variant(
                        plan,
                        EpisodeSelector.Turn.of(
                                episode,
                                plan,
                                EpisodeChainPlanner.requestsPerElection(seeds.nextInt()),
                                seeds.nextInt(3) > 0));
            }
        }
        return null;
    }

    private static FaultPlan continued(FaultPlan first, int turn, PlanBuilder plan) {
        List<Continuation> possible =
                Stream.of(Continuation.values())
                        .filter(one -> one.isPossible(first, plan.cluster))
                        .toList();
        return possible.isEmpty() ? first : possible.get(turn % possible.size()).after(first, plan);
    }

    private FaultPlan plan(Episode episode, ClusterCapabilities cluster, SplittableRandom seeds) {
        boolean isDrawn = EpisodeCatalogue.drawnOn(cluster).contains(episode);
        ClusterCapabilities able =
                isDrawn ? cluster.within(EpisodeCatalogue.faultsWithFastClocks()) : cluster;
        if (able.faults().isEmpty()) {
            return FaultPlan.NONE;
        }
        PlanBuilder plan = builder(able, seeds);
        plan.resets = plan.onceIn(4);
        if (!episode.isDirected() && plan.onceIn(2)) {
            var _ = plan.holdThreads();
        }
        episode.write(plan);
        return plan.build();
    }

    /** The saved faults know how many writes lead to a snapshot. */
    private PlanBuilder builder(ClusterCapabilities cluster, SplittableRandom seeds) {
        var plan = new PlanBuilder(seeds.nextLong(), cluster);
        saved.stream()
                .flatMap(FaultPlan::steps)
                .mapToLong(step -> step instanceof Trigger.Writes(long count) ? count : 0)
                .filter(count -> count > plan.snapshotAbsence.writes())
                .max()
                .ifPresent(count ->
                        plan.snapshotAbsence =
                                EventsMissedWhileAbsent.ofWrites(Math.toIntExact(count)));
        return plan;
    }

    /** Those in which a former leader is elected again come first, and then the most similar. */
    private List<Episode> drawn(ClusterCapabilities cluster) {
        return rankings.computeIfAbsent(cluster, this::ranked).stream()
                .filter(EpisodeCatalogue.drawnOn(cluster)::contains)
                .filter(one -> mayReachGoal(one, cluster))
                .sorted(Comparator.comparing(one -> one.goal() != CoverageGoal.LEADS_AGAIN))
                .toList();
    }

    private boolean mayReachGoal(Episode episode, ClusterCapabilities cluster) {
        return hasSnapshots
                || !cluster.hearsRaft()
                || !episode.goal().needs().contains(CoverageGoal.Need.SNAPSHOTS);
    }

    /** Returns the episodes that have led to the finding, in turn with similar ones. */
    private List<Episode> related(ClusterCapabilities cluster) {
        List<Episode> ranked = rankings.computeIfAbsent(cluster, this::ranked);
        List<Episode> named =
                ranked.stream().filter(one -> origin.episodes().contains(one.toString())).toList();
        List<Episode> all = new ArrayList<>();
        for (Episode similar :
                ranked.stream()
                        .filter(one -> mayReachGoal(one, cluster))
                        .limit(SIMILAR_COUNT)
                        .toList()) {
            if (!named.isEmpty()) {
                all.add(named.get(all.size() / 2 % named.size()));
            }
            all.add(similar);
        }
        return all;
    }

    /** Returns all possible episodes. Those that resemble the saved faults most come first. */
    private List<Episode> ranked(ClusterCapabilities cluster) {
        List<Episode> possible =
                Stream.concat(
                                EpisodeCatalogue.ALL.stream(),
                                EpisodeCatalogue.OF_SWARMS.stream().flatMap(List::stream))
                        .filter(one -> one.isPossibleOn(cluster) && !cluster.faults().isEmpty())
                        .toList();
        Set<Object> wanted = new HashSet<>();
        saved.forEach(plan -> wanted.addAll(traits(plan)));
        Map<Episode, Double> likeness = new HashMap<>();
        for (Episode one : possible) {
            Set<Object> own = traits(plan(one, cluster, new SplittableRandom(0)));
            likeness.put(
                    one,
                    Sets.intersection(own, wanted).size() / (1.0 + Sets.union(own, wanted).size()));
        }
        return possible.stream()
                .sorted(Comparator.comparing(likeness::get, Comparator.reverseOrder()))
                .toList();
    }

    /** Returns what a plan does, without its times and nodes. */
    private static Set<Object> traits(FaultPlan plan) {
        Set<Object> all = new HashSet<>(plan.cues());
        for (PlannedFault fault : plan.faults()) {
            FaultKind kind = fault.kind();
            all.add(
                    List.of(
                            RelatedFaults.ORDINARY.contains(kind.family()) ? kind.family() : kind,
                            fault.target()));
            all.add(fault.clients());
        }
        return all;
    }
}
