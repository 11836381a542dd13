package raft.harness.real.host;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * One long-lived bash on a node's host.
 *
 * <p>The shell runs one command at a time; calls from several threads wait for their turn. If the
 * shell dies, the current command and all later ones fail.
 */
public abstract class Shell implements AutoCloseable {
    private final String place;
    private final Object turn = new Object();

    // Guarded by `output`.
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private volatile boolean ended;

    // Guarded by `turn`.
    private long commandCount;
    private boolean broken;

    private record Successor(Consumer<byte[]> reader, Runnable onEnd) {}

    private volatile @Nullable Successor successor;

    /**
     * @param place names the host in messages
     */
    protected Shell(String place) {
        this.place = place;
    }

    /** Writes to the shell's standard input. The output must go to {@link #received}. */
    protected abstract void send(String text) throws IOException;

    /** The output of a command (both streams) and its exit status. */
    public record Answer(int status, String output) {
        public boolean ok() {
            return status == 0;
        }
    }

    /**
     * Runs a command and waits for its end.
     *
     * @throws IOException if the shell is gone or does not answer within {@code timeoutMillis}. The
     *     shell cannot be used after that, because the late answer could be mistaken for the next
     *     one
     */
    public Answer run(String command, long timeoutMillis) throws IOException {
        synchronized (turn) {
            if (broken) {
                throw new IOException("the shell in " + place + " is gone");
            }
            String marker = "@@" + ++commandCount + "@@";
            synchronized (output) {
                output.reset();
            }
            send("{ " + command + "\n} 2>&1 </dev/null; echo \"" + marker + "$?\"\n");
            try {
                return await(marker, timeoutMillis);
            } catch (IOException e) {
                broken = true;
                throw e;
            }
        }
    }

    /** Like {@link #run}, but an exit status other than 0 causes an exception. */
    public final String check(String command, long timeoutMillis) throws IOException {
        Answer answer = run(command, timeoutMillis);
        if (!answer.ok()) {
            throw new IOException(
                    "in "
                            + place
                            + " a command ended with status "
                            + answer.status()
                            + ": "
                            + answer.output().strip());
        }
        return answer.output();
    }

    private Answer await(String marker, long timeoutMillis) throws IOException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        synchronized (output) {
            while (true) {
                Answer answer = parse(output.toString(StandardCharsets.UTF_8), marker);
                if (answer != null) {
                    return answer;
                }
                long leftMillis = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
                if (ended || leftMillis <= 0) {
                    throw new IOException(
                            "the shell in "
                                    + place
                                    + (ended ? " ended" : " did not answer within ")
                                    + (ended ? "" : timeoutMillis + " ms"));
                }
                try {
                    output.wait(leftMillis);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new IOException("interrupted while waiting for " + place, e);
                }
            }
        }
    }

    /**
     * Returns the answer, or null if it is not complete yet. A complete answer consists of the
     * command's output, {@code marker}, the exit status and a line break.
     */
    static @Nullable Answer parse(String text, String marker) {
        int at = text.lastIndexOf(marker);
        if (at < 0) {
            return null;
        }
        int end = text.indexOf('\n', at);
        if (end < 0) {
            return null;
        }
        int status = Integer.parseInt(text.substring(at + marker.length(), end).strip());
        return new Answer(status, text.substring(0, at));
    }

    /**
     * Replaces the shell by a program that keeps running. Afterwards only {@link #ask} and {@link
     * #close} may be called.
     *
     * @param reader gets the program's standard output
     */
    public final void become(String command, Consumer<byte[]> reader, Runnable onEnd)
            throws IOException {
        successor = new Successor(reader, onEnd);
        send("exec " + command + " 2>/dev/null\n");
    }

    /** Sends one byte to the program that has replaced the shell. */
    public final void ask() throws IOException {
        send("\n");
    }

    public final boolean hasEnded() {
        return ended;
    }

    protected final void received(byte[] bytes) {
        Successor program = successor;
        if (program != null) {
            program.reader.accept(bytes);
            return;
        }

        synchronized (output) {
            output.write(bytes, 0, bytes.length);
            output.notifyAll();
        }
    }

    protected final void ended() {
        Successor program = successor;
        if (program != null) {
            program.onEnd.run();
        }

        synchronized (output) {
            ended = true;
            output.notifyAll();
        }
    }

    @Override
    public abstract void close();
}
