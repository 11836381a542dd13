package raft.checker.history;

import org.jspecify.annotations.Nullable;

/**
 * The input and the output of one of Porcupine's operations, in the terms of the lab's models.
 *
 * @param outcome OK, FAIL or INFO
 * @param result the value of the completion
 */
record Request(
        String f,
        Value key,
        Value argument,
        HistoryEvent.Type outcome,
        Value result,
        @Nullable String error) {}
