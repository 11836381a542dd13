package raft.harness.virtual.sim.travel;

import org.jspecify.annotations.Nullable;

import raft.harness.virtual.sim.travel.ListenerJournal.Told;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The decisions of a run: those that were made, and those that are still to come. */
final class DecisionSchedule {
    private final List<Decision> past = new ArrayList<>();
    private ArrayDeque<Decision> future;

    /** Whether the user made a decision while the loaded run still had decisions left. */
    private boolean diverged;

    /** Whether a decision in the past was made by hand. */
    private boolean changedByHand;

    DecisionSchedule(List<Decision> script) {
        this.future = new ArrayDeque<>(script);
    }

    /** Returns the next decision, or null if none is left. */
    @Nullable Decision next() {
        return future.peekFirst();
    }

    /** Removes the next decision. Only {@link #made} and {@link #skipped} add it to the past. */
    Decision takeNext() {
        return future.removeFirst();
    }

    /** Notes that a decision is about to be tried. */
    void trying(Decision decision) {
        if (decision.byHand() && !future.isEmpty()) {
            diverged = true;
        }
    }

    void made(Decision decision) {
        changedByHand |= decision.byHand();
        past.add(decision);
    }

    void skipped(Decision decision) {
        past.add(decision);
    }

    boolean hasFutureByHand() {
        return future.stream().anyMatch(Decision::byHand);
    }

    void discardFutureByHand() {
        future.removeIf(Decision::byHand);
    }

    void replaceFuture(List<Decision> decisions) {
        future = new ArrayDeque<>(decisions);
    }

    /** Moves all decisions after {@code taken} back into the future. */
    void rewindTo(List<Told.Decided> taken) {
        List<Decision> all = all();
        diverged = !taken.isEmpty() && taken.getLast().diverged();
        past.clear();
        taken.forEach(each -> past.add(each.decision()));
        future = new ArrayDeque<>(all.subList(taken.size(), all.size()));
        changedByHand = past.stream().anyMatch(Decision::byHand);
    }

    /**
     * Returns whether the remaining decisions follow their times instead of their event numbers.
     */
    boolean hasDiverged() {
        return diverged;
    }

    boolean isChangedByHand() {
        return changedByHand;
    }

    List<Decision> past() {
        return Collections.unmodifiableList(past);
    }

    /** Returns all past and future decisions in order. */
    List<Decision> all() {
        List<Decision> all = new ArrayList<>(past);
        all.addAll(future);
        return all;
    }

    /** Returns the time of the last decision, except the user's past ones; 0 if there is none. */
    long scriptEndNanos() {
        long end = 0;
        for (Decision decision : future) {
            end = Math.max(end, decision.timeNanos());
        }
        for (Decision decision : past) {
            if (!decision.byHand()) {
                end = Math.max(end, decision.timeNanos());
            }
        }
        return end;
    }
}
