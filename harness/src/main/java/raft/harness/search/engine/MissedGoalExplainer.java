package raft.harness.search.engine;

import raft.harness.cluster.ExecutionMode;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.GoalCounts;
import raft.harness.faults.Promise;
import raft.harness.plan.SubjectRunDefaults;
import raft.harness.plan.coverage.Coverage;
import raft.harness.subject.Programs;
import raft.harness.subject.Subject;
import raft.harness.support.os.User;

import java.util.List;
import java.util.Set;

/**
 * Tells the user what is needed to reach a coverage goal that some runs have missed. It gives only
 * advice that the user of these nodes can follow.
 *
 * @param mode that of the runs. A search may have put the subject into virtual time
 * @param nodeCount 0 unless the user has chosen it
 */
public record MissedGoalExplainer(
        Subject subject,
        ExecutionMode mode,
        int nodeCount,
        Set<Promise> waived,
        GoalCounts counts) {
    /** What snapshots need if the user's nodes decide when to take them. */
    public static final String FREQUENT_SNAPSHOTS = "frequent, readable snapshots";

    private static final String NAMES = "readable messages (docs/messages.md)";

    /** Returns what the goal needs, or "" if more runs may reach it. */
    public String needs(CoverageGoal goal) {
        if (counts.count(goal) > 0) {
            return "";
        }
        if (goal == CoverageGoal.KILLED_WHILE_SAVING
                && !(subject instanceof Programs)
                && counts.isWatched(goal)) {
            return toRestart().isEmpty() ? lack(CoverageGoal.Need.MESSAGES) : toRestart();
        }
        List<String> lacks =
                goal.needs().stream().map(this::lack).filter(words -> !words.isEmpty()).toList();
        if (lacks.contains(Coverage.OTHER_NODES)) {
            return Coverage.OTHER_NODES;
        }
        return lacks.isEmpty() ? "" : lacks.getFirst();
    }

    private String lack(CoverageGoal.Need need) {
        return switch (need) {
            case LEADER -> unlessWatched(CoverageGoal.NEW_LEADER, ofUser(NAMES));
            case MESSAGES -> unlessWatched(CoverageGoal.TWO_LEADERS, ofUser(NAMES));
            case LOGS -> unlessWatched(CoverageGoal.STALE_CANDIDATE, ofUser(NAMES));
            case PROGRAM -> ofProgram("");
            case VIRTUAL_TIME -> toRunInVirtualTime();
            case RESTARTS -> toRestart();
            case POWER ->
                    subject instanceof Programs
                            ? lack(CoverageGoal.Need.VIRTUAL_TIME)
                            : toCutPower();
            case MEMBERS -> toChangeMembers();
            case SNAPSHOTS -> counts.count(CoverageGoal.SNAPSHOT) > 0 ? "" : toSendSnapshots();
            case SYNCS ->
                    subject instanceof Programs ? "a program that calls fsync, and many runs" : "";
            case RETRIES ->
                    subject instanceof Programs bin && bin.abilities().retries()
                            ? ""
                            : ofProgram("\"retries\":true in init_ok");
        };
    }

    private String toRunInVirtualTime() {
        if (mode.repeatsExactly()) {
            return "";
        }
        return subject.kind().hasPorts()
                ? "virtual time (docs/virtual-time.md)"
                : ofProgram("the extension 'steps' (docs/programs.md)");
    }

    /** Returns advice that fits only a program of {@code --bin}. */
    private String ofProgram(String advice) {
        return subject instanceof Programs ? advice : Coverage.OTHER_NODES;
    }

    /** Returns advice that fits only nodes which the user can change. */
    private String ofUser(String advice) {
        boolean isBuiltIn = subject.choice().image() == null && !subject.needsUserFiles();
        return isBuiltIn ? Coverage.OTHER_NODES : advice;
    }

    /** The lab supplies the service and the client for a solution of MIT's labs. */
    private boolean hasLabService() {
        return subject.policy().has(SubjectRunDefaults.Trait.REPORTS_DELIVERIES);
    }

    private String toSendSnapshots() {
        return hasLabService() ? "InstallSnapshot in your Raft" : ofUser(FREQUENT_SNAPSHOTS);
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
        return mode.usesScheduler() || User.ofProcess().isRoot() || subject.kind().isInContainers()
                ? ""
                : "root (sudo) or virtual time";
    }

    private String toChangeMembers() {
        boolean hasOwnClient = subject.hasClientProgram() && !hasLabService();
        return unlessWatched(
                CoverageGoal.MEMBER_REMOVED,
                hasOwnClient
                        ? "remove_member in the client (docs/clients.md)"
                        : Coverage.OTHER_NODES);
    }
}
