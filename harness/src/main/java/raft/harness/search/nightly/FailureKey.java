package raft.harness.search.nightly;

import org.jspecify.annotations.Nullable;

import raft.harness.judge.FindingSignature;
import raft.harness.search.kept.Cause;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The key of a failure, which is equal for the same failure in another test or nightly run. An
 * inconclusive test is not a failure.
 */
sealed interface FailureKey {
    /** Returns what is wrong, in a few words. */
    String title();

    /** Returns whether an earlier night has had this failure under that key. */
    default boolean repeats(FailureKey earlier) {
        return equals(earlier);
    }

    /** Returns whether it is another case of a failure of the same night. */
    default boolean joins(FailureKey other) {
        return equals(other);
    }

    /**
     * A violation, which is the same in every {@link Cell}.
     *
     * @param preconditions the rare circumstances under which a search has found it
     * @param cause null unless messages prove it
     */
    record Violation(FindingSignature signature, List<String> preconditions, @Nullable Cause cause)
            implements FailureKey {
        @Override
        public String title() {
            return signature.words(preconditions);
        }

        /** Replays may have shown by now that a precondition was not needed. */
        @Override
        public boolean repeats(FailureKey earlier) {
            return earlier instanceof Violation then
                    && isAlike(then)
                    && then.preconditions.containsAll(preconditions);
        }

        @Override
        public boolean joins(FailureKey other) {
            return other instanceof Violation first
                    && isAlike(first)
                    && (preconditions.equals(first.preconditions)
                            || (hasStepOf(first)
                                    && preconditions.containsAll(first.preconditions)));
        }

        /** Two proven steps decide. One step may have several symptoms, and two steps one. */
        private boolean isAlike(Violation other) {
            return hasStepOf(other)
                    || (signature.equals(other.signature)
                            && (cause == null || other.cause == null || cause.equals(other.cause)));
        }

        private boolean hasStepOf(Violation other) {
            return cause != null
                    && cause.equals(other.cause)
                    && Cause.mayLeadTo(signature)
                    && Cause.mayLeadTo(other.signature);
        }
    }

    /**
     * A test that could not run, or a violation of an older night, which has no signature.
     *
     * @param combination {@link Cell#id}; "" for a finding of a search
     */
    record Named(String combination, String title) implements FailureKey {}

    /** Returns each failure with the tests that found it. New failures come first. */
    static Map<FailureKey, List<NightRun>> byFailure(List<NightRun> runs) {
        Map<FailureKey, List<NightRun>> found = new LinkedHashMap<>();
        for (boolean known : new boolean[] {false, true}) {
            for (NightRun run : runs) {
                FailureKey failure = run.failure();
                if (failure != null && run.known() == known) {
                    FailureKey first =
                            found.keySet().stream()
                                    .filter(failure::joins)
                                    .findFirst()
                                    .orElse(failure);
                    found.computeIfAbsent(first, _ -> new ArrayList<>()).add(run);
                }
            }
        }
        return found;
    }
}
