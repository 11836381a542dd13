package raft.checker.model;

import raft.checker.history.Value;

/**
 * One client operation as a model sees it: the request and what is known about its result.
 *
 * @param process the client's process number if {@link Model#processMatters}; otherwise 0, so that
 *     the same operation by two clients gives equal records
 * @param f the function: "read", "write", "cas", …
 * @param key the object concerned; NIL if there is only one
 * @param argument the invocation's value
 * @param result the completion's value; NIL unless {@code outcome} is OK
 * @param outcome what is known about the operation's end
 */
public record Operation(
        long process, String f, Value key, Value argument, Value result, Outcome outcome) {

    public enum Outcome {
        /** The operation took effect and answered {@code result}. */
        OK,
        /**
         * A comparison failed: a cas did not find the expected value. Nothing changed. (Operations
         * that failed for other reasons never reach a model.)
         */
        REFUSED,
        /** The client got no answer. The operation may have taken effect, with any result. */
        UNKNOWN
    }

    /**
     * Returns whether the operation may have answered {@code expected}. True if no answer is known.
     */
    public boolean answered(Value expected) {
        return outcome == Outcome.UNKNOWN || result.equals(expected);
    }

    /** Returns the element at {@code index} of the argument, or NIL if it has none. */
    public Value argument(int index) {
        return element(argument, index);
    }

    static Value element(Value value, int index) {
        return value instanceof Value.Seq(var values) && index < values.size()
                ? values.get(index)
                : Value.NIL;
    }
}
