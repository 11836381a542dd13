package raft.harness.virtual.sim.travel;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.ClusterKind;
import raft.harness.cluster.ClusterTraits;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Inspection;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.LogWindow;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.Transition;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultAction;
import raft.harness.judge.Judgment;
import raft.harness.judge.SelfChecking;
import raft.harness.plan.SimOptions;
import raft.harness.run.StatusSamples;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.Steppable;
import raft.harness.virtual.sim.Steppable.Occurrence;
import raft.harness.virtual.sim.travel.Decision.Act;
import raft.harness.virtual.sim.travel.ListenerJournal.Told;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * A simulated cluster that can also go back in time and be changed by hand.
 *
 * <p>As a {@link Cluster}, it runs forward like any other. It records everything that it is asked
 * to do, such as a client operation or a fault, as a {@link Decision}. To go back to an earlier
 * event, it replays the recorded decisions in a second simulation ({@link Rewinder}). A user can
 * also change what happens to a single pending message, timer or fsync.
 *
 * <p>A user can load an earlier run. Each decision of that run then happens after the same event as
 * it originally did. Once the user changes something, the event numbers no longer match, so the
 * remaining decisions happen at their original virtual time. The clients still send the same
 * requests, but a client skips a request if it is still waiting for an earlier answer. Every
 * difference from the original run is a consequence of the user's change.
 *
 * <p>If the user goes back and makes a new decision, the user's later decisions are discarded.
 * Those of the loaded run remain.
 *
 * <p>Each replay is compared with its original: the loaded run until the user changes something,
 * and this cluster's own past after going back. A difference is an {@link OtherRunException}.
 *
 * <p>Not thread-safe.
 */
public final class Travel implements Cluster, Inspection, SelfChecking {
    /**
     * Receives decisions, their results ({@link Completion}s) and changes of the nodes' state. When
     * the cluster goes back in time, the listener receives them again from the start.
     */
    public interface Listener {
        /** Ignores everything. */
        Listener NONE =
                new Listener() {
                    @Override
                    public void restarted() {}

                    @Override
                    public void decided(Decision decision) {}

                    @Override
                    public void completed(Completion completion, long nowNanos) {}

                    @Override
                    public void changed(Moment moment) {}
                };

        /** Time starts again at 0, so everything received so far is obsolete. */
        void restarted();

        void decided(Decision decision);

        /**
         * @param nowNanos when the completion arrived
         */
        void completed(Completion completion, long nowNanos);

        /** Something visible changed in a node. */
        void changed(Moment moment);
    }

    /** Makes a decision by hand at a time that is known before, however the cluster gets there. */
    public interface Alarm {
        long NEVER = Long.MAX_VALUE;

        /** Returns the time of the next decision, or {@link #NEVER}. */
        long dueNanos();

        /** Makes the decision that is due, with {@link Travel#decide}. */
        void ring();
    }

    /** How long a replay continues after the last decision, if its end is not known. */
    static final long AFTERWARDS_NANOS = 1_000_000_000;

    private final NodeCode code;
    private final SimOptions options;

    /** The loaded run, or null if there is none. */
    private final @Nullable Recorded original;

    /** The event at which this cluster was seen to differ from the loaded run, or -1. */
    private long leftOriginalAt = -1;

    private @Nullable Alarm alarm;

    private Steppable world;
    private final PastEvents events;
    private final DecisionSchedule schedule;
    private final ListenerJournal journal;
    private final Rewinder rewinder;
    private final ArrayDeque<Completion> completions = new ArrayDeque<>();

    /** A place in a run, after so many of its decisions. */
    private record Position(List<Decision> decisions, int madeCount, long event, long nanos) {}

    /** The furthest place from which the user has gone back; null after a change by hand. */
    private @Nullable Position furthest;

    /**
     * True during a jump to another event or time. Completions that occur during a jump are not
     * queued for {@link #poll}.
     */
    private boolean repeating;

