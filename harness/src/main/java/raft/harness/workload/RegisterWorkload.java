package raft.harness.workload;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.checker.model.Models;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Reads, writes and compare-and-sets on many independent registers.
 *
 * <p>Only a few keys are active at a time, so that clients access the same ones. After {@link
 * Options#operationsPerKey} operations, a new key replaces an old one. This keeps each key's
 * history short enough to check.
 *
 * <p>Unless {@link #repeatValues} is called, every written value is unique in the run, so a read
 * shows exactly which write it saw. Most compare-and-sets expect the value that was last seen at
 * their key. A few expect a random earlier value of any key, so they should nearly always fail.
 *
 * <p>Half of the clients only read. If a leader is cut off, writes to it get no answer, so its
 * writing clients soon hang. Without the readers, no client would be left to detect stale reads
 * from that leader.
 */
public final class RegisterWorkload implements Workload {
    /** The name of the variant that cannot do without compare-and-sets. */
    static final String CAS_ONLY = "cas-register";

    /**
     * @param ratePerSecond average number of operations started per second; the time between two
     *     starts is random in [0, 2/rate)
     * @param activeKeyCount number of active keys
     * @param operationsPerKey number of operations after which a key is replaced
     * @param readPercent share of reads among the operations of the writing clients
     * @param casPercent share of compare-and-sets among those operations; the rest are writes
     * @param hotPercent share of operations that go to the first active key (the hot key); the
     *     remaining operations are spread evenly over all active keys
     * @param writesPerKey number of writes and compare-and-sets after which a key is replaced; 0
     *     for no limit
     */
    public record Options(
            double ratePerSecond,
            int activeKeyCount,
            int operationsPerKey,
            int readPercent,
            int casPercent,
            int hotPercent,
            int writesPerKey) {
        public Options {
            if (!(ratePerSecond > 0) || activeKeyCount < 1 || operationsPerKey < 1) {
                throw new IllegalArgumentException(
                        "rate, keys and operations per key must be positive");
            }
            if (readPercent < 0 || casPercent < 0 || readPercent + casPercent > 100) {
                throw new IllegalArgumentException(
                        "shares must not be negative or add up to more than 100 percent");
            }
        }

        /** Creates options without a hot key. */
        public Options(
                double ratePerSecond,
                int activeKeyCount,
                int operationsPerKey,
                int readPercent,
                int casPercent) {
            this(ratePerSecond, activeKeyCount, operationsPerKey, readPercent, casPercent, 0, 0);
        }

        public static Options atRate(double ratePerSecond) {
            return new Options(ratePerSecond, 5, 200, 20, 35);
        }
    }

    private static final int WRONG_PERCENT = 8;
    private static final int BRIEF_OPERATIONS_MAX = 20;
    private static final int VALUES_PER_LARGE_ONE = 5;

    private final Profile profile;
    private final int concurrency;
    private final Options options;
    private final SplittableRandom random;
    private final ActiveKeys keys;
    private final Map<Value, Value> newestSeen = new HashMap<>();
    private final Map<Value, Integer> writeCounts = new HashMap<>();
    private long writtenCount;
    private long nextStartNanos;
    private int casPercent;
    private boolean repeats;
    private int deletePercent;
    private int kilobytes;
    private boolean writesFirstValues;

    /**
     * @param concurrency number of client threads; after an unknown outcome, the thread of process
     *     p continues as process p + concurrency
     */
    public RegisterWorkload(long seed, int concurrency, Options options) {
        this("register", seed, concurrency, options);
    }

    RegisterWorkload(String name, long seed, int concurrency, Options options) {
        this.profile =
                new Profile(
                        name, Models.named("cas-register"), DataType.REGISTER, false, Retry.NEVER);
        this.concurrency = concurrency;
        this.options = options;
        this.casPercent = options.casPercent;
        this.random = new SplittableRandom(seed);
        this.keys =
                new ActiveKeys(
                        random,
                        options.activeKeyCount,
                        options.operationsPerKey,
                        options.hotPercent);
    }

    @Override
    public Profile profile() {
        return profile;
    }

    @Override
    public List<String> functions() {
        if (options.readPercent == 100) {
            return List.of("read");
        }
        if (casPercent == 0) {
            return List.of("read", "write");
        }
        return writes() ? List.of("read", "write", "cas") : List.of("read", "cas");
    }

    /**
     * Gives every fourth key only the values 0, 1 and 2. Unique values hide bugs with 0 and with
     * equal requests.
     */
    void repeatValues() {
        repeats = true;
    }

    /** See {@link WorkloadOptions#deletePercent}. */
    void setDeletePercent(int percent) {
        deletePercent = percent;
    }

    /** See {@link WorkloadOptions#kilobytes}. */
    void setKilobytes(int size) {
        kilobytes = size;
    }

    @Override
    public List<String> needs() {
        List<String> usual = Workload.super.needs();
        return deletePercent == 0
                ? usual
                : Stream.concat(usual.stream(), Stream.of(DELETE)).toList();
    }

    private Value numbered(long number) {
        return kilobytes > 0 && number % VALUES_PER_LARGE_ONE == 0
                ? LargeValue.of(number, kilobytes)
                : Value.of(number);
    }

    private boolean writes() {
        return options.readPercent + casPercent < 100;
    }

    @Override
    public void dropCas() {
        if (!profile.name().equals(CAS_ONLY)) {
            casPercent = 0;
        }
    }

    @Override
    public void writeFirstValues() {
        // A key that lives only briefly would get few compare-and-sets but the vain ones.
        writesFirstValues = !writes() || options.operationsPerKey <= BRIEF_OPERATIONS_MAX;
    }

    @Override
    public Next next(long nowNanos, List<Long> freeProcesses) {
        if (nowNanos < nextStartNanos || freeProcesses.isEmpty()) {
            return new Next.WaitUntil(freeProcesses.isEmpty() ? Long.MAX_VALUE : nextStartNanos);
        }
        // Do not make up for all the time lost while the processes were busy. Otherwise a burst of
        // operations would follow each fault.
        long spacing = (long) (random.nextDouble() * 2e9 / options.ratePerSecond);
        long catchUpNanos = 20_000_000;
        nextStartNanos = Math.max(nextStartNanos, nowNanos - catchUpNanos) + spacing;
        long process = freeProcesses.get(random.nextInt(freeProcesses.size()));
        return new Next.Do(process, draw(isReader(process)));
    }

    @Override
    public @Nullable Operation extraWrite(boolean isLasting) {
        return writes()
                ? new Operation(
                        "write", isLasting ? keys.unused() : keys.draw(), numbered(++writtenCount))
                : null;
    }

    private boolean isReader(long process) {
        return process % concurrency >= (concurrency + 1) / 2;
    }

    private Operation draw(boolean reader) {
        Value key = keys.draw();
        int percent = random.nextInt(100);
        if (reader || percent < options.readPercent) {
            return new Operation("read", key, Value.NIL);
        }
        if (options.writesPerKey > 0
                && writeCounts.merge(key, 1, Integer::sum) == options.writesPerKey) {
            keys.retire(key);
        }
        writtenCount++;
        boolean isSmall = repeats && key instanceof Value.Int(long number) && number % 4 == 1;
        Value fresh = isSmall ? Value.of(random.nextInt(3)) : numbered(writtenCount);
        boolean isFirst =
                writesFirstValues && newestSeen.getOrDefault(key, Value.NIL).equals(Value.NIL);
        if (percent < options.readPercent + casPercent && !isFirst) {
            return new Operation("cas", key, Value.of(expected(key), fresh));
        }
        boolean deletes = deletePercent > 0 && !isFirst && random.nextInt(100) < deletePercent;
        return new Operation("write", key, deletes ? Value.NIL : fresh);
    }

    private Value expected(Value key) {
        // Only the value that was last seen has a fair chance to match.
        return random.nextInt(100) < WRONG_PERCENT
                ? Value.of(random.nextLong(writtenCount)) // 0 is never written
                : newestSeen.getOrDefault(key, Value.NIL);
    }

    @Override
    public void completed(HistoryEvent completion) {
        if (completion.type() != HistoryEvent.Type.OK) {
            return;
        }
        switch (completion.f()) {
            case "read", "write" -> newestSeen.put(completion.key(), completion.value());
            case "cas" -> {
                if (completion.value() instanceof Value.Seq(List<Value> values)) {
                    newestSeen.put(completion.key(), values.get(1));
                }
            }
            default ->
                    throw new IllegalStateException(
                            "not an operation of this workload: " + completion);
        }
    }

    @Override
    public List<Operation> finalOperations() {
        return profile.data().reads(keys.all());
    }
}
