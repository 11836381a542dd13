package raft.checker.invariant;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import raft.checker.Budget;
import raft.checker.Checker;
import raft.checker.Verdict;
import raft.checker.history.History;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.Value;
import raft.checker.invariant.RandomCalls.Op;
import raft.checker.model.Invariant;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Compares each check with a naive version of its definition, on seeded random histories. */
@Tag("slow")
class NaiveInvariantsTest {
    private static final int SEEDS = 4_000;

    private enum Expected {
        VALID,
        VIOLATION,
        UNKNOWN
    }

    @Test
    void setFull() {
        compare(Invariant.SET_FULL, NaiveInvariantsTest::set, NaiveInvariantsTest::naiveSet);
    }

    @Test
    void boundedCounter() {
        compare(
                Invariant.BOUNDED_COUNTER,
                NaiveInvariantsTest::counter,
                NaiveInvariantsTest::naiveBounds);
    }

    @Test
    void eventualCounter() {
        compare(
                Invariant.EVENTUAL_COUNTER,
                NaiveInvariantsTest::counter,
                NaiveInvariantsTest::naiveFinalReads);
    }

    @Test
    void bankWithoutOverdraft() {
        compare(Invariant.BANK, NaiveInvariantsTest::bank, ops -> naiveBank(ops, 0));
    }

    @Test
    void bankWithOverdraft() {
        compare(
                Invariant.BANK_OVERDRAFT,
                NaiveInvariantsTest::bank,
                ops -> naiveBank(ops, Long.MIN_VALUE));
    }

    @Test
    void uniqueIds() {
        compare(
                Invariant.UNIQUE_IDS,
                (calls, random) ->
                        random.ints(6, 0, 20)
                                .forEach(id ->
                                        calls.add(
                                                "generate",
                                                Value.NIL,
                                                Value.of(id),
                                                calls.outcome(),
                                                false)),
                ops -> {
                    List<Op> ok = ops.stream().filter(Op::isOk).toList();
                    return each(
                            ok,
                            one ->
                                    ok.stream()
                                                    .filter(other ->
                                                            other.result().equals(one.result()))
                                                    .count()
                                            == 1);
                });
    }

    private static void compare(
            Invariant invariant,
            BiConsumer<RandomCalls, SplittableRandom> workload,
            Function<List<Op>, Expected> naive) {
        List<Expected> all = new ArrayList<>();
        for (int seed = 0; seed < SEEDS; seed++) {
            var random = new SplittableRandom(seed);
            var calls = new RandomCalls(random);
            workload.accept(calls, random);
            History history = calls.history();
            Verdict verdict = Checker.check(history, invariant.model(), Budget.DEFAULT);
            all.add(naive.apply(calls.ops()));
            assertThat(verdict.getClass().getSimpleName())
                    .as("seed %d", seed)
                    .isEqualToIgnoringCase(all.getLast().name());
            if (verdict instanceof Verdict.Violation violation) {
                Verdict.Explanation why = violation.explanation();
                assertThat(why.events()).isSubsetOf(history.events()).contains(why.wrongAnswer());
                if (invariant.hasSmallProofs()) {
                    assertThat(
                                    Checker.check(
                                            new History(history.header(), why.events()),
                                            invariant.model(),
                                            Budget.DEFAULT))
                            .isInstanceOf(Verdict.Violation.class);
                }
            }
        }
        assertThat(Collections.frequency(all, Expected.VALID)).isGreaterThan(SEEDS / 10);
        assertThat(Collections.frequency(all, Expected.VIOLATION)).isGreaterThan(SEEDS / 10);
    }

