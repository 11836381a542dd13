package raft.shell.command;

import raft.checker.Checker;

import java.io.PrintWriter;
import java.util.function.LongSupplier;

/**
 * Prints the progress of a long command on standard error. On a terminal, it keeps overwriting one
 * line, and erases that line at the end. Otherwise it prints a new line only with news, or once a
 * minute.
 */
public final class ProgressLine implements Checker.Progress, AutoCloseable {
    private static final long QUIET_NANOS = 1_000_000_000;
    private static final long FIRST_PLAIN_NANOS = 10_000_000_000L;
    private static final long PLAIN_NANOS = 60_000_000_000L;

    /**
     * Longest file name that leaves room for the numbers in 80 columns. A line that wraps could not
     * be erased.
     */
    private static final int NAME_MAX = 30;

    private final PrintWriter err;
    private final String file;
    private final boolean terminal;
    private final LongSupplier nanoClock;
    private final long startNanos;
    private long nextNanos;
    private boolean shown;
    private String lastActivity = "";

    /**
     * @param nanoClock a monotonic clock in nanoseconds
     */
    public ProgressLine(PrintWriter err, String file, boolean terminal, LongSupplier nanoClock) {
        this.err = err;
        this.file =
                terminal && file.length() > NAME_MAX
                        ? "…" + file.substring(file.length() - NAME_MAX + 1)
                        : file;
        this.terminal = terminal;
        this.nanoClock = nanoClock;
        startNanos = nanoClock.getAsLong();
        nextNanos = terminal ? QUIET_NANOS : FIRST_PLAIN_NANOS;
    }

    public static ProgressLine onStandardError(PrintWriter err, String file) {
        boolean terminal =
                Boolean.getBoolean("raft.terminal.out") && Boolean.getBoolean("raft.terminal.err");
        return new ProgressLine(err, file, terminal, System::nanoTime);
    }

    @Override
    public synchronized void at(long judgedCount, long operationCount) {
        long elapsedNanos = nanoClock.getAsLong() - startNanos;
        if (elapsedNanos < nextNanos) {
            return;
        }
        String text =
                operationCount == 0
                        ? judgedCount + " operations read"
                        : judgedCount + " of " + operationCount + " operations checked";
        String line = file + ": " + text + ", " + elapsedNanos / 1_000_000_000 + " s";
        if (!terminal) {
            nextNanos = elapsedNanos + PLAIN_NANOS;
        }
        print(line);
    }

    /**
     * Shows a line at once, unless a log would only repeat itself.
     *
     * @param activity equal for all lines that are no news
     * @param width columns of the terminal; longer lines are cut, but only on a terminal
     */
    public synchronized void show(String activity, String line, int width) {
        long elapsedNanos = nanoClock.getAsLong() - startNanos;
        if (terminal) {
            print(line.length() >= width ? line.substring(0, width - 2) + "…" : line);
        } else if (!activity.equals(lastActivity) || elapsedNanos >= nextNanos) {
            lastActivity = activity;
            nextNanos = elapsedNanos + PLAIN_NANOS;
            print(line);
        }
    }

    private void print(String line) {
        if (terminal) {
            err.print("\r" + line + " \u001b[K");
        } else {
            err.println("raft: " + line);
        }
        err.flush();
        shown = terminal;
    }

    @Override
    public void close() {
        clear();
    }

    public synchronized void clear() {
        if (shown) {
            err.print("\r\u001b[K");
            err.flush();
            shown = false;
        }
    }
}
