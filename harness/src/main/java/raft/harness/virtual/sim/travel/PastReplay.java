package raft.harness.virtual.sim.travel;

import raft.harness.virtual.sim.Steppable;
import raft.harness.virtual.sim.travel.ListenerJournal.Told;

import java.util.List;

/**
 * A second simulation that repeats the past of a run. It records no {@link Moment}s, because they
 * are already known. This saves most of the work.
 */
final class PastReplay {
    private final Steppable world;

    /**
     * The last event that has happened; -1 at the start. The decisions that follow this event have
     * not been made yet.
     */
    private long reached = -1;

    /**
     * @param world a simulation in which no event has happened
     */
    PastReplay(Steppable world) {
        this.world = world;
    }

    Steppable world() {
        return world;
    }

    /**
     * Repeats events and decisions up to event {@code number}.
     *
     * @param taken all decisions, even those that were repeated already
     * @throws OtherRunException if the run does not repeat
     */
    void advanceTo(long number, List<Told.Decided> taken) {
        for (Told.Decided each : taken) {
            if (!each.skipped() && each.afterEvent() >= reached && each.afterEvent() < number) {
                repeat(each.afterEvent(), each.decision());
            }
        }
        if (!world.runTo(number)) {
            throw new OtherRunException(world.eventCount());
        }
        drain(Long.MIN_VALUE);
        reached = number;
    }

    private void repeat(long afterEvent, Decision decision) {
        boolean there = world.runTo(afterEvent);
        drain(Long.MIN_VALUE);
        long nanos = decision.timeNanos();
        if (nanos > world.nowNanos() && world.nextNanos() > nanos) {
            drain(nanos);
        }
        if (!there || world.eventCount() != afterEvent || !decision.applyTo(world)) {
            throw new OtherRunException(world.eventCount());
        }
    }

    private void drain(long untilNanos) {
        try {
            while (world.poll(untilNanos) != null) {
                // This completion is already known.
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("a simulated cluster never waits", e);
        }
    }
}
