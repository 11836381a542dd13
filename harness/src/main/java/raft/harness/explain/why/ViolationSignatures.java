package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.checker.Verdict;
import raft.harness.judge.FindingKind;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Judgment;
import raft.harness.judge.Traces;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes the {@link FindingSignature} of each violation of a run, so that the same bug is
 * recognised in other runs.
 */
public final class ViolationSignatures {
    private static final int ERROR_WORDS_MAX = 10;

    /** The parts of an error message that hold values, or name the thread. */
    private static final Pattern VALUES =
            Pattern.compile(
                    "^Exception in thread \"[^\"]*\"|^thread '[^']*'|(?<!\\w)'[^']*'|\"[^\""
                        + " ]*\"|\\{[^}]*\\}|\\[[^\\]]*\\]|\\([^)]*\\)|[\\w.-]*[\\d/][\\w./-]*");

    /** The message in a line of a structured log. */
    private static final Pattern JSON_MESSAGE =
            Pattern.compile("\"(?:msg|message)\": ?\"([^\"]*)\"");

    private ViolationSignatures() {}

    /**
     * Returns the distinct signatures. The first is the run's finding: the most serious one, but a
     * broken rule is the cause of the wrong answers that follow it.
     *
     * @param onlyStaleReads see {@link FindingKind#of}
     */
    public static List<FindingSignature> of(
            List<Judgment> judgments, @Nullable Boolean onlyStaleReads) {
        List<FindingSignature> all = new ArrayList<>();
        List<FindingSignature> ofHistory = new ArrayList<>();
        for (Judgment one : judgments) {
            if (one.isViolation()) {
                (one.rule().isOfHistory() ? ofHistory : all).add(of(one, onlyStaleReads));
            }
        }
        // The end of a process and its exception are two judgments of one crash.
        if (all.stream().anyMatch(one -> !one.place().isEmpty())) {
            all.removeIf(one -> one.kind() == FindingKind.CRASH && one.place().isEmpty());
        }
        Comparator<FindingSignature> worstFirst = Comparator.comparing(FindingSignature::kind);
        all.sort(worstFirst);
        boolean causesTheRest = !all.isEmpty() && all.getFirst().kind().countsAtAnySpeed();
        all.addAll(ofHistory);
        if (!causesTheRest) {
            all.sort(worstFirst);
        }
        return all.stream().distinct().toList();
    }

    private static FindingSignature of(Judgment violation, @Nullable Boolean onlyStaleReads) {
        String anomaly =
                violation.checked() instanceof Verdict.Violation(long _, Verdict.Explanation why)
                                && why.anomaly() != null
                        ? why.anomaly().name()
                        : "";
        return new FindingSignature(
                violation.rule().name(),
                FindingKind.of(violation.rule(), onlyStaleReads),
                anomaly,
                place(violation.trace()));
    }

    /**
     * Returns the error and the innermost function outside libraries. Values and line numbers are
     * left out, because they change with each run and each edit. Without a stack trace, the last
     * line of the output names the error.
     */
    static String place(String output) {
        List<Traces.Trace> traces = Traces.all(output);
        if (traces.isEmpty()) {
            return withoutValues(output.strip().lines().reduce("", (_, last) -> last));
        }
        int end = traces.size() > 1 ? (int) traces.get(1).offset() : output.length();
        String function =
                StackTraceParser.of(output.substring((int) traces.getFirst().offset(), end))
                        .stream()
                        .min(Comparator.comparing(StackTraceParser.Frame::isOfLibrary))
                        .map(ViolationSignatures::words)
                        .orElse("");
        return (withoutValues(traces.getFirst().words()) + function).strip();
    }

    private static String words(StackTraceParser.Frame frame) {
        String file = frame.file().substring(frame.file().lastIndexOf('/') + 1);
        return " in "
                + SentenceFormat.harmless(file)
                + (frame.function().isEmpty() ? "" : " " + frame.function() + "()");
    }

    private static String withoutValues(String error) {
        Matcher logged = JSON_MESSAGE.matcher(error);
        String message = logged.find() ? logged.group(1) : error;
        return Stream.of(VALUES.matcher(message).replaceAll(" ").split("[^\\p{L}._]+"))
                .filter(word -> word.chars().anyMatch(Character::isLetter))
                .limit(ERROR_WORDS_MAX)
                .collect(Collectors.joining(" "));
    }
}
