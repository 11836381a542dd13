package raft.harness.plan;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.common.collect.Sets;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.Cue;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * All that a plan needs besides its faults, to repeat a run of a search in virtual time.
 *
 * @param selfTest whether the run began with the client's self-test
 * @param episodes the first one stands for the start, and has no faults
 * @param runs how many other seeds have played these episodes
 * @param failures how many of those have shown the plan's finding
 * @param triggers the kinds of messages that came while a fault waited for them; null for none
 */
public record ReproductionParameters(
        long seed,
        int nodes,
        String workload,
        int concurrency,
        boolean selfTest,
        List<Part> episodes,
        int runs,
        int failures,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable List<String> triggers) {
    private static final long DAY_MILLIS = 86_400_000;

    /**
     * One episode.
     *
     * @param faults how many of the plan's next faults it has
     */
    public record Part(
            int faults, long electionMillis, double rate, long timeoutMillis, long timeMillis) {
        private boolean isValid() {
            return faults >= 0
                    && rate >= 0
                    && rate <= 1_000_000
                    && electionMillis <= DAY_MILLIS / 24
                    && LongStream.of(electionMillis, timeoutMillis, timeMillis)
                            .allMatch(millis -> millis > 0 && millis <= DAY_MILLIS);
        }
    }

    public static ReproductionParameters of(
            List<Scenario> played, boolean selfTest, Set<Cue> triggers) {
        Scenario start = played.getFirst();
        List<Part> parts =
                played.stream()
                        .map(one ->
                                new Part(
                                        one.plan().faults().size(),
                                        one.plan().electionMillis(),
                                        one.rate(),
                                        one.load().timeout().toMillis(),
                                        one.runNanos() / 1_000_000))
                        .toList();
        return new ReproductionParameters(
                start.options().seed(),
                start.options().nodeCount(),
                start.workload(),
                start.concurrency(),
                selfTest,
                parts,
                0,
                0,
                triggers.stream().map(Cue::label).sorted().toList());
    }

    public ReproductionParameters counted(int failureCount, int runCount) {
        return new ReproductionParameters(
                seed,
                nodes,
                workload,
                concurrency,
                selfTest,
                episodes,
                runCount,
                failureCount,
                triggers);
    }

    /** Returns those {@link #triggers} that this version of the lab knows. */
    public Set<Cue> cues() {
        return Stream.of(Cue.values())
                .filter(cue -> triggers != null && triggers.contains(cue.label()))
                .collect(Sets.toImmutableEnumSet());
    }

    /** Returns false if an edit of the file has spoiled it. */
    public boolean fits(FaultPlan plan) {
        boolean hasEpisodes =
                episodes != null
                        && !episodes.isEmpty()
                        && episodes.stream().allMatch(one -> one != null && one.isValid());
        return hasEpisodes
                && episodes.getFirst().rate > 0
                && episodes.stream().mapToLong(Part::faults).sum() == plan.faults().size()
                && workload != null
                && nodes >= 1
                && concurrency >= 1
                && concurrency <= 1_000
                && failures >= 0
                && failures <= runs;
    }

    /** Takes a plan apart into the scenarios from which its run has built it. */
    public List<Scenario> scenarios(FaultPlan plan) {
        List<String> members = Scenario.members(SimOptions.defaults(seed, nodes));
        List<Scenario> all = new ArrayList<>();
        int done = 0;
        for (Part part : episodes) {
            List<PlannedFault> own =
                    plan.only(plan.faults().subList(done, done + part.faults)).faults();
            var episode = new FaultPlan(FaultPlan.numbered(own), true, part.electionMillis);
            var load =
                    new Load(
                            workload,
                            part.rate,
                            concurrency,
                            Duration.ofMillis(part.timeoutMillis));
            all.add(
                    Scenario.ofRealNodes(seed, members, episode, load)
                            .lasting(part.timeMillis * 1_000_000));
            done += part.faults;
        }
        return all;
    }
}
