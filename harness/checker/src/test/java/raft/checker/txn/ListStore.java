package raft.checker.txn;

import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.HistoryHeader;
import raft.checker.history.TxnStep;
import raft.checker.history.Value;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** A store of lists in memory, and clients that record random transactions on it. */
final class ListStore {

    /** How the store works. The first seven are correct, each for its level. */
    enum Design {
        /** Runs a transaction at one moment. */
        ATOMIC,
        /** As ATOMIC, but a transaction that only reads may get an old state. */
        OLD_READS,
        /** As OLD_READS, but the state is no older than the client's last transaction. */
        SESSION_READS,
        /**
         * Reads a snapshot, and aborts if another transaction has appended to the same key since.
         */
        SNAPSHOTS,
        /** As SNAPSHOTS, but the snapshot is no older than the client's last transaction. */
        SESSION_SNAPSHOTS,
        /** As SNAPSHOTS, but the snapshot is the latest commit. */
        LATEST_SNAPSHOTS,
        /** Each read sees the latest commit. Appends wait for the commit. */
        LATEST_COMMIT,
        /** Each step takes effect at once. */
        NO_ISOLATION,
        /** Reads each key from a replica with its own delay. */
        DELAYED_REPLICAS,
        /** Acknowledges a transaction that only appends before it runs. */
        ACKNOWLEDGES_EARLY,
        COMMITS_DESPITE_FAILURE,
        DROPS_AN_APPEND,
        REPEATS_AN_APPEND,
        /** Sometimes goes back to the state before the last commit. */
        FORGETS_COMMITS,
        /** Runs all appends of a transaction before its reads. */
        APPENDS_FIRST,
        REVERSES_APPENDS,
        INVENTS_ELEMENTS;

        boolean takesSnapshots() {
            return this == SNAPSHOTS || this == SESSION_SNAPSHOTS || this == LATEST_SNAPSHOTS;
        }
    }

    private static final class Running {
        final long process;
        final List<TxnStep> asked;
        final List<TxnStep> done = new ArrayList<>();
        int snapshot = -1;
        boolean ended;
        boolean committed;
        boolean answered;

        Running(long process, List<TxnStep> asked) {
            this.process = process;
            this.asked = asked;
        }
    }

    private final Design design;
    private final SplittableRandom random;
    private final List<Map<Value, List<Value>>> states = new ArrayList<>(List.of(Map.of()));
    private final List<Running> running = new ArrayList<>();
    private final List<HistoryEvent> events = new ArrayList<>();

    /** The processes whose last transaction has a completion. */
    private final List<Long> idle = new ArrayList<>();

    /** For each process: the latest state when its last transaction was acknowledged. */
    private final Map<Long, Integer> known = new HashMap<>();

    private long elementCount;

    private ListStore(Design design, long seed) {
        this.design = design;
        random = new SplittableRandom(seed);
    }

    /** Some transactions fail, some have an unknown outcome, and some never end. */
    static History history(Design design, long seed, int count) {
        var store = new ListStore(design, seed);
        store.run(count);
        return new History(
                new HistoryHeader(HistoryHeader.SCHEMA, "", "", "", List.of(), seed), store.events);
    }

    private void run(int count) {
        int clients = random.nextInt(1, 6);
        int keys = random.nextInt(1, 4);
        int longest = random.nextInt(1, 5);
        for (int begun = 0; begun < count || !running.isEmpty(); ) {
            if (begun < count && random.nextInt(clients) >= running.size()) {
                List<TxnStep> steps = new ArrayList<>();
                for (int left = random.nextInt(longest); left >= 0; left--) {
                    Value key = Value.of(begun / 20 + random.nextInt(keys));
                    steps.add(
                            random.nextBoolean()
                                    ? TxnStep.read(key)
                                    : TxnStep.append(key, Value.of(++elementCount)));
                }
                long process = idle.isEmpty() ? begun : idle.remove(random.nextInt(idle.size()));
                begun++;
                running.add(new Running(process, steps));
                record(running.getLast(), Type.INVOKE, steps);
            } else {
                advance(running.get(random.nextInt(running.size())));
            }
        }
    }

