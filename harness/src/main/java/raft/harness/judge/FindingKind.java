package raft.harness.judge;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The kinds of violations, the most serious first. */
public enum FindingKind {
    LOST_WRITE("a lost or wrong write", true),
    BROKEN_RULE("a broken invariant", true),
    CRASH("a crash", false),
    /** The server leaves such a delivery out, so it causes no other finding. */
    WRONG_DELIVERY("a wrong delivery", true),
    STALL("a stall", false),
    /** A wrong history that is not known to be a lost write or a stale read. */
    WRONG_ANSWER("a wrong answer", false),
    STALE_READ("a stale read", false);

    private final String words;
    private final boolean countsAtAnySpeed;

    FindingKind(String words, boolean countsAtAnySpeed) {
        this.words = words;
        this.countsAtAnySpeed = countsAtAnySpeed;
    }

    /**
     * Returns the kind of a violation of this rule.
     *
     * @param onlyStaleReads whether a wrong history is right without the reads that may be old;
     *     null if that is unknown
     */
    public static FindingKind of(Rule rule, @Nullable Boolean onlyStaleReads) {
        if (rule.isOfHistory()) {
            return onlyStaleReads == null ? WRONG_ANSWER : onlyStaleReads ? STALE_READ : LOST_WRITE;
        }
        if (rule.equals(Rules.DURABLE_WRITES)) {
            return LOST_WRITE;
        }
        if (rule.equals(Rules.DELIVERY)) {
            return WRONG_DELIVERY;
        }
        if (List.of(Rules.CRASH, Rules.PROGRAM, Rules.LOG_LINE).contains(rule)) {
            return CRASH;
        }
        return rule.isLiveness() ? STALL : BROKEN_RULE;
    }

    /**
     * @throws IllegalArgumentException with a sentence for the user if no kind has this label
     */
    @JsonCreator
    public static FindingKind ofLabel(String label) {
        List<String> labels = Stream.of(values()).map(FindingKind::label).toList();
        if (!labels.contains(label)) {
            throw new IllegalArgumentException(
                    "'"
                            + label
                            + "' is no kind of finding; write one of "
                            + String.join(", ", labels));
        }
        return values()[labels.indexOf(label)];
    }

    /** Returns its name in files. */
    @JsonValue
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public String words() {
        return words;
    }

    /** Leases and timeouts assume that computing takes little time. Safety does not. */
    public boolean countsAtAnySpeed() {
        return countsAtAnySpeed;
    }
}
