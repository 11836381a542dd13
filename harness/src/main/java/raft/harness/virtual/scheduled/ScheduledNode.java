package raft.harness.virtual.scheduled;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Timeline;
import raft.harness.real.host.Limits;
import raft.harness.real.host.NodeControl;
import raft.harness.support.files.OutputFile;
import raft.harness.support.os.Signal;
import raft.harness.virtual.scheduled.SchedulerPipes.Request;

import java.io.IOException;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/** Controls the processes of one node under the scheduler. */
final class ScheduledNode implements NodeControl, AutoCloseable {
    /** One of so many kills comes just before a change of a file. */
    private static final int KILLS_PER_STRIKE = 3;

    private static final int STRIKE_CHANGES_MAX = 4;

    /** A node that changes no file in this time is killed anyway. */
    private static final long STRIKE_NANOS = 50_000_000;

    private static final long STACKS_MILLIS = 200;

    private final Scheduler scheduler;
    private final int host;
    private final Place place;
    private final OutputFile output;
    private final SplittableRandom random;
    private @Nullable ScheduledProcess process;
    private boolean isPaused;

    ScheduledNode(Scheduler scheduler, int host, Place place) throws IOException {
        this.scheduler = scheduler;
        this.host = host;
        this.place = place;
        this.output = OutputFile.of(place.log());
        output.create();
        this.random = scheduler.timeline.newRandom();
    }

    ScheduledProcess last() {
        return Objects.requireNonNull(process);
    }

    @Override
    public State state() {
        ScheduledProcess last = last();
        boolean runs = last.isAlive();
        return new State(
                runs,
                runs && isPaused,
                runs ? null : Long.valueOf(last.exitValue()),
                (long) last.number,
                Integer.toString(last.number),
                false,
                !runs ? "it has ended" : isPaused ? "it is paused" : "it is running");
    }

    @Override
    public void start() {
        isPaused = false;
        process = scheduler.start(host, Objects.requireNonNull(place.start()), true);
    }

    @Override
    public void kill() {
        if (!isPaused && random.nextInt(KILLS_PER_STRIKE) == 0) {
            scheduler.send(Request.STRIKE, host, 1L + random.nextInt(STRIKE_CHANGES_MAX));
            last().endsWithin(STRIKE_NANOS);
        }
        killAtOnce();
    }

    private void killAtOnce() {
        last().destroy();
        last().endsWithin(Timeline.FOREVER);
    }

    @Override
    public void stop(int seconds) {
        last().signal(Signal.TERM, place.depth());
        if (!last().endsWithin(TimeUnit.SECONDS.toNanos(seconds))) {
            killAtOnce();
        }
    }

    @Override
    public void pause() {
        isPaused = true;
        last().signal(Signal.STOP, 0);
    }

    @Override
    public void resume() {
        isPaused = false;
        last().signal(Signal.CONT, 0);
    }

    @Override
    public boolean askForStacks() {
        long before = output.size();
        last().signal(Signal.QUIT, place.depth());
        scheduler.timeline.pause(STACKS_MILLIS);
        return output.size() > before;
    }

    @Override
    public String pauseEvidence() {
        return isPaused ? ", the scheduler runs none of its threads" : "";
    }

    @Override
    public OutputFile output(boolean complete) {
        return output;
    }

    @Override
    public @Nullable Limits limits() {
        return null;
    }

    @Override
    public void close() {
        output.close();
    }
}
