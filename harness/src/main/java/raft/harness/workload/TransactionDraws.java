package raft.harness.workload;

import raft.checker.history.TxnStep;
import raft.checker.history.Value;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/**
 * Draws transactions of appends and reads on lists. Each element is appended once in the whole run.
 */
final class TransactionDraws {

    private final WorkloadOptions options;
    private final ActiveKeys keys;
    private final SplittableRandom random;
    private final Supplier<Value> fresh;
    private final Map<Value, Integer> appendCounts = new HashMap<>();

    TransactionDraws(
            WorkloadOptions options,
            ActiveKeys keys,
            SplittableRandom random,
            Supplier<Value> fresh) {
        this.options = options;
        this.keys = keys;
        this.random = random;
        this.fresh = fresh;
    }

    /** Returns a transaction that only reads. */
    Operation reads() {
        return draw(100);
    }

    Operation mixed() {
        return draw(options.readPercent());
    }

    private Operation draw(int readPercent) {
        List<TxnStep> steps = new ArrayList<>();
        for (int left = random.nextInt(options.length()); left >= 0; left--) {
            Value key = keys.draw();
            steps.add(random.nextInt(100) < readPercent ? TxnStep.read(key) : append(key));
        }
        return Operation.transaction(steps);
    }

    private TxnStep append(Value key) {
        if (appendCounts.merge(key, 1, Integer::sum) == options.writesPerKey()) {
            keys.retire(key);
        }
        return TxnStep.append(key, fresh.get());
    }
}
