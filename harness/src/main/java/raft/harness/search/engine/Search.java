package raft.harness.search.engine;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ExecutionMode;
import raft.harness.faults.FaultChoice;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Promise;
import raft.harness.judge.CommandRecord;
import raft.harness.judge.Outcome;
import raft.harness.plan.RequestedSettings;
import raft.harness.plan.Scenario;
import raft.harness.plan.coverage.Coverage;
import raft.harness.search.CampaignFolder;
import raft.harness.search.Deadline;
import raft.harness.search.SearchListener;
import raft.harness.search.SearchOptions;
import raft.harness.search.SearchResult;
import raft.harness.search.SearchTotals;
import raft.harness.search.WarmSearchResults;
import raft.harness.search.kept.AcceptedFinding;
import raft.harness.subject.Choice;
import raft.harness.subject.Subject;
import raft.harness.workload.Workloads;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Searches a subject for bugs (docs/search.md), in four phases:
 *
 * <ol>
 *   <li>Retry the failures of earlier searches, in a part of the budget.
 *   <li>Generate storms of episodes, and run them.
 *   <li>Save what they have covered, with what the missing goals need.
 *   <li>Shrink the findings, and save a run of each.
 * </ol>
 *
 * <p>{@link SeedLoop} runs one seed after another in memory. {@link WarmClusterLoop} feeds warm
 * clusters of real processes, in real or virtual time. It shrinks a finding at once, because the
 * smallest plan decides how the search goes on.
 */
public final class Search {

    static final int USUAL_COUNT = 1_000;

    /** Saved failures get a quarter of the budget. */
    private static final int BUDGET_PER_RETRIES = 4;

    private Search() {}

    /** Returns why these options allow no search of a prepared subject, or "". */
    public static String whyNot(Subject subject, SearchOptions options) {
        if (options.nodes() < 0 || options.nodes() > SearchOptions.NODES_MAX) {
            return "--nodes must be between 1 and 9, got " + options.nodes();
        }

        try {
            if (options.faults() != null
                    && options.allowed(options.possibleFaults(subject)).isEmpty()) {
                return "the search can use none of the faults '%s' on these nodes; choose others with --faults, or use 'raft test'"
                        .formatted(options.faults());
            }
        } catch (IllegalArgumentException unknownName) {
            return String.valueOf(unknownName.getMessage());
        }
        if (subject.mode().runsInMemory()
                && !subject.choice().isOwnNode()
                && !Collections.disjoint(
                        options.waived(), Set.of(Promise.FRESH_READS, Promise.PROGRESS))) {
            return "a search in the simulator cannot waive fresh-reads or progress; leave that out,"
                    + " or use 'raft test'";
        }
        String workload = Objects.requireNonNullElse(options.workload(), Scenario.REGISTER);
        String refusal = options.workload() == null ? "" : subject.whyNot(workload);
        return refusal.isEmpty()
                ? RequestedSettings.whyNotWaived(
                        options.waived(), Workloads.parse(workload).make(1, 1, 1))
                : refusal;
    }

