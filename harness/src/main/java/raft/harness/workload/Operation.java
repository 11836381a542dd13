package raft.harness.workload;

import raft.checker.history.TxnStep;
import raft.checker.history.Value;

import java.util.Collection;
import java.util.List;

/** An operation that the workload chose for a client. {@code f} is its name, such as "read". */
public record Operation(String f, Value key, Value value) {

    public static Operation transaction(List<TxnStep> steps) {
        return new Operation(TxnStep.FUNCTION, Value.NIL, TxnStep.value(steps));
    }

    /** Returns one transaction for each key, which reads it. */
    public static List<Operation> transactionsThatRead(Collection<Value> keys) {
        return keys.stream().map(key -> transaction(List.of(TxnStep.read(key)))).toList();
    }
}
