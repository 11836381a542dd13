package raft.checker;

import org.jspecify.annotations.Nullable;

import raft.checker.history.EventSink;
import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryHeader;
import raft.checker.history.Value;
import raft.checker.model.Invariant;
import raft.checker.model.Isolation;
import raft.checker.model.Model;

import java.io.IOException;
import java.io.Serial;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * Checks a history that is larger than memory by reading it several times.
 *
 * <p>The first reading finds the invocations that have no completion event. Otherwise the check
 * would wait for their completion until the end of the file. In the next reading, a {@link
 * LiveChecker} runs a beam search and forgets the operations that it no longer needs. If the beam
 * was too narrow, another reading uses a wider one. A violation is explained from the events of the
 * affected {@link Part} (for example, one key), if they fit in memory.
 *
 * <p>Transactions and each {@link Invariant} need only the first reading.
 */
public final class StreamChecker {
    private static final int NARROWEST = 64;
    private static final int GROWTH = 8;
    private static final int WIDEST = 1 << 15;
    private static final int EVENT_BYTES = 400;
    private static final int EXPLAINED_EVENTS_MOST = 400_000;

    /**
     * Number of events to keep after the dead end (the event that the search could not explain).
     * The proof of the violation may need them.
     */
    private static final int EVENTS_AFTER = 2_000;

    private static final int RELATED_MOST = 40;
    private static final double EXPLAIN_SECONDS = 10;

    /** A history that can be read repeatedly. */
    @FunctionalInterface
    public interface Source {
        /**
         * Passes the header and all events to {@code sink}, in order.
         *
         * @param watch a callback that the source must call regularly with the number of bytes
         *     read, even while it finds no events. The callback may throw an unchecked exception to
         *     stop the reading
         */
        void feed(EventSink sink, LongConsumer watch) throws IOException;
    }

    /** Stops a reading before its end. */
    private static final class Enough extends RuntimeException {
        @Serial private static final long serialVersionUID = 1L;

        Enough() {
            super("enough was read", null, false, false);
        }
    }

    private final Source source;
    private final Function<HistoryHeader, Model> models;
    private final Meter meter;
    private final Meter.Gauge gauge;
    private final Set<Long> neverEnding = new HashSet<>();
    private @Nullable Model model;
    private @Nullable TransactionCheck transactions;
    private @Nullable InvariantCheck invariant;
    private long operationCount;

    private StreamChecker(Source source, Function<HistoryHeader, Model> models, Meter meter) {
        this.source = source;
        this.models = models;
        this.meter = meter;
        gauge = meter.gauge();
    }

    /**
     * A verdict, and the model that it was checked with.
     *
     * @param model the model's name
     * @param remarks sentences that qualify a valid verdict
     * @param lacksEvidence whether the verdict is unknown because the history has nothing to judge
     * @param order see {@link #linearize}; otherwise empty
     */
    public record Result(
            Verdict verdict,
            String model,
            List<String> remarks,
            boolean lacksEvidence,
            List<HistoryEvent> order) {
        public Result(Verdict verdict, String model, List<String> remarks, boolean lacksEvidence) {
            this(verdict, model, remarks, lacksEvidence, List.of());
        }

        static Result of(Verdict verdict, String model) {
            return new Result(verdict, model, List.of(), false);
        }

        Result withOrder(List<HistoryEvent> found) {
            return new Result(verdict, model, remarks, lacksEvidence, found);
        }
    }

    /**
     * Checks transactions with the model of an {@link Isolation}. If they are serializable, the
     * result has their order.
     */
    public static Result linearize(History history, Model model, Budget budget) {
        return new TransactionCheck(model, new Meter(budget, Checker.Progress.NONE))
                .run(history.events(), true);
    }

    /**
     * Reads and checks a history. The budget includes the time for reading.
     *
     * @param models chooses the model by the header; may throw IllegalArgumentException
     * @throws IOException if the source cannot be read or understood
     * @throws IllegalArgumentException if the history is not well-formed
     */
    public static Result check(
            Source source,
            Function<HistoryHeader, Model> models,
            Budget budget,
            Checker.Progress progress)
            throws IOException {
        return check(source, models, new Meter(budget, progress));
    }

