package raft.harness.faults;

import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * How often each {@link CoverageGoal} was reached. A goal that the lab could not have counted has
 * no count, not even 0.
 */
public final class GoalCounts {
    private final Map<CoverageGoal, Long> counts = new EnumMap<>(CoverageGoal.class);

    /** Reads what {@link #byLabel} has returned. */
    public static GoalCounts of(Map<String, Long> byLabel) {
        GoalCounts read = new GoalCounts();
        for (CoverageGoal goal : CoverageGoal.values()) {
            if (byLabel.containsKey(goal.label())) {
                read.add(goal, byLabel.get(goal.label()));
            }
        }
        return read;
    }

    public void add(CoverageGoal goal, long count) {
        counts.merge(goal, count, Long::sum);
    }

    public void addAll(GoalCounts other) {
        other.counts.forEach(this::add);
    }

    /** Takes the higher counts of another view of the same run. */
    public void raiseTo(GoalCounts other) {
        other.counts.forEach((goal, count) -> counts.merge(goal, count, Math::max));
    }

    /** Gives a count to each goal that needs this before all else. */
    public void watch(CoverageGoal.Need need) {
        Stream.of(CoverageGoal.values())
                .filter(goal -> goal.needs().getFirst() == need)
                .forEach(goal -> add(goal, 0));
    }

    public boolean isWatched(CoverageGoal goal) {
        return counts.containsKey(goal);
    }

    public long count(CoverageGoal goal) {
        return counts.getOrDefault(goal, 0L);
    }

    public List<CoverageGoal> reached() {
        return counts.keySet().stream().filter(goal -> count(goal) > 0).toList();
    }

    public Map<String, Long> byLabel() {
        Map<String, Long> all = new LinkedHashMap<>();
        counts.forEach((goal, count) -> all.put(goal.label(), count));
        return all;
    }
}