    private static void set(RandomCalls calls, SplittableRandom random) {
        List<Value> elements = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            Type outcome = calls.outcome();
            if (random.nextBoolean()) {
                calls.add("add", Value.of(i), Value.of(i), outcome, false);
                if (outcome == Type.OK || random.nextBoolean()) {
                    elements.add(Value.of(random.nextInt(60) == 0 ? -1 : i));
                }
            } else {
                calls.add(
                        "read",
                        Value.NIL,
                        new Value.Seq(
                                elements.stream().filter(one -> random.nextInt(6) > 0).toList()),
                        outcome,
                        false);
            }
        }
    }

    /** Follows each element through all reads, as Jepsen does. */
    private static Expected naiveSet(List<Op> ops) {
        List<Op> adds = ops.stream().filter(op -> !op.isRead()).toList();
        boolean anyStable = false;
        for (Op add : adds) {
            long known = add.isOk() ? add.end() : Long.MAX_VALUE;
            long lastPresent = -1;
            long lastAbsent = -1;
            for (Op read : reads(ops)) {
                if (list(read.result()).contains(add.argument())) {
                    known = Math.min(known, read.end());
                    lastPresent = Math.max(lastPresent, read.begin());
                } else {
                    lastAbsent = Math.max(lastAbsent, read.begin());
                }
            }
            if (lastPresent < lastAbsent && known < lastAbsent) {
                return Expected.VIOLATION;
            }
            anyStable |= lastAbsent < lastPresent;
        }
        List<Value> attempted = adds.stream().map(Op::argument).toList();
        if (!reads(ops).stream().allMatch(read -> attempted.containsAll(list(read.result())))) {
            return Expected.VIOLATION;
        }
        return anyStable ? Expected.VALID : Expected.UNKNOWN;
    }

    private static void counter(RandomCalls calls, SplittableRandom random) {
        long total = 0;
        int least = random.nextBoolean() ? 3 : -5;
        for (int i = 0; i < 18; i++) {
            Type outcome = calls.outcome();
            boolean isFinal = i >= 16;
            if (!isFinal && random.nextInt(4) > 0) {
                long amount = random.nextLong(least, 5);
                total +=
                        outcome == Type.OK || (outcome == Type.INFO && random.nextBoolean())
                                ? amount
                                : 0;
                calls.add("add", Value.of(amount), Value.of(amount), outcome, false);
            } else {
                calls.add(
                        "read",
                        Value.NIL,
                        Value.of(total + (random.nextInt(3) == 0 ? random.nextInt(-5, 6) : 0)),
                        outcome,
                        isFinal);
            }
        }
    }

    /** Tries each choice of the adds that a read may or may not have. */
    private static List<Long> sums(List<Op> ops, Op read) {
        List<Long> sums = List.of(0L);
        for (Op add : ops) {
            if (!add.isRead() && add.outcome() != Type.FAIL && add.begin() < read.end()) {
                Stream<Long> without =
                        add.isOk() && add.end() < read.begin() ? Stream.empty() : sums.stream();
                sums =
                        Stream.concat(
                                        without,
                                        sums.stream().map(sum -> sum + number(add.argument())))
                                .toList();
            }
        }
        return sums;
    }

    private static Expected naiveBounds(List<Op> ops) {
        return each(
                reads(ops),
                read ->
                        Collections.min(sums(ops, read)) <= number(read.result())
                                && number(read.result()) <= Collections.max(sums(ops, read)));
    }

    private static Expected naiveFinalReads(List<Op> ops) {
        return each(
                reads(ops).stream().filter(Op::isFinal).toList(),
                read -> sums(ops, read).contains(number(read.result())));
    }

    private static void bank(RandomCalls calls, SplittableRandom random) {
        long[] balances = {5, 5};
        for (int i = 0; i < 5; i++) {
            int from = random.nextInt(2);
            balances[from] -= 2;
            balances[1 - from] += random.nextInt(12) == 0 ? 0 : 2;
            Value transfer = Value.parse("{:from %s :to %s :amount 2}".formatted(from, 1 - from));
            calls.add("transfer", transfer, transfer, calls.outcome(), false);
            calls.add(
                    "read",
                    Value.NIL,
                    Value.parse("{0 %s, 1 %s}".formatted(balances[0], balances[1])),
                    calls.outcome(),
                    false);
        }
    }

    private static Expected naiveBank(List<Op> ops, long least) {
        return each(
                reads(ops),
                read ->
                        balances(read).allMatch(one -> one >= least)
                                && reads(ops).stream()
                                        .allMatch(other ->
                                                balances(other).sum() == balances(read).sum()));
    }

    private static LongStream balances(Op read) {
        return list(read.result()).stream().mapToLong(pair -> number(list(pair).getLast()));
    }

    private static Expected each(List<Op> judged, Predicate<Op> isRight) {
        return judged.isEmpty()
                ? Expected.UNKNOWN
                : judged.stream().allMatch(isRight) ? Expected.VALID : Expected.VIOLATION;
    }

    private static List<Op> reads(List<Op> ops) {
        return ops.stream().filter(op -> op.isRead() && op.isOk()).toList();
    }

    private static List<Value> list(Value value) {
        return ((Value.Seq) value).values();
    }

    private static long number(Value value) {
        return ((Value.Int) value).number();
    }
}
