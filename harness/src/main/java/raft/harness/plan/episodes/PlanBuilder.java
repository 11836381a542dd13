package raft.harness.plan.episodes;

import com.google.common.collect.Sets;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.ClientPattern;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.NodeReferences;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Builds a chain of faults, in which each waits for the one before it. All times count in
 * elections. A fault that the cluster cannot have is left out, and has the ID 0.
 */
final class PlanBuilder {
    static final Trigger ELECTED = new Trigger.LeaderElected();
    static final Trigger WRITTEN = new Trigger.WriteAcknowledged();

    private static final long PARAMETER_MILLIS_MAX = 60_000;

    final Random random;
    final ClusterCapabilities cluster;

    /** {@link #pick} prefers these. */
    final Set<FaultKind> favourites;

    /**
     * Whether elections begin early, because a clock jumps. That saves time, and lets a former
     * leader win.
     */
    boolean hurries;

    /** What a node must miss to need a snapshot. */
    EventsMissedWhileAbsent snapshotAbsence = SnapshotThresholdEstimator.FIRST_GUESS;

    /** Whether a node that is cut off loses its messages, if the cluster can have that. */
    boolean resets;

    /** The fault that holds threads back, or 0. */
    private int heldThreads;

    private final long electionMillis;
    private final List<PlannedFault> faults = new ArrayList<>();

    /** The earliest start of the next fault. The lab first learns the program's messages. */
    long startMillis;

    /** The stage of a fault that the next one waits for. */
    private Trigger next = Trigger.TIME;

    /** What it waits for after that, or null. */
    private @Nullable Trigger then;

    PlanBuilder(long seed, ClusterCapabilities cluster) {
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.cluster = cluster;
        this.favourites = Sets.newEnumSet(cluster.faults(), FaultKind.class);
        this.electionMillis =
                cluster.isPaced() ? cluster.electionMillis() : FaultPlan.USUAL_ELECTION_MILLIS;
        this.startMillis = millis(2);
    }

    /** Begins the chain with a plan whose faults are numbered from 1. It goes on at their end. */
    void beginWith(FaultPlan first) {
        faults.addAll(first.faults());
        startMillis = faults.getLast().startMillis();
        join(Math.toIntExact(first.lastToEnd()));
    }

    FaultPlan build() {
        releaseThreads();
        return new FaultPlan(faults, true, cluster.electionMillis());
    }

    /** Returns a time for a fault's parameter. */
    long parameter(double elections) {
        return Math.min(PARAMETER_MILLIS_MAX, millis(elections));
    }

    long nextId() {
        return faults.size() + 1L;
    }

    long millis(double elections) {
        return Math.max(1, Math.round(elections * electionMillis));
    }

    // ---- Waits

    /** Lets the next step wait for an event. */
    void await(Trigger event) {
        then = event;
    }

    /** Lets the next step wait for one event after the other. */
    void awaitAll(Trigger... events) {
        await(
                Stream.of(events)
                        .reduce((first, event) -> new Trigger.After(event, first))
                        .orElseThrow());
    }

    /** Adds an event to those that the next step waits for. */
    void thenAwait(Trigger event) {
        then = then == null ? event : new Trigger.After(event, then);
    }

    Trigger lapse(double elections) {
        return new Trigger.Lapse(millis(elections));
    }

    void idle(double elections) {
        await(lapse(elections));
    }

    /** Lets the next step wait for one of these messages, if the lab can read them. */
    void hear(Cue... cues) {
        if (cluster.hearsRaft()) {
            await(new Trigger.Heard(oneOf(cues)));
        }
    }

    /** Lets the next fault wait until the cluster takes writes again. */
    void rest() {
        releaseThreads();
        if (next instanceof Trigger.OfFault last) {
            next = new Trigger.OfFault(last.id(), Trigger.Stage.RECOVERED);
        }
        then = null;
    }

    // ---- Faults

    /** Adds a fault, after whose end the chain goes on. */
    void fault(FaultKind kind, Target target, double elections) {
        join(add(kind, target, elections, Trigger.TIME));
    }

    /** Adds a fault that lasts until {@link #end}. The chain goes on at its start. */
    int begin(FaultKind kind, Target target) {
        return add(kind, target, 0, Trigger.TIME);
    }

    /** The same, with a value for the fault's only parameter. */
    int begin(FaultKind kind, Target target, long value) {
        return add(kind, target, 0, Trigger.TIME, value);
    }

