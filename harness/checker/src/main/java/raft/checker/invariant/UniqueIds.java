package raft.checker.invariant;

import org.jspecify.annotations.Nullable;

import raft.checker.history.Value;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Jepsen's checker unique-ids: no two operations "generate" return the same value. */
final class UniqueIds implements Judge {
    private final Map<Value, Call> firstCalls = new HashMap<>();
    private final Set<Value> duplicates = new HashSet<>();
    private @Nullable Call repeat;

    @Override
    public void succeeded(Call call) {
        if (firstCalls.putIfAbsent(call.result(), call) != null) {
            duplicates.add(call.result());
            repeat = repeat == null ? call : repeat;
        }
    }

    @Override
    public Finding finish() {
        if (firstCalls.keySet().stream().allMatch(Value.NIL::equals)) {
            return new Finding.NoEvidence("no operation returned an ID as its value");
        }
        if (repeat == null) {
            return new Finding.Holds(List.of());
        }
        Call first = Objects.requireNonNull(firstCalls.get(repeat.result()));
        return new Finding.Broken(
                "Duplicate ID",
                "%s returned %s, and so did %s"
                        .formatted(first, Value.shown(repeat.result()), repeat),
                List.of(
                        "IDs that were returned more than once: "
                                + duplicates.size()
                                + " of "
                                + firstCalls.size()
                                + "."),
                repeat,
                List.of(first));
    }
}
