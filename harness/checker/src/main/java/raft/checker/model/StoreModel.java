package raft.checker.model;

import org.jspecify.annotations.Nullable;

import raft.checker.history.Value;
import raft.checker.model.Operation.Outcome;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Models the whole key-value store that the lab's own node offers to clients.
 *
 * <p>A key holds a value, a list, a counter, a set, a queue or a lock. The first write decides the
 * kind, and the key keeps that kind until it is deleted. A write of another kind fails, and the
 * checker does not pass it to the model.
 *
 * <p>{@code lease-read} is checked like {@code read}, so a clock that drifts more than the lease
 * allows can show up as a violation. Any answer to {@code stale-read} and {@code keys} is accepted:
 * they promise nothing that can be checked key by key.
 */
final class StoreModel {
    static final String NAME = "store";

    static final String[] FUNCTIONS = {
        "read",
        "lease-read",
        "stale-read",
        "keys",
        "write",
        "cas",
        "delete",
        "append",
        "increment",
        "add",
        "enqueue",
        "dequeue",
        "acquire",
        "release"
    };

    private static final Set<String> READS = Set.of("read", "lease-read", "stale-read", "keys");

    static final Model MODEL =
            Model.of(NAME, new Content.Nothing(), StoreModel::step)
                    .withPure(StoreModel::isPure)
                    .withParts(Operation::key)
                    .withProcesses();

    private StoreModel() {}

    private sealed interface Content {
        record Nothing() implements Content {
            @Override
            public String toString() {
                return "nothing";
            }
        }

        record Single(Value value) implements Content {
            @Override
            public String toString() {
                return value.toString();
            }
        }

        record Elements(Kind kind, List<Value> values) implements Content {
            @Override
            public String toString() {
                return "the " + kind + " " + values;
            }
        }

        record Members(Set<Value> values) implements Content {
            @Override
            public String toString() {
                return "the set " + values;
            }
        }

        record Total(long number) implements Content {
            @Override
            public String toString() {
                return "the counter " + number;
            }
        }

        /**
         * @param token the newest fencing token, or a lower bound if no client has seen that token
         * @param known whether {@code token} is certainly the holder's. If an acquire got no
         *     answer, the holder's token may be greater
         */
        record Lock(boolean held, long holder, long token, boolean known) implements Content {
            @Override
            public String toString() {
                return held ? "a lock held by client " + holder : "a free lock";
            }
        }
    }

    private enum Kind {
        LIST,
        QUEUE;

        @Override
        public String toString() {
            return this == LIST ? "list" : "queue";
        }
    }

    /**
     * Returns whether an operation never changes the state. Reading a lock may change the state:
     * the read reveals the fencing token, and later answers must agree with that token.
     */
    private static boolean isPure(Operation operation) {
        return operation.outcome() == Outcome.REFUSED
                || (READS.contains(operation.f()) && tokenIn(operation.result()) == null);
    }

    /** Returns the token of an answer of the form [token, holder], otherwise null. */
    private static @Nullable Long tokenIn(Value answer) {
        return answer instanceof Value.Seq(List<Value> pair)
                        && pair.size() == 2
                        && pair.getFirst() instanceof Value.Int(long token)
                ? Long.valueOf(token)
                : null;
    }

    private static @Nullable Object step(Object state, Operation operation) {
        Content content = (Content) state;
        return switch (operation.f()) {
            case "stale-read", "keys" -> content;
            case "read", "lease-read" -> read(content, operation);
            case "write" ->
                    content instanceof Content.Nothing || content instanceof Content.Single
                            ? new Content.Single(operation.argument())
                            : null;
            case "cas" -> compareAndSet(content, operation);
            case "delete" -> new Content.Nothing();
            case "append" -> longer(content, Kind.LIST, operation.argument());
            case "enqueue" -> longer(content, Kind.QUEUE, operation.argument());
            case "dequeue" -> dequeue(content, operation);
            case "increment" -> increment(content, operation);
            case "add" -> add(content, operation.argument());
            case "acquire" -> acquire(content, operation);
            case "release" -> release(content, operation);
            default -> null;
        };
    }

    private static @Nullable Content read(Content content, Operation operation) {
        if (operation.outcome() == Outcome.UNKNOWN) {
            return content;
        }
        Value result = operation.result();
        if (content instanceof Content.Lock lock && lock.held()) {
            Long token = tokenIn(result);
            return token == null ? null : withToken(lock, token);
        }
        boolean fits =
                content instanceof Content.Members(Set<Value> values)
                        ? result instanceof Value.Seq(List<Value> answered)
                                && answered.size() == values.size()
                                && values.equals(new HashSet<>(answered))
                        : result.equals(answer(content));
        return fits ? content : null;
    }

