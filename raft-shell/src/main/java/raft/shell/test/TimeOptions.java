package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import raft.harness.cluster.ExecutionMode;

/** The options that choose between virtual and real time for nodes with sockets. */
final class TimeOptions {
    /**
     * Null unless the user has chosen. The command line comes after the project's file, so it wins.
     */
    @Nullable ExecutionMode mode;

    @Option(
            names = "--virtual-time",
            description =
                    "run unchanged programs in virtual time, so that the seed repeats the run"
                            + " (docs/modes.md)")
    void setVirtual(boolean isGiven) {
        if (isGiven) {
            mode = ExecutionMode.SCHEDULED;
        }
    }

    @Option(
            names = "--no-virtual-time",
            description = "use real time (default for a test; a search chooses)")
    void setReal(boolean isGiven) {
        if (isGiven) {
            mode = ExecutionMode.REAL;
        }
    }

    boolean demandsVirtual() {
        return mode == ExecutionMode.SCHEDULED;
    }
}
