package raft.harness.workload;

import raft.checker.history.TxnStep;
import raft.checker.history.Value;

import java.util.List;

/** An operation that the workload chose for a client. {@code f} is its name, such as "read". */
public record Operation(String f, Value key, Value value) {

    public static Operation transaction(List<TxnStep> steps) {
        return new Operation(TxnStep.FUNCTION, Value.NIL, TxnStep.value(steps));
    }
}
