package raft.harness.plan.coverage;

import com.google.common.base.Ascii;

import raft.harness.faults.CoverageGoal;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Says in six lines of 80 columns which situations were reached, and what the others need. Each
 * group of situations gets a line. Spare lines go to the missing ones first.
 */
public final class CoverageSummary {
    private static final int LINES_MAX = 6;
    private static final int COLUMNS = 80;
    private static final String MORE = " +99";

    private record Group(String heading, List<String> names) {
        /** Ends with the number of names that do not fit. */
        List<String> lines(int most) {
            List<String> lines = new ArrayList<>(List.of(heading + (names.isEmpty() ? "" : ":")));
            for (int i = 0; i < names.size(); i++) {
                boolean isLast = i == names.size() - 1;
                String name = " " + names.get(i) + (isLast ? "" : ",");
                if ((lines.getLast() + name + (isLast ? "" : MORE)).length() <= COLUMNS) {
                    lines.add(lines.removeLast() + name);
                } else if (lines.size() < most) {
                    lines.add(" " + Ascii.truncate(name, COLUMNS - MORE.length() - 1, "…"));
                } else {
                    lines.add(lines.removeLast() + " +" + (names.size() - i));
                    break;
                }
            }
            return lines;
        }
    }

    private CoverageSummary() {}

    /**
     * @param moreRuns tells the user how to get more runs
     */
    public static List<String> lines(Coverage coverage, String moreRuns) {
        String never = "Never reached (" + moreRuns + ")";
        List<Group> groups =
                coverage.isOfOwnNode() ? ofOwnNode(coverage, never) : ofGoals(coverage, never);
        List<String> lines = new ArrayList<>();
        int shownCount = Math.min(LINES_MAX, groups.size());
        for (int i = 1; i < shownCount; i++) {
            lines.addAll(groups.get(i).lines(LINES_MAX - lines.size() - (shownCount - i)));
        }
        lines.addAll(0, groups.getFirst().lines(LINES_MAX - lines.size()));
        return lines;
    }

    private static List<Group> ofOwnNode(Coverage coverage, String never) {
        List<Group> groups = new ArrayList<>();
        coverage.counts().forEach(line -> groups.add(new Group(line, List.of())));
        List<String> used =
                coverage.exemptions().entrySet().stream()
                        .filter(one -> one.getValue() > 0)
                        .map(one -> one.getKey() + " " + one.getValue())
                        .toList();
        if (!used.isEmpty()) {
            groups.add(new Group("exemptions used", used));
        }
        if (!coverage.never().isEmpty()) {
            groups.add(new Group(never, coverage.never().stream().map(Sometimes::words).toList()));
        }
        return groups;
    }

    private static List<Group> ofGoals(Coverage coverage, String never) {
        String reached =
                "Reached %d of %d coverage goals"
                        .formatted(coverage.goals().reached().size(), CoverageGoal.values().length);
        Map<String, List<String>> names = new LinkedHashMap<>();
        names.put(reached, new ArrayList<>());
        names.put(never, new ArrayList<>());
        for (CoverageGoal goal : CoverageGoal.values()) {
            String missing =
                    switch (coverage.remedy(goal)) {
                        case "" -> never;
                        case Coverage.OTHER_NODES -> "Out of reach with such nodes";
                        default -> "Needs " + coverage.remedy(goal);
                    };
            String heading = coverage.goals().count(goal) > 0 ? reached : missing;
            names.computeIfAbsent(heading, _ -> new ArrayList<>()).add(goal.words());
        }
        names.remove(never, List.of());
        return names.entrySet().stream()
                .map(one -> new Group(one.getKey(), one.getValue()))
                .toList();
    }
}
