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
import raft.harness.virtual.sim.Steppable.NodeView;
import raft.harness.virtual.sim.Steppable.Occurrence;
import raft.harness.virtual.sim.travel.Decision.Act;
import raft.harness.virtual.sim.travel.Moment.Change;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;

/**
 * A simulated cluster that can also go back in time and be changed by hand.
 *
 * <p>As a {@link Cluster}, it runs forward like any other. It records everything that it is asked
 * to do, such as a client operation or a fault, as a {@link Decision}. To go back to an earlier
 * event, it replays the recorded decisions in a second simulation. A user can also change what
 * happens to a single pending message, timer or fsync.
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
 * <p>Not thread-safe. A background thread prepares the second simulation, but never touches the
 * current one.
 */
public final class Travel implements Cluster, Inspection, SelfChecking {
    /** The value of the field "members" of a node that has no configuration. */
    public static final String UNKNOWN_MEMBERS = "unknown";

    /** Fields of a node that {@link Story} can explain. */
    public static final List<String> FIELDS =
            List.of(
                    "role",
                    "term",
                    "votedFor",
                    "leader",
                    "commit",
                    "last",
                    "snapshot",
                    "members",
                    "state");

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

    /** How long a replay continues after the last decision, if its end is not known. */
    static final long AFTERWARDS_NANOS = 1_000_000_000;

    private final NodeCode code;
    private final SimOptions options;
    private final Listener listener;

    /** The loaded run, or null if there is none. */
    private final @Nullable Recorded original;

    /** Whether a decision in the past was made by hand, so that the loaded run no longer counts. */
    private boolean changed;

    /** The event at which this cluster was seen to differ from the loaded run, or -1. */
    private long leftOriginalAt = -1;

    /** The digest after each event, by its number. */
    private final List<Long> digests = new ArrayList<>();

    private Steppable world;
    private final List<Moment> moments = new ArrayList<>();
    private final TreeMap<String, NodeView> views = new TreeMap<>();
    private final ArrayDeque<Completion> completions = new ArrayDeque<>();
    private final List<Decision> past = new ArrayList<>();
    private ArrayDeque<Decision> future;

    /**
     * The second simulation (a {@link Waypoint}) stops this many events before the current event.
     * It is moved forward once it has fallen another {@link #WAYPOINT_LAG_MAX_EVENTS} events
     * behind.
     */
    private static final long WAYPOINT_EVENTS = 4_000;

    private static final long WAYPOINT_LAG_MAX_EVENTS = 16_000;

    /**
     * A second simulation, stopped at an earlier event. To go back, it is faster to replay from
     * there than from the start. Another thread may still be running it up to that event.
     *
     * @param event the last event that has happened in {@code world}. The decisions that follow
     *     this event have not been made there yet
     */
    private record Waypoint(long event, CompletableFuture<Steppable> world) {}

    private @Nullable Waypoint waypoint;

    /** A place in a run, after so many of its decisions. */
    private record Position(List<Decision> decisions, int madeCount, long event, long nanos) {}

    /** The furthest place from which the user has gone back; null after a change by hand. */
    private @Nullable Position furthest;

    /**
     * What the listener received, and the skipped decisions, in order. Going back removes the later
     * items.
     */
    private final List<Told> told = new ArrayList<>();

    /** An item of {@link Travel#told}, and the number of events before it. */
    private sealed interface Told {
        /**
         * @param diverged value of {@link Travel#diverged} from then on
         * @param skipped whether the decision was left out, see {@link Travel#isWaiting}; it may be
         *     needed again after going back
         */
        record Decided(long afterEvent, Decision decision, boolean diverged, boolean skipped)
                implements Told {}

        record Completed(long afterEvent, Completion completion, long nowNanos) implements Told {}

        record Changed(Moment moment) implements Told {}
    }

