package raft.shell.command;

import raft.harness.judge.Outcome;

import java.util.List;

/** Exit statuses of all commands. */
public final class ExitStatus {
    public static final int VALID = 0;
    public static final int VIOLATION = 1;

    /** The check ran out of time or memory, or there was too little evidence. */
    public static final int UNKNOWN = 2;

    /** Bad usage, or input that cannot be read. */
    public static final int USAGE = 254;

    /** The harness or its environment failed. */
    public static final int FAILURE = 255;

    private static final List<Integer> WORST_FIRST =
            List.of(VIOLATION, FAILURE, USAGE, UNKNOWN, VALID);

    private ExitStatus() {}

    /** Returns the status for a verdict as written in results.json. */
    public static int of(String verdict) {
        return Outcome.of(verdict).exitStatus();
    }

    /** Returns the worse of two statuses. A violation is the worst, followed by a failure. */
    public static int worse(int one, int other) {
        int first = WORST_FIRST.indexOf(one);
        int second = WORST_FIRST.indexOf(other);
        return (first >= 0 && first <= second) || second < 0 ? one : other;
    }
}