    private void advance(Running txn) {
        if (!txn.answered && random.nextInt(40) == 0) {
            txn.answered = true;
            if (random.nextBoolean()) {
                record(txn, Type.INFO, txn.asked);
            }
        } else if (design == Design.ACKNOWLEDGES_EARLY
                && !txn.answered
                && txn.asked.stream().noneMatch(TxnStep::isRead)) {
            txn.answered = true;
            txn.committed = true;
            record(txn, Type.OK, txn.asked);
        } else if (txn.ended) {
            running.remove(txn);
            if (!txn.answered) {
                boolean ok =
                        txn.committed && !(design == Design.COMMITS_DESPITE_FAILURE && sometimes());
                record(txn, ok ? Type.OK : Type.FAIL, ok ? txn.done : txn.asked);
            }
        } else if (design != Design.NO_ISOLATION && !txn.committed && random.nextInt(20) == 0) {
            txn.ended = true;
        } else if (!design.takesSnapshots()
                && design != Design.LATEST_COMMIT
                && design != Design.NO_ISOLATION) {
            while (txn.done.size() < txn.asked.size()) {
                step(txn);
            }
            commit(txn);
        } else if (txn.done.size() < txn.asked.size()) {
            step(txn);
        } else {
            commit(txn);
        }
    }

    private void step(Running txn) {
        if (txn.snapshot < 0) {
            int latest = states.size() - 1;
            int old = recent();
            int ofSession = Math.max(old, known.getOrDefault(txn.process, 0));
            boolean onlyReads = txn.asked.stream().allMatch(TxnStep::isRead);
            txn.snapshot =
                    switch (design) {
                        case OLD_READS -> onlyReads ? old : latest;
                        case SESSION_READS -> onlyReads ? ofSession : latest;
                        case SNAPSHOTS -> old;
                        case SESSION_SNAPSHOTS -> ofSession;
                        default -> latest;
                    };
        }
        TxnStep step = txn.asked.get(txn.done.size());
        if (!step.isRead()) {
            txn.done.add(step);
            if (design == Design.NO_ISOLATION) {
                apply(List.of(step));
            }
            return;
        }
        int state =
                switch (design) {
                    case LATEST_COMMIT, NO_ISOLATION -> states.size() - 1;
                    case DELAYED_REPLICAS -> recent();
                    default -> txn.snapshot;
                };
        List<Value> list = new ArrayList<>(list(state, step.key()));
        if (design != Design.NO_ISOLATION) {
            appends(design == Design.APPENDS_FIRST ? txn.asked : txn.done).stream()
                    .filter(own -> own.key().equals(step.key()))
                    .forEach(own -> list.add(own.value()));
        }
        if (design == Design.INVENTS_ELEMENTS && sometimes()) {
            list.add(Value.of("ghost"));
        }
        txn.done.add(step.answered(list));
    }

    private void commit(Running txn) {
        txn.ended = true;
        List<TxnStep> appends = new ArrayList<>(appends(txn.asked));
        txn.committed =
                !design.takesSnapshots()
                        || appends.stream()
                                .allMatch(step ->
                                        list(txn.snapshot, step.key())
                                                .equals(list(states.size() - 1, step.key())));
        if (!txn.committed || appends.isEmpty() || design == Design.NO_ISOLATION) {
            return;
        }
        if (sometimes()) {
            switch (design) {
                case DROPS_AN_APPEND -> appends.removeFirst();
                case REPEATS_AN_APPEND -> appends.add(appends.getLast());
                case REVERSES_APPENDS -> Collections.reverse(appends);
                case FORGETS_COMMITS -> states.add(states.get(Math.max(0, states.size() - 2)));
                default -> {}
            }
        }
        apply(appends);
    }

    private void apply(List<TxnStep> appends) {
        Map<Value, List<Value>> next = new HashMap<>(states.getLast());
        for (TxnStep step : appends) {
            next.merge(
                    step.key(),
                    List.of(step.value()),
                    (old, added) -> Stream.concat(old.stream(), added.stream()).toList());
        }
        states.add(next);
    }

    private static List<TxnStep> appends(List<TxnStep> steps) {
        return steps.stream().filter(step -> !step.isRead()).toList();
    }

    private List<Value> list(int state, Value key) {
        return states.get(state).getOrDefault(key, List.of());
    }

    private int recent() {
        return Math.max(0, states.size() - 1 - random.nextInt(3));
    }

    private boolean sometimes() {
        return random.nextInt(3) == 0;
    }

    private void record(Running txn, Type type, List<TxnStep> steps) {
        if (type != Type.INVOKE) {
            idle.add(txn.process);
        }
        if (type == Type.OK) {
            known.put(txn.process, states.size() - 1);
        }
        events.add(
                new HistoryEvent(
                        events.size(),
                        events.size() * 1000L,
                        txn.process,
                        type,
                        TxnStep.FUNCTION,
                        Value.NIL,
                        TxnStep.value(steps),
                        null,
                        null,
                        0,
                        0));
    }
}
