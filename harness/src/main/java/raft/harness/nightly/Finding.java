package raft.harness.nightly;

import org.jspecify.annotations.Nullable;

import raft.harness.judge.Outcome;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A finding of a search, or else one kind of failure in one {@link Cell} of the matrix.
 *
 * <p>A failure is known if an earlier night has the same one, and new otherwise. Only nights whose
 * folders still exist are compared. An inconclusive test is not a failure.
 *
 * @param combination {@link Cell#id}; "" for a finding of a search, which is the same in every cell
 * @param finding what is wrong, in a few words
 */
record Finding(String combination, String finding) {
    /**
     * Returns the failure that a test has found, or null if it found none.
     *
     * @param explanation the checker's explanation of a violation, or null
     * @param name see {@link NightRun#finding}
     */
    static @Nullable Finding of(
            String combination,
            Outcome outcome,
            @Nullable String explanation,
            @Nullable String name) {
        return switch (outcome) {
            case VIOLATION ->
                    name != null
                            ? new Finding("", name)
                            : new Finding(
                                    combination,
                                    explanation == null ? "broken rule" : "contradicting answers");
            case ERROR -> new Finding(combination, "test could not run");
            case VALID, UNKNOWN, INSUFFICIENT_EVIDENCE -> null;
        };
    }

    /**
     * Returns the failures of all earlier nights of the same subject.
     *
     * @param night name of this night's folder, which begins with its start time
     */
    static Set<Finding> before(Path root, String night, NightOptions.Tested subject)
            throws IOException {
        Set<Finding> found = new HashSet<>();
        for (Path earlier : NightFolder.nights(root)) {
            if (earlier.getFileName().toString().compareTo(night) < 0
                    && NightFolder.at(earlier).hasSubject(subject)) {
                found.addAll(byFailure(NightFolder.at(earlier).done()).keySet());
            }
        }
        return found;
    }

    /** Returns each failure with the tests that found it. New failures come first. */
    static Map<Finding, List<NightRun>> byFailure(List<NightRun> runs) {
        Map<Finding, List<NightRun>> found = new LinkedHashMap<>();
        for (boolean known : new boolean[] {false, true}) {
            for (NightRun run : runs) {
                Finding failure = run.failure();
                if (failure != null && run.known() == known) {
                    found.computeIfAbsent(failure, f -> new ArrayList<>()).add(run);
                }
            }
        }
        return found;
    }
}
