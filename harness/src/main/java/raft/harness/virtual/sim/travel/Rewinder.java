package raft.harness.virtual.sim.travel;

import org.jspecify.annotations.Nullable;

import raft.harness.virtual.sim.Steppable;
import raft.harness.virtual.sim.travel.ListenerJournal.Told;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/**
 * Provides a simulation that has stopped at an earlier event of a run.
 *
 * <p>A simulation cannot be copied, so a second one must repeat the run. To make that fast, another
 * thread keeps a second simulation a few thousand events behind the current one. That thread never
 * touches the current simulation.
 */
final class Rewinder {
    /**
     * The second simulation (a {@link Waypoint}) stops this many events before the current event.
     * It is moved forward once it has fallen another {@link #WAYPOINT_LAG_MAX_EVENTS} events
     * behind.
     */
    private static final long WAYPOINT_EVENTS = 4_000;

    private static final long WAYPOINT_LAG_MAX_EVENTS = 16_000;

    /**
     * A second simulation, stopped at an earlier event. Another thread may still be running it up
     * to that event.
     */
    private record Waypoint(long event, CompletableFuture<PastReplay> replay) {}

    private final Supplier<Steppable> starter;
    private final ListenerJournal journal;
    private @Nullable Waypoint waypoint;

    /**
     * @param starter starts a simulation at time 0
     * @param journal has the decisions to repeat
     */
    Rewinder(Supplier<Steppable> starter, ListenerJournal journal) {
        this.starter = starter;
        this.journal = journal;
    }

    /**
     * Returns a simulation at the moment after an event, before the decisions that followed it. The
     * caller must close it.
     */
    Steppable worldAt(long number) {
        PastReplay replay = takeReplayBefore(number);
        replay.advanceTo(number, journal.decidedBefore(number));
        return replay.world();
    }

    private PastReplay takeReplayBefore(long number) {
        Waypoint near = waypoint;
        if (near == null || near.event > number) {
            discardWaypoint();
            return start();
        }
        waypoint = null;
        try {
            return near.replay.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof OtherRunException other ? other : e;
        }
    }

    private PastReplay start() {
        return new PastReplay(starter.get());
    }

    /** Moves the waypoint forward if it has fallen too far behind the current event. */
    void follow(long eventCount) {
        long target = eventCount - WAYPOINT_EVENTS;
        Waypoint near = waypoint;
        if (target < WAYPOINT_EVENTS
                || (near != null && target - near.event < WAYPOINT_LAG_MAX_EVENTS)) {
            return;
        }
        List<Told.Decided> taken = journal.decidedBefore(target);
        CompletableFuture<PastReplay> from =
                near == null ? CompletableFuture.supplyAsync(this::start) : near.replay;
        CompletableFuture<PastReplay> brought =
                from.thenApplyAsync(replay -> {
                    replay.advanceTo(target, taken);
                    return replay;
                });
        waypoint = new Waypoint(target, brought);
    }

    /** Closes the waypoint's simulation as soon as the other thread has finished running it. */
    void discardWaypoint() {
        if (waypoint != null) {
            CompletableFuture<Void> _ =
                    waypoint.replay.thenAccept(replay -> replay.world().close());
            waypoint = null;
        }
    }
}
