package raft.harness.search.engine;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.ShortPath;
import raft.harness.search.CampaignFolder;
import raft.harness.search.Deadline;
import raft.harness.search.SavedFailure;
import raft.harness.search.SearchListener;
import raft.harness.search.SearchOptions;
import raft.harness.search.replay.ReplayResult;
import raft.harness.search.replay.ReplayResultWording;
import raft.harness.subject.Subject;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Chooses the saved failures that a search replays before it tries new faults, and says what became
 * of each.
 */
final class SavedFailureRechecks {
    private static final int COUNT_MAX = 10;

    private final List<SavedFailure> failures;
    private final SearchListener listener;

    private SavedFailureRechecks(Collection<SavedFailure> failures, SearchListener listener) {
        this.failures = List.copyOf(failures);
        this.listener = listener;
    }

    /**
     * Takes the plan that the user has named, or else the newest failures that the options allow,
     * each once.
     *
     * @throws IOException with one sentence, if the search cannot play that plan
     */
    static SavedFailureRechecks of(
            Subject subject,
            SearchOptions options,
            CampaignFolder.Parameters wanted,
            SearchListener listener)
            throws IOException {
        if (options.plan() != null) {
            return new SavedFailureRechecks(
                    List.of(SavedFailure.ofPlanOption(options.plan(), subject, options)), listener);
        }
        return new SavedFailureRechecks(
                options.retries() ? newest(subject, options, wanted, listener) : List.of(),
                listener);
    }

    private static Collection<SavedFailure> newest(
            Subject subject,
            SearchOptions options,
            CampaignFolder.Parameters wanted,
            SearchListener listener)
            throws IOException {
        Map<List<Object>, SavedFailure> all = new LinkedHashMap<>();
        for (CampaignFolder search : CampaignFolder.newestFirst(options.root())) {
            Path record = search.path().resolve("campaign.json");
            try {
                if (!Files.isRegularFile(record)
                        || !listener.trusts(record)
                        || !search.parameters().testsTheSameAs(wanted)) {
                    continue;
                }
                for (CampaignFolder.Failure failure : search.failures()) {
                    if (all.size() == COUNT_MAX) {
                        return all.values();
                    }
                    SavedFailure saved = SavedFailure.ofSearch(search, failure, subject, options);
                    if (saved != null) {
                        all.putIfAbsent(List.of(failure.seed(), failure.finding()), saved);
                    }
                }
            } catch (IOException | RuntimeException e) {
                listener.tell(
                        "the saved failures in "
                                + ShortPath.of(search.path())
                                + " cannot be read, so they are left out");
            }
        }
        return all.values();
    }

    /** Gives each failure an equal share of the time that is left. */
    void replayAll(SearchLoop loop, Deadline end) throws IOException, InterruptedException {
        int left = failures.size();
        for (SavedFailure saved : failures) {
            Deadline share =
                    Deadline.after(Duration.ofMillis((long) (1e3 * end.secondsLeft() / left--)));
            ReplayResult result =
                    end.hasPassed() || listener.isStopped() ? null : loop.retry(saved, share, end);
            print(saved, result, result != null && result.mode().usesScheduler());
        }
    }

    /**
     * Replays the plan that the user has named. Its last run comes to its end, however late that
     * is.
     */
    void replayPlan(SearchLoop loop, Deadline end) throws IOException, InterruptedException {
        SavedFailure plan = failures.getFirst();
        print(plan, loop.retry(plan, end, Deadline.NEVER), true);
    }

    private void print(SavedFailure saved, @Nullable ReplayResult result, boolean hasEvidence)
            throws IOException {
        String evidence =
                result != null && hasEvidence ? new ReplayResultWording(result).evidence() : "";
        listener.print(
                "Saved failure %d (%s) %s%s"
                        .formatted(
                                Objects.requireNonNull(saved.seed()).number(),
                                Objects.requireNonNull(saved.finding()).words(),
                                result == null
                                        ? "got no time; raise --budget"
                                        : new ReplayResultWording(result).inSearch(),
                                evidence.isEmpty() ? "" : ". " + evidence));
    }
}
