package raft.harness.workload;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.OtherTransactions;
import raft.checker.history.TxnStep;
import raft.checker.history.Value;
import raft.checker.model.Models;
import raft.harness.workload.Generators.Draw;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The built-in workloads, by name. Each one has a model that checks its histories, and a final
 * phase: the last operations of a run, such as a read of every key.
 */
public final class Workloads {
    /**
     * The workload for the first test of a user's own program. It works only with {@code --bin}.
     */
    public static final String ECHO = "echo";

    /** The workload of transactions on lists. Our own node has no transactions. */
    public static final String TRANSACTIONS = "txn-list-append";

    private static final Map<String, Entry> NAMED = new LinkedHashMap<>();

    static {
        add(
                "register",
                "reads, writes, compare-and-sets of many registers",
                new WorkloadOptions(5, 200, 20, 0, 0, false),
                Workloads::register);
        add(
                "cas-register",
                "only reads and compare-and-sets, on a few registers",
                new WorkloadOptions(2, 200, 20, 0, 0, false),
                Workloads::casRegister);
        add(
                "list-append",
                "appends to lists, and reads of whole lists",
                new WorkloadOptions(3, 100, 20, 0, 0, false),
                Workloads::listAppend);
        add(
                "counter",
                "increments that return the new total, and reads",
                new WorkloadOptions(3, 100, 20, 0, 0, false),
                Workloads::counter);
        add(
                "set",
                "adds to sets; at the end, reads them on every node",
                new WorkloadOptions(2, 200, 10, 0, 0, false),
                Workloads::set);
        add(
                "queue",
                "first in, first out; at the end all queues are emptied",
                new WorkloadOptions(3, 60, 0, 0, 0, false),
                Workloads::queue);
        add(
                "lock",
                "locks with fencing tokens: one holder at a time",
                new WorkloadOptions(3, 60, 0, 0, 0, false),
                Workloads::lock);
        add(
                "versioned-register",
                "writes, and compare-and-sets that check a version",
                new WorkloadOptions(5, 100, 20, 0, 0, false),
                Workloads::versionedRegister);
        add(
                "retries",
                "retries unanswered appends; none may apply twice",
                new WorkloadOptions(3, 100, 20, 0, 0, true),
                Workloads::retries);
        add(
                TRANSACTIONS,
                "transactions on several lists; not for the lab's own node",
                new WorkloadOptions(5, 100, 40, 0, 0, false),
                Workloads::transactions);
        add(
                ECHO,
                "only with --bin: each node sends back what it gets",
                new WorkloadOptions(1, 100, 0, 0, 0, false),
                Workloads::echo);
    }

    /**
     * A workload that the user chose on the command line.
     *
     * @param name the workload's name, without options
     * @param text what the user typed: the name and any options
     */
    public record Spec(String name, String text, WorkloadOptions options) {
        /** Creates the workload. The seed decides all its random choices. */
        public Workload make(long seed, int concurrency, double ratePerSecond) {
            if (!(ratePerSecond > 0)) {
                throw new IllegalArgumentException("the rate must be positive");
            }
            return entry(name).maker.make(new Draft(this, seed, concurrency, ratePerSecond));
        }

        /** See {@link Workload#needs}. */
        public List<String> needs() {
            return make(1, 1, 1).needs();
        }
    }

    private record Entry(String words, WorkloadOptions usual, Maker maker) {}

    @FunctionalInterface
    private interface Maker {
        Workload make(Draft draft);
    }

    private Workloads() {}

    private static void add(String name, String words, WorkloadOptions usual, Maker maker) {
        NAMED.put(name, new Entry(words, usual, maker));
    }

    private static Entry entry(String name) {
        Entry entry = NAMED.get(name);
        OtherTransactions refused = OtherTransactions.named(name);
        if (refused != null) {
            throw new IllegalArgumentException(refused.refusal());
        }
        if (entry == null) {
            throw new IllegalArgumentException(
                    "unknown workload '"
                            + name
                            + "'; choose from "
                            + String.join(", ", NAMED.keySet()));
        }
        return entry;
    }

    /** Names of the workloads that our own node can run. The default comes first. */
    public static List<String> names() {
        return servedBy(need -> !need.equals("echo") && !need.equals(TxnStep.FUNCTION));
    }

    /** Names of all workloads except {@link #ECHO}. */
    public static List<String> offered() {
        return servedBy(need -> !need.equals("echo"));
    }

    /** Names of the workloads that, with their usual options, need only what a client serves. */
    public static List<String> servedBy(Predicate<String> serves) {
        return NAMED.keySet().stream()
                .filter(name -> parse(name).needs().stream().allMatch(serves))
                .toList();
    }

    /**
     * Describes a workload in one line.
     *
     * @throws IllegalArgumentException if there is no workload with this name
     */
    public static String words(String name) {
        return entry(name).words;
    }

