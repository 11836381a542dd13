package raft.shell.live;

import org.jspecify.annotations.Nullable;

import raft.checker.history.RunTime;
import raft.harness.explain.why.FaultSpan;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultEffect;
import raft.harness.faults.FaultWords;

/**
 * A fault as the run's history has it, so that the shell shows what 'history show' and the report
 * show.
 *
 * @param command the command that injected it; null if this shell does not know one
 * @param dueNanos when '--for' ends it, on the run's clock; null if it lasts until 'heal'
 */
public record RecordedFault(FaultSpan span, @Nullable String command, @Nullable Long dueNanos) {
    /** Returns its number in the run. */
    public long id() {
        return span.number();
    }

    public FaultEffect effect() {
        return span.effect();
    }

    /** Returns a short name, such as "partition leader" or "kill n2". */
    public String words() {
        if (command != null) {
            return command;
        }
        return action().startsWith(span.kind() + " ") ? action() : span.kind();
    }

    /** Says what the fault does, for example "n1 is cut off from n2,n3". */
    public String action() {
        return FaultWords.action(effect());
    }

    /** A user's change of members has no end in the history, but leaves nothing to heal. */
    boolean isActiveAt(long nanos) {
        return span.isActiveAt(nanos) && !span.kind().equals(ActiveFault.MEMBERSHIP_CHANGE);
    }

    /** Says when the effect was proven; "" if that was at once. */
    public String proof() {
        if (!span.isProven()) {
            return span.installedNanos() < 0 ? "not proven yet" : "not proven";
        }
        String proven = RunTime.millis(span.installedNanos());
        return proven.equals(RunTime.millis(span.askedNanos())) ? "" : "proven at " + proven;
    }

    /** Describes an active fault, for example "fault 1: kill n2, since 3.120 s". */
    public String line() {
        String since = ", since " + RunTime.millis(span.askedNanos());
        String proof = proof().isEmpty() ? "" : ", " + proof();
        String until = dueNanos == null ? "" : ", until " + RunTime.millis(dueNanos);
        return "fault " + id() + ": " + words() + since + proof + until;
    }
}
