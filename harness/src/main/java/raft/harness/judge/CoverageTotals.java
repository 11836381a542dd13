package raft.harness.judge;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What the messages between nodes have shown in all runs of a search or of a night.
 *
 * @param runs the number of runs whose messages were read, without {@link #ofAuxiliary} runs
 * @param unreadRuns the number of runs without a reading. A program that reports its own state has
 *     none if all its names matched
 * @param count the number of messages
 * @param warnings the first warning of each rule
 * @param unusedNames the lines of raft.names that matched no message in any run
 */
public record CoverageTotals(
        long runs,
        long unreadRuns,
        List<String> encodings,
        long count,
        List<RuleTotal> rules,
        List<Suspicion> warnings,
        List<String> notes,
        List<String> unusedNames) {
    public static final CoverageTotals NONE = unread(0);

    /** The field that has the totals in a JSON document. */
    public static final String FIELD = "messageTotals";

    /** Notes that differ from run to run must not fill the screen. */
    private static final int NOTES_MAX = 10;

    private static CoverageTotals unread(long runs) {
        return new CoverageTotals(
                0, runs, List.of(), 0, List.of(), List.of(), List.of(), List.of());
    }

    /** Returns the totals of one run. */
    public static CoverageTotals of(Overheard.@Nullable Reading run) {
        return run == null ? unread(1) : counted(run, 1, RuleTotal::of);
    }

    /**
     * Returns the totals of a run that only measures the nodes, or repeats a finding. Such a run
     * has few faults, so it does not show that a rule stays on.
     */
    public static CoverageTotals ofAuxiliary(Overheard.@Nullable Reading run) {
        return run == null ? NONE : counted(run, 0, RuleTotal::ofCases);
    }

    private static CoverageTotals counted(
            Overheard.Reading run, long runs, Function<RuleCoverage, RuleTotal> total) {
        return new CoverageTotals(
                runs,
                0,
                run.encodings(),
                run.count(),
                run.rules().stream().map(total).toList(),
                run.warnings(),
                run.notes(),
                run.unusedNames());
    }

    public CoverageTotals plus(CoverageTotals other) {
        Map<String, RuleTotal> sums = new LinkedHashMap<>();
        both(rules, other.rules).forEach(one -> sums.merge(one.rule(), one, RuleTotal::plus));
        Map<String, Suspicion> firstWarnings = new LinkedHashMap<>();
        both(warnings, other.warnings).forEach(one -> firstWarnings.putIfAbsent(one.rule(), one));
        return new CoverageTotals(
                runs + other.runs,
                unreadRuns + other.unreadRuns,
                both(encodings, other.encodings).distinct().toList(),
                count + other.count,
                List.copyOf(sums.values()),
                List.copyOf(firstWarnings.values()),
                both(notes, other.notes).distinct().limit(NOTES_MAX).toList(),
                unusedInBoth(other));
    }

    private static <T> Stream<T> both(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream());
    }

    private List<String> unusedInBoth(CoverageTotals other) {
        if (unreadRuns + other.unreadRuns > 0) {
            return List.of();
        }
        if (count == 0 || other.count == 0) {
            return count == 0 ? other.unusedNames : unusedNames;
        }
        return unusedNames.stream().filter(other.unusedNames::contains).toList();
    }

    /** Returns null if no run has read messages, so that a file can leave the field out. */
    public @Nullable CoverageTotals orNull() {
        return hasReading() ? this : null;
    }

    private boolean hasReading() {
        return count > 0 || !rules.isEmpty();
    }

    /** Returns lines like {@link Overheard.Reading#lines}, or none if no run has read messages. */
    public List<String> lines() {
        if (!hasReading()) {
            return List.of();
        }
        CoverageClaims claims = CoverageClaims.of(this);
        String summary =
                CoverageText.summary(
                        encodings, count, claims.checked(), claims.unchecked(), claims);
        return CoverageText.lines(summary, warnings, notes, unusedNames);
    }
}
