package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import java.util.Objects;

/** The options that choose between virtual and real time for {@code --run}. */
final class TimeOptions {
    /**
     * Null unless the user has chosen. The command line comes after the project's file, so it wins.
     */
    @Nullable Boolean isVirtual;

    @Option(
            names = "--virtual-time",
            description =
                    "with --run: simulate time, so that the seed repeats the run"
                            + " (docs/virtual-time.md)")
    void setVirtual(boolean isGiven) {
        if (isGiven) {
            isVirtual = true;
        }
    }

    @Option(
            names = "--no-virtual-time",
            description = "with --run: use real time (default for a test; a search chooses)")
    void setReal(boolean isGiven) {
        if (isGiven) {
            isVirtual = false;
        }
    }

    boolean demandsVirtual() {
        return Objects.equals(isVirtual, true);
    }
}
