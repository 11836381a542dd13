package raft.shell.live;

import raft.harness.faults.FaultOutcome;
import raft.harness.judge.Judgment;

/** A line that the shell shows although the user did not ask, for example about a new leader. */
public record News(Topic topic, String words) {
    /** Decides the colour of a line, and whether a script prints it. */
    public enum Topic {
        NEW_LEADER,
        ELECTION,
        /** Several nodes claim to lead. */
        RIVALS,
        /** A node is down or does not answer. */
        OUTAGE,
        BROKEN_RULE,
        /** A problem in the lab itself. */
        WARNING,
        /** A cluster has ended. */
        VERDICT,
        OTHER
    }

    static News plain(String words) {
        return new News(Topic.OTHER, words);
    }

    static News warning(String problem) {
        return new News(Topic.WARNING, "warning: " + problem);
    }

    /** Tells that '--for' has ended a fault. */
    static News expired(long faultId, String command, FaultOutcome outcome) {
        return outcome.status() == FaultOutcome.Status.INSTALLED
                ? plain("fault %d healed, because its time is over: %s".formatted(faultId, command))
                : warning(
                        "fault %d may still be active after its time: %s"
                                .formatted(faultId, command));
    }

    static News broken(Judgment rule) {
        return new News(Topic.BROKEN_RULE, "INVARIANT BROKEN: " + rule.words());
    }

    /** Returns whether a script prints this line. */
    public boolean isImportant() {
        return topic == Topic.WARNING || topic == Topic.BROKEN_RULE || topic == Topic.VERDICT;
    }
}
