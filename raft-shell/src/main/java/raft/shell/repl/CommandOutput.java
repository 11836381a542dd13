package raft.shell.repl;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.Writer;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * The output of the running command, on its way to the terminal.
 *
 * <p>Output is held back for up to one second. If the command ends in that time and its output is
 * longer than the screen, a pager opens. After that second, or after {@link #release}, output goes
 * directly to the terminal. Until the first output appears, a line shows the elapsed time.
 */
final class CommandOutput extends Writer {
    private static final long PROGRESS_AFTER_MILLIS = 70;
    private static final long PROGRESS_EVERY_MILLIS = 200;
    private static final long HOLD_NANOS = 1_000_000_000;

    /** Moves to the start of the terminal's line and clears it. */
    static final String ERASE_LINE = "\r\u001b[K";

    private final Writer terminal;
    private final @Nullable Consumer<String> pager;
    private final IntSupplier rows;

    // Guarded by this object's monitor.
    private final StringBuilder held = new StringBuilder();
    private boolean holding;
    private long heldSinceNanos;

    /** The command that is running; null as soon as it has shown any output. */
    private @Nullable String silentCommand;

    private long startNanos;
    private boolean progressShown;

    /**
     * @param pager shows long output; null to never page
     * @param rows output with more lines than this goes to the pager
     */
    CommandOutput(Writer terminal, @Nullable Consumer<String> pager, IntSupplier rows) {
        this.terminal = terminal;
        this.pager = pager;
        this.rows = rows;
        Thread.ofPlatform().daemon().name("command-progress").start(this::showProgress);
    }

    synchronized void begin(String command) {
        silentCommand = command;
        startNanos = System.nanoTime();
        holding = pager != null;
        notifyAll();
    }

    /**
     * Shows the output that is still held back. If a pager opens, waits until the user leaves it.
     */
    void end() throws IOException {
        Consumer<String> longOutput = pager;
        String text;
        synchronized (this) {
            silentCommand = null;
            eraseProgress();
            text = held.toString();
            held.setLength(0);
            holding = false;
            if (longOutput == null || text.lines().count() <= rows.getAsInt()) {
                terminal.write(text);
                terminal.flush();
                return;
            }
            terminal.flush();
        }
        longOutput.accept(text);
    }

    /** Stops holding back the output of the running command, and removes the progress line. */
    synchronized void release() throws IOException {
        silentCommand = null;
        eraseProgress();
        if (holding) {
            holding = false;
            terminal.append(held).flush();
            held.setLength(0);
        }
    }

    /** Returns a writer for errors, which are never held back. */
    Writer errors() {
        return new Writer() {
            @Override
            public void write(char[] text, int from, int count) throws IOException {
                synchronized (CommandOutput.this) {
                    release();
                    CommandOutput.this.write(text, from, count);
                }
            }

            @Override
            public void flush() throws IOException {
                CommandOutput.this.flush();
            }

            @Override
            public void close() {}
        };
    }

    private void showProgress() {
        try {
            while (true) {
                waitAndShow();
            }
        } catch (InterruptedException | IOException e) {
            // Stop showing progress: the terminal failed, or this thread was interrupted.
            Thread.currentThread().interrupt();
        }
    }

    @SuppressWarnings("WaitNotInLoop") // The loop is in showProgress().
    private synchronized void waitAndShow() throws InterruptedException, IOException {
        while (silentCommand == null) {
            wait();
        }
        wait(progressShown ? PROGRESS_EVERY_MILLIS : PROGRESS_AFTER_MILLIS);
        long now = System.nanoTime();
        if (!held.isEmpty() && now - heldSinceNanos >= HOLD_NANOS) {
            silentCommand = null;
            release();
        }
        String command = silentCommand;
        if (command != null && now - startNanos >= PROGRESS_AFTER_MILLIS * 1_000_000) {
            terminal.write(
                    String.format(
                            Locale.ROOT,
                            "%s… %s, %.1f s",
                            ERASE_LINE,
                            command,
                            (now - startNanos) / 1e9));
            terminal.flush();
            progressShown = true;
        }
    }

    private void eraseProgress() throws IOException {
        if (progressShown) {
            terminal.write(ERASE_LINE);
            progressShown = false;
        }
    }

    @Override
    public synchronized void write(char[] text, int from, int count) throws IOException {
        if (holding) {
            if (held.isEmpty()) {
                heldSinceNanos = System.nanoTime();
            }
            held.append(text, from, count);
            return;
        }
        silentCommand = null;
        eraseProgress();
        terminal.write(text, from, count);
    }

    @Override
    public synchronized void flush() throws IOException {
        terminal.flush();
    }

    /** Does nothing: the terminal stays open. */
    @Override
    public void close() {}
}