    /**
     * Adds a fault that starts together with another one, at the same node, and ends by itself. The
     * chain does not wait for it.
     */
    void beside(int other, FaultKind kind) {
        Trigger chain = next;
        Trigger event = then;
        int id = other == 0 ? 0 : begin(kind, Target.ANY);
        change(id, fault -> fault.on(faults.get(other - 1).trigger(), Trigger.TIME));
        like(id, other);
        next = chain;
        then = event;
    }

    /** Lets a fault last until this point of the chain. */
    void end(int id) {
        release(id);
        join(id);
    }

    /** Like {@link #end}, but the chain does not wait for the proof that the fault is gone. */
    void release(int id) {
        if (id != 0) {
            PlannedFault fault = faults.get(id - 1);
            Trigger here =
                    next instanceof Trigger.OfFault last && last.id() == id ? Trigger.TIME : next;
            faults.set(id - 1, fault.on(fault.trigger(), Trigger.after(then, here)));
        }
    }

    /** Lets the chain go on when a fault has ended by itself. */
    void join(int id) {
        if (id != 0) {
            next = new Trigger.OfFault(id, Trigger.Stage.ENDED);
            then = null;
        }
    }

    /**
     * Adds a fault that ends at an event, but not before this time. The chain goes on at its start.
     */
    int add(FaultKind kind, Target target, double elections, Trigger until) {
        return add(kind, target, elections, until, null);
    }

    private int add(
            FaultKind kind, Target target, double elections, Trigger until, @Nullable Long value) {
        if (!cluster.faults().contains(kind)) {
            return 0;
        }
        if (kind == FaultKind.PARTITION_BARE_MAJORITY) {
            releaseThreads();
        }
        boolean loses =
                resets
                        && kind == FaultKind.PARTITION_ONE
                        && cluster.faults().contains(FaultKind.PARTITION_RESET);
        List<String> order = new ArrayList<>(cluster.members());
        Collections.shuffle(order, random);
        SortedMap<String, Long> parameters =
                kind.drawParameters(random, electionMillis, !until.equals(Trigger.TIME));
        parameters.replaceAll((_, drawn) -> value == null ? drawn : value);
        faults.add(
                new PlannedFault(
                        nextId(),
                        loses ? FaultKind.PARTITION_RESET : kind,
                        cluster.knowsLeader() ? target : Target.ANY,
                        Trigger.after(then, next),
                        startMillis,
                        until,
                        startMillis + millis(elections),
                        order,
                        parameters));
        next = new Trigger.OfFault(faults.size(), Trigger.Stage.STARTED);
        then = null;
        return faults.size();
    }

    /** Holds threads back until the plan ends, or demands progress. Returns that fault. */
    int holdThreads() {
        heldThreads = begin(FaultKind.PAUSE_THREADS, Target.ANY, parameter(oneOf(0.1, 0.5, 2.0)));
        return heldThreads;
    }

    private void releaseThreads() {
        end(heldThreads);
        heldThreads = 0;
    }

    /** Lets a fault pick the node of an earlier one. */
    void like(int id, int earlier) {
        change(
                id,
                fault ->
                        fault.with(
                                new NodeReferences(
                                        plus(fault.references().like(), earlier),
                                        fault.references().unlike()),
                                fault.clients()));
    }

    /** Lets a fault pick the nodes of earlier ones last. */
    void unlike(int id, int... earlier) {
        change(
                id,
                fault ->
                        fault.with(
                                new NodeReferences(
                                        fault.references().like(),
                                        plus(fault.references().unlike(), earlier)),
                                fault.clients()));
    }

    void setClients(int id, ClientPattern clients) {
        change(id, fault -> fault.with(fault.references(), clients));
    }

    private static List<Long> plus(List<Long> ids, int... more) {
        return Stream.concat(
                        ids.stream(),
                        IntStream.of(more).filter(id -> id != 0).asLongStream().boxed())
                .toList();
    }

    private void change(int id, UnaryOperator<PlannedFault> how) {
        if (id != 0) {
            faults.set(id - 1, how.apply(faults.get(id - 1)));
        }
    }

    // ---- Random choices

    /** Returns one of these kinds: a favourite, or else a possible one. */
    FaultKind pick(FaultKind... kinds) {
        for (Set<FaultKind> wanted : List.of(favourites, cluster.faults())) {
            FaultKind[] left = Stream.of(kinds).filter(wanted::contains).toArray(FaultKind[]::new);
            if (left.length > 0) {
                return oneOf(left);
            }
        }
        return kinds[0];
    }

    @SafeVarargs
    final <T> T oneOf(T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    boolean onceIn(int times) {
        return random.nextInt(times) == 0;
    }

    double between(double from, double to) {
        return random.nextDouble(from, to);
    }
}