    /**
     * Returns the lock's state after a client has seen {@code token}, or null if the holder cannot
     * have this token.
     */
    private static @Nullable Content withToken(Content.Lock lock, long token) {
        boolean fits = lock.known() ? token == lock.token() : token >= lock.token();
        return fits ? new Content.Lock(true, lock.holder(), token, true) : null;
    }

    /**
     * Returns what a read of a key answers in {@code state}. For a held lock that is [token,
     * holder].
     */
    static Value answer(Object state) {
        return switch ((Content) state) {
            case Content.Nothing() -> Value.NIL;
            case Content.Single(Value value) -> value;
            case Content.Elements elements -> new Value.Seq(elements.values());
            case Content.Members(Set<Value> values) -> new Value.Seq(List.copyOf(values));
            case Content.Total(long number) -> Value.of(number);
            case Content.Lock lock ->
                    lock.held()
                            ? Value.of(Value.of(lock.token()), Value.of(lock.holder()))
                            : Value.NIL;
        };
    }

    private static @Nullable Content compareAndSet(Content content, Operation operation) {
        Value present =
                switch (content) {
                    case Content.Nothing() -> Value.NIL;
                    case Content.Single(Value value) -> value;
                    default -> null;
                };
        if (present == null) {
            return null;
        }
        boolean matches = present.equals(operation.argument(0));
        Content after = new Content.Single(operation.argument(1));
        return switch (operation.outcome()) {
            case OK -> matches ? after : null;
            case REFUSED -> matches ? null : content;
            case UNKNOWN -> matches ? after : content;
        };
    }

    private static @Nullable Content longer(Content content, Kind kind, Value element) {
        return switch (content) {
            case Content.Nothing() -> new Content.Elements(kind, List.of(element));
            case Content.Elements(Kind is, List<Value> values) when is == kind -> {
                List<Value> more = new ArrayList<>(values);
                more.add(element);
                yield new Content.Elements(kind, List.copyOf(more));
            }
            default -> null;
        };
    }

    private static @Nullable Content dequeue(Content content, Operation operation) {
        return switch (content) {
            case Content.Nothing() -> operation.answered(Value.NIL) ? content : null;
            case Content.Elements(Kind kind, List<Value> values) when kind == Kind.QUEUE -> {
                if (values.isEmpty()) {
                    yield operation.answered(Value.NIL) ? content : null;
                }
                yield operation.answered(values.getFirst())
                        ? new Content.Elements(kind, List.copyOf(values.subList(1, values.size())))
                        : null;
            }
            default -> null;
        };
    }

    private static @Nullable Content increment(Content content, Operation operation) {
        long before;
        switch (content) {
            case Content.Nothing() -> before = 0;
            case Content.Total(long number) -> before = number;
            default -> {
                return null;
            }
        }
        long after = before + (operation.argument() instanceof Value.Int(long number) ? number : 1);
        Value learnt = Operation.element(operation.result(), 1);
        return learnt instanceof Value.Int(long told) && told != after
                ? null
                : new Content.Total(after);
    }

    private static @Nullable Content add(Content content, Value element) {
        Set<Value> more;
        switch (content) {
            case Content.Nothing() -> more = new HashSet<>();
            case Content.Members(Set<Value> values) -> more = new HashSet<>(values);
            default -> {
                return null;
            }
        }
        more.add(element);
        return new Content.Members(Set.copyOf(more));
    }

    /** A client that already holds the lock gets the same token again. */
    private static @Nullable Content acquire(Content content, Operation operation) {
        Content.Lock lock =
                switch (content) {
                    case Content.Nothing() -> new Content.Lock(false, 0, Long.MIN_VALUE, false);
                    case Content.Lock present -> present;
                    default -> null;
                };
        if (lock == null) {
            return null;
        }
        if (lock.held() && lock.holder() != operation.process()) {
            return null;
        }
        if (operation.result() instanceof Value.Int(long token)) {
            if (lock.held()) {
                return withToken(lock, token);
            }
            return token > lock.token()
                    ? new Content.Lock(true, operation.process(), token, true)
                    : null;
        }
        if (lock.held()) {
            return operation.outcome() == Outcome.UNKNOWN ? lock : null;
        }
        return new Content.Lock(true, operation.process(), lock.token() + 1, false);
    }

    private static @Nullable Content release(Content content, Operation operation) {
        return content instanceof Content.Lock lock
                        && lock.held()
                        && lock.holder() == operation.process()
                ? new Content.Lock(false, 0, lock.token(), false)
                : null;
    }
}
