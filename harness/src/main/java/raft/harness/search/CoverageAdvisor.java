package raft.harness.search;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.GoalCounts;
import raft.harness.faults.Promise;
import raft.harness.os.User;
import raft.harness.subject.Programs;
import raft.harness.subject.Subject;

import java.util.Set;

/**
 * Says what stands between some runs and a goal that they have missed.
 *
 * @param nodeCount 0 unless the user has chosen it
 */
public record CoverageAdvisor(
        Subject subject, int nodeCount, Set<Promise> waived, GoalCounts counts) {
    private static final String VIRTUAL_TIME = "--bin in virtual time";
    private static final String NAMES = "readable messages (docs/messages.md)";

    /** Returns what the goal needs, or "" if more runs may reach it. */
    public String needs(CoverageGoal goal) {
        return goal.needs().stream()
                .map(this::lack)
                .filter(words -> !words.isEmpty())
                .findFirst()
                .orElse("");
    }

    private String lack(CoverageGoal.Need need) {
        boolean isProgram = subject instanceof Programs;
        return switch (need) {
            case LEADER -> unlessWatched(CoverageGoal.NEW_LEADER, NAMES);
            case MESSAGES -> unlessWatched(CoverageGoal.TWO_LEADERS, NAMES);
            case LOGS -> unlessWatched(CoverageGoal.STALE_CANDIDATE, NAMES);
            case PROGRAM -> isProgram ? "" : VIRTUAL_TIME;
            case VIRTUAL_TIME -> subject.isVirtual() ? "" : VIRTUAL_TIME;
            case RESTARTS -> toRestart();
            case POWER -> isProgram ? lack(CoverageGoal.Need.VIRTUAL_TIME) : toCutPower();
            case MEMBERS ->
                    isProgram ? "--run, with remove_member in the client" : toChangeMembers();
            case SNAPSHOTS ->
                    counts.count(CoverageGoal.SNAPSHOT) > 0 ? "" : "frequent, readable snapshots";
            case SYNCS -> "a program that calls fsync, and many runs";
            case RETRIES ->
                    subject instanceof Programs bin && bin.abilities().retries()
                            ? ""
                            : "\"retries\":true in init_ok";
        };
    }

    private String unlessWatched(CoverageGoal goal, String lack) {
        if (nodeCount == 1 || nodeCount == 2) {
            return "three or more --nodes";
        }
        return counts.isWatched(goal) ? "" : lack;
    }

    private String toRestart() {
        if (subject.lacks().contains(FaultKind.Family.KILL)) {
            return subject instanceof Programs
                    ? "\"disk\":true in init_ok"
                    : "nodes that keep their data";
        }
        return waived.contains(Promise.DURABILITY) ? "durability, which is waived" : "";
    }

    private String toCutPower() {
        return User.ofProcess().isRoot() || subject.kind().equals("docker") ? "" : "root (sudo)";
    }

    private String toChangeMembers() {
        return unlessWatched(
                CoverageGoal.MEMBER_REMOVED, "remove_member in the client (docs/clients.md)");
    }
}
