package raft.harness.workload;

import org.jspecify.annotations.Nullable;

import raft.checker.history.TxnStep;
import raft.checker.history.Value;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What the keys of a workload hold, and so how a run reads and writes them at its end. A constant
 * names the operations that add to a key, and overrides what differs from a plain read and write.
 */
public enum DataType {
    REGISTER("cas", "write") {
        // A cas comes first, because its answer depends on the key's state.
        @Override
        List<Operation> writes(Value key, Value lastRead, Value fresh) {
            Operation write = new Operation("write", key, fresh);
            // Not every protocol can compare with a missing key.
            return lastRead instanceof Value.Nil
                    ? List.of(write)
                    : List.of(new Operation("cas", key, Value.of(lastRead, fresh)), write);
        }
    },
    VERSIONED_REGISTER("cas", "write") {
        @Override
        List<String> needs() {
            return List.of(Workload.VERSIONS);
        }

        @Override
        Operation read(Value key) {
            return new Operation("read", key, Value.of(Value.NIL, Value.NIL));
        }

        @Override
        List<Operation> writes(Value key, Value lastRead, Value fresh) {
            return List.of(new Operation("write", key, Value.of(Value.NIL, fresh)));
        }
    },
    LIST("append"),
    SET("add"),
    COUNTER("increment") {
        @Override
        List<Operation> writes(Value key, Value lastRead, Value fresh) {
            return List.of(new Operation("increment", key, Value.of(1)));
        }
    },
    QUEUE("enqueue") {
        @Override
        Operation read(Value key) {
            return new Operation("dequeue", key, Value.NIL);
        }
    },
    LOCK("acquire") {
        // A lock stays held if its client has died, so an acquire might never succeed.
        @Override
        @Nullable Operation read(Value key) {
            return null;
        }

        @Override
        List<Operation> writes(Value key, Value lastRead, Value fresh) {
            return List.of(new Operation("acquire", key, Value.NIL));
        }

        // If the unanswered acquire succeeded, no client will release that lock.
        @Override
        public Operation again(Operation tried) {
            return new Operation("acquire", Value.of(tried.key() + "-again"), Value.NIL);
        }
    },
    LISTS_IN_TRANSACTIONS {
        @Override
        Operation read(Value key) {
            return Operation.transaction(List.of(TxnStep.read(key)));
        }

        @Override
        List<Operation> writes(Value key, Value lastRead, Value fresh) {
            return List.of(
                    Operation.transaction(List.of(TxnStep.append(key, fresh), TxnStep.read(key))));
        }

        // The final write reads its key itself.
        @Override
        @Nullable Operation readBack(Value key) {
            return null;
        }

        // At read committed, a transaction need not see its own append, but a later one will.
        @Override
        boolean isOld(Value answer, Set<Value> written) {
            return TxnStep.of(answer).getLast().elements().stream().noneMatch(written::contains);
        }

        @Override
        List<Value> keys(Operation operation, boolean onlyWritten) {
            return TxnStep.of(operation.value()).stream()
                    .filter(step -> !(onlyWritten && step.isRead()))
                    .map(TxnStep::key)
                    .toList();
        }
    },
    /** The workload stores nothing. */
    NONE;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<String> writeFunctions;

    DataType(String... writeFunctions) {
        this.writeFunctions = List.of(writeFunctions);
    }

    /** Returns what a client must serve besides the workload's operations. */
    List<String> needs() {
        return List.of();
    }

    /** Returns the operation that shows what a key holds, or null if there is none. */
    @Nullable Operation read(Value key) {
        return new Operation("read", key, Value.NIL);
    }

    List<Operation> reads(Collection<Value> keys) {
        return keys.stream().flatMap(key -> Stream.ofNullable(read(key))).toList();
    }

    /** Returns one read of each key that these operations use. */
    public List<Operation> readsAfter(List<Operation> operations) {
        return reads(
                operations.stream().flatMap(one -> keys(one, false).stream()).distinct().toList());
    }

    /** Returns what to try after the final operation {@code tried} had an unknown outcome. */
    public Operation again(Operation tried) {
        return tried;
    }

    /**
     * Returns the possible final writes of a key, the best one first.
     *
     * @param fresh a value that was never written before
     */
    List<Operation> writes(Value key, Value lastRead, Value fresh) {
        return writeFunctions.stream().map(f -> new Operation(f, key, fresh)).toList();
    }

    /** Returns the operation that shows whether a final write took effect, or null. */
    @Nullable Operation readBack(Value key) {
        return read(key);
    }

    /** Returns whether an answer is too old to show any value of the final writes. */
    boolean isOld(Value answer, Set<Value> written) {
        return false;
    }

    /** Returns the keys that an operation uses, or only those to which it adds. */
    List<Value> keys(Operation operation, boolean onlyWritten) {
        return onlyWritten && !writeFunctions.contains(operation.f())
                ? List.of()
                : List.of(operation.key());
    }
}
