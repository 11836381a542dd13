package raft.harness.clients.program;

import raft.checker.history.TxnStep;
import raft.checker.history.Value;
import raft.harness.cluster.Invocation;

import java.util.ArrayList;
import java.util.List;

/**
 * An operation that shows at the start of a run whether a node and its client work.
 *
 * @param kind "read", "write" or "cas"; a transaction counts as a read or a write
 */
record Probe(String kind, String f, Value key, Value value) {

    /** A store may keep lists and registers under the same keys, so lists get other keys. */
    private static final long LIST_KEY_OFFSET = 100;

    /** Returns the probes for workloads with these functions. */
    static List<Probe> of(List<String> functions, long number) {
        List<Probe> probes = new ArrayList<>();
        Value key = Value.of(number);
        if (!functions.equals(List.of(TxnStep.FUNCTION))) {
            probes.add(new Probe("read", "read", key, Value.NIL));
            probes.add(new Probe("write", "write", key, Value.of(1)));
        }
        if (functions.contains("cas")) {
            probes.add(new Probe("cas", "cas", key, Value.of(Value.of(1), Value.of(2))));
        }
        if (functions.contains(TxnStep.FUNCTION)) {
            Value list = Value.of(number + LIST_KEY_OFFSET);
            probes.add(transaction("read", TxnStep.read(list)));
            probes.add(transaction("write", TxnStep.append(list, Value.of(1))));
        }
        return probes;
    }

    Invocation at(String node, long timeoutNanos) {
        return new Invocation(0, node, f, key, value, timeoutNanos);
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
