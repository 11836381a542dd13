package raft.harness.cluster;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.Value;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;

import java.util.List;
import java.util.Locale;

/**
 * Turns requests to a cluster and their results into the events of a history. Events are numbered
 * from 0, and their times never decrease. Each history needs its own instance, which is used by one
 * thread.
 */
public final class HistoryEventFactory {
    private long eventCount;
    private long lastTimeNanos;

    /** Returns the event for the start of an operation. */
    public HistoryEvent invoked(Invocation asked, long nowNanos) {
        return event(
                nowNanos,
                asked.process(),
                Type.INVOKE,
                asked.f(),
                asked.key(),
                asked.value(),
                asked.node(),
                null,
                0,
                0);
    }

    /** Returns the event for the end of an operation. */
    public HistoryEvent ended(Completion.Operation ended, long nowNanos) {
        Invocation asked = ended.invocation();
        return event(
                nowNanos,
                asked.process(),
                ended.type(),
                asked.f(),
                asked.key(),
                ended.value(),
                ended.node(),
                ended.error(),
                ended.term(),
                ended.logIndex());
    }

    /**
     * Returns the event for a request to inject or heal a fault.
     *
     * @param inject true to inject, false to heal
     */
    public HistoryEvent faultAsked(ActiveFault fault, boolean inject, long nowNanos) {
        List<String> words = inject ? List.of(fault.action().toString()) : List.of();
        return fault(Type.INVOKE, inject, fault, words, null, nowNanos);
    }

    /** Returns the event for the outcome of injecting or healing a fault. */
    public HistoryEvent faultChanged(
            ActiveFault fault, boolean inject, FaultOutcome outcome, long nowNanos) {
        Type type =
                switch (outcome.status()) {
                    case INSTALLED -> Type.OK;
                    case SKIPPED -> Type.FAIL;
                    case INDETERMINATE -> Type.INFO;
                };
        String error =
                outcome.status() == Status.INSTALLED
                        ? null
                        : outcome.status().name().toLowerCase(Locale.ROOT);
        return fault(type, inject, fault, outcome.evidence(), error, nowNanos);
    }

    /** Returns the event for a fault that took effect, but was meant for an unknown leader. */
    public HistoryEvent leaderMissed(ActiveFault fault, FaultOutcome outcome, long nowNanos) {
        return fault(
                Type.INFO,
                true,
                fault,
                outcome.withoutLeader().evidence(),
                FaultOutcome.NO_LEADER,
                nowNanos);
    }

    private HistoryEvent fault(
            Type type,
            boolean inject,
            ActiveFault fault,
            List<String> words,
            @Nullable String error,
            long nowNanos) {
        return event(
                nowNanos,
                HistoryEvent.NEMESIS,
                type,
                inject ? "inject" : "heal",
                Value.of(ActiveFault.name(fault.kind(), fault.id())),
                new Value.Seq(words.stream().map(Value::of).toList()),
                null,
                error,
                0,
                0);
    }

    private HistoryEvent event(
            long nowNanos,
            long process,
            Type type,
            String f,
            Value key,
            Value value,
            @Nullable String node,
            @Nullable String error,
            long term,
            long logIndex) {
        lastTimeNanos = Math.max(lastTimeNanos, nowNanos);
        return new HistoryEvent(
                eventCount++,
                lastTimeNanos,
                process,
                type,
                f,
                key,
                value,
                node,
                error,
                term,
                logIndex);
    }
}
