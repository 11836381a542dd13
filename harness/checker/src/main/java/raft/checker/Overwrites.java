package raft.checker;

import org.jspecify.annotations.Nullable;

import raft.checker.history.Value;
import raft.checker.model.Operation;

import java.util.Arrays;
import java.util.Objects;

/**
 * Finds operations that saw an overwritten value of a register. This needs no search for a
 * linearization.
 *
 * <p>The caller reports the beginnings and ends of all operations in order. An operation cannot
 * have seen a value that was certainly overwritten before the operation began. That is the case if
 * three things happened in this order: all writes of the value ended, another write or successful
 * cas began and ended, and the operation began.
 *
 * <p>The writes of each value are recorded in a hash table of limited size, so different values may
 * share a slot. As in a Bloom filter, a collision can hide a contradiction but never invent one.
 */
final class Overwrites {
    private static final int PLACES_FIRST = 1 << 10;
    private static final int PLACES_MOST = 1 << 18;

    /**
     * By slot: 1 + the position in the history at which a write last ended; 0 if no write has
     * ended.
     */
    private long[] lastEnd = new long[PLACES_FIRST];

    /**
     * By slot: the number of writes that have not ended. Crashed writes (those with an unknown
     * outcome) never end.
     */
    private int[] open = new int[PLACES_FIRST];

    private long writtenCount;

    /**
     * Records the beginning of an operation that may take effect. If it crashes, {@link #ended} is
     * never called for it.
     */
    void began(Value part, Operation operation) {
        Value written = written(operation);
        if (written != null) {
            if (++writtenCount > open.length / 4 && open.length < PLACES_MOST) {
                grow();
            }
            open[place(part, written)]++;
        }
    }

    /**
     * Records the end of an operation.
     *
     * @param at the event's position among all events
     * @return whether the operation was a write or a successful cas
     */
    boolean ended(Value part, Operation operation, long at) {
        Value written = written(operation);
        if (written == null) {
            return false;
        }
        int place = place(part, written);
        open[place]--;
        lastEnd[place] = Math.max(lastEnd[place], at + 1);
        return true;
    }

    /**
     * Returns whether all writes of a value are known to have ended before the event at position
     * {@code changeBegan}.
     */
    boolean gone(Value part, Value value, long changeBegan) {
        int place = place(part, value);
        return open[place] == 0 && lastEnd[place] <= changeBegan;
    }

    /**
     * Doubles the table. Each slot becomes two, and both get its old content. So earlier writes
     * count in both slots, but that can only hide a contradiction.
     */
    private void grow() {
        int before = open.length;
        open = Arrays.copyOf(open, before * 2);
        System.arraycopy(open, 0, open, before, before);
        lastEnd = Arrays.copyOf(lastEnd, before * 2);
        System.arraycopy(lastEnd, 0, lastEnd, before, before);
    }

    private int place(Value part, Value value) {
        int hash = Objects.hash(part, value) * 0x9e3779b9;
        return (hash ^ hash >>> 16) & open.length - 1;
    }

    /** Returns the value that an operation may write, or null. */
    private static @Nullable Value written(Operation operation) {
        return switch (operation.f()) {
            case "write" -> operation.argument();
            case "cas" ->
                    operation.outcome() == Operation.Outcome.REFUSED ? null : operation.argument(1);
            default -> null;
        };
    }

    /** Returns the value that a completed operation must have found, or null. */
    static @Nullable Value seen(Operation operation) {
        if (operation.outcome() != Operation.Outcome.OK) {
            return null;
        }
        return switch (operation.f()) {
            case "read" -> operation.result();
            case "cas" -> operation.argument(0);
            default -> null;
        };
    }
}
