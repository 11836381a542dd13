package raft.harness.program;

import raft.checker.history.TxnStep;
import raft.checker.history.Value;

import java.util.List;

/**
 * An operation that shows at the start of a run whether a node and its client work.
 *
 * @param kind "read", "write" or "cas"; a transaction counts as a read or a write
 */
record Probe(String kind, String f, Value key, Value value) {

    /** Returns the probes for a workload with these functions. They use only one key. */
    static List<Probe> of(List<String> functions, Value key) {
        if (functions.contains(TxnStep.FUNCTION)) {
            return List.of(
                    transaction("read", TxnStep.read(key)),
                    transaction("write", TxnStep.append(key, Value.of(1))));
        }
        List<Probe> probes =
                List.of(
                        new Probe("read", "read", key, Value.NIL),
                        new Probe("write", "write", key, Value.of(1)),
                        new Probe("cas", "cas", key, Value.of(Value.of(1), Value.of(2))));
        return probes.subList(0, functions.contains("cas") ? 3 : 2);
    }

    private static Probe transaction(String kind, TxnStep step) {
        return new Probe(kind, TxnStep.FUNCTION, Value.NIL, TxnStep.value(List.of(step)));
    }

    /** Returns what a successful probe has read, or nil if that is nothing. */
    Value found(Value answer) {
        if (!kind.equals("read")) {
            return Value.NIL;
        }
        if (!f.equals(TxnStep.FUNCTION)) {
            return answer;
        }
        TxnStep read = TxnStep.of(answer).getFirst();
        return read.elements().isEmpty() ? Value.NIL : read.value();
    }
}