    /** Whether the user made a decision while the loaded run still had decisions left. */
    private boolean diverged;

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
        this.listener = listener;
        this.future = new ArrayDeque<>(script);
        this.world = start();
        digests.add(world.digest());
        look();
    }

    private Steppable start() {
        return start(code);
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
        forget(waypoint);
        waypoint = null;
        world.close();
    }

    /** Closes a waypoint's world as soon as the other thread has finished running it. */
    private static void forget(@Nullable Waypoint near) {
        if (near != null) {
            CompletableFuture<Void> _ = near.world.thenAccept(Steppable::close);
        }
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
        keepWaypoint();
        while (completions.isEmpty()) {
            if (!advance(deadlineNanos)) {
                return null;
            }
        }
        return completions.pollFirst();
    }

    // ---- Forward ----

    /**
     * Runs the next event or decision that is due by {@code deadlineNanos}. If there is none, it
     * advances the clock to the deadline and returns false.
     */
    private boolean advance(long deadlineNanos) {
        requireOriginal();
        if (!world.brokenRules().isEmpty()) {
            return false;
        }
        Decision next = future.peekFirst();
        boolean exact = next != null && (!diverged || next.byHand());
        if (exact && world.eventCount() >= next.afterEvent()) {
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
        Decision next = future.removeFirst();
        moveClock(next.timeNanos());
        if ((diverged || original == null)
                && next.act() instanceof Act.Invoke(Invocation request)
                && isWaiting(request.process())) {
            past.add(next);
            told.add(new Told.Decided(world.eventCount(), next, diverged, true));
        } else {
            carryOut(next);
        }
    }

    /**
     * Returns whether a client still waits for an answer. After a change by hand or of the nodes'
     * code, an answer can come later than in the loaded run. The client skips its requests until
     * then.
     */
    private boolean isWaiting(long process) {
        for (Told each : told.reversed()) {
            if (each instanceof Told.Completed(long _, Completion.Operation ended, long _)
                    && ended.invocation().process() == process) {
                return false;
            }
            if (each instanceof Told.Decided(long _, Decision made, boolean _, boolean skipped)
                    && !skipped
                    && made.act() instanceof Act.Invoke(Invocation request)
                    && request.process() == process) {
                return true;
            }
        }
        return false;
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
                listener.completed(completion, world.nowNanos());
                told.add(new Told.Completed(world.eventCount(), completion, world.nowNanos()));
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
        List<Change> changes = look();
        Moment moment = new Moment(world.eventCount(), happened, changes);
        moments.add(moment);
        digests.add(world.digest());
        if (original != null && !changed && original.contradicts(world)) {
            leftOriginalAt = world.eventCount();
        }
        requireOriginal();
        if (!changes.isEmpty()) {
            listener.changed(moment);
            told.add(new Told.Changed(moment));
        }
        pollWorld(Long.MIN_VALUE);
    }

    private void requireOriginal() {
        if (leftOriginalAt >= 0) {
            throw new OtherRunException(leftOriginalAt);
        }
    }

    /** Returns what changed in the nodes since the last call. */
    private List<Change> look() {
        List<Change> changes = new ArrayList<>();
        for (String node : world.everyNode()) {
            NodeView now = world.view(node);
            NodeView before = views.put(node, now);
            if (before != null && !before.equals(now)) {
                for (String field : FIELDS) {
                    String was = value(before, field);
                    String is = value(now, field);
                    if (!was.equals(is)) {
                        changes.add(new Change(node, field, was, is));
                    }
                }
            }
        }
        return changes;
    }

    /** Returns a field of a node as text. */
    public static String value(NodeView view, String field) {
        return switch (field) {
            case "role" -> view.role().isEmpty() ? "none" : view.role();
            case "term" -> Long.toString(view.term());
            case "votedFor" -> view.votedFor() == null ? "none" : view.votedFor();
            case "leader" -> view.leader() == null ? "none" : view.leader();
            case "commit" -> Long.toString(view.commitIndex());
            case "applied" -> Long.toString(view.appliedIndex());
            case "last" -> view.lastIndex() + " of term " + view.lastTerm();
            case "snapshot" -> Long.toString(view.snapshotIndex());
            case "members" ->
                    view.voters().isEmpty()
                            ? UNKNOWN_MEMBERS
                            : String.join(",", view.voters())
                                    + (view.learners().isEmpty()
                                            ? ""
                                            : " and learners " + String.join(",", view.learners()));
            case "state" -> view.state();
            default -> throw new IllegalArgumentException("no field is called " + field);
        };
    }

    // ---- Deciding ----

    /** Makes a decision by hand, now. Returns false if it was not possible. */
    public boolean decide(String words, Act act) {
        // The user's later decisions belong to a future that no longer exists.
        future.removeIf(Decision::byHand);
        furthest = null;
        return carryOut(new Decision(world.eventCount(), world.nowNanos(), true, words, act));
    }

    private boolean carryOut(Decision decision) {
        if (decision.byHand() && !future.isEmpty()) {
            diverged = true;
        }
        listener.decided(decision);
        long before = world.eventCount();
        Occurrence hastened =
                decision.act() instanceof Act.Hasten(long sequence) ? pending(sequence) : null;
        boolean done = carryOut(world, decision.act());
        if (done) {
            changed |= decision.byHand();
            past.add(decision);
            told.add(new Told.Decided(before, decision, diverged, false));
        }
        if (hastened != null && done) {
            remember(hastened);
        }
        if (world.eventCount() == before) {
            // Some changes happen outside of events, for example when a node stops.
            look();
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

    private static boolean carryOut(Steppable world, Act act) {
        return switch (act) {
            case Act.Invoke(Invocation invocation) -> {
                world.invoke(invocation);
                yield true;
            }
            case Act.Inject(ActiveFault fault) -> {
                world.inject(fault);
                yield true;
            }
            case Act.Heal(ActiveFault fault) -> {
                world.heal(fault);
                yield true;
            }
            case Act.HealAll() -> {
                world.healAll();
                yield true;
            }
            case Act.Observe() -> {
                world.observe();
                yield true;
            }
            case Act.Hasten(long sequence) -> world.hasten(sequence);
            case Act.Drop(long sequence) -> world.drop(sequence);
            case Act.Duplicate(long sequence) -> world.duplicate(sequence);
            case Act.Delay(long sequence, long nanos) -> world.delay(sequence, nanos);
            case Act.FailSync(long sequence, ActiveFault fault) ->
                    world.failSync(sequence, fault.id());
        };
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
        Decision next = future.peekFirst();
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
            run(() -> future.isEmpty() && eventCount() >= run.eventCount(), run.endNanos());
        } else {
            run(() -> !brokenRules().isEmpty(), untilNanos);
        }
        return !brokenRules().isEmpty();
    }

    /** Like {@link #lastDecisionNanos}, but ignores the user's past decisions. */
    public long scriptEndNanos() {
        long end = 0;
        for (Decision decision : future) {
            end = Math.max(end, decision.timeNanos());
        }
        for (Decision decision : past) {
            if (!decision.byHand()) {
                end = Math.max(end, decision.timeNanos());
            }
        }
        return end;
    }

    /** Runs one event. Returns null if there is none or a rule is broken. */
    public @Nullable Moment step() {
        int before = moments.size();
        while (moments.size() == before) {
            if (!advance(Long.MAX_VALUE)) {
                return null;
            }
        }
        completions.clear();
        keepWaypoint();
        return moments.getLast();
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
        keepWaypoint();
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
        repeating = true;
        try {
            return run(() -> world.eventCount() >= number, Long.MAX_VALUE);
        } finally {
            repeating = false;
        }
    }

    /** Goes to a point in virtual time, backwards or forwards. */
    public void goToTime(long nanos) {
        if (nanos < world.nowNanos()) {
            goBack(eventsUpTo(nanos));
        }
        repeating = true;
        try {
            run(() -> world.nowNanos() > nanos, Math.max(0, nanos));
        } finally {
            repeating = false;
        }
    }

    /** Returns all past and future decisions in order. {@link #restore} accepts them. */
    public List<Decision> decisions() {
        List<Decision> all = new ArrayList<>(past);
        all.addAll(future);
        return all;
    }

    /** Goes back to time 0, with the given decisions in the future. */
    public void restore(List<Decision> decisions) {
        goBack(0);
        future = new ArrayDeque<>(decisions);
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
        repeating = true;
        try {
            run(() -> hasReached(end), end.nanos);
        } finally {
            repeating = false;
        }
    }

    private boolean hasReached(Position place) {
        return past.size() >= place.madeCount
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

    /**
     * Goes back to the moment after an event, before the decisions that followed it.
     *
     * <p>A simulation cannot be copied. So a second simulation replays the run, from the start or
     * from the waypoint. The replay records no {@link Moment}s, because they are already known.
     * This saves most of the work.
     */
    private void goBack(long number) {
        List<Told> before = told.stream().takeWhile(each -> isBefore(each, number)).toList();
        List<Told.Decided> taken = decided(before);
        Steppable earlier = worldAt(number, taken);
        if (earlier.digest() != digests.get((int) number)) {
            earlier.close();
            throw new OtherRunException(number);
        }
        List<Decision> all = decisions();
        if (furthest == null || hasReached(furthest)) {
            furthest = new Position(all, past.size(), eventCount(), nowNanos());
        }
        world.close();
        world = earlier;
        diverged = !taken.isEmpty() && taken.getLast().diverged;
        past.clear();
        taken.forEach(each -> past.add(each.decision));
        future = new ArrayDeque<>(all.subList(taken.size(), all.size()));
        changed = past.stream().anyMatch(Decision::byHand);
        leftOriginalAt = number < leftOriginalAt ? -1 : leftOriginalAt;
        moments.subList((int) number, moments.size()).clear();
        digests.subList((int) number + 1, digests.size()).clear();
        told.clear();
        told.addAll(before);
        views.clear();
        completions.clear();
        look();
        tellAgain();
        keepWaypoint();
    }

    private static List<Told.Decided> decided(List<Told> told) {
        return told.stream()
                .filter(Told.Decided.class::isInstance)
                .map(Told.Decided.class::cast)
                .toList();
    }

    private Steppable worldAt(long number, List<Told.Decided> taken) {
        Waypoint near = waypoint;
        waypoint = null;
        if (near == null || near.event > number) {
            forget(near);
            Steppable fresh = start();
            goOn(fresh, -1, number, taken);
            return fresh;
        }
        Steppable there;
        try {
            there = near.world.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof OtherRunException other ? other : e;
        }
        goOn(there, near.event, number, taken);
        return there;
    }

    /**
     * Replays events and decisions up to event {@code number}, without recording them.
     *
     * @param from the last event that has happened in {@code world}; -1 for the start. The
     *     decisions that follow this event must not have been made yet
     * @param taken all decisions, even those before {@code from}
     */
    private static void goOn(Steppable world, long from, long number, List<Told.Decided> taken) {
        for (Told.Decided each : taken) {
            if (!each.skipped && each.afterEvent >= from && each.afterEvent < number) {
                repeat(world, each.afterEvent, each.decision);
            }
        }
        if (!world.runTo(number)) {
            throw new OtherRunException(world.eventCount());
        }
        drain(world, Long.MIN_VALUE);
    }

    /**
     * Keeps a second simulation a few thousand events behind this one, to make the next step back
     * fast. Another thread runs it up to that point.
     */
    private void keepWaypoint() {
        long target = world.eventCount() - WAYPOINT_EVENTS;
        Waypoint near = waypoint;
        if (target < WAYPOINT_EVENTS
                || (near != null && target - near.event < WAYPOINT_LAG_MAX_EVENTS)) {
            return;
        }
        List<Told.Decided> taken =
                decided(told.stream().takeWhile(each -> isBefore(each, target)).toList());
        CompletableFuture<Steppable> brought =
                near == null
                        ? CompletableFuture.supplyAsync(
                                () -> {
                                    Steppable fresh = start();
                                    goOn(fresh, -1, target, taken);
                                    return fresh;
                                })
                        : near.world.thenApplyAsync(
                                there -> {
                                    goOn(there, near.event, target, taken);
                                    return there;
                                });
        waypoint = new Waypoint(target, brought);
    }

    /**
     * Returns whether {@code told} had happened by the end of event {@code number}. Decisions made
     * right after that event do not count.
     */
    private static boolean isBefore(Told told, long number) {
        return switch (told) {
            case Told.Decided decided -> decided.afterEvent < number;
            case Told.Completed completed -> completed.afterEvent <= number;
            case Told.Changed(Moment moment) -> moment.number() <= number;
        };
    }

    private static void repeat(Steppable world, long afterEvent, Decision decision) {
        boolean there = world.runTo(afterEvent);
        drain(world, Long.MIN_VALUE);
        long nanos = decision.timeNanos();
        if (nanos > world.nowNanos() && world.nextNanos() > nanos) {
            drain(world, nanos);
        }
        if (!there || world.eventCount() != afterEvent || !carryOut(world, decision.act())) {
            throw new OtherRunException(world.eventCount());
        }
    }

    private static void drain(Steppable world, long untilNanos) {
        try {
            while (world.poll(untilNanos) != null) {
                // This completion is already known.
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("a simulated cluster never waits", e);
        }
    }

    private void tellAgain() {
        repeating = true;
        try {
            listener.restarted();
            for (Told each : told) {
                switch (each) {
                    case Told.Decided(long _, Decision decision, boolean _, boolean skipped) -> {
                        if (!skipped) {
                            listener.decided(decision);
                        }
                    }
                    case Told.Completed(long _, Completion completion, long nowNanos) ->
                            listener.completed(completion, nowNanos);
                    case Told.Changed(Moment moment) -> listener.changed(moment);
                }
            }
        } finally {
            repeating = false;
        }
    }

    /** Returns how many events had happened at a point in virtual time. */
    private long eventsUpTo(long nanos) {
        int low = 0;
        int high = moments.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (moments.get(middle).occurrence().timeNanos() <= nanos) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /**
     * Saves the nodes' states, output and messages up to the current event, as a test does. The
     * past can change until now, so a replay writes these files.
     */
    public void saveNodes(Path runFolder) throws IOException {
        List<Told.Decided> taken = decided(told);
        try (Steppable replay = start(code.recordingIn(runFolder))) {
            StatusSamples samples = new StatusSamples(runFolder, replay::utcMillis);
            long from = -1;
            for (long number : eventsToSample()) {
                goOn(replay, from, number, taken);
                from = number;
                samples.observed(replay.nowNanos(), statuses(replay));
            }
        }
    }

    /** Returns the start, the events after which a node may be up or down, and the last event. */
    private SortedSet<Long> eventsToSample() {
        SortedSet<Long> numbers = new TreeSet<>(List.of(0L, eventCount()));
        for (Moment moment : moments) {
            if (moment.changes().stream().anyMatch(change -> change.field().equals("state"))) {
                numbers.add(moment.number());
            }
        }
        for (Decision decision : past) {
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
        Map<Integer, HistoryEvent.Type> answers = new TreeMap<>();
        Map<Long, Integer> waiting = new HashMap<>();
        int position = 0;
        for (Told each : told) {
            if (each instanceof Told.Decided decided) {
                if (decided.decision.isTyped()
                        && decided.decision.act() instanceof Act.Invoke(Invocation request)) {
                    waiting.put(request.process(), position);
                }
                position++;
            } else if (each instanceof Told.Completed(long _, Completion.Operation ended, long _)) {
                Integer asked = waiting.remove(ended.invocation().process());
                if (asked != null) {
                    answers.put(asked, ended.type());
                }
            }
        }
        return answers;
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
        return Collections.unmodifiableList(moments);
    }

    /** Returns an event that happened; null for 0 and for future events. */
    public @Nullable Moment moment(long number) {
        return number < 1 || number > moments.size() ? null : moments.get((int) number - 1);
    }

    /** Returns the last event that changed a field of a node, or null if it never changed. */
    public @Nullable Moment lastChange(String node, String field) {
        for (int i = moments.size() - 1; i >= 0; i--) {
            Moment moment = moments.get(i);
            boolean writes =
                    moment.changes().stream()
                            .anyMatch(
                                    change ->
                                            change.node().equals(node)
                                                    && change.field().equals(field));
            if (writes) {
                return moment;
            }
        }
        return null;
    }

    @Override
    public CompletableFuture<List<NodeStatus>> statuses(long timeoutMillis) {
        return CompletableFuture.completedFuture(statuses(world));
    }

    private static List<NodeStatus> statuses(Steppable world) {
        return world.everyNode().stream().map(node -> status(world.view(node))).toList();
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
        List<Transition> found = new ArrayList<>();
        for (Moment moment :
                moments.subList((int) Math.min(last, moments.size()), moments.size())) {
            moment.changes().forEach(change -> found.add(transition(moment, change)));
        }
        return CompletableFuture.completedFuture(found);
    }

    private Transition transition(Moment moment, Change change) {
        String from = change.before();
        String to = change.after();
        String topic =
                switch (change.field()) {
                    case "votedFor" -> "vote";
                    case "members" -> "config";
                    case "last" -> isShorter(change) ? "truncate" : "log";
                    default -> change.field();
                };
        String words =
                switch (topic) {
                    case "vote" -> to.equals("none") ? "has not voted" : "votes for " + to;
                    case "term" -> "term " + to;
                    case "commit" -> "committed up to " + to;
                    case "log" -> "log up to " + to;
                    case "truncate" -> "truncates its log after " + to;
                    case "config" -> "configuration: " + to;
                    case "snapshot" -> "has a snapshot up to " + to;
                    default -> from + " -> " + to;
                };
        return new Transition(
                change.node(),
                moment.number(),
                moment.occurrence().timeNanos() / 1_000_000,
                topic,
                topic.equals("role") ? termAt(change.node(), moment) : 0,
                "",
                words,
                from,
                to,
                "");
    }

    /** Returns the term of a node after an event; 0 if the term had never changed by then. */
    long termAt(String node, Moment moment) {
        for (int i = (int) moment.number() - 1; i >= 0; i--) {
            for (Change change : moments.get(i).changes()) {
                if (change.node().equals(node) && change.field().equals("term")) {
                    return number(change.after());
                }
            }
        }
        return 0;
    }

    private static boolean isShorter(Change change) {
        return number(change.after()) < number(change.before());
    }

    private static long number(String words) {
        String digits = words.replaceFirst("[^0-9].*", "");
        return digits.isEmpty() ? 0 : Long.parseLong(digits);
    }

    private static NodeStatus status(NodeView view) {
        if (!view.state().equals("up")) {
            return NodeStatus.unreachable(view.node());
        }
        String json =
                "{\"id\":\""
                        + view.node()
                        + "\",\"role\":\""
                        + view.role()
                        + "\",\"term\":"
                        + view.term()
                        + ",\"votedFor\":"
                        + quoted(view.votedFor())
                        + ",\"leader\":"
                        + quoted(view.leader())
                        + ",\"firstIndex\":"
                        + view.firstIndex()
                        + ",\"lastIndex\":"
                        + view.lastIndex()
                        + ",\"lastTerm\":"
                        + view.lastTerm()
                        + ",\"durableIndex\":"
                        + view.durableIndex()
                        + ",\"commitIndex\":"
                        + view.commitIndex()
                        + ",\"appliedIndex\":"
                        + view.appliedIndex()
                        + configuration(view)
                        + "}";
        return new NodeStatus(
                view.node(),
                true,
                view.role(),
                view.term(),
                view.leader(),
                view.commitIndex(),
                view.appliedIndex(),
                view.lastIndex(),
                json);
    }

    private static String configuration(NodeView view) {
        StringBuilder json = new StringBuilder(",\"configuration\":{\"index\":");
        json.append(view.configurationIndex());
        json.append(",\"committed\":").append(view.configurationIndex() <= view.commitIndex());
        json.append(",\"members\":[");
        List<String> members = new ArrayList<>();
        view.voters().forEach(node -> members.add(member(node, true)));
        view.learners().forEach(node -> members.add(member(node, false)));
        return json.append(String.join(",", members)).append("]}").toString();
    }

    private static String member(String node, boolean voter) {
        return "{\"id\":\"" + node + "\",\"voter\":" + voter + "}";
    }

    private static String quoted(@Nullable String name) {
        return name == null ? "null" : "\"" + name + "\"";
    }

    /** Returns the fault that keeps a node down after a failed fsync. */
    public static ActiveFault halted(long id, String node) {
        return new ActiveFault(id, "disk-error", new FaultAction.Kill(List.of(node)));
    }
}
