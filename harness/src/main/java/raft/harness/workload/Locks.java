package raft.harness.workload;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.Value;

import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Decides which process acquires or releases which lock. A process that holds a lock releases it;
 * any other process tries to acquire one. Some releases are wrong on purpose and must fail. Either
 * a process releases a lock that it does not hold, or the holder uses the previous holder's fencing
 * token.
 *
 * <p>If an acquire or a release gets no answer, its process ends and may hold the lock forever. So
 * the workload stops using that lock.
 */
final class Locks {
    private static final int STRAY_PERCENT = 10;

    private final ActiveKeys keys;
    private final SplittableRandom random;
    private final Map<Long, Held> heldBy = new HashMap<>();
    private final Map<Value, Value> newestTokens = new HashMap<>();
    private final Map<Value, Value> earlierTokens = new HashMap<>();

    private record Held(Value key, Value token) {}

    Locks(ActiveKeys keys, SplittableRandom random) {
        this.keys = keys;
        this.random = random;
    }

    Operation draw(long process) {
        Held held = heldBy.get(process);
        if (held != null) {
            Value earlier = earlierTokens.get(held.key);
            return earlier != null && random.nextInt(100) < STRAY_PERCENT
                    ? new Operation("release", held.key, earlier)
                    : new Operation("release", held.key, held.token);
        }
        Value key = keys.draw();
        Value token = newestTokens.get(key);
        return token != null && random.nextInt(100) < STRAY_PERCENT
                ? new Operation("release", key, token)
                : new Operation("acquire", key, Value.NIL);
    }

    /** Wraps a generator so that completions go to this object instead of the generator. */
    Generator around(Generator generator) {
        return new Generator() {
            @Override
            public Step next(Context context) {
                return generator.next(context);
            }

            @Override
            public void completed(HistoryEvent completion) {
                Locks.this.completed(completion);
            }
        };
    }

    private void completed(HistoryEvent completion) {
        long process = completion.process();
        if (completion.type() == Type.INFO) {
            heldBy.remove(process);
            keys.retire(completion.key());
        } else if (completion.type() == Type.OK) {
            if (completion.f().equals("acquire")) {
                heldBy.put(process, new Held(completion.key(), completion.value()));
                Value before = newestTokens.put(completion.key(), completion.value());
                if (before != null) {
                    earlierTokens.put(completion.key(), before);
                }
            } else {
                heldBy.remove(process);
            }
        }
    }
}