    /**
     * @param subject prepared
     * @param record gets each violation at once, so it has them even if this method throws
     * @throws IOException with one sentence for the user, also if the nodes do not start
     */
    public static SearchResult run(
            Subject subject, SearchOptions options, SearchListener listener, CommandRecord record)
            throws IOException, InterruptedException {

        CampaignFolder.Parameters parameters = parameters(subject, options);
        var duration = new SearchDuration(options);
        boolean isCounted = options.budget().isZero() && parameters.count() < Integer.MAX_VALUE;
        if (!isCounted) {
            listener.tell(duration.forecast());
        }
        tellUnusedFaults(subject, options, listener);
        SavedFailureRechecks earlier =
                SavedFailureRechecks.of(subject, options, parameters, listener);
        CampaignFolder folder =
                CampaignFolder.create(options.root(), options.firstSeed(), Instant.now());
        try (SearchLoop loop =
                subject.mode().runsInMemory()
                        ? new SeedLoop(subject, options, parameters, folder, listener, record)
                        : WarmClusterLoop.of(subject, options, folder, listener, record)) {
            Duration time = duration.budget();
            Deadline budget = isCounted ? Deadline.NEVER : Deadline.after(time);
            earlier.replayAll(loop, Deadline.after(time.dividedBy(BUDGET_PER_RETRIES)));

            SearchTotals totals = loop.generate(budget);

            addEarlyEnd(options, listener, loop, record);
            WarmSearchResults clusters = loop.clusters();
            Coverage coverage = totals.coverage();
            if (coverage != null) {
                Set<Promise> waived = clusters == null ? options.waived() : clusters.waived();
                ExecutionMode mode =
                        clusters == null ? subject.mode() : clusters.statistics().mode();
                coverage.advise(
                        new MissedGoalExplainer(
                                        subject, mode, options.nodes(), waived, coverage.goals())
                                ::needs);
            }
            List<CampaignFolder.Failure> failures =
                    folder.failures().stream()
                            .sorted(Comparator.comparingLong(CampaignFolder.Failure::seed))
                            .toList();
            SearchResult result =
                    new SearchResult(
                            record,
                            folder,
                            parameters,
                            totals,
                            failures,
                            List.of(),
                            clusters,
                            loop.episodes(),
                            loop.accepted(),
                            AcceptedFinding.unused(
                                    options.kept().acceptances(),
                                    Stream.concat(
                                                    loop.accepted().stream(),
                                                    earlier.stillShowing().stream())
                                            .toList()));

            Map<String, Object> figures = new TreeMap<>(Map.of("cluster", subject.kind().label()));
            figures.put("outlines", loop.episodes().playedOutlines());
            figures.put(TimeModesUsed.FIELD, TimeModesUsed.of(result, loop.whyReal()));
            figures.putAll(clusters == null ? Map.of() : clusters.statistics().figures());
            result.end();
            // A second Ctrl-C may end the last phase.
            folder.ended(result, figures);

            loop.saveFindings();
            folder.ended(result, figures);
            return result;
        } finally {
            // This removes only the empty folder of a search that could not begin.
            var _ = folder.path().toFile().delete();
        }
    }

    /** A budget or a deadline may end a search, but a count without a budget is owed in full. */
    private static void addEarlyEnd(
            SearchOptions options, SearchListener listener, SearchLoop loop, CommandRecord record) {
        if (listener.isStopped() && !options.deadline().hasPassed()) {
            record.add(
                    Outcome.INSUFFICIENT_EVIDENCE,
                    "the search was interrupted; let it come to its end");
        } else if (options.count() > 0 && options.budget().isZero() && loop.hasSeedsLeft()) {
            record.add(
                    Outcome.INSUFFICIENT_EVIDENCE,
                    "the search has not run all seeds of --count; lower that, or raise --deadline");
        }
    }

    private static void tellUnusedFaults(
            Subject subject, SearchOptions options, SearchListener listener) {
        Set<FaultKind> used = options.allowed(options.possibleFaults(subject));
        for (var named :
                FaultChoice.parse(Objects.requireNonNullElse(options.faults(), "all")).requests()) {
            if (named.insisted() && Collections.disjoint(named.kinds(), used)) {
                listener.tell("the search cannot use " + named.label() + " faults on these nodes");
            }
        }
    }

    private static CampaignFolder.Parameters parameters(Subject subject, SearchOptions options) {
        Choice choice = subject.choice();
        int usualCount =
                subject.mode().runsInMemory() && !options.hasLimit()
                        ? USUAL_COUNT
                        : Integer.MAX_VALUE;
        return new CampaignFolder.Parameters(
                options.firstSeed(),
                options.count() > 0 ? options.count() : usualCount,
                options.workSeconds(subject),
                choice.bug(),
                options.workload(),
                choice.bin(),
                digest(subject),
                options.faults(),
                options.shard(),
                options.labCommit(),
                Runtime.version().toString());
    }

    /** Tells real nodes apart. It is equal for the shards of one command on different machines. */
    private static @Nullable String digest(Subject subject) {
        Choice choice = subject.choice();
        if (subject.mode().runsInMemory() || choice.bin() != null) {
            return null;
        }
        Path file = choice.compose() == null ? null : choice.compose().getFileName();
        String words =
                Objects.requireNonNullElse(
                        choice.run(), file + " " + subject.nodes() + " " + choice.variantWords());
        return Integer.toHexString(words.hashCode());
    }
}
