package raft.checker;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.checker.model.Isolation;
import raft.checker.model.Model;
import raft.checker.model.Operation;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Checks a history while it is being recorded, or one that is larger than memory.
 *
 * <p>The caller passes the events in order. The checker checks a completion as soon as all
 * operations invoked before that completion have ended. So the checker keeps all events since the
 * oldest operation that is still open.
 *
 * <p>Each independent part of the history (for example, each key) has its own search for a valid
 * order of the operations. This is a beam search: it keeps only a limited number of configurations.
 * A configuration is a state and the set of open operations that have already taken effect.
 *
 * <p>For registers, the search places a crashed operation (one with an unknown outcome) in the
 * order only if another operation observes its value. That keeps crashed operations cheap; see
 * {@link GeneralSearch}. A read of a value that was certainly overwritten is found without a
 * search; see {@link Overwrites}.
 *
 * <p>A reported violation is certain. If a search has dropped configurations and then finds no
 * valid order, that proves nothing. The verdict is then {@link Verdict.Unknown}, and the recorded
 * history must be checked afterwards with {@link Checker#check}.
 *
 * <p>Not thread-safe.
 */
public final class LiveChecker {
    /**
     * Beam width for registers. In a history with 20 processes and crashed operations, a search of
     * width 64 gives up sooner or later. In such a history, a width of 512 costs 15 µs of CPU time
     * per operation. With few open operations, the wider beam costs nothing extra.
     */
    private static final int REGISTER_WIDTH = 512;

    /** Beam width for the other models, whose states need more time and memory. */
    private static final int WIDTH = 64;

    private static final int CONTEXT_EVENTS = 24;

    /** Rough memory cost of a waiting event. */
    private static final int WAITING_BYTES = 300;

    /** Number of operations between two checks of the memory budget. */
    private static final int MEMORY_CHECK_OPERATIONS = 512;

    private final Model model;
    private final Meter meter;
    private final Meter.Gauge gauge;
    private final int width;
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private final Map<Long, Waiting> open = new HashMap<>();
    private final Map<Value, Track> tracks = new HashMap<>();
    private final @Nullable Overwrites overwrites;
    private long operationCount;
    private long judgedCount;
    private int nextOperation;
    private long position;
    private @Nullable Track violated;
    private @Nullable HistoryEvent deadEnd;
    private Verdict.@Nullable Explanation explanation;
    private @Nullable String giveUp;
    private boolean stopped;

    /** An event that waits until older operations have ended. */
    private static final class Waiting {
        final HistoryEvent event;
        final @Nullable Waiting invocation;
        @Nullable Waiting end;
        boolean ended;
        long place;
        int operation = -1;
        @Nullable Track track;

        /** The part's {@link Track#change} at the moment when this operation began. */
        @Nullable Waiting changedBefore;

        Waiting(HistoryEvent event, @Nullable Waiting invocation) {
            this.event = event;
            this.invocation = invocation;
        }
    }

    /** The search of one part, and the part's latest events for an explanation. */
    private static final class Track {
        final Value name;
        final GeneralSearch search;
        final Meter.Gauge gauge;
        final Deque<HistoryEvent> latest = new ArrayDeque<>();
        boolean lost;

        /** The finished write or successful cas that began last. */
        @Nullable Waiting change;

        Track(Value name, GeneralSearch search, Meter.Gauge gauge) {
            this.gauge = gauge;
            this.name = name;
            this.search = search;
        }
    }

    /**
     * @param budget time and memory for the whole check
     */
    public LiveChecker(Model model, Budget budget) {
        this(
                model,
                new Meter(budget, Checker.Progress.NONE),
                model.shape() == Model.Shape.REGISTER ? REGISTER_WIDTH : WIDTH);
    }

    LiveChecker(Model model, Meter meter, int width) {
        if (Isolation.of(model) != null) {
            throw new IllegalArgumentException(
                    "transactions cannot be checked while they are recorded; use Checker.check"
                            + " afterwards");
        }
        this.model = model;
        this.meter = meter;
        this.width = width;
        gauge = meter.gauge();
        overwrites = model.shape() == Model.Shape.REGISTER ? new Overwrites() : null;
    }

    /** Creates a checker without a time limit, for a run of unknown length. */
    public LiveChecker(Model model, long memoryBytes) {
        this(model, new Budget(Duration.ofDays(365), memoryBytes));
    }

    /**
     * Takes the next event.
     *
     * @throws IllegalArgumentException if the event does not fit: a completion without an
     *     invocation, or a second open operation of one process
     */
    public void add(HistoryEvent event) {
        if (event.process() == HistoryEvent.NEMESIS) {
            return;
        }
        if (event.type() == HistoryEvent.Type.INVOKE) {
            operationCount++;
            var begin = new Waiting(event, null);
            if (open.put(event.process(), begin) != null) {
                throw new IllegalArgumentException(
                        "event " + event.index() + ": the process has an open operation");
            }
            enqueue(begin);
            if (operationCount % MEMORY_CHECK_OPERATIONS == 0 && !stopped) {
                stopIfWaitingEventsDoNotFit();
            }
        } else {
            Waiting begin = open.remove(event.process());
            if (begin == null) {
                throw new IllegalArgumentException(
                        "event " + event.index() + ": the process has no open operation");
            }
            var end = new Waiting(event, begin);
            begin.end = end;
            begin.ended = true;
            enqueue(end);
        }
        release();
    }

    /** Takes an invocation that is known to have no completion. */
    void addNeverEnding(HistoryEvent event) {
        operationCount++;
        var begin = new Waiting(event, null);
        begin.ended = true;
        enqueue(begin);
        release();
    }

    private void stopIfWaitingEventsDoNotFit() {
        Waiting oldest = waiting.getFirst();
        if (explanation == null && !gauge.allows((long) waiting.size() * WAITING_BYTES)) {
            waiting.clear();
            stopped = true;
            if (giveUp == null) {
                giveUp =
                        "the memory budget ended: "
                                + oldest.event.f()
                                + " by process "
                                + oldest.event.process()
                                + " (event "
                                + oldest.event.index()
                                + ") is still open, so all later events must be kept in memory";
            }
        }
    }

    /** Returns whether no further event can change the verdict. */
    boolean settled() {
        return explanation != null || stopped;
    }

    /**
     * Records that the caller stopped reading the history because the budget was spent. Does
     * nothing if the checker has already found a violation or given up.
     */
    void spent() {
        if (explanation == null && giveUp == null) {
            Waiting at = waiting.peekFirst();
            giveUp =
                    "the "
                            + meter.what()
                            + " budget ended "
                            + (at == null
                                    ? "after operation " + operationCount
                                    : "at event " + at.event.index())
                            + " with "
                            + open.size()
                            + " open operations and "
                            + tracks.values().stream()
                                    .mapToInt(t -> t.search.width())
                                    .max()
                                    .orElse(0)
                            + " search states";
        }
    }

    /** Returns the number of operations whose completion has been checked. */
    public long judgedCount() {
        return judgedCount;
    }

    /**
     * Returns the verdict so far. Valid means only that no violation was found in the {@link
     * #judgedCount} operations checked.
     */
    public Verdict verdict() {
        if (explanation != null) {
            return new Verdict.Violation(operationCount, explanation);
        }
        return giveUp == null
                ? new Verdict.Valid(operationCount)
                : new Verdict.Unknown(operationCount, giveUp);
    }

    /**
     * Ends the history and returns the verdict. Operations that are still open may or may not have
     * taken effect.
     */
    public Verdict finish() {
        for (Waiting begin : List.copyOf(open.values())) {
            begin.ended = true;
        }
        open.clear();
        release();
        if (giveUp == null && tracks.values().stream().anyMatch(t -> t.search.trusted())) {
            giveUp =
                    "no contradiction was found, but the search had to assume that an operation"
                            + " with an unknown outcome made a cas fail; check the"
                            + " recorded history afterwards";
        }
        return verdict();
    }

    private void enqueue(Waiting event) {
        event.place = position++;
        if (!stopped) {
            waiting.addLast(event);
        }
    }

    /**
     * Returns the part with the violation or, without a violation, the part whose search gave up
     * first.
     */
    @Nullable Value concernedPart() {
        return violated == null ? null : violated.name;
    }

    /** Returns the event that cannot be explained, or at which the search gave up. */
    @Nullable HistoryEvent deadEnd() {
        return deadEnd;
    }

    private void release() {
        while (explanation == null && !waiting.isEmpty()) {
            Waiting first = waiting.getFirst();
            if (first.invocation == null && !first.ended) {
                return;
            }
            waiting.removeFirst();
            if (first.invocation == null) {
                begin(first);
            } else {
                judgedCount++;
                end(first.invocation, first);
            }
        }
        if (explanation != null) {
            waiting.clear();
        }
    }

    private void begin(Waiting begin) {
        HistoryEvent completion = begin.end == null ? null : begin.end.event;
        if (completion != null
                && completion.type() == HistoryEvent.Type.FAIL
                && !completion.refusedCas()) {
            return;
        }
        Operation operation = Preparation.operation(begin.event, completion, model);
        if (operation.outcome() == Operation.Outcome.UNKNOWN && model.pure().test(operation)) {
            return;
        }
        Value name = model.part().apply(operation);
        Track track = tracks.computeIfAbsent(name, this::newTrack);
        remember(track, begin.event);
        boolean crashed = completion == null || completion.type() == HistoryEvent.Type.INFO;
        begin.track = crashed ? null : track;
        begin.changedBefore = track.change;
        if (overwrites != null) {
            overwrites.began(track.name, operation);
        }
        if (track.lost) {
            return;
        }
        begin.operation = nextOperation++;
        long returns = crashed || begin.end == null ? GeneralSearch.CRASHED : begin.end.place;
        if (!track.search.invoke(begin.operation, operation, returns)) {
            lose(track, begin.event, "the " + meter.what() + " budget ended");
        }
    }

    private Track newTrack(Value name) {
        boolean register = model.shape() == Model.Shape.REGISTER;
        Meter.Gauge its = meter.gauge();
        return new Track(name, new GeneralSearch(model, its, width, false, register), its);
    }

    private void end(Waiting begin, Waiting end) {
        Track track = begin.track;
        if (track == null) {
            return;
        }
        remember(track, end.event);
        if (overwrites != null && overwritten(overwrites, track, begin, end)) {
            return;
        }
        if (track.lost) {
            return;
        }
        track.gauge.at(judgedCount);
        switch (track.search.complete(begin.operation)) {
            case GOES_ON -> {}
            case SPENT -> lose(track, end.event, "the " + meter.what() + " budget ended");
            case STUCK -> {
                if (track.search.dropped()) {
                    lose(track, end.event, "a search limited to " + width + " states got stuck");
                } else {
                    violated = track;
                    deadEnd = end.event;
                    explanation = explain(track, end.event);
                }
            }
        }
    }

    /**
     * Returns whether a completed operation saw a value that was certainly overwritten before the
     * operation began, and records that violation. The violation is certain even if the beam
     * dropped configurations or the search gave up.
     */
    private boolean overwritten(Overwrites known, Track track, Waiting begin, Waiting end) {
        Operation operation = Preparation.operation(begin.event, end.event, model);
        Waiting change = begin.changedBefore;
        // Release the reference, or all earlier changes would stay in memory.
        begin.changedBefore = null;
        Value seen = Overwrites.seen(operation);
        if (seen != null && change != null && known.gone(track.name, seen, change.place)) {
            violated = track;
            deadEnd = end.event;
            explanation = overwrittenBy(track, change, seen, begin, end.event);
            return true;
        }
        if (known.ended(track.name, operation, end.place)
                && (track.change == null || track.change.place < begin.place)) {
            track.change = begin;
        }
        return false;
    }

    private static Verdict.Explanation overwrittenBy(
            Track track, Waiting change, Value seen, Waiting begin, HistoryEvent end) {
        HistoryEvent ended = change.end == null ? change.event : change.end.event;
        return new Verdict.Explanation(
                String.format(
                        Locale.ROOT,
                        "%s%s by process %d (event %d) saw %s, but %s %s by process %d (event %d)"
                                + " had finished %s earlier, and %s was not written again by then."
                                + " Only these two operations are shown.",
                        key(track),
                        end.f(),
                        end.process(),
                        end.index(),
                        seen,
                        change.event.f(),
                        change.event.value(),
                        change.event.process(),
                        change.event.index(),
                        ended.apartFrom(begin.event),
                        seen),
                List.of(change.event, ended, begin.event, end));
    }

    private static void remember(Track track, HistoryEvent event) {
        track.latest.addLast(event);
        if (track.latest.size() > CONTEXT_EVENTS) {
            track.latest.removeFirst();
        }
    }

    private void lose(Track track, HistoryEvent event, String why) {
        track.lost = true;
        if (giveUp == null) {
            violated = track;
            deadEnd = event;
            giveUp =
                    why
                            + " at event "
                            + event.index()
                            + " with "
                            + track.search.openCount()
                            + " open operations and "
                            + track.search.width()
                            + " search states; check the recorded history afterwards";
        }
    }

    private static String key(Track track) {
        return track.name instanceof Value.Nil ? "" : "Key " + track.name + ": ";
    }

    private static Verdict.Explanation explain(Track track, HistoryEvent end) {
        List<HistoryEvent> latest = new ArrayList<>(track.latest);
        return new Verdict.Explanation(
                key(track)
                        + "no order of the operations explains the "
                        + end.f()
                        + " by process "
                        + end.process()
                        + " (event "
                        + end.index()
                        + ") with the value "
                        + end.value()
                        + "; just before that, the state could be "
                        + String.join(" or ", track.search.possibleStates(5))
                        + " (at most 5 states are listed). The latest events are shown; some may"
                        + " not matter.",
                latest);
    }
}
