package raft.harness.run;

import com.google.common.collect.Sets;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Cluster;
import raft.harness.faults.ClockSkews;
import raft.harness.faults.FaultChoice;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.Recipe;
import raft.harness.judge.Gate;
import raft.harness.plan.Settings;
import raft.harness.plan.SubjectRunDefaults;
import raft.harness.plan.SubjectRunDefaults.Trait;
import raft.harness.plan.episodes.ClusterCapabilities;
import raft.harness.plan.episodes.EpisodeChainPlanner;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Fits the faults that a run was asked for to the cluster that has started. */
record Planner(
        Settings settings, SubjectRunDefaults policy, Cluster cluster, Consumer<String> progress) {
    /**
     * @param choice the part of the requested faults that the cluster can have
     */
    record Drawn(FaultPlan plan, FaultChoice choice) {}

    /** Returns the failed gate if the cluster supports none of the requested faults, else null. */
    @Nullable Gate noFaultIsPossible() {
        boolean drawsPlan = settings.plan() == null;
        // A program's saved plan may kill it, even if new plans do not.
        if (!drawsPlan && policy.has(Trait.TAKES_ANY_PLAN)) {
            return null;
        }
        Map<FaultKind, String> impossible = new EnumMap<>(FaultKind.class);
        if (!cluster.whyNoLeader().isEmpty()) {
            FaultKind.forLeader().stream()
                    .filter(kind -> !kind.onlyPrefersLeader())
                    .forEach(kind -> impossible.put(kind, cluster.whyNoLeader()));
        }
        boolean alone = cluster.nodes().size() + cluster.traits().spares().size() == 1;
        // Maelstrom runs a single program with --nemesis partition, and its command lines work
        // here.
        if (alone && drawsPlan && !policy.has(Trait.TAKES_ANY_PLAN)) {
            Stream.of(FaultKind.values())
                    .filter(FaultKind::needsSeveralNodes)
                    .forEach(kind -> impossible.put(kind, "they need several nodes"));
        }
        impossible.putAll(impossible());
        FaultChoice choice = settings.faults().choice();
        return choice.isImpossible(impossible.keySet())
                ? Gate.noFaultIsPossible(choice.impossible(impossible))
                : null;
    }

    /** Returns the kinds that the cluster does not support or is too small for, with the reason. */
    private Map<FaultKind, String> impossible() {
        Map<FaultKind, String> impossible = FaultKind.impossibleAmong(cluster.nodes().size());
        impossible.putAll(cluster.impossible());
        return impossible;
    }

    /**
     * Generates the plan. Faults that this cluster does not support are left out. If the user asked
     * for such a fault by name, it stays in the plan, so that the run shows it as skipped.
     */
    Drawn draw(long electionMillis) {
        return settings.faults().choice().labels().contains(FaultChoice.STORM)
                ? storm(settings.isPaced(policy) ? electionMillis : 0)
                : generatedPlan(electionMillis);
    }

    private Drawn storm(long electionMillis) {
        if (!cluster.whyNoLeader().isEmpty()) {
            progress.accept(cluster.whyNoLeader());
        }
        Set<FaultKind> possible = settings.faults().choice().kinds();
        possible.removeAll(impossible().keySet());

        FaultPlan storm =
                EpisodeChainPlanner.test(
                        settings.seed(),
                        new ClusterCapabilities(
                                cluster.nodes(),
                                possible,
                                electionMillis,
                                cluster.messages().hearsRaft(),
                                cluster.whyNoLeader().isEmpty()),
                        settings.time().toMillis());
        // A bug that needs no wrong clock should show without one, so the first fault comes alone.
        FaultPlan skewed =
                new ClockSkews(
                                settings.seed(),
                                possible,
                                Math.max(electionMillis, FaultPlan.USUAL_ELECTION_MILLIS))
                        .addToStorm(storm, 1);
        return new Drawn(skewed, FaultChoice.ofPlan(skewed));
    }

    private Drawn generatedPlan(long electionMillis) {
        FaultChoice choice = settings.faults().choice();
        Set<FaultKind> aimed = FaultKind.forLeader();
        if (!cluster.whyNoLeader().isEmpty() && !Collections.disjoint(choice.kinds(), aimed)) {
            progress.accept(cluster.whyNoLeader());
            choice = choice.within(aimed);
        }
        Map<FaultKind, String> impossible = impossible();
        choice.impossible(impossible).forEach(progress);
        choice = choice.within(impossible.keySet());

        if (cluster.nodes().size() + cluster.traits().spares().size() == 1) {
            List<String> lost = new ArrayList<>(choice.labels());
            choice = choice.ofOneNode();
            lost.removeAll(choice.labels());
            if (!lost.isEmpty()) {
                progress.accept(
                        "these faults need several nodes and are left out: "
                                + String.join(", ", lost));
            }
        }
        if (!settings.whyShorterFaults().isEmpty()) {
            progress.accept(settings.whyShorterFaults());
        }
        FaultPlan drawn =
                FaultPlan.generate(
                        settings.seed(),
                        Stream.concat(cluster.nodes().stream(), cluster.traits().spares().stream())
                                .toList(),
                        withRecipes(choice, impossible.keySet()),
                        settings.time().toMillis(),
                        settings.faultIntervalMillis());
        Set<FaultKind> skews = Sets.difference(choice.skews(), impossible.keySet());
        drawn = new ClockSkews(settings.seed(), skews, electionMillis).addToSlots(drawn);
        return new Drawn(
                cluster.whyNoLeader().isEmpty() ? drawn : drawn.withoutKnownLeader(), choice);
    }

    /** These recipes go only into the plan, so the gates do not require them. */
    private FaultChoice withRecipes(FaultChoice choice, Set<FaultKind> impossible) {
        if (settings.members().size() < Recipe.EXTRA_NODES_MIN
                || settings.time().toMillis() < Recipe.EXTRA_MILLIS_MIN) {
            return choice;
        }
        FaultChoice more = policy.has(Trait.ADDS_RECIPES) ? choice.forPrograms() : choice;
        return cluster.whyNoLeader().isEmpty()
                        && Collections.disjoint(impossible, Recipe.CLOCK_PAST_LEASE.kinds())
                ? more.againstLeases()
                : more;
    }
}