    /**
     * Reads {@code NAME} or {@code NAME:OPTION=VALUE,…}.
     *
     * @throws IllegalArgumentException if the text is invalid; the message lists what is valid
     */
    public static Spec parse(String text) {
        int colon = text.indexOf(':');
        String name = colon < 0 ? text : text.substring(0, colon);
        WorkloadOptions usual = entry(name).usual;
        WorkloadOptions options = colon < 0 ? usual : usual.with(text.substring(colon + 1));
        if (!options.cas() && !name.equals("register")) {
            throw new IllegalArgumentException("only the workload register has the option cas=off");
        }
        if (options.shapesTransactions() && !name.equals(TRANSACTIONS)) {
            throw new IllegalArgumentException(
                    "only the workload " + TRANSACTIONS + " has the options length and isolation");
        }
        if (((options.writesPerKey() > 0 && !name.equals(TRANSACTIONS)) || options.repeats())
                && !List.of("register", "cas-register").contains(name)) {
            throw new IllegalArgumentException(
                    "only the workloads register and cas-register have the options writes and"
                            + " repeat");
        }
        if ((options.deletePercent() > 0 || options.kilobytes() > 0) && !name.equals("register")) {
            throw new IllegalArgumentException(
                    "only the workload register has the options deletes and kb");
        }
        return new Spec(name, text, options);
    }

    // ---- The catalogue

    private static Workload register(Draft draft) {
        WorkloadOptions options = draft.spec.options();
        int casPercent = options.cas() ? Math.min(35, 100 - options.readPercent()) : 0;
        return registers(draft, "register", casPercent);
    }

    private static Workload casRegister(Draft draft) {
        return registers(
                draft, RegisterWorkload.CAS_ONLY, 100 - draft.spec.options().readPercent());
    }

    private static Workload registers(Draft draft, String name, int casPercent) {
        WorkloadOptions options = draft.spec.options();
        RegisterWorkload workload =
                new RegisterWorkload(
                        name,
                        draft.seed,
                        draft.concurrency,
                        new RegisterWorkload.Options(
                                draft.ratePerSecond * (options.burstMillis() > 0 ? 2 : 1),
                                options.keys(),
                                options.operationsPerKey(),
                                options.readPercent(),
                                casPercent,
                                options.hotPercent(),
                                options.writesPerKey()));
        if (options.repeats()) {
            workload.repeatValues();
        }
        workload.setDeletePercent(options.deletePercent());
        workload.setKilobytes(options.kilobytes());
        return options.burstMillis() > 0
                ? new BurstyWorkload(workload, options.burstMillis() * 1_000_000L)
                : workload;
    }

    private static Workload listAppend(Draft draft) {
        return lists(draft, Retry.NEVER);
    }

    private static Workload retries(Draft draft) {
        return lists(draft, draft.spec.options().sessions() ? Retry.IN_SESSION : Retry.BLINDLY);
    }

    private static Workload lists(Draft draft, Retry retry) {
        return draft.readersAndWriters(
                draft.profile("list-append", DataType.LIST, false, retry), "append", draft::fresh);
    }

    private static Workload transactions(Draft draft) {
        var draws =
                new TransactionDraws(draft.spec.options(), draft.keys, draft.random, draft::fresh);
        String model = draft.spec.options().isolation().label();
        return draft.workload(
                draft.profile(model, DataType.LISTS_IN_TRANSACTIONS, false, Retry.NEVER),
                List.of(TxnStep.FUNCTION),
                draft.reserve(_ -> draws.reads(), _ -> draws.mixed()));
    }

    private static Workload counter(Draft draft) {
        return draft.readersAndWriters(
                draft.profile("counter", DataType.COUNTER, false, Retry.NEVER),
                "increment",
                () -> Value.of(draft.random.nextInt(1, 6)));
    }

    private static Workload set(Draft draft) {
        return draft.readersAndWriters(
                draft.profile("set", DataType.SET, true, Retry.NEVER), "add", draft::fresh);
    }

    private static Workload echo(Draft draft) {
        Draw draw = _ -> new Operation("echo", Value.NIL, draft.fresh());
        return draft.workload(
                draft.profile("echo", DataType.NONE, true, Retry.NEVER),
                List.of("echo"),
                Generators.operations(draft.random.split(), draw),
                () -> List.of(draw.forProcess(0)),
                _ -> List.of());
    }

    /**
     * Enqueues more often than it dequeues, so that the queues hold elements that a faulty system
     * could lose.
     */
    private static Workload queue(Draft draft) {
        // The final phase empties each queue, but stops if an element comes out twice. That already
        // proves a violation, and such a queue may never become empty.
        Set<Value> drained = new HashSet<>();
        Draw draw =
                process ->
                        draft.random.nextInt(100) < 55
                                ? new Operation("enqueue", draft.keys.draw(), draft.fresh())
                                : new Operation("dequeue", draft.keys.draw(), Value.NIL);
        return draft.workload(
                draft.profile("queue", DataType.QUEUE, false, Retry.NEVER),
                List.of("enqueue", "dequeue"),
                Generators.operations(draft.random.split(), draw),
                () -> DataType.QUEUE.reads(draft.keys.all()),
                ended ->
                        ended.value() instanceof Value.Nil
                                        || !drained.add(Value.of(ended.key(), ended.value()))
                                ? List.of()
                                : List.of(new Operation("dequeue", ended.key(), Value.NIL)));
    }

