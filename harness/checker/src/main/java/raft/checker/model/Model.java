package raft.checker.model;

import org.jspecify.annotations.Nullable;

import raft.checker.history.Value;

import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A sequential specification, as a record of pure functions. A complete example:
 *
 * <pre>{@code
 * public final class MaxRegister implements Supplier<Model> {
 *     public Model get() {
 *         return Model.of("max-register", 0L, (state, op) -> switch (op.f()) {
 *             case "write" -> Math.max((Long) state, ((Value.Int) op.argument()).number());
 *             case "read" -> op.answered(Value.of((Long) state)) ? state : null;
 *             default -> null;
 *         }).withPure(op -> op.f().equals("read")).withParts(Operation::key);
 *     }
 * }
 * }</pre>
 *
 * @param name used on the command line and in the headers of histories, for example "cas-register"
 * @param initial the state before the first operation. States must be immutable and need equals,
 *     hashCode and a readable toString
 * @param step returns the possible states after {@code operation} runs in {@code state}. The list
 *     is empty if the operation's answer is impossible there. It has several states if the
 *     specification leaves a choice. Must be a pure function
 * @param pure whether an operation <em>never</em> changes the state, like a read. The checker
 *     handles such operations much faster. If in doubt, return false
 * @param part the part of the history that an operation belongs to, for example its key. Each part
 *     is checked separately, so operations of one part must not see or change another part. If the
 *     history cannot be split, return {@link Value#NIL} for all operations
 * @param processMatters whether {@code step} reads {@link Operation#process}
 * @param shape the family that the model belongs to, if the checker has a faster algorithm for it
 */
public record Model(
        String name,
        Object initial,
        BiFunction<Object, Operation, List<?>> step,
        Predicate<Operation> pure,
        Function<Operation, Value> part,
        boolean processMatters,
        Shape shape) {

    /** Families of models for which the checker has a faster algorithm than the general search. */
    public enum Shape {
        /** Any other model: the general search checks it. */
        GENERAL,
        /** One value with read, write and cas, as in {@link Models#CAS_REGISTER}. */
        REGISTER,
        /** One string with get, put, append, cas and delete, as in {@link Models#KEY_VALUE}. */
        TEXT,
        /** Elements are only added. A read returns all of them, in any order. */
        GROW_ONLY_SET,
        /** Elements are only appended. A read returns all of them, in order. */
        APPEND_LIST,
        /** Numbers are added to a total, as in {@link Models#COUNTER}. */
        COUNTER,
        /** Elements leave in the order in which they arrived, as in {@link Models#FIFO_QUEUE}. */
        FIFO_QUEUE,
        /** Elements leave in any order, as in {@link Models#UNORDERED_QUEUE}. */
        UNORDERED_QUEUE,
        /** One process at a time holds the lock, as in {@link Models#LOCK}. */
        LOCK
    }

    /**
     * Creates a model from a {@code step} that returns the next state, or null if the operation is
     * impossible. The model does not split histories into parts, and marks no operation as pure.
     */
    public static Model of(
            String name, Object initial, BiFunction<Object, Operation, @Nullable Object> step) {
        return new Model(
                name,
                initial,
                (state, operation) -> {
                    Object next = step.apply(state, operation);
                    return next == null ? List.of() : List.of(next);
                },
                operation -> false,
                operation -> Value.NIL,
                false,
                Shape.GENERAL);
    }

    public Model withName(String newName) {
        return new Model(newName, initial, step, pure, part, processMatters, shape);
    }

    public Model withPure(Predicate<Operation> newPure) {
        return new Model(name, initial, step, newPure, part, processMatters, shape);
    }

    public Model withParts(Function<Operation, Value> newPart) {
        return new Model(name, initial, step, pure, newPart, processMatters, shape);
    }

    public Model withProcesses() {
        return new Model(name, initial, step, pure, part, true, shape);
    }

    public Model withShape(Shape newShape) {
        return new Model(name, initial, step, pure, part, processMatters, newShape);
    }
}