    /** As for a {@link Source}, but the history is in memory. */
    public static Result check(
            History history, Model model, Budget budget, Checker.Progress progress) {
        Source source =
                (sink, watch) -> {
                    sink.header(history.header());
                    history.events().forEach(sink::event);
                };
        try {
            return check(source, header -> model, budget, progress);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Result check(Source source, Function<HistoryHeader, Model> models, Meter meter)
            throws IOException {
        var checker = new StreamChecker(source, models, meter);
        Verdict verdict;
        try {
            checker.scan();
            if (checker.invariant != null) {
                return checker.invariant.finish(checker.operationCount);
            }
            if (checker.transactions != null) {
                return checker.transactions.finish(false);
            }
            verdict = checker.run();
        } catch (Meter.Spent e) {
            verdict = checker.unknown("while reading the history");
        } catch (OutOfMemoryError e) {
            checker.invariant = null;
            verdict = checker.unknown("because the heap is too small");
        }
        return Result.of(verdict, checker.model == null ? "" : checker.model.name());
    }

    private Verdict unknown(String where) {
        return new Verdict.Unknown(
                operationCount,
                meter.ended(where) + ", with " + operationCount + " operations read");
    }

    private Verdict run() throws IOException {
        meter.begin(operationCount);
        Verdict verdict = unknown("before the search began");
        for (int width = NARROWEST; width <= WIDEST; width *= GROWTH) {
            LiveChecker live = walk(width);
            verdict = live.finish();
            if (verdict instanceof Verdict.Violation violation) {
                try {
                    return new Verdict.Violation(operationCount, explained(live, violation));
                } catch (Meter.Spent | OutOfMemoryError e) {
                    // The violation is proven. Only a better explanation is missing.
                    return new Verdict.Violation(operationCount, violation.explanation());
                }
            }
            if (verdict instanceof Verdict.Valid || meter.spent() || live.settled()) {
                break;
            }
            Verdict.Explanation stale = width == NARROWEST ? contradiction(live) : null;
            if (stale != null) {
                return new Verdict.Violation(operationCount, stale);
            }
        }
        return verdict;
    }

    private void watch(long byteCount) {
        if (!gauge.lookNow()) {
            throw new Meter.Spent();
        }
    }

    /** Counts the operations, and records the positions of the invocations that never end. */
    private void scan() throws IOException {
        Map<Long, Long> open = new HashMap<>();
        source.feed(
                new EventSink() {
                    private long place;

                    @Override
                    public void header(HistoryHeader header) {
                        model = models.apply(header);
                        transactions =
                                Isolation.of(model) == null
                                        ? null
                                        : new TransactionCheck(model, meter);
                        invariant =
                                Invariant.of(model) == null
                                        ? null
                                        : new InvariantCheck(model, meter);
                    }

                    @Override
                    public void event(HistoryEvent event) {
                        gauge.check();
                        if (transactions != null) {
                            transactions.add(event);
                        }
                        if (event.process() != HistoryEvent.NEMESIS) {
                            if (event.type() == HistoryEvent.Type.INVOKE) {
                                gauge.at(++operationCount);
                                open.put(event.process(), place);
                                Preparation.requireKnown(event, chosen());
                            } else {
                                open.remove(event.process());
                            }
                            if (invariant != null) {
                                invariant.add(event);
                            }
                        }
                        place++;
                    }
                },
                this::watch);
        neverEnding.addAll(open.values());
    }

    private Model chosen() {
        if (model == null) {
            throw new IllegalStateException("an event came before the header");
        }
        return model;
    }

    private LiveChecker walk(int width) throws IOException {
        var live = new LiveChecker(chosen(), meter, width);
        try {
            source.feed(
                    new EventSink() {
                        private long place;

                        @Override
                        public void header(HistoryHeader header) {
                            // The header is the same as in the first reading.
                        }

                        @Override
                        public void event(HistoryEvent event) {
                            gauge.at(live.judgedCount());
                            if (!gauge.step() || live.settled()) {
                                throw new Enough();
                            }
                            if (neverEnding.contains(place++)) {
                                live.addNeverEnding(event);
                            } else {
                                live.add(event);
                            }
                        }
                    },
                    this::watch);
        } catch (Enough | Meter.Spent e) {
            live.spent();
        }
        return live;
    }

    // ---- explanation

    private Verdict.Explanation explained(LiveChecker live, Verdict.Violation found)
            throws IOException {
        Value name = live.concernedPart();
        HistoryEvent deadEnd = live.deadEnd();
        if (name == null || deadEnd == null) {
            return found.explanation();
        }
        long fits = Math.min(EXPLAINED_EVENTS_MOST, meter.memoryBytes() / 2 / EVENT_BYTES);
        var collected = new PartSink(name, deadEnd, (int) fits);
        try {
            source.feed(collected, this::watch);
        } catch (Enough e) {
            // PartSink needs no more events.
        }
        if (collected.overflown) {
            Verdict.Explanation few = contradiction(live);
            return few == null ? related(found.explanation(), collected.related) : few;
        }
        Meter some = meter.within(EXPLAIN_SECONDS, meter.askedBytes() / 2);
        Verdict verdict = new Check(collected.events, chosen(), Check.Options.DEFAULT, some).run();
        return verdict instanceof Verdict.Violation violation
                ? violation.explanation()
                : found.explanation();
    }

    // ---- contradictions between few operations

    /**
     * For registers only: returns an explanation if the operation at the dead end saw a value that
     * had certainly been overwritten; otherwise null.
     *
     * <p>A few operations are enough to prove that: those that wrote the value (its producers), and
     * the last writes before the dead end. All others are dropped. Each cas before the dead end is
     * treated as a write. These simplifications can hide a violation, but cannot create one.
     */
    private Verdict.@Nullable Explanation contradiction(LiveChecker live) throws IOException {
        Value name = live.concernedPart();
        HistoryEvent end = live.deadEnd();
        if (name == null || end == null || chosen().shape() != Model.Shape.REGISTER) {
            return null;
        }
        var few = new FewSink(name, end);
        try {
            source.feed(few, this::watch);
        } catch (Enough e) {
            // FewSink needs no more events.
        }
        List<HistoryEvent> events = few.events();
        if (events.isEmpty()) {
            return null;
        }
        Meter some = meter.within(EXPLAIN_SECONDS, meter.askedBytes() / 2);
        Verdict verdict = new Check(events, chosen(), Check.Options.DEFAULT, some).run();
        if (!(verdict instanceof Verdict.Violation violation)) {
            return null;
        }
        Verdict.Explanation found = violation.explanation();
        Verdict.DeadEnd stuck = found.deadEnd();
        var why =
                new Verdict.Explanation(
                        found.summary(),
                        found.events(),
                        found.operations(),
                        stuck == null ? null : stuck.shortened(),
                        found.wrongAnswer());
        return why.events().stream().anyMatch(e -> few.relaxed.contains(e.index()))
                ? why.adding(
                        "(Some cas operations are treated as writes here. That can hide a violation"
                                + " but never invent one.)")
                : why;
    }

    /** Collects the few operations that {@link StreamChecker#contradiction} checks. */
    private final class FewSink implements EventSink {
        private static final int WRITES_MOST = 32;
        private static final int WRITES_REMEMBERED = 512;
        private static final int PRODUCERS_MOST = 20_000;

        private record Whole(HistoryEvent call, HistoryEvent end) {}

        private final Value name;
        private final HistoryEvent dead;
        private final Map<Long, HistoryEvent> open = new HashMap<>();
        private final Map<Long, HistoryEvent> openProducers = new HashMap<>();
        private final List<Whole> producers = new ArrayList<>();
        private final ArrayDeque<Whole> writes = new ArrayDeque<>();
        private @Nullable Whole lost;
        private @Nullable Value needed;
        final Set<Long> relaxed = new HashSet<>();

        FewSink(Value name, HistoryEvent dead) {
            this.name = name;
            this.dead = dead;
            if (dead.type() == HistoryEvent.Type.OK && dead.f().equals("read")) {
                needed = dead.value();
            } else if (dead.type() == HistoryEvent.Type.OK
                    && dead.f().equals("cas")
                    && dead.value() instanceof Value.Seq(List<Value> pair)
                    && pair.size() == 2) {
                needed = pair.getFirst();
            }
        }

        @Override
        public void header(HistoryHeader header) {
            // The header is the same as in the first reading.
        }

        @Override
        public void event(HistoryEvent event) {
            gauge.check();
            if (needed == null) {
                throw new Enough();
            }
            if (event.process() == HistoryEvent.NEMESIS) {
                return;
            }
            if (event.type() == HistoryEvent.Type.INVOKE) {
                if (chosen().part()
                        .apply(Preparation.operation(event, null, chosen()))
                        .equals(name)) {
                    open.put(event.process(), event);
                    if (needed.equals(produced(event))) {
                        openProducers.put(event.process(), event);
                    }
                }
                return;
            }
            HistoryEvent call = open.remove(event.process());
            if (call == null) {
                return;
            }
            var whole = new Whole(call, event);
            if (event.index() == dead.index()) {
                lost = whole;
                throw new Enough();
            }
            boolean producer = openProducers.remove(event.process()) != null;
            if (event.type() == HistoryEvent.Type.FAIL) {
                return;
            }
            if (producer) {
                producers.add(whole);
                if (producers.size() > PRODUCERS_MOST) {
                    throw new Enough();
                }
            } else if (produced(call) != null && event.type() == HistoryEvent.Type.OK) {
                writes.addLast(whole);
                if (writes.size() > WRITES_REMEMBERED) {
                    writes.removeFirst();
                }
            }
        }

        private static @Nullable Value produced(HistoryEvent call) {
            return switch (call.f()) {
                case "write" -> call.value();
                case "cas" ->
                        call.value() instanceof Value.Seq(List<Value> pair) && pair.size() == 2
                                ? pair.get(1)
                                : null;
                default -> null;
            };
        }

        /**
         * Returns the events in order. The list is empty if the reading stopped before the dead
         * end.
         */
        List<HistoryEvent> events() {
            List<HistoryEvent> events = new ArrayList<>();
            if (lost == null) {
                return events;
            }
            for (Whole producer : producers) {
                events.add(asWrite(producer.call()));
                events.add(asWrite(producer.end()));
            }
            // Producers that have not ended may have taken effect too.
            openProducers.values().forEach(call -> events.add(asWrite(call)));
            long began = lost.call().index();
            writes.stream()
                    .filter(write -> write.end().index() < began)
                    .sorted(Comparator.comparingLong((Whole w) -> w.call().index()).reversed())
                    .limit(WRITES_MOST)
                    .forEach(write -> {
                        events.add(asWrite(write.call()));
                        events.add(asWrite(write.end()));
                    });
            events.removeIf(event -> event.index() == began);
            events.add(lost.call());
            events.add(lost.end());
            events.sort(Comparator.comparingLong(HistoryEvent::index));
            return events;
        }

        private HistoryEvent asWrite(HistoryEvent event) {
            if (!event.f().equals("cas")) {
                return event;
            }
            relaxed.add(event.index());
            Value value =
                    event.value() instanceof Value.Seq(List<Value> pair) && pair.size() == 2
                            ? pair.get(1)
                            : event.value();
            return event.as("write", event.key(), value);
        }
    }

    /**
     * Returns {@code found} with the {@code related} events added: the first events that contain
     * the value seen at the dead end.
     */
    private static Verdict.Explanation related(
            Verdict.Explanation found, List<HistoryEvent> related) {
        List<HistoryEvent> shown = new ArrayList<>(related);
        for (HistoryEvent event : found.events()) {
            if (!shown.contains(event)) {
                shown.add(event);
            }
        }
        shown.sort(Comparator.comparingLong(HistoryEvent::index));
        return new Verdict.Explanation(found.summary(), shown);
    }

    /** Keeps the events of one part up to its dead end, and some after it. */
    private final class PartSink implements EventSink {
        final List<HistoryEvent> events = new ArrayList<>();
        final List<HistoryEvent> related = new ArrayList<>();
        private final Map<Long, HistoryEvent> open = new HashMap<>();
        private final Value name;
        private final HistoryEvent deadEnd;
        private final int most;
        private int after;
        boolean overflown;

        PartSink(Value name, HistoryEvent deadEnd, int most) {
            this.name = name;
            this.deadEnd = deadEnd;
            this.most = most;
        }

        @Override
        public void header(HistoryHeader header) {
            // The header is the same as in the first reading.
        }

        @Override
        public void event(HistoryEvent event) {
            gauge.check();
            boolean call = event.type() == HistoryEvent.Type.INVOKE;
            if (event.process() == HistoryEvent.NEMESIS || !(call ? mine(event) : ends(event))) {
                return;
            }
            if (related.size() < RELATED_MOST && mentions(event.value(), deadEnd.value())) {
                related.add(event);
            }
            if (events.size() == most) {
                events.clear();
                overflown = true;
            }
            if (!overflown) {
                events.add(event);
            }
            if (event.index() > deadEnd.index() && ++after > EVENTS_AFTER) {
                throw new Enough();
            }
        }

        private boolean mine(HistoryEvent call) {
            Model chosen = chosen();
            boolean mine =
                    chosen.part().apply(Preparation.operation(call, null, chosen)).equals(name);
            if (mine) {
                open.put(call.process(), call);
            }
            return mine;
        }

        private boolean ends(HistoryEvent end) {
            return open.remove(end.process()) != null;
        }

        private static boolean mentions(Value value, Value wanted) {
            return !(wanted instanceof Value.Nil)
                    && (value.equals(wanted)
                            || (value instanceof Value.Seq(List<Value> values)
                                    && values.contains(wanted)));
        }
    }
}
