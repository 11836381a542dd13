package raft.harness.judge;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;

/**
 * What the messages between the nodes have shown.
 *
 * @param broken the rules that they break, oldest first
 * @param draft a draft of the file of names; "" if the lab needs no names
 */
public record Overheard(Reading reading, List<Judgment> broken, String draft) {
    /** The file in a run's folder that holds the draft. */
    public static final String DRAFT_FILE = "raft.names.draft";

    /** A cluster that reads the messages between its nodes. */
    public interface Source {
        /** Returns null if this cluster does not listen to its nodes. */
        @Nullable Overheard overheard();

        /** Returns whether the nodes' transitions come from their messages, and prove nothing. */
        default boolean derivesTransitions() {
            return false;
        }
    }

    /**
     * How well the lab understood the messages.
     *
     * @param count how many it decoded
     * @param checked what it checked until the end, for example "votes"
     * @param unchecked what it did not check, each with the reason and perhaps a remedy
     * @param checkedShare the share of the time in which all rules were on, from the first fault,
     *     or else from the first message
     * @param rules the facts from which {@code checked} and {@code unchecked} follow
     * @param notes how the program differs from the paper
     * @param unusedNames the lines of raft.names that matched no message, each with its number
     */
    public record Reading(
            List<String> encodings,
            long count,
            List<String> checked,
            List<String> unchecked,
            double checkedShare,
            List<RuleCoverage> rules,
            List<Suspicion> warnings,
            List<String> notes,
            List<String> unusedNames) {
        /** The files of earlier releases lack the last four fields. */
        public Reading {
            rules = Objects.requireNonNullElse(rules, List.of());
            warnings = Objects.requireNonNullElse(warnings, List.of());
            notes = Objects.requireNonNullElse(notes, List.of());
            unusedNames = Objects.requireNonNullElse(unusedNames, List.of());
        }

        /** Derives the claims from the counts. */
        public static Reading of(
                List<String> encodings,
                long count,
                double checkedShare,
                List<RuleCoverage> rules,
                List<Suspicion> warnings,
                List<String> notes,
                List<String> unusedNames) {
            CoverageClaims claims = new CoverageClaims(rules);
            return new Reading(
                    encodings,
                    count,
                    claims.checked(),
                    claims.unchecked(),
                    checkedShare,
                    rules,
                    warnings,
                    notes,
                    unusedNames);
        }

        /** Returns one line for the user. */
        public String words() {
            return CoverageText.summary(
                    encodings, count, checked, unchecked, new CoverageClaims(rules));
        }

        /** Returns the names of the rules, or of whole groups, that were not on until the end. */
        public List<String> rulesOff() {
            return new CoverageClaims(rules).off();
        }

        /** Returns {@link #words}, then the notes and warnings. Details are indented. */
        public List<String> lines() {
            return CoverageText.lines(words(), warnings, notes, unusedNames);
        }
    }
}