    private static Workload lock(Draft draft) {
        Locks locks = new Locks(draft.keys, draft.random.split());
        Value last = Value.of("last");
        return draft.workload(
                draft.profile("lock", DataType.LOCK, false, Retry.NEVER),
                List.of("acquire", "release"),
                locks.around(Generators.operations(draft.random.split(), locks::draw)),
                // The final phase uses a new lock: timed-out clients may still hold the others.
                () -> List.of(new Operation("acquire", last, Value.NIL)),
                ended -> List.of());
    }

    private static Workload versionedRegister(Draft draft) {
        Map<Value, Value> newest = new HashMap<>();
        Draw draw =
                process -> {
                    Value key = draft.keys.draw();
                    Value seen = newest.get(key);
                    // A cas expects the version that was last seen. With any other version, it
                    // would nearly always fail.
                    return seen instanceof Value.Seq(List<Value> pair)
                                    && draft.random.nextInt(100) < 50
                            ? new Operation(
                                    "cas",
                                    key,
                                    Value.of(
                                            pair.getFirst(),
                                            Value.of(pair.getLast(), draft.fresh())))
                            : new Operation("write", key, Value.of(Value.NIL, draft.fresh()));
                };
        Profile profile =
                draft.profile(
                        "versioned-register", DataType.VERSIONED_REGISTER, false, Retry.NEVER);
        Generator generator = draft.readersBeside(draw, Value.of(Value.NIL, Value.NIL));
        Generator watching =
                new Generator() {
                    @Override
                    public Step next(Context context) {
                        return generator.next(context);
                    }

                    @Override
                    public void completed(HistoryEvent completion) {
                        if (completion.type() == Type.OK && !completion.f().equals("cas")) {
                            newest.put(completion.key(), completion.value());
                        }
                    }
                };
        return draft.workload(profile, List.of("read", "write", "cas"), watching);
    }

    /** Everything that the built-in workloads have in common. */
    private static final class Draft {
        final Spec spec;
        final long seed;
        final int concurrency;
        final double ratePerSecond;
        final SplittableRandom random;
        final ActiveKeys keys;
        private long writtenCount;

        Draft(Spec spec, long seed, int concurrency, double ratePerSecond) {
            this.spec = spec;
            this.seed = seed;
            this.concurrency = concurrency;
            this.ratePerSecond = ratePerSecond;
            this.random = new SplittableRandom(seed);
            WorkloadOptions options = spec.options();
            this.keys =
                    new ActiveKeys(
                            random.split(),
                            options.keys(),
                            options.operationsPerKey(),
                            options.hotPercent());
        }

        /** Returns a value that was never written before. */
        Value fresh() {
            return Value.of(++writtenCount);
        }

        Profile profile(String model, DataType data, boolean readsEveryNode, Retry retry) {
            return new Profile(spec.name(), Models.named(model), data, readsEveryNode, retry);
        }

        /** Returns a workload of reads and one kind of write, {@code f}. */
        Workload readersAndWriters(Profile profile, String f, Supplier<Value> values) {
            Draw write = _ -> new Operation(f, keys.draw(), values.get());
            return workload(profile, List.of("read", f), readersBeside(write, Value.NIL));
        }

        /**
         * Reserves a third of the clients for reads. When a leader is cut off, every client that
         * writes to it blocks. Without readers, no client would be left to detect stale reads from
         * that leader.
         */
        Generator readersBeside(Draw write, Value readValue) {
            Draw read = process -> new Operation("read", keys.draw(), readValue);
            Draw either =
                    process ->
                            random.nextInt(100) < spec.options().readPercent()
                                    ? read.forProcess(process)
                                    : write.forProcess(process);
            return reserve(read, either);
        }

        Generator reserve(Draw read, Draw either) {
            return Generators.reserve(
                    concurrency / 3,
                    random.split(),
                    Generators.operations(random.split(), read),
                    Generators.operations(random.split(), either));
        }

        /** Returns a workload that ends with one read of each key. */
        Workload workload(Profile profile, List<String> functions, Generator generator) {
            return workload(
                    profile,
                    functions,
                    generator,
                    () -> profile.data().reads(keys.all()),
                    _ -> List.of());
        }

        Workload workload(
                Profile profile,
                List<String> functions,
                Generator generator,
                Supplier<List<Operation>> finals,
                Function<HistoryEvent, List<Operation>> continuation) {
            long burstNanos = spec.options().burstMillis() * 1_000_000L;
            double rate = ratePerSecond * (burstNanos > 0 ? 2 : 1);
            Generator paced = Generators.stagger((long) (1e9 / rate), random.split(), generator);
            boolean onlyReads = spec.options().readPercent() == 100 && functions.contains("read");
            return new GeneratedWorkload(
                    profile,
                    onlyReads ? List.of("read") : functions,
                    concurrency,
                    burstNanos > 0 ? Generators.bursts(burstNanos, burstNanos, paced) : paced,
                    finals,
                    continuation);
        }
    }
}
