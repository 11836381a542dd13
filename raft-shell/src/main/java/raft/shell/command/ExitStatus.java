package raft.shell.command;

import raft.harness.judge.CommandRecord;
import raft.harness.judge.Outcome;

/** Exit statuses. A command with a verdict takes its own from a {@link CommandRecord}. */
public final class ExitStatus {

    /** Also for a command without a verdict that has done its work. */
    public static final int VALID = of(Outcome.VALID);

    public static final int VIOLATION = of(Outcome.VIOLATION);

    /** Something is unfinished or in doubt. */
    public static final int UNKNOWN = of(Outcome.UNKNOWN);

    /** Bad usage, or input that cannot be read. */
    public static final int USAGE = CommandRecord.REFUSED_STATUS;

    /** The harness or its environment failed. */
    public static final int FAILURE = of(Outcome.ERROR);

    private ExitStatus() {}

    /** Returns the status of a command that only reports this outcome. */
    public static int of(Outcome outcome) {
        return CommandRecord.of(outcome).exitStatus();
    }

    /** Returns the status of a command that has had two parts. */
    public static int ofBoth(int one, int other) {
        var record = new CommandRecord();
        record.addStatus(one);
        record.addStatus(other);
        record.end();
        return record.exitStatus();
    }
}
