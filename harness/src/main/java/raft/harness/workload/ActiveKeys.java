package raft.harness.workload;

import raft.checker.history.Value;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Chooses the key of each operation. Only a few keys are active at a time, so that clients access
 * the same ones. After some operations, a new key replaces an old one. This keeps each key's
 * history short enough to check.
 */
final class ActiveKeys {
    private final SplittableRandom random;
    private final int operationsPerKey;
    private final int hotPercent;
    private final List<Key> active = new ArrayList<>();
    private long keyCount;

    private record Key(long number, int operationsLeft) {}

    /**
     * @param hotPercent share of the operations that always use the first active key; the others
     *     are spread evenly over all active keys, including the first
     */
    ActiveKeys(SplittableRandom random, int activeCount, int operationsPerKey, int hotPercent) {
        this.random = random;
        this.operationsPerKey = operationsPerKey;
        this.hotPercent = hotPercent;
        for (int i = 0; i < activeCount; i++) {
            active.add(fresh());
        }
    }

    /** Returns the key for the next operation. */
    Value draw() {
        boolean hot = hotPercent > 0 && random.nextInt(100) < hotPercent;
        int slot = hot ? 0 : random.nextInt(active.size());
        Key chosen = active.get(slot);
        active.set(
                slot,
                chosen.operationsLeft > 1
                        ? new Key(chosen.number, chosen.operationsLeft - 1)
                        : fresh());
        return Value.of(chosen.number);
    }

    /** Returns a key that {@link #draw} never returns. */
    Value unused() {
        return Value.of(fresh().number);
    }

    /** Replaces a key early. */
    void retire(Value key) {
        active.replaceAll(known -> Value.of(known.number).equals(key) ? fresh() : known);
    }

    /** Returns all keys that were ever active, including those that no operation has used. */
    List<Value> all() {
        List<Value> keys = new ArrayList<>();
        for (long key = 0; key < keyCount; key++) {
            keys.add(Value.of(key));
        }
        return keys;
    }

    private Key fresh() {
        return new Key(keyCount++, operationsPerKey);
    }
}
