package raft.checker.invariant;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import raft.checker.Budget;
import raft.checker.Checker;
import raft.checker.StreamChecker;
import raft.checker.Verdict;
import raft.checker.history.EtcdTxn;
import raft.checker.history.EtcdTxn.Answer;
import raft.checker.history.EtcdTxn.Condition;
import raft.checker.history.EtcdTxn.Delete;
import raft.checker.history.EtcdTxn.KeyValue;
import raft.checker.history.EtcdTxn.Put;
import raft.checker.history.EtcdTxn.Range;
import raft.checker.history.EtcdTxn.Result;
import raft.checker.history.EtcdTxn.Step;
import raft.checker.history.History;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.Value;
import raft.checker.model.Invariant;
import raft.checker.model.Model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Compares the replay of revisions with a search through all orders of a naive etcd. */
@Tag("slow")
class EtcdRevisionsTest {
    private static final int SEEDS = 6_000;
    private static final Store EMPTY = new Store(List.of(Map.of()));
    private static final Model NAIVE =
            Model.of(
                    "naive-etcd",
                    EMPTY,
                    (state, operation) -> {
                        Reply reply = ((Store) state).run(operation.f(), operation.argument());
                        return operation.answered(reply.answer) ? reply.store : null;
                    });

    private record Stored(KeyValue pair, long lease) {}

    private record Reply(Store store, Value answer) {}

    /** Has all keys of each revision. */
    private record Store(List<Map<String, Stored>> revisions) {
        Reply run(String f, Value argument) {
            Map<String, Stored> keys = new TreeMap<>(revisions.getLast());
            if (f.equals(EtcdTxn.REVOKE)) {
                keys.values().removeIf(one -> Value.of(one.lease).equals(argument));
                return new Reply(with(keys), Value.of(with(keys).revisions.size()));
            }
            EtcdTxn txn = EtcdTxn.of(argument);
            if (txn.revision() > revisions.size()) {
                return new Reply(this, Value.NIL);
            }
            boolean succeeds =
                    txn.conditions().stream()
                            .allMatch(one ->
                                    one.version() > 0
                                            ? get(one.key()).version() == one.version()
                                            : get(one.key()).revision() == one.revision());
            List<Result> results =
                    txn.branch(succeeds).stream()
                            .map(step ->
                                    run(
                                            step,
                                            txn.revision() > 0
                                                    ? revisions.get((int) txn.revision() - 1)
                                                    : keys))
                            .toList();
            return new Reply(
                    with(keys),
                    new Answer(with(keys).revisions.size(), succeeds, results)
                            .value(new HashMap<>()));
        }

        private Result run(Step step, Map<String, Stored> keys) {
            return switch (step) {
                case Put put -> {
                    keys.put(
                            put.key(),
                            new Stored(
                                    new KeyValue(
                                            put.key(),
                                            put.value(),
                                            revisions.size() + 1L,
                                            get(put.key()).version() + 1),
                                    put.lease()));
                    yield new Result(0, List.of());
                }
                case Delete delete ->
                        new Result(keys.remove(delete.key()) == null ? 0 : 1, List.of());
                case Range range -> {
                    List<KeyValue> all =
                            keys.values().stream()
                                    .map(Stored::pair)
                                    .filter(one -> range.contains(one.key()))
                                    .toList();
                    yield new Result(
                            all.size(),
                            all.stream()
                                    .limit(range.limit() == 0 ? all.size() : range.limit())
                                    .toList());
                }
            };
        }

        KeyValue get(String key) {
            return revisions
                    .getLast()
                    .getOrDefault(key, new Stored(new KeyValue(key, Value.NIL, 0, 0), 0))
                    .pair;
        }

        Store with(Map<String, Stored> keys) {
            return keys.equals(revisions.getLast())
                    ? this
                    : new Store(Stream.concat(revisions.stream(), Stream.of(keys)).toList());
        }
    }

