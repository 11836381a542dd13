package raft.harness.real.launcher;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.faults.Findings;

import java.io.IOException;

/**
 * Injects or heals one fault of clocks or syncs on one node, and proves that with what the launcher
 * reads out of the node's processes. No method waits, so the caller decides how to spend the time
 * between two looks.
 */
public final class Adjustment {
    /**
     * How long a launcher may take to answer, and how long the program may take to read its clock
     * or to sync.
     */
    private static final long PATIENCE_NANOS = 4_000_000_000L;

    /** A node that has ignored one jump gets only this long, or its later skews would queue up. */
    private static final long SHORT_PATIENCE_NANOS = 400_000_000L;

    private final Launcher launcher;
    private final String node;
    private final FaultAction action;
    private final boolean needsEffect;
    private final long deadline;
    private final long failedBefore;
    private final long hungBefore;
    private long asked;
    private Launcher.@Nullable Seen first;

    public Adjustment(
            Launcher launcher, String node, long fault, FaultAction action, boolean injects)
            throws IOException {
        this.launcher = launcher;
        this.deadline = launcher.nanoTime() + PATIENCE_NANOS;
        this.node = node;
        this.action = action;
        this.needsEffect = injects && !(action instanceof FaultAction.ClockReset);
        Launcher.Seen before = launcher.seen();
        this.failedBefore = before == null ? 0 : before.failedSyncs();
        this.hungBefore = before == null ? 0 : before.hungSteps();
        if (injects) {
            launcher.add(fault, action);
        } else {
            launcher.remove(fault);
        }
        this.asked = launcher.send();
    }

    /**
     * Returns the outcome, or null if it is too early.
     *
     * @param isRunning whether the node has a process
     */
    public @Nullable FaultOutcome look(boolean isRunning) throws IOException {
        Launcher.Seen seen = launcher.seen();
        boolean late = launcher.nanoTime() - deadline > 0;
        boolean fails =
                needsEffect
                        && (action instanceof FaultAction.DiskErrors
                                || action instanceof FaultAction.FailedSync
                                || action instanceof FaultAction.FailedWrites);
        if (!isRunning) {
            return fails && seen != null && seen.failedSyncs() > failedBefore
                    ? found(
                            Status.INSTALLED,
                            "had a " + failingCall() + " that failed with EIO, and stopped")
                    : found(
                            needsEffect ? Status.INDETERMINATE : Status.INSTALLED,
                            "is down; its next process gets " + launcher.words(action));
        }
        if (seen != null && seen.number() >= asked) {
            first = first == null ? seen : first;
            FaultOutcome outcome = judge(first, seen, late);
            asked = outcome == null ? launcher.send() : asked;
            return outcome;
        }
        return !late
                ? null
                : first != null
                        ? judge(first, first, true)
                        : found(Status.INDETERMINATE, "does not show its clocks and syncs now");
    }

    private @Nullable FaultOutcome judge(Launcher.Seen from, Launcher.Seen to, boolean late)
            throws IOException {
        String refusal = action instanceof FaultAction.Clock ? launcher.whyTrueClock() : "";
        if (!refusal.isEmpty()) {
            return found(Status.SKIPPED, "must keep the true time, because " + refusal);
        }
        String has = "has " + launcher.words(action);
        if (action instanceof FaultAction.Clock && !to.hasWantedClock()) {
            return late
                    ? found(
                            Status.INDETERMINATE,
                            has
                                    + " in only "
                                    + to.currentCount()
                                    + " of "
                                    + to.processCount()
                                    + " processes")
                    : null;
        }
        if (!needsEffect) {
            return found(Status.INSTALLED, has);
        }
        long wall = to.wallReads() - from.wallReads();
        return switch (action) {
            case FaultAction.ClockDrift _ ->
                    counted(
                            wall + to.monotonicReads() - from.monotonicReads(),
                            has + "; readings of them so far: ",
                            late);
            case FaultAction.Clock _ -> wallReadings(wall, has + "; readings of it so far: ", late);
            case FaultAction.HeldThreads _ -> found(Status.INSTALLED, has);
            case FaultAction.HangingDisk _ ->
                    counted(
                            to.hungSteps() - Math.min(hungBefore, from.hungSteps()),
                            has + "; calls that wait: ",
                            late);
            case FaultAction.SlowDisk _ ->
                    counted(to.slowedSyncs() - from.slowedSyncs(), has + "; slowed so far: ", late);
            default ->
                    counted(
                            to.failedSyncs() - Math.min(failedBefore, from.failedSyncs()),
                            "has had " + failingCall() + "s that failed with EIO: ",
                            late);
        };
    }

    private String failingCall() {
        return action instanceof FaultAction.FailedWrites ? "write" : "sync";
    }

    private @Nullable FaultOutcome wallReadings(long count, String words, boolean late) {
        long waitedNanos = launcher.nanoTime() - (deadline - PATIENCE_NANOS);
        if (count == 0 && launcher.ignoresWallClock && waitedNanos > SHORT_PATIENCE_NANOS) {
            return found(Status.INDETERMINATE, words + "none, as in its last jump");
        }
        if (count > 0 || late) {
            launcher.ignoresWallClock = count == 0;
        }
        return counted(count, words, late);
    }

    private @Nullable FaultOutcome counted(long count, String words, boolean late) {
        return count > 0
                ? found(Status.INSTALLED, words + count)
                : late
                        ? found(
                                Status.INDETERMINATE,
                                words + "none in " + PATIENCE_NANOS / 1_000_000_000 + " s")
                        : null;
    }

    private FaultOutcome found(Status status, String what) {
        return Findings.of(status, node + " " + what);
    }
}
