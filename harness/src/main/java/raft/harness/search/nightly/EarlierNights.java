package raft.harness.search.nightly;

import org.jspecify.annotations.Nullable;

import raft.harness.judge.Outcome;
import raft.harness.support.files.NewerFormatException;

import tools.jackson.core.JacksonException;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the earlier nights of the same subject have found and tested. Only nights whose folders
 * still exist count.
 */
final class EarlierNights {
    private final Map<FailureKey, FailureSighting.Span> failures = new LinkedHashMap<>();

    /** The failures since the last valid night. */
    private final Set<FailureKey> open = new HashSet<>();

    // The name of the last night that has done this for each cell.
    private final Map<String, String> lastTest = new HashMap<>();
    private final Map<String, String> lastSearch = new HashMap<>();

    /**
     * @param night name of this night's folder, which begins with its start time
     */
    EarlierNights(Path root, String night, NightOptions.Tested subject) throws IOException {
        for (Path earlier : NightFolder.nights(root)) {
            String name = earlier.getFileName().toString();
            if (name.compareTo(night) < 0 && NightFolder.at(earlier).hasSubject(subject)) {
                add(name, NightFolder.at(earlier).done());
                if (wasValid(NightFolder.at(earlier))) {
                    open.clear();
                }
            }
        }
    }

    private static boolean wasValid(NightFolder night) {
        try {
            return night.isFinished() && Outcome.of(night.summary().verdict()) == Outcome.VALID;
        } catch (IOException | JacksonException | NewerFormatException e) {
            return false;
        }
    }

    /** Returns whether an earlier night had the failure of this test, and none was valid since. */
    boolean isStillOpen(NightRun run) {
        FailureKey failure = run.failure();
        return failure != null && open.stream().anyMatch(earlier -> isSame(failure, earlier));
    }

    private static boolean isSame(FailureKey failure, FailureKey earlier) {
        return earlier.equals(OlderNight.named(failure)) || failure.repeats(earlier);
    }

    private void add(String night, List<NightRun> runs) {
        open.addAll(FailureKey.byFailure(runs).keySet());
        FailureKey.byFailure(runs)
                .forEach((failure, same) ->
                        failures.merge(
                                failure,
                                FailureSighting.span(night, failure, same),
                                (old, now) ->
                                        new FailureSighting.Span(
                                                now.finding(), old.firstSeen(), now.lastSeen())));
        for (NightRun run : runs) {
            lastTest.put(run.cell(), night);
            if (run.searchedSeeds() > 0) {
                lastSearch.put(run.cell(), night);
            }
        }
    }

    /** Returns when an earlier night first had the failure of this test, or null. */
    @Nullable FailureSighting firstSighting(NightRun run) {
        FailureKey failure = run.failure();
        if (failure == null) {
            return null;
        }

        return failures.entrySet().stream()
                .filter(one -> isSame(failure, one.getKey()))
                .map(one -> one.getValue().firstSeen())
                .findFirst()
                .orElse(null);
    }

    /** Returns the earlier violations that these tests have not shown. */
    List<FailureSighting.Span> notSeenIn(List<NightRun> runs) {
        Set<FailureKey> seen = FailureKey.byFailure(runs).keySet();
        return failures.entrySet().stream()
                .filter(one ->
                        one.getKey() instanceof FailureKey.Violation
                                && seen.stream().noneMatch(now -> now.repeats(one.getKey())))
                .map(Map.Entry::getValue)
                .toList();
    }

    /** Returns the cells, beginning with those that have waited longest for a test or a search. */
    List<Cell> longestWaitingFirst(List<Cell> cells) {
        List<Cell> ordered = new ArrayList<>(cells);
        ordered.sort(
                Comparator.comparing((Cell cell) -> lastTest.getOrDefault(cell.id(), ""))
                        .thenComparing(cell -> lastSearch.getOrDefault(cell.id(), "")));
        return ordered;
    }
}
