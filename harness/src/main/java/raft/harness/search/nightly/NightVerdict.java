package raft.harness.search.nightly;

import raft.harness.judge.Gate;
import raft.harness.judge.Outcome;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Combines the results of all tests of a nightly run into its verdict.
 *
 * <p>A combination is valid if one of its tests is, or if a test lacks only proofs that others on
 * the same kind of cluster have. A violation or an error always stands.
 */
final class NightVerdict {
    private final List<NightRun> tests;
    private final Map<String, List<NightRun>> byCell = new LinkedHashMap<>();

    NightVerdict(List<NightRun> runs) {
        this.tests = runs.stream().filter(run -> !run.isCanary()).toList();
        tests.forEach(
                test -> byCell.computeIfAbsent(test.cell(), _ -> new ArrayList<>()).add(test));
    }

    Outcome verdict() {
        return Stream.concat(
                        Stream.of(
                                neverProven().isEmpty()
                                        ? Outcome.VALID
                                        : Outcome.INSUFFICIENT_EVIDENCE),
                        byCell.keySet().stream().map(this::verdict))
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    /** Returns the verdict of a combination that has a test. */
    Outcome verdict(String cell) {
        List<NightRun> own = Objects.requireNonNull(byCell.get(cell));
        NightRun worst = NightRun.worst(own);
        boolean isSettled =
                worst.isInconclusive()
                        && own.stream().noneMatch(test -> gap(test).sawViolation())
                        && own.stream()
                                .anyMatch(
                                        test ->
                                                test.isValid()
                                                        || (gap(test).isAll()
                                                                && missing(test).isEmpty()));
        return isSettled ? Outcome.VALID : Outcome.of(worst.verdict());
    }

    /** Returns the combinations that are neither valid nor have failed. */
    List<String> undecided() {
        return byCell.keySet().stream().filter(cell -> verdict(cell).isInconclusive()).toList();
    }

    /** Returns what some test had to prove and none has proven, by the kind of cluster. */
    Map<String, Set<String>> neverProven() {
        Map<String, Set<String>> all = new TreeMap<>();
        for (NightRun test : tests) {
            missing(test)
                    .forEach(
                            label ->
                                    all.computeIfAbsent(test.cluster(), _ -> new TreeSet<>())
                                            .add(label));
        }
        return all;
    }

    private List<String> missing(NightRun test) {
        return gap(test).unproven().stream()
                .filter(label -> tests.stream().noneMatch(other -> proves(other, label, test)))
                .toList();
    }

    /** A fault is evidence only in a test whose history was checked to its end. */
    private static boolean proves(NightRun other, String label, NightRun lacking) {
        if (!other.cluster().equals(lacking.cluster())
                || !(other.isValid() || gap(other).isAll())) {
            return false;
        }
        if (label.equals(Gate.SEARCH)) {
            return other.searchedSeeds() > 0 && !gap(other).unproven().contains(label);
        }
        return other.provenFaults().byFamily().containsKey(label)
                || (other.isValid() && other.cell().equals(lacking.cell()));
    }

    private static InconclusiveTestReason gap(NightRun test) {
        return Objects.requireNonNullElse(test.gap(), InconclusiveTestReason.UNKNOWN);
    }
}
