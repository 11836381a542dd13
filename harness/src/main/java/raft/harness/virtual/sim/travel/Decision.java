package raft.harness.virtual.sim.travel;

import com.fasterxml.jackson.annotation.JsonIgnore;

import raft.harness.cluster.Invocation;
import raft.harness.faults.ActiveFault;
import raft.harness.virtual.sim.Steppable;

/**
 * An input to the simulation, such as a request or a fault, and its position among the events.
 *
 * @param afterEvent number of events before this input
 * @param timeNanos time on the virtual clock
 * @param byHand true if this input was added in the shell; false if it comes from the original run,
 *     which the user opened with 'load'
 * @param words the shell command that repeats this input; "" if the input comes from the original
 *     run or from a workload
 */
public record Decision(long afterEvent, long timeNanos, boolean byHand, String words, Act act) {
    /** Requests that the user types come from the processes below this number. */
    public static final int TYPED_PROCESSES = 100;

    /** Returns whether this is a request that the user typed. The shell waited for its answer. */
    @JsonIgnore
    public boolean isTyped() {
        return byHand
                && act instanceof Act.Invoke(Invocation request)
                && request.process() < TYPED_PROCESSES;
    }

    /** Gives this input to a simulation. Returns false if that was not possible. */
    boolean applyTo(Steppable world) {
        return switch (act) {
            case Act.Invoke(Invocation invocation) -> {
                world.invoke(invocation);
                yield true;
            }
            case Act.Inject(ActiveFault fault) -> {
                world.inject(fault);
                yield true;
            }
            case Act.Heal(ActiveFault fault) -> {
                world.heal(fault);
                yield true;
            }
            case Act.HealAll() -> {
                world.healAll();
                yield true;
            }
            case Act.Observe() -> {
                world.observe();
                yield true;
            }
            case Act.Hasten(long sequence) -> world.hasten(sequence);
            case Act.Drop(long sequence) -> world.drop(sequence);
            case Act.Duplicate(long sequence) -> world.duplicate(sequence);
            case Act.Delay(long sequence, long nanos) -> world.delay(sequence, nanos);
            case Act.FailSync(long sequence, ActiveFault fault) ->
                    world.failSync(sequence, fault.id());
        };
    }

    public sealed interface Act {
        record Invoke(Invocation invocation) implements Act {}

        record Inject(ActiveFault fault) implements Act {}

        record Heal(ActiveFault fault) implements Act {}

        record HealAll() implements Act {}

        record Observe() implements Act {}

        /** Runs a pending event now instead of later. */
        record Hasten(long sequence) implements Act {}

        record Drop(long sequence) implements Act {}

        record Duplicate(long sequence) implements Act {}

        record Delay(long sequence, long nanos) implements Act {}

        record FailSync(long sequence, ActiveFault fault) implements Act {}
    }
}