    /**
     * Creates a cluster at time 0.
     *
     * @param script decisions of a saved session; empty if only the user makes decisions
     */
    public Travel(NodeCode code, SimOptions options, List<Decision> script, Listener listener) {
        this(code, options, script, null, listener);
    }

    /** Creates a cluster at time 0 of a recorded run. */
    public Travel(NodeCode code, Recorded original, Listener listener) {
        this(code, original.options(), original.decisions(), original, listener);
    }

    private Travel(
            NodeCode code,
            SimOptions options,
            List<Decision> script,
            @Nullable Recorded original,
            Listener listener) {
        this.original = original;
        this.code = code;
        this.options = options;
        this.schedule = new DecisionSchedule(script);
        this.journal = new ListenerJournal(listener);
        this.rewinder = new Rewinder(() -> start(code), journal);
        this.world = start(code);
        this.events = new PastEvents(world);
    }

    private Steppable start(NodeCode nodes) {
        if (nodes.start(options) instanceof Steppable steppable) {
            return steppable;
        }
        throw new IllegalStateException("this cluster cannot be run step by step");
    }

    // ---- Methods of a normal cluster ----

    @Override
    public ClusterTraits traits() {
        return ClusterTraits.of(ClusterKind.SIM);
    }

    @Override
    public List<String> nodes() {
        return world.everyNode();
    }

    @Override
    public long nowNanos() {
        return world.nowNanos();
    }

    @Override
    public long utcMillis() {
        return world.utcMillis();
    }

    @Override
    public void invoke(Invocation invocation) {
        decide("", new Act.Invoke(invocation));
    }

    @Override
    public void inject(ActiveFault fault) {
        decide("", new Act.Inject(fault));
    }

    @Override
    public void heal(ActiveFault fault) {
        decide("", new Act.Heal(fault));
    }

    @Override
    public void observe() {
        decide("", new Act.Observe());
    }

    @Override
    public void healAll() {
        decide("", new Act.HealAll());
    }

    @Override
    public void close() {
        rewinder.discardWaypoint();
        world.close();
    }

    @Override
    public List<Judgment> brokenRules() {
        return world.brokenRules();
    }

    @Override
    public void conclude() {
        world.conclude();
    }

    @Override
    public @Nullable Completion poll(long deadlineNanos) {
        rewinder.follow(eventCount());
        while (completions.isEmpty()) {
            if (!advance(deadlineNanos)) {
                return null;
            }
        }
        return completions.pollFirst();
    }

    // ---- Forward ----

    public void setAlarm(Alarm set) {
        alarm = set;
    }

    /** Like {@link #advanceRecorded}, but the {@link Alarm} may add a decision. */
    private boolean advance(long deadlineNanos) {
        Alarm set = alarm;
        long dueNanos = set == null ? Alarm.NEVER : Math.max(set.dueNanos(), nowNanos());
        if (set != null && dueNanos != Alarm.NEVER && dueNanos <= deadlineNanos) {
            if (advanceRecorded(dueNanos)) {
                return true;
            }
            // After a look at the past, the user's recorded decisions must not be discarded.
            if (brokenRules().isEmpty() && !schedule.hasFutureByHand()) {
                set.ring();
                return true;
            }
        }
        return advanceRecorded(deadlineNanos);
    }

    /**
     * Runs the next event or decision that is due by {@code deadlineNanos}. If there is none, it
     * advances the clock to the deadline and returns false.
     */
    private boolean advanceRecorded(long deadlineNanos) {
        requireOriginal();
        if (!world.brokenRules().isEmpty()) {
            return false;
        }
        Decision next = schedule.next();
        boolean exact = next != null && (!schedule.hasDiverged() || next.byHand());
        if (next != null && exact && world.eventCount() >= next.afterEvent()) {
            if (next.timeNanos() > deadlineNanos) {
                moveClock(deadlineNanos);
                return false;
            }
            takeUp();
            return true;
        }
        long until =
                next == null || exact ? deadlineNanos : Math.min(deadlineNanos, next.timeNanos());
        Occurrence happened = world.step(until);
        if (happened != null) {
            remember(happened);
            return true;
        }
        if (next != null && next.timeNanos() <= deadlineNanos) {
            takeUp();
            return true;
        }
        moveClock(deadlineNanos);
        return false;
    }

