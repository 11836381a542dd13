package raft.harness.real.docker.engine;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.model.Frame;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ScaledClock;
import raft.harness.support.files.OutputFile;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;

/**
 * Copies a node's container log into the run's folder. Lines are appended while the node runs, so
 * they survive if the harness is killed.
 *
 * <p>Docker puts a time stamp before every line. This class removes the stamps but remembers the
 * last one. Each new reading skips all lines up to that stamp, because they are already in the
 * file.
 */
public final class NodeLog {
    private static final int FETCH_SECONDS = 20;

    private final Engine engine;
    private final String container;
    private final OutputFile output;
    private final ScaledClock clock;

    // Guarded by this.
    private final EngineLog source = new EngineLog();
    private StampedLog log = new StampedLog();
    private @Nullable Reading reading;

    NodeLog(Engine engine, String container, Path file, ScaledClock clock) throws IOException {
        this.engine = engine;
        this.container = container;
        this.output = OutputFile.of(file);
        this.clock = clock;
        output.create();
    }

    /** One request for the log. Only the newest request may append. */
    private final class Reading extends ResultCallback.Adapter<Frame> {
        @Override
        public void onNext(Frame frame) {
            append(this, frame.getPayload());
        }

        @Override
        public void onError(Throwable failure) {
            // The next reading continues where a broken stream has ended.
            onComplete();
        }
    }

    /** Follows the log until the node ends. Must be called again after each start of the node. */
    public void follow() {
        var _ = read(engine.streams(), true);
    }

    private synchronized Reading read(DockerClient client, boolean follows) {
        stopReading();
        log = log.next();
        var next = new Reading();
        reading = next;
        return client.logContainerCmd(container)
                .withStdOut(true)
                .withStdErr(true)
                .withTimestamps(true)
                .withFollowStream(follows)
                .withSince((int) log.newest().getEpochSecond())
                .exec(next);
    }

    private synchronized void append(Reading from, byte[] payload) {
        if (!from.equals(reading)) {
            return;
        }
        byte[] text = log.text(payload);
        if (text.length == 0) {
            return;
        }
        Instant stamp = log.newest();
        if (source.mayHaveSkipped(text, stamp, Instant.now()) || log.hasLostItsPlace()) {
            output.noteHole();
        }
        output.append(text);
        long leadMillis = clock.utcMillisAt(stamp.toEpochMilli()) - stamp.toEpochMilli();
        output.stamp(ChronoUnit.NANOS.between(Instant.EPOCH, stamp.plusMillis(leadMillis)));
    }

    private synchronized @Nullable Reading current() {
        return reading;
    }

    private synchronized void stopReading() {
        Reading old = reading;
        reading = null;
        if (old != null) {
            try {
                old.close();
            } catch (IOException e) {
                // The stream has ended.
            }
        }
    }

    /** Returns the output that has arrived so far. */
    public OutputFile output() {
        return output;
    }

    /** Returns the output with all that the node has printed, if the engine still answers. */
    public OutputFile complete() {
        try {
            boolean runs =
                    Boolean.TRUE.equals(
                            engine.commands()
                                    .inspectContainerCmd(container)
                                    .exec()
                                    .getState()
                                    .getRunning());
            Reading following = current();
            if (!runs && following != null && output.isCut()) {
                // This stream may still have a file open that the engine has removed.
                var _ = following.awaitCompletion(FETCH_SECONDS, TimeUnit.SECONDS);
            }
            // A stream that follows may end before the last lines.
            if (!read(engine.commands(), false).awaitCompletion(FETCH_SECONDS, TimeUnit.SECONDS)) {
                output.noteHole();
            }
            if (runs) {
                follow();
            } else {
                stopReading();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            // The file has the lines that were fetched while the node ran.
        }
        return output;
    }
}
