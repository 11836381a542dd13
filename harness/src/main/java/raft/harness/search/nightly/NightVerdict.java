package raft.harness.search.nightly;

import com.google.common.collect.Iterables;

import raft.harness.cluster.ClusterKind;
import raft.harness.judge.CommandRecord;
import raft.harness.judge.FaultTotals;
import raft.harness.judge.Outcome;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Combines the results of all tests of a nightly run into its verdict.
 *
 * <p>A combination is valid if one of its tests is, or if a test lacks only proofs that others on
 * the same kind of cluster have. A violation, an error or a doubt always stands.
 */
final class NightVerdict {
    private final List<NightRun> tests;
    private final Map<String, List<NightRun>> byCell = new LinkedHashMap<>();

    NightVerdict(List<NightRun> runs) {
        this.tests = runs.stream().filter(run -> !run.isCanary()).toList();
        // The budget has cut such a test short, which says nothing against its combination.
        tests.stream()
                .filter(test -> !test.isOnlyPartial())
                .forEach(test ->
                        byCell.computeIfAbsent(test.cell(), _ -> new ArrayList<>()).add(test));
    }

    /** Adds the verdict of each combination, and the proofs that all tests together lack. */
    void addTo(CommandRecord record) {
        byCell.keySet().forEach(cell -> record.add(verdict(cell), cell));
        if (!neverProven().isEmpty() || byCell.isEmpty() != tests.isEmpty()) {
            record.add(Outcome.INSUFFICIENT_EVIDENCE, "");
        }
    }

    /** Returns the verdict of a combination that has a test. */
    Outcome verdict(String cell) {
        List<NightRun> own = byCell.get(cell);
        if (own == null) {
            return Outcome.INSUFFICIENT_EVIDENCE;
        }
        NightRun worst = NightRun.worst(own);
        boolean isSettled =
                worst.isInconclusive()
                        && own.stream().noneMatch(NightRun::isInDoubt)
                        && own.stream()
                                .anyMatch(test ->
                                        test.passed()
                                                || (gap(test).isAll() && missing(test).isEmpty()));
        return isSettled ? Outcome.VALID : worst.outcome();
    }

    /** Returns the combinations that are neither valid nor have failed. */
    List<String> undecided() {
        return byCell.keySet().stream().filter(cell -> verdict(cell).isInconclusive()).toList();
    }

    List<String> undecidedWords() {
        return undecided().stream()
                .map(cell -> Objects.requireNonNull(byCell.get(cell)).getFirst().label())
                .toList();
    }

    /** Returns what some test had to prove and none has proven, by the kind of cluster. */
    Map<String, Set<String>> neverProven() {
        Map<String, Set<String>> all = new TreeMap<>();
        for (NightRun test : Iterables.concat(byCell.values())) {
            missing(test)
                    .forEach(label ->
                            all.computeIfAbsent(test.cluster(), _ -> new TreeSet<>()).add(label));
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
                || !(other.passed()
                        || gap(other).isAll()
                        || (other.isOnlyPartial()
                                && label.equals(InconclusiveTestReason.SEARCH)))) {
            return false;
        }
        if (label.equals(InconclusiveTestReason.SEARCH)) {
            return other.searchedSeeds() > 0 && !gap(other).unproven().contains(label);
        }
        // A night on containers must prove its faults on real ones.
        FaultTotals simulated =
                ClusterKind.ofLabel(other.cluster()).isInContainers()
                        ? null
                        : other.simulatedFaults();
        return other.provenFaults().byFamily().containsKey(label)
                || (simulated != null && simulated.byFamily().containsKey(label))
                || (other.isValid() && other.cell().equals(lacking.cell()));
    }

    private static InconclusiveTestReason gap(NightRun test) {
        return Objects.requireNonNullElse(test.gap(), InconclusiveTestReason.UNKNOWN);
    }
}
