package raft.harness.support.files;

import org.jspecify.annotations.Nullable;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;

/**
 * Carries the log of a process on this machine to its {@link OutputFile}. A process that wrote the
 * file itself could fill the disk.
 *
 * <p>No thread ever waits for a pipe. So each reader of the file can first take the newest output.
 */
public final class OutputPipe {
    /** A look that finds this much may have kept the process waiting. */
    private static final int FLOOD_BYTES = 16 << 10;

    private static final long FLOOD_PAUSE_NANOS = 20_000;
    private static final long BUSY_PAUSE_NANOS = 2_000_000;
    private static final long QUIET_PAUSE_NANOS = 10_000_000;

    /** After so many looks without a flood, the pauses grow. */
    private static final int LOOKS_UNTIL_CALM = 100;

    /** After so many looks without news, the processes count as quiet. */
    private static final int LOOKS_UNTIL_QUIET = 1_000;

    private final Process process;
    private final InputStream in;
    private final OutputFile file;

    /** Starts the process of a command. */
    public interface Starter {
        Process start(ProcessBuilder command) throws IOException;
    }

    private OutputPipe(Process process, InputStream in, OutputFile file) {
        this.process = process;
        this.in = in;
        this.file = file;
    }

    /** Returns the file to which a command appends its standard error, or null. */
    public static @Nullable Path logOf(ProcessBuilder command) {
        File log =
                (command.redirectErrorStream() ? command.redirectOutput() : command.redirectError())
                        .file();
        return log == null ? null : log.toPath();
    }

    /** Starts a command with a pipe in place of {@linkplain #logOf its log}. */
    public static Process start(ProcessBuilder command, Starter starter) throws IOException {
        OutputFile file = OutputFile.of(Objects.requireNonNull(logOf(command)));
        file.create();
        boolean isMerged = command.redirectErrorStream();
        Process process =
                starter.start(
                        isMerged
                                ? command.redirectOutput(ProcessBuilder.Redirect.PIPE)
                                : command.redirectError(ProcessBuilder.Redirect.PIPE));

        InputStream in = isMerged ? process.getInputStream() : process.getErrorStream();
        file.add(new OutputPipe(process, in, file));
        Follower.NEW.add(file);
        return process;
    }

    /** Appends what the pipe holds to the file. Returns whether more may follow. */
    boolean drain() {
        boolean isAlive = process.isAlive();
        try {
            int count = in.available();
            if (count > 0) {
                file.append(in.readNBytes(count));
            }
            if (!isAlive) {
                in.close();
            }
            return isAlive;
        } catch (IOException e) {
            return false; // The lab has destroyed the process, which closes its streams.
        }
    }

    /** One thread empties all pipes, because its wake-ups cost more than its looks. */
    private static final class Follower {
        static final BlockingQueue<OutputFile> NEW = new LinkedBlockingQueue<>();

        static {
            Thread.ofPlatform().daemon().name("output").start(Follower::follow);
        }

        private static void follow() {
            Set<OutputFile> all = new LinkedHashSet<>();
            int calmCount = LOOKS_UNTIL_CALM;
            int quietCount = LOOKS_UNTIL_QUIET;
            try {
                while (true) {
                    if (all.isEmpty()) {
                        all.add(NEW.take());
                    }
                    NEW.drainTo(all);
                    long most = look(all);
                    calmCount = most >= FLOOD_BYTES ? 0 : Math.min(calmCount + 1, LOOKS_UNTIL_CALM);
                    quietCount = most > 0 ? 0 : Math.min(quietCount + 1, LOOKS_UNTIL_QUIET);
                    if (calmCount < LOOKS_UNTIL_CALM) {
                        LockSupport.parkNanos(FLOOD_PAUSE_NANOS);
                    } else {
                        boolean isQuiet = quietCount == LOOKS_UNTIL_QUIET;
                        LockSupport.parkNanos(isQuiet ? QUIET_PAUSE_NANOS : BUSY_PAUSE_NANOS);
                    }
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        /** Drops the files of ended processes. Returns the most bytes that one file got. */
        private static long look(Set<OutputFile> all) {
            long most = 0;
            for (OutputFile file : all) {
                try {
                    most = Math.max(most, file.catchUp());
                } catch (OutOfMemoryError e) {
                    // Without this thread, all processes would stand still at their next line.
                    file.noteHole();
                }
            }
            all.removeIf(file -> !file.hasPipes());
            return most;
        }
    }
}
