package raft.harness.real.host;

import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.faults.Findings;

import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * Damages the files of one node of any store. A node that then refuses to run is right, so it gets
 * its intact files back, as an operator would restore them. Call this class only from the node's
 * {@link Lane}, except {@link #isIntact}.
 */
final class DamagedFiles {
    /** The exit status of harness/native/damage if no file fits. */
    private static final int NO_FILE = 3;

    /** How old the copy of a file is when it is put back. */
    private static final long AGE_NANOS = 2_000_000_000;

    private final NodeHost host;
    private final NodeProcess process;
    private final String pattern;
    private volatile boolean isIntact = true;

    /**
     * @param pattern the files to damage; "" to choose among those that the node wrote
     */
    DamagedFiles(NodeHost host, NodeProcess process, String pattern) {
        this.host = host;
        this.process = process;
        this.pattern = pattern;
    }

    /**
     * The lab cannot see whether another store repairs a node, so one that ran with damaged files
     * stays damaged.
     */
    boolean isIntact() {
        return isIntact;
    }

    FaultOutcome damage(long fault, FaultAction.LogDamage action) {
        return process.guarded(() -> {
            if (!process.isRunning()) {
                return found(Status.SKIPPED, "is down already");
            }
            if (action instanceof FaultAction.OldFile) {
                var _ = check("remember", 0, fault);
                LockSupport.parkNanos(AGE_NANOS);
            }
            FaultOutcome killed = process.kill(fault);
            if (killed.status() != Status.INSTALLED) {
                return killed;
            }
            Shell.Answer seen =
                    switch (action) {
                        case FaultAction.BitFlip _ -> run("flip", 0, fault);
                        case FaultAction.DamagedLogEnd end -> run("zero", end.zeroedBytes(), fault);
                        case FaultAction.CutFile cut -> run("cut", cut.bytes(), fault);
                        case FaultAction.MissingLog _ -> run("delete", 0, fault);
                        case FaultAction.OldFile _ -> run("revert", 0, fault);
                    };
            String damaged = host.node() + " " + seen.output().strip();
            if (seen.status() == NO_FILE) {
                var _ = process.restart(fault);
                return Findings.of(Status.SKIPPED, damaged);
            }
            return Findings.of(
                    seen.ok() ? Status.INSTALLED : Status.INDETERMINATE,
                    damaged,
                    host.node() + " " + start(fault));
        });
    }

    private String start(long fault) throws IOException {
        boolean wasIntact = isIntact;
        isIntact = false;
        process.mayRefuse(true);
        NodeProcess.Trial trial = process.trial(fault);
        if (trial.ended()) {
            var _ = check("restore", 0, fault);
            // A node that has answered may also have voted or taken entries, which the restored
            // files lack.
            isIntact = wasIntact && !trial.answered();
            process.mayRefuse(!isIntact);
        }
        return trial.words();
    }

    FaultOutcome heal(long fault) {
        return process.isKeptDownBy(fault)
                ? Findings.all(
                        List.of(
                                found(Status.INSTALLED, "has its intact files again"),
                                process.restart(fault)))
                : process.startIfEnded("is healed");
    }

    /**
     * Deletes all that the node wrote. The node must be down.
     *
     * @param marks whether to leave the file .joins, which tells the node that its cluster exists
     *     already
     */
    void wipe(boolean marks) throws IOException {
        var _ = check("wipe", marks ? 1 : 0, 0);
    }

    private Shell.Answer check(String action, int number, long fault) throws IOException {
        Shell.Answer answer = run(action, number, fault);
        if (!answer.ok()) {
            throw new IOException("its files cannot be changed: " + answer.output().strip());
        }
        return answer;
    }

    private Shell.Answer run(String action, int number, long fault) throws IOException {
        int draw =
                new SplittableRandom(fault * 31 + host.node().hashCode())
                        .nextInt(Integer.MAX_VALUE);
        return host.instruments()
                .files()
                .get()
                .change(List.of(action, Integer.toString(number), Integer.toString(draw), pattern));
    }

    private FaultOutcome found(Status status, String what) {
        return Findings.of(status, host.node() + " " + what);
    }
}