    private void takeUp() {
        Decision next = schedule.takeNext();
        moveClock(next.timeNanos());
        if ((schedule.hasDiverged() || original == null)
                && next.act() instanceof Act.Invoke(Invocation request)
                && journal.isWaiting(request.process())) {
            schedule.skipped(next);
            journal.skipped(world.eventCount(), next, schedule.hasDiverged());
        } else {
            carryOut(next);
        }
    }

    private void moveClock(long nanos) {
        if (nanos > world.nowNanos() && world.nextNanos() > nanos) {
            pollWorld(nanos);
        }
    }

    private void pollWorld(long nanos) {
        try {
            for (Completion completion = world.poll(nanos);
                    completion != null;
                    completion = world.poll(nanos)) {
                journal.completed(world.eventCount(), completion, world.nowNanos());
                if (!repeating) {
                    completions.addLast(completion);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("a simulated cluster never waits", e);
        }
    }

    private void remember(Occurrence happened) {
        Moment moment = events.add(happened, world);
        if (original != null && !schedule.isChangedByHand() && original.contradicts(world)) {
            leftOriginalAt = world.eventCount();
        }
        requireOriginal();
        if (!moment.changes().isEmpty()) {
            journal.changed(moment);
        }
        pollWorld(Long.MIN_VALUE);
    }

    private void requireOriginal() {
        if (leftOriginalAt >= 0) {
            throw new OtherRunException(leftOriginalAt);
        }
    }

    // ---- Deciding ----

    /** Makes a decision by hand, now. Returns false if it was not possible. */
    public boolean decide(String words, Act act) {
        // The user's later decisions belong to a future that no longer exists.
        schedule.discardFutureByHand();
        furthest = null;
        return carryOut(new Decision(world.eventCount(), world.nowNanos(), true, words, act));
    }

    private boolean carryOut(Decision decision) {
        schedule.trying(decision);
        journal.announce(decision);
        long before = world.eventCount();
        Occurrence hastened =
                decision.act() instanceof Act.Hasten(long sequence) ? pending(sequence) : null;
        boolean done = decision.applyTo(world);
        if (done) {
            schedule.made(decision);
            journal.made(before, decision, schedule.hasDiverged());
        }
        if (hastened != null && done) {
            remember(hastened);
        }
        if (world.eventCount() == before) {
            // Some changes happen outside of events, for example when a node stops.
            events.look(world);
        }
        pollWorld(Long.MIN_VALUE);
        return done;
    }

    private @Nullable Occurrence pending(long sequence) {
        return world.pending().stream()
                .filter(pending -> pending.sequence() == sequence)
                .findFirst()
                .orElse(null);
    }

    // ---- Back and forth ----

    public SimOptions options() {
        return options;
    }

    public long eventCount() {
        return world.eventCount();
    }

    public long digest() {
        return world.digest();
    }

    /** Returns when the next event or decision happens; Long.MAX_VALUE if there is none. */
    public long nextNanos() {
        Decision next = schedule.next();
        return Math.min(world.nextNanos(), next == null ? Long.MAX_VALUE : next.timeNanos());
    }

    /**
     * Returns the time of the last decision, whether it is the user's or the loaded run's; 0 if
     * there is none.
     */
    public long lastDecisionNanos() {
        long end = 0;
        for (Decision decision : decisions()) {
            end = Math.max(end, decision.timeNanos());
        }
        return end;
    }

    /**
     * Runs from the start until a rule breaks. An unchanged loaded run stops where it ended
     * originally. Any other run stops a second after the current time or the last scheduled
     * decision, whichever is later.
     *
     * @return whether a rule is broken
     */
    public boolean goToBrokenRule() {
        Recorded run = original;
        boolean isOriginal = run != null && byHand().isEmpty() && eventCount() <= run.eventCount();
        long untilNanos = AFTERWARDS_NANOS + Math.max(scriptEndNanos(), nowNanos());
        goTo(0);
        if (run != null && isOriginal) {
            run(() -> schedule.next() == null && eventCount() >= run.eventCount(), run.endNanos());
        } else {
            run(() -> !brokenRules().isEmpty(), untilNanos);
        }
        return !brokenRules().isEmpty();
    }

    /** Like {@link #lastDecisionNanos}, but ignores the user's past decisions. */
    public long scriptEndNanos() {
        return schedule.scriptEndNanos();
    }

    /** Runs one event. Returns null if there is none or a rule is broken. */
    public @Nullable Moment step() {
        int before = moments().size();
        while (moments().size() == before) {
            if (!advance(Long.MAX_VALUE)) {
                return null;
            }
        }
        completions.clear();
        rewinder.follow(eventCount());
        return moments().getLast();
    }

    /**
     * Runs until a condition holds.
     *
     * @param untilNanos virtual time at which to stop in any case
     * @return whether the condition holds
     */
    public boolean run(BooleanSupplier holds, long untilNanos) {
        boolean held = holds.getAsBoolean();
        while (!held && advance(untilNanos)) {
            held = holds.getAsBoolean();
        }
        completions.clear();
        rewinder.follow(eventCount());
        return held || holds.getAsBoolean();
    }

    /**
     * Goes to the moment after an event, backwards or forwards.
     *
     * @param number the event's number, ≥ 0
     * @return false if the run ends before that event
     */
    public boolean goTo(long number) {
        if (number < world.eventCount()) {
            goBack(number);
        }
        return jump(() -> world.eventCount() >= number, Long.MAX_VALUE);
    }

    /** Goes to a point in virtual time, backwards or forwards. */
    public void goToTime(long nanos) {
        if (nanos < world.nowNanos()) {
            goBack(events.countUpTo(nanos));
        }
        jump(() -> world.nowNanos() > nanos, Math.max(0, nanos));
    }

    private boolean jump(BooleanSupplier hasArrived, long untilNanos) {
        repeating = true;
        try {
            return run(hasArrived, untilNanos);
        } finally {
            repeating = false;
        }
    }

    /** Returns all past and future decisions in order. {@link #restore} accepts them. */
    public List<Decision> decisions() {
        return schedule.all();
    }

    /** Goes back to time 0, with the given decisions in the future. */
    public void restore(List<Decision> decisions) {
        goBack(0);
        schedule.replaceFuture(decisions);
        if (furthest != null && Collections.indexOfSubList(furthest.decisions, decisions) != 0) {
            furthest = null;
        }
    }

    /** Undoes all steps back that no change has followed. */
    public void goToFurthest() {
        Position end = furthest;
        if (end == null || hasReached(end)) {
            return;
        }
        if (!decisions().equals(end.decisions)) {
            restore(end.decisions);
        }
        jump(() -> hasReached(end), end.nanos);
    }

    private boolean hasReached(Position place) {
        return schedule.past().size() >= place.madeCount
                && eventCount() >= place.event
                && nowNanos() >= place.nanos;
    }

    /** Goes to the end of a loaded run, or else as far as the session has come. */
    public void goToEnd() {
        goToFurthest();
        long endNanos = Math.max(scriptEndNanos(), original == null ? 0 : original.endNanos());
        if (endNanos > nowNanos()) {
            goToTime(endNanos);
        }
    }

    /** Goes back to the moment after an event, before the decisions that followed it. */
    private void goBack(long number) {
        Steppable earlier = rewinder.worldAt(number);
        if (earlier.digest() != events.digestAfter(number)) {
            earlier.close();
            throw new OtherRunException(number);
        }
        if (furthest == null || hasReached(furthest)) {
            furthest = new Position(decisions(), schedule.past().size(), eventCount(), nowNanos());
        }
        world.close();
        world = earlier;
        leftOriginalAt = number < leftOriginalAt ? -1 : leftOriginalAt;
        completions.clear();
        schedule.rewindTo(journal.decidedBefore(number));
        events.rewindTo(world);
        repeating = true;
        try {
            journal.rewindTo(number);
        } finally {
            repeating = false;
        }
        rewinder.follow(eventCount());
    }

    /**
     * Saves the nodes' states, output and messages up to the current event, as a test does. The
     * past can change until now, so a replay writes these files.
     */
    public void saveNodes(Path runFolder) throws IOException {
        List<Told.Decided> taken = journal.decided();
        try (Steppable recording = start(code.recordingIn(runFolder))) {
            StatusSamples samples = new StatusSamples(runFolder, recording::utcMillis);
            PastReplay replay = new PastReplay(recording);
            for (long number : eventsToSample()) {
                replay.advanceTo(number, taken);
                samples.observed(recording.nowNanos(), ViewStatuses.of(recording));
            }
        }
    }

    /** Returns the start, the events after which a node may be up or down, and the last event. */
    private SortedSet<Long> eventsToSample() {
        SortedSet<Long> numbers = new TreeSet<>(List.of(0L, eventCount()));
        for (Moment moment : events.all()) {
            if (moment.changes().stream().anyMatch(change -> change.field().equals("state"))) {
                numbers.add(moment.number());
            }
        }
        for (Decision decision : schedule.past()) {
            if (!(decision.act() instanceof Act.Invoke)) {
                numbers.add(Math.min(decision.afterEvent() + 1, eventCount()));
            }
        }
        return numbers;
    }

    /** Returns whether this is a loaded run that failed, and the user has changed nothing. */
    public boolean repeatsFailedRun() {
        return original != null && original.result().failed() && byHand().isEmpty();
    }

    /** Returns the user's decisions, including those that are in the future after going back. */
    public List<Decision> byHand() {
        return decisions().stream().filter(Decision::byHand).toList();
    }

    /** Returns how each typed request ended, by its position in {@link #decisions}. */
    Map<Integer, HistoryEvent.Type> typedAnswers() {
        return journal.typedAnswers();
    }

    /** Returns whether a jump to another event or time is in progress, backwards or forwards. */
    public boolean isRepeating() {
        return repeating;
    }

    // ---- Inspection ----

    public Steppable world() {
        return world;
    }

    /** Returns all events that happened, newest last. */
    public List<Moment> moments() {
        return events.all();
    }

    /** Returns an event that happened; null for 0 and for future events. */
    public @Nullable Moment moment(long number) {
        return events.moment(number);
    }

    /** Returns the last event that changed a field of a node, or null if it never changed. */
    public @Nullable Moment lastChange(String node, String field) {
        return events.lastChange(node, field);
    }

    PastEvents events() {
        return events;
    }

    @Override
    public CompletableFuture<List<NodeStatus>> statuses(long timeoutMillis) {
        return CompletableFuture.completedFuture(ViewStatuses.of(world));
    }

    @Override
    public CompletableFuture<List<LogWindow>> logs(long fromIndex, int count, long timeoutMillis) {
        return CompletableFuture.completedFuture(
                world.everyNode().stream().map(node -> world.log(node, fromIndex, count)).toList());
    }

    @Override
    public CompletableFuture<List<Transition>> transitions(
            Map<String, Transition> after, long timeoutMillis) {
        // Each call returns the transitions of all nodes. So the caller already has all
        // transitions up to the highest event number in the map.
        long last = after.values().stream().mapToLong(Transition::number).max().orElse(0);
        return CompletableFuture.completedFuture(events.transitionsAfter(last));
    }

    /** Returns the fault that keeps a node down after a failed fsync. */
    public static ActiveFault halted(long id, String node) {
        return new ActiveFault(id, "disk-error", new FaultAction.Kill(List.of(node)));
    }
}