    @Test
    void neverAccusesWronglyAndMissesOnlyWhatItAdmits() {
        int found = 0;
        int missed = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            History history = history(new SplittableRandom(seed));
            Verdict naive = Checker.verdict(history, NAIVE, Budget.DEFAULT);
            StreamChecker.Result result =
                    StreamChecker.check(
                            history, Invariant.ETCD.model(), Budget.DEFAULT, Checker.Progress.NONE);
            if (naive instanceof Verdict.Valid) {
                assertThat(result.verdict()).as("seed %d", seed).isInstanceOf(Verdict.Valid.class);
            } else if (result.verdict() instanceof Verdict.Valid) {
                assertThat(result.remarks().getFirst()).as("seed %d", seed).contains("leave open");
                missed++;
            } else {
                found++;
            }
        }
        assertThat(found).isBetween(SEEDS / 5, SEEDS * 4 / 5);
        assertThat(missed).isLessThan(found / 20);
    }

    private static History history(SplittableRandom random) {
        var calls = new RandomCalls(random);
        Store store = EMPTY;
        int faulty = random.nextInt(14);
        for (int i = 0; i < 12; i++) {
            String f = i > 0 && random.nextInt(10) == 0 ? EtcdTxn.REVOKE : EtcdTxn.FUNCTION;
            Value argument = f.equals(EtcdTxn.REVOKE) ? Value.of(1) : txn(store, random).value();
            Type outcome = i == 0 ? Type.OK : calls.outcome();
            Reply reply = (i == faulty ? damaged(store, random) : store).run(f, argument);
            calls.add(
                    f,
                    argument,
                    reply.answer,
                    reply.answer.equals(Value.NIL) ? Type.INFO : outcome,
                    false);
            boolean isKept =
                    (outcome == Type.OK && i != faulty)
                            || (outcome != Type.FAIL && random.nextBoolean());
            store = isKept ? reply.store : store;
        }
        return calls.history();
    }

    /** Goes back or skips a revision, or loses or changes a key. */
    private static Store damaged(Store store, SplittableRandom random) {
        List<Map<String, Stored>> revisions = new ArrayList<>(store.revisions);
        Map<String, Stored> keys = new TreeMap<>(revisions.removeLast());
        int kind = random.nextInt(4);
        if (kind == 0 && !revisions.isEmpty()) {
            return new Store(revisions);
        }
        if (kind == 1) {
            revisions.add(keys);
        } else if (kind == 2) {
            keys.remove(key(random));
        } else {
            keys.replaceAll((key, old) ->
                    new Stored(
                            new KeyValue(
                                    key,
                                    random.nextBoolean() ? value(random) : old.pair.value(),
                                    old.pair.revision(),
                                    old.pair.version() + random.nextInt(2)),
                            0));
        }
        revisions.add(keys);
        return new Store(revisions);
    }

    private static EtcdTxn txn(Store store, SplittableRandom random) {
        var range = new Range(key(random), random.nextInt(3) == 0 ? "" : "z", random.nextInt(3));
        if (random.nextInt(3) == 0) {
            return new EtcdTxn(
                    List.of(),
                    List.of(range),
                    List.of(),
                    random.nextBoolean() ? 0 : 1 + random.nextInt(store.revisions.size()));
        }
        List<Condition> conditions = new ArrayList<>();
        while (random.nextInt(3) == 0) {
            String key = key(random);
            conditions.add(new Condition(key, store.get(key).revision(), random.nextInt(2)));
        }
        List<Step> steps =
                random.nextInt(4) == 0
                        ? List.of(write("a", random), range, write("b", random))
                        : List.of(write(key(random), random));
        return new EtcdTxn(
                conditions,
                steps,
                List.of(random.nextBoolean() ? range : write(key(random), random)),
                0);
    }

    private static Step write(String key, SplittableRandom random) {
        return random.nextInt(4) == 0
                ? new Delete(key)
                : new Put(key, value(random), random.nextInt(2));
    }

    private static String key(SplittableRandom random) {
        return List.of("a", "b", "c").get(random.nextInt(3));
    }

    private static Value value(SplittableRandom random) {
        return Value.of("v" + random.nextInt(4));
    }
}
