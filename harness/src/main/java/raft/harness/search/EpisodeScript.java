package raft.harness.search;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Intervention;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.plan.PlanFile;
import raft.harness.plan.ReproductionParameters;
import raft.harness.plan.Scenario;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A fixed list of short fault sequences, called episodes, that a cluster in virtual time plays as
 * they are.
 *
 * @param scenarios the first one stands for the start, and has no faults
 * @param intervention null unless the run is an experiment
 */
public record EpisodeScript(
        List<Scenario> scenarios,
        boolean testsClient,
        End end,
        @Nullable Intervention intervention) {

    /**
     * Runs that count failures add at least this to the seed. The seeds of shrinking are lower, so
     * the count is not biased by its choice.
     */
    public static final long FIRST_COUNTED_SEED = 10_000;

    /** When the cluster stops playing. */
    public enum End {
        AFTER_LAST_EPISODE,
        /** No episode follows a violation. */
        AT_VIOLATION,
        /** Besides, a flood of messages without a write counts as a stall at once. */
        AT_VIOLATION_OR_LOOP
    }

    public EpisodeScript with(Intervention other) {
        return new EpisodeScript(scenarios, testsClient, end, other);
    }

    /**
     * Returns the exact repetition of a saved plan, or null if that was played in real time.
     *
     * @throws IOException with one sentence for the user
     */
    public static @Nullable EpisodeScript read(Path file) throws IOException {
        PlanFile.Content saved = PlanFile.content(file);
        ReproductionParameters reproducer = saved.reproducer();
        if (reproducer == null) {
            return null;
        }
        int size = PlanFile.nodeCount(file);
        String problem = "it does not fit the faults";
        try {
            if (reproducer.fits(saved.plan())
                    && reproducer.nodes() <= SearchOptions.NODES_MAX
                    && (size == 0 || size == reproducer.nodes())) {
                return new EpisodeScript(
                        reproducer.scenarios(saved.plan()),
                        reproducer.selfTest(),
                        End.AFTER_LAST_EPISODE,
                        null);
            }
        } catch (IllegalArgumentException unknownWorkload) {
            problem = "its workload is unknown";
        }
        throw new IOException(
                "%s: \"virtualTime\" is wrong, because %s; undo your edit, or remove that field"
                        .formatted(file, problem));
    }

    /** Returns the exact repetition of a run in virtual time. */
    public static EpisodeScript of(RunResult run) throws IOException {
        return Objects.requireNonNull(read(run.planFile()))
                .on(Scenario.members(run.scenario().options()));
    }

    /**
     * Returns it for nodes that have their own names, as those of a Compose file do.
     *
     * @param names empty for n1, n2, …
     * @throws IOException with one sentence for the user
     */
    public EpisodeScript on(List<String> names) throws IOException {
        int size = scenarios.getFirst().options().nodeCount();
        if (names.isEmpty()) {
            return this;
        }
        if (names.size() != size) {
            throw new IOException(
                    "the saved schedule is for %d nodes, but there are %d; search again"
                            .formatted(size, names.size()));
        }
        return new EpisodeScript(
                scenarios.stream().map(one -> one.with(one.options().withNames(names))).toList(),
                testsClient,
                end,
                intervention);
    }

    /** Plays the episodes of a scenario one by one. */
    public static EpisodeScript of(Scenario whole, End end) {
        FaultPlan plan = whole.plan();
        Scenario calm =
                whole.with(
                        new FaultPlan(
                                List.of(),
                                false,
                                plan.isPaced()
                                        ? plan.electionMillis()
                                        : FaultPlan.USUAL_ELECTION_MILLIS));
        List<Scenario> all = new ArrayList<>(List.of(calm));
        for (List<PlannedFault> faults : PlanParts.episodes(plan)) {
            all.add(WarmScenarioFactory.episode(whole, PlanParts.only(plan, faults), whole.load()));
        }
        return new EpisodeScript(
                plan.faults().isEmpty() ? List.of(calm, calm) : all, false, end, null);
    }

    /** Returns the same episodes under another schedule of threads and messages. */
    public EpisodeScript withLaterSeed(long difference) {
        return new EpisodeScript(
                scenarios.stream()
                        .map(one ->
                                one.with(one.options().withSeed(one.options().seed() + difference)))
                        .toList(),
                testsClient,
                end,
                intervention);
    }
}
