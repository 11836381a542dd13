package raft.checker.invariant;

/** Checks one invariant on the operations of one key. */
interface Judge {
    /** Takes an operation when it begins. The call gets its outcome later. */
    default void invoked(Call call) {}

    /** Takes an operation when it succeeds. */
    default void succeeded(Call call) {}

    /** Judges the history after its last event. */
    Finding finish();
}
