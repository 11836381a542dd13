package raft.harness.search.engine;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.RepeatCommand;
import raft.harness.explain.report.ShortPath;
import raft.harness.search.CampaignFolder;
import raft.harness.search.Deadline;
import raft.harness.search.SavedFailure;
import raft.harness.search.SearchListener;
import raft.harness.search.SearchOptions;
import raft.harness.search.kept.AcceptedFinding;
import raft.harness.search.kept.KeptFindings;
import raft.harness.search.replay.ReplayResult;
import raft.harness.search.replay.ReplayResultWording;
import raft.harness.subject.Subject;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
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

    /** The names of those that the project keeps. */
    private final Map<SavedFailure, String> names = new HashMap<>();

    /** The acceptances in force, by name. */
    private final Map<String, AcceptedFinding> accepted = new HashMap<>();

    private final List<AcceptedFinding> stillShowing = new ArrayList<>();
    private final SearchListener listener;

    private SavedFailureRechecks(Collection<SavedFailure> failures, SearchListener listener) {
        this.failures = List.copyOf(failures);
        this.listener = listener;
    }

    /** Takes the kept findings, and the newest failures that the options allow, each once. */
    static SavedFailureRechecks of(
            Subject subject,
            SearchOptions options,
            CampaignFolder.Parameters wanted,
            SearchListener listener)
            throws IOException {

        Map<SavedFailure, String> kept = kept(subject, options, listener);
        List<SavedFailure> all = new ArrayList<>(kept.keySet());
        all.addAll(options.retries() ? newest(subject, options, wanted, listener) : List.of());
        var rechecks = new SavedFailureRechecks(all, listener);
        rechecks.names.putAll(kept);
        options.kept().acceptances().forEach(open -> rechecks.accepted.put(open.name(), open));
        return rechecks;
    }

    /** The shards share them. Regression tests come before the accepted findings. */
    private static Map<SavedFailure, String> kept(
            Subject subject, SearchOptions options, SearchListener listener) throws IOException {
        KeptFindings kept = options.kept();
        Map<SavedFailure, String> all = new LinkedHashMap<>();
        List<String> names =
                kept.byName().keySet().stream()
                        .sorted(Comparator.comparing(name -> kept.named(name).accepted() != null))
                        .toList();
        for (String name : options.shard().part(names)) {
            SavedFailure saved = SavedFailure.ofKept(kept.playable(name), subject, options);
            if (saved == null) {
                listener.tell(
                        "this search cannot replay the kept finding %s; use: %s"
                                .formatted(name, RepeatCommand.of(kept.file(name))));
            } else {
                all.put(saved, name);
            }
        }
        return all;
    }

    private static Collection<SavedFailure> newest(
            Subject subject,
            SearchOptions options,
            CampaignFolder.Parameters wanted,
            SearchListener listener)
            throws IOException {
        Map<List<Object>, SavedFailure> all = new LinkedHashMap<>();
        for (CampaignFolder search : CampaignFolder.newestFirst(options.root())) {
            Path record = search.path().resolve(CampaignFolder.RECORD);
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
            print(saved, result);
            if (stillShows(saved, result)) {
                stillShowing.add(accepted.get(names.get(saved)));
            }
        }
    }

    private boolean stillShows(SavedFailure saved, @Nullable ReplayResult result) {
        return result != null && result.shown() != null && accepted.containsKey(names.get(saved));
    }

    /** Returns the accepted findings whose own plans have failed again. */
    List<AcceptedFinding> stillShowing() {
        return stillShowing;
    }

    private void print(SavedFailure saved, @Nullable ReplayResult result) throws IOException {
        String evidence =
                result != null && result.mode().usesScheduler()
                        ? new ReplayResultWording(result).evidence()
                        : "";
        listener.print(
                "%s (%s) %s%s"
                        .formatted(
                                names.containsKey(saved)
                                        ? "Kept finding " + names.get(saved)
                                        : "Saved failure "
                                                + Objects.requireNonNull(saved.seed()).number(),
                                Objects.requireNonNull(saved.finding()).words(),
                                result == null
                                        ? "got no time; raise --budget"
                                        : stillShows(saved, result)
                                                ? "still shows"
                                                : new ReplayResultWording(result).inSearch(),
                                evidence.isEmpty() ? "" : ". " + evidence));
    }
}
