package raft.harness.judge;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.Promise;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * The identity of a finding. It is equal for the same bug in another run, so it decides whether a
 * finding is new, and whether a replay has shown it again.
 *
 * @param rule the name of the broken {@link Rule}
 * @param anomaly what transactions did wrong, such as "G-single"; otherwise ""
 * @param place the error and the function of a crash; "" for other kinds, or if it is unknown
 * @param diagnosis null if its run has none. It is no part of the identity, because one bug can do
 *     several kinds of harm
 */
public record FindingSignature(
        String rule,
        FindingKind kind,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) String anomaly,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) String place,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Name diagnosis) {
    /** What the diagnosis of a run calls its finding. */
    public record Name(String name, boolean isStaleRead) {}

    /** The name of {@link #failedGate}. */
    public static final String GATE = "finding-checked";

    public FindingSignature {
        // Files leave empty fields out.
        anomaly = Objects.requireNonNullElse(anomaly, "");
        place = Objects.requireNonNullElse(place, "");
    }

    public FindingSignature(String rule, FindingKind kind, String anomaly, String place) {
        this(rule, kind, anomaly, place, null);
    }

    public FindingSignature named(Name other) {
        return new FindingSignature(rule, kind, anomaly, place, other);
    }

    /** Returns whether both the judges and the diagnosis see nothing worse than old reads. */
    @JsonIgnore
    public boolean isOnlyStale() {
        return kind == FindingKind.STALE_READ && (diagnosis == null || diagnosis.isStaleRead);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof FindingSignature that
                && rule.equals(that.rule)
                && kind == that.kind
                && anomaly.equals(that.anomaly)
                && place.equals(that.place);
    }

    @Override
    public int hashCode() {
        return Objects.hash(rule, kind, anomaly, place);
    }

    /**
     * Returns the signature for a file that names only the rule.
     *
     * @param staleRead whether the finding was only a stale read; null if the file cannot say
     */
    public static FindingSignature ofRule(String rule, @Nullable Boolean staleRead) {
        Rule named = Rules.named(rule);
        return new FindingSignature(
                rule,
                FindingKind.of(named, named.equals(Rules.LINEARIZABILITY) ? staleRead : null),
                "",
                "");
    }

    /**
     * Reads a signature from a file's JSON. Returns null if it is missing, damaged or of a later
     * release.
     */
    public static @Nullable FindingSignature read(JsonNode json) {
        try {
            return json.hasNonNull("rule") && json.hasNonNull("kind")
                    ? JsonMapper.shared().treeToValue(json, FindingSignature.class)
                    : null;
        } catch (JacksonException e) {
            return null;
        }
    }

    /**
     * Returns whether a run with these signatures has shown this finding. A part that this
     * signature lacks fits any value.
     */
    public boolean isAmong(List<FindingSignature> shown) {
        return shown.stream().anyMatch(this::fits);
    }

    private boolean fits(FindingSignature shown) {
        return rule.equals(shown.rule)
                && (kind == shown.kind
                        || kind == FindingKind.WRONG_ANSWER
                        || shown.kind == FindingKind.WRONG_ANSWER)
                && (anomaly.isEmpty() || anomaly.equals(shown.anomaly))
                && (place.isEmpty() || place.equals(shown.place));
    }

    /**
     * Returns it in a few words, such as "a stale read" or "a crash: KeyError in node.py apply()".
     */
    public String words() {
        if (rule.equals(Rules.SIMULATOR.name())) {
            return "a failure of the simulator";
        }
        if (rule.equals(Rules.CHANGES_TAKE_EFFECT.name())) {
            return "a change of members without effect";
        }
        if (diagnosis != null) {
            return diagnosis.name;
        }
        if (!anomaly.isEmpty()) {
            return "the anomaly " + anomaly;
        }
        String detail = kind == FindingKind.BROKEN_RULE ? rule : place;
        return kind.words() + (detail.isEmpty() ? "" : ": " + detail);
    }

    /** Returns its {@link #words()} and the rare circumstances under which it showed. */
    public String words(List<String> preconditions) {
        return words()
                + (preconditions.isEmpty() ? "" : " [" + String.join(", ", preconditions) + "]");
    }

    /** Returns a sentence if a replay has only other violations than this one, or "". */
    public String otherFinding(List<FindingSignature> shown) {
        return shown.isEmpty() || isAmong(shown)
                ? ""
                : "The saved finding (%s) did not show. This is another finding: %s."
                        .formatted(words(), shown.getFirst().words());
    }

    /** Returns the gate that a replay fails if the rule was off, or null if the rule was on. */
    public @Nullable Gate failedGate(Overheard.@Nullable Reading replay, Set<Promise> waived) {
        if (kind == FindingKind.STALE_READ && waived.contains(Promise.FRESH_READS)) {
            return failed(
                    "the saved finding is a stale read, but this run allows those; repeat it"
                            + " without --waive fresh-reads");
        }
        RuleCoverage coverage = coverageIn(replay);
        if (coverage == null || coverage.whyOff().isEmpty()) {
            return null;
        }
        return failed(
                "the saved finding broke '%s', but that check was off in this run, because %s. Turn it on as docs/messages.md describes, then repeat the run"
                        .formatted(rule, coverage.whyOff()));
    }

    private static Gate failed(String words) {
        return new Gate(GATE, false, words);
    }

    /** Returns a sentence if the rule was on in the replay but had nothing to judge, or "". */
    public String caveat(Overheard.@Nullable Reading replay) {
        RuleCoverage coverage = coverageIn(replay);
        boolean wasIdle = coverage != null && coverage.whyOff().isEmpty() && coverage.cases() == 0;
        return wasIdle
                ? "The saved finding broke '" + rule + "', but no case for it arose in this run."
                : "";
    }

    /** Returns null if the rule does not depend on the reading of the messages. */
    private @Nullable RuleCoverage coverageIn(Overheard.@Nullable Reading replay) {
        if (replay == null) {
            return null;
        }
        String name = Rules.named(rule).name();
        return replay.rules().stream()
                .filter(one -> one.rule().equals(name))
                .findFirst()
                .orElse(null);
    }
}
