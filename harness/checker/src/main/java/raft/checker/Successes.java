package raft.checker;

import org.jspecify.annotations.Nullable;

import raft.checker.history.FailedWrites;
import raft.checker.history.HistoryEvent;
import raft.checker.history.TxnStep;

import java.util.List;

/**
 * Counts how the operations of a history ended. A history without a success fits every model, so
 * {@link Verdict.Valid} says nothing about its store.
 */
public final class Successes {
    private final FailedWrites failedWrites = new FailedWrites();
    private long invokedCount;
    private long failedCount;
    private long okCount;
    private boolean changeTried;
    private boolean changeSucceeded;

    public static Successes of(List<HistoryEvent> events) {
        var successes = new Successes();
        events.forEach(successes::add);
        return successes;
    }

    /** Takes the next event. Events of faults are ignored. */
    public void add(HistoryEvent event) {
        if (event.process() == HistoryEvent.NEMESIS) {
            return;
        }
        if (!Mistake.isRead(event)) {
            failedWrites.add(event);
        }
        switch (event.type()) {
            case INVOKE -> {
                invokedCount++;
                changeTried = changeTried || changes(event);
            }
            case OK -> {
                okCount++;
                changeSucceeded = changeSucceeded || changes(event);
            }
            case FAIL -> failedCount++;
            case INFO -> {}
        }
    }

    private static boolean changes(HistoryEvent event) {
        return !Mistake.isRead(event) && !TxnStep.onlyReads(event.f(), event.value());
    }

    /**
     * Returns a clause that says why the history is not enough evidence, or null if an operation
     * succeeded.
     */
    public @Nullable String lack() {
        if (okCount > 0) {
            return null;
        }
        return "no operation succeeded (%d failed, %d with an unknown outcome), so the history says nothing about the store"
                .formatted(failedCount, invokedCount - failedCount);
    }

    /** Returns whether the clients tried to change the store, but only their reads succeeded. */
    public boolean areOnlyReads() {
        return okCount > 0 && changeTried && !changeSucceeded;
    }

    /** Returns whether an operation succeeded that is not a read. */
    public boolean includeAChange() {
        return changeSucceeded;
    }

    public FailedWrites failedWrites() {
        return failedWrites;
    }
}
