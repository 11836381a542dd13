package raft.harness.real.docker.engine;

import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.command.LogContainerCmd;
import com.github.dockerjava.api.model.Frame;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ScaledClock;
import raft.harness.support.files.OutputTimes;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;

/**
 * Copies a node's container log into the run's folder. Lines are appended while the node runs, so
 * they survive if the harness is killed. At the end of the run, the file is replaced by the
 * complete log.
 *
 * <p>Docker puts a time stamp before every line. This class removes the stamps but remembers the
 * last one. After a node restarts, it skips all lines up to that stamp, because they are already in
 * the file.
 */
public final class NodeLog {
    private final Engine engine;
    private final String container;
    private final Path file;
    private final ScaledClock clock;

    // Guarded by this.
    private Instant lastSeen = Instant.EPOCH;
    private boolean writable = true;
    private ResultCallback.@Nullable Adapter<Frame> following;

    NodeLog(Engine engine, String container, Path file, ScaledClock clock) throws IOException {
        this.engine = engine;
        this.container = container;
        this.file = file;
        this.clock = clock;
        Files.createDirectories(file.toAbsolutePath().getParent());
    }

    /** Follows the log until the node ends. Must be called again after each start of the node. */
    public synchronized void follow() {
        stopFollowing();
        int sinceSeconds = (int) Math.max(0, lastSeen.getEpochSecond());
        StampedLog log = new StampedLog(lastSeen);
        following =
                logs(engine.streams().logContainerCmd(container))
                        .withFollowStream(true)
                        .withSince(sinceSeconds)
                        .exec(
                                new ResultCallback.Adapter<Frame>() {
                                    @Override
                                    public void onNext(Frame frame) {
                                        append(this, log, frame.getPayload());
                                    }

                                    @Override
                                    public void onError(Throwable failure) {
                                        // A broken stream does no harm: the whole log is
                                        // fetched at the end of the run.
                                        onComplete();
                                    }
                                });
    }

    private static LogContainerCmd logs(LogContainerCmd command) {
        return command.withStdOut(true).withStdErr(true).withTimestamps(true);
    }

    private synchronized void append(
            ResultCallback<Frame> follower, StampedLog log, byte[] payload) {
        byte[] line = log.text(payload);
        if (line.length == 0 || !writable || !follower.equals(following)) {
            return;
        }
        lastSeen = log.newest();
        try {
            Files.write(file, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            stamp();
        } catch (IOException e) {
            // A full disk must not stop the run; the writer of the history reports it.
            writable = false;
        }
    }

    /** Records the time of the newest line in the file. */
    private void stamp() throws IOException {
        try (OutputTimes times = new OutputTimes(file)) {
            long leadMillis = clock.utcMillisAt(lastSeen.toEpochMilli()) - lastSeen.toEpochMilli();
            var _ =
                    times.look(
                            ChronoUnit.NANOS.between(
                                    Instant.EPOCH, lastSeen.plusMillis(leadMillis)));
        }
    }

    private void stopFollowing() {
        ResultCallback.Adapter<Frame> old = following;
        following = null;
        if (old != null) {
            try {
                old.close();
            } catch (IOException e) {
                // The stream has ended. Nothing is lost: the whole log is fetched at the end.
                return;
            }
        }
    }

    /** Replaces the file with the complete log. The container must still exist. */
    void complete() throws IOException {
        synchronized (this) {
            stopFollowing();
        }
        Path whole = file.resolveSibling(file.getFileName() + ".part");
        StampedLog log = new StampedLog(Instant.EPOCH);
        try (OutputStream out = Files.newOutputStream(whole)) {
            ResultCallback.Adapter<Frame> copy =
                    logs(engine.commands().logContainerCmd(container))
                            .exec(
                                    new ResultCallback.Adapter<Frame>() {
                                        @Override
                                        public void onNext(Frame frame) {
                                            copyLine(out, log.text(frame.getPayload()));
                                        }
                                    });
            if (!copy.awaitCompletion(20, TimeUnit.SECONDS)) {
                copy.close();
                throw new IOException("timed out while fetching the log of " + container);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while fetching the log of " + container, e);
        } catch (RuntimeException e) {
            Files.deleteIfExists(whole);
            throw new IOException(
                    "the log of " + container + " cannot be read: " + Engine.rootMessage(e), e);
        }
        Files.move(whole, file, StandardCopyOption.REPLACE_EXISTING);
        synchronized (this) {
            lastSeen = log.newest();
            stamp();
        }
    }

    private static void copyLine(OutputStream out, byte[] text) {
        try {
            out.write(text);
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    /** Returns the size of the file so far. */
    public long size() {
        return file.toFile().length();
    }

    /** Returns the size of the file with all that a node printed before it ended. */
    public long completeSize() {
        try {
            complete();
        } catch (IOException e) {
            // The file has the lines that were fetched while the node ran.
        }
        return size();
    }

    /** Returns the last lines of the file, for an error message. */
    String tail(int lineCount) {
        try {
            var lines = Files.readAllLines(file);
            return String.join(
                    " | ", lines.subList(Math.max(0, lines.size() - lineCount), lines.size()));
        } catch (IOException e) {
            return "";
        }
    }
}
