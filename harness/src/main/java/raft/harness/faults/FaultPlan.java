package raft.harness.faults;

import com.google.common.collect.Sets;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.FaultChoice.Request;
import raft.harness.faults.FaultKind.Family;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The faults that a run injects, and when. The plan is created from the seed before the run and
 * saved with it. It can be replayed or edited.
 *
 * <p>A generated plan divides the run into time slots. Each {@link Request} (one item of {@code
 * --faults}) gets at least one slot, even in a short run. The other slots go to random requests, in
 * proportion to their weights. No fault is planned for the last part of a slot.
 *
 * <p>A slot holds either a {@link Recipe} (a predefined sequence of faults) or one fault. That
 * fault sometimes overlaps with a fault of another request. If a request has both single faults and
 * recipes, its first slot gets a single fault, and most of its later slots get a recipe. Faults
 * that target the leader are chosen more often than others, because isolating or pausing the leader
 * has exposed more real bugs than other faults have.
 *
 * @param isStorm whether the plan runs as a storm, of which only the first fault must start; a plan
 *     without faults never does
 * @param electionMillis how long the nodes need to replace a leader, if the plan {@link #isPaced};
 *     otherwise 0
 */
public record FaultPlan(List<PlannedFault> faults, boolean isStorm, long electionMillis) {
    /** How long an election takes with the timers for which the lab's usual times are chosen. */
    public static final long USUAL_ELECTION_MILLIS = 450;

    public static final FaultPlan NONE = new FaultPlan(List.of());

    private static final long STALL_MILLIS_MIN = 30_000;
    private static final long STALL_ELECTIONS = 12;
    private static final long SLOT_MILLIS = 9_000;
    private static final long WARM_UP_MILLIS = 2_000;

    /** Share of a slot that a recipe gets. A recipe that waits for events often takes longer. */
    private static final long RECIPE_PERCENT = 85;

    public FaultPlan {
        isStorm &= !faults.isEmpty();
        if (electionMillis < 0 || electionMillis > 3_600_000) {
            throw new IllegalArgumentException(
                    "electionMillis must be 0 to 3600000, got " + electionMillis);
        }
        faults =
                faults.stream()
                        .sorted(
                                Comparator.comparingLong(PlannedFault::startMillis)
                                        .thenComparingLong(PlannedFault::id))
                        .toList();
        Set<Long> ids = faults.stream().map(PlannedFault::id).collect(Collectors.toSet());
        if (ids.size() != faults.size()) {
            throw new IllegalArgumentException("the schedule gives the same id to several faults");
        }
        for (PlannedFault fault : faults) {
            for (long id : fault.references().ids()) {
                if (id == fault.id() || !ids.contains(id)) {
                    throw new IllegalArgumentException(
                            "fault %d names the node of fault %d, but the schedule has no other fault with that id"
                                    .formatted(fault.id(), id));
                }
            }
            for (Trigger trigger : List.of(fault.trigger(), fault.until())) {
                if (Trigger.awaited(trigger)
                                instanceof Trigger.OfFault(long id, Trigger.Stage ignored)
                        && (id == fault.id() || !ids.contains(id))) {
                    throw new IllegalArgumentException(
                            "fault "
                                    + fault.id()
                                    + " waits for '"
                                    + trigger
                                    + "', but the schedule has no other fault with id "
                                    + id);
                }
            }
        }
    }

    /** Creates a plan that is not paced. */
    public FaultPlan(List<PlannedFault> faults, boolean isStorm) {
        this(faults, isStorm, 0);
    }

    /**
     * Returns whether the plan follows the timers of its nodes. A run then measures its patience in
     * elections, lets faults wait for messages, and ends soon after the last fault.
     */
    public boolean isPaced() {
        return electionMillis > 0;
    }

    /** Returns how long a cluster without faults may take no write. */
    public static long stallMillis(long electionMillis) {
        return Math.max(STALL_MILLIS_MIN, STALL_ELECTIONS * electionMillis);
    }

    /** Creates a plan that is not a storm. */
    public FaultPlan(List<PlannedFault> faults) {
        this(faults, false);
    }

    /**
     * Appends another paced plan, whose election time then counts. Both must number their faults
     * from 1.
     *
     * @param lastId the other plan begins when the cluster has recovered from this fault
     */
    public FaultPlan followedBy(FaultPlan next, long lastId) {
        if (faults.isEmpty()) {
            return next;
        }
        long start = faults.getLast().startMillis();
        Trigger rest = new Trigger.OfFault(lastId, Trigger.Stage.RECOVERED);
        List<PlannedFault> all = new ArrayList<>(faults);
        for (PlannedFault fault : next.faults) {
            PlannedFault moved =
                    fault.renumbered(id -> id + faults.size())
                            .at(start, start + fault.durationMillis());
            all.add(
                    Trigger.awaited(moved.trigger()) == null
                            ? moved.on(Trigger.awaiting(moved.trigger(), rest), moved.until())
                            : moved);
        }
        return new FaultPlan(all, isStorm, next.electionMillis);
    }

    /**
     * Returns the ID at the end of the longest chain of heals that follows the last start. The
     * faults must be numbered from 1.
     */
    public long lastToEnd() {
        List<Long> chain = new ArrayList<>(List.of((long) faults.size()));
        for (int i = 0; i < chain.size(); i++) {
            for (PlannedFault fault : faults) {
                Trigger.OfFault awaited = Trigger.awaited(fault.until());
                if (awaited != null
                        && awaited.id() == chain.get(i)
                        && !chain.contains(fault.id())) {
                    chain.add(fault.id());
                }
            }
        }
        return chain.getLast();
    }

    /**
     * Returns this plan with other faults. A storm stays a storm. References to the nodes of
     * missing faults are dropped.
     */
    public FaultPlan with(List<PlannedFault> others) {
        Set<Long> ids = others.stream().map(PlannedFault::id).collect(Collectors.toSet());
        return new FaultPlan(
                others.stream()
                        .map(fault -> fault.with(fault.references().within(ids), fault.clients()))
                        .toList(),
                isStorm,
                electionMillis);
    }

    /**
     * Returns this plan with only the given faults. A trigger that refers to any other fault is
     * replaced by {@link Trigger#TIME}.
     */
    public FaultPlan only(List<PlannedFault> part) {
        Set<Long> ids = part.stream().map(PlannedFault::id).collect(Collectors.toSet());
        UnaryOperator<Trigger> kept =
                trigger ->
                        Trigger.awaited(trigger)
                                                instanceof
                                                Trigger.OfFault(long id, Trigger.Stage ignored)
                                        && !ids.contains(id)
                                ? Trigger.awaiting(trigger, Trigger.TIME)
                                : trigger;
        return with(
                part.stream()
                        .map(fault ->
                                fault.on(kept.apply(fault.trigger()), kept.apply(fault.until())))
                        .toList());
    }

    /** Returns this plan for a cluster that cannot say which node leads. */
    public FaultPlan withoutKnownLeader() {
        return with(
                faults.stream()
                        .map(fault ->
                                fault.kind().onlyPrefersLeader()
                                        ? fault.aimedAt(Target.ANY)
                                        : fault)
                        .toList());
    }

    /** Returns the name of the spare node, which a cluster starts only if a fault needs it. */
    public static String spareBeside(List<String> members) {
        return "n" + (members.size() + 1);
    }

    /** Returns whether the cluster must report messages, because faults may wait for them. */
    public boolean awaitsMessages() {
        return isPaced() || !cues().isEmpty();
    }

    public Set<FaultKind> kinds() {
        return faults.stream().map(PlannedFault::kind).collect(Sets.toImmutableEnumSet());
    }

    /** Returns the kinds of messages for which its faults wait. */
    public Set<Cue> cues() {
        return steps().filter(Trigger.Heard.class::isInstance)
                .map(step -> ((Trigger.Heard) step).cue())
                .collect(Sets.toImmutableEnumSet());
    }

    /** Returns all events for which its faults wait. */
    public Stream<Trigger> steps() {
        return faults.stream()
                .flatMap(fault -> Stream.of(fault.trigger(), fault.until()))
                .flatMap(trigger -> Trigger.steps(trigger).stream());
    }

    /** Returns the texts of all {@code log-line} triggers. */
    public Set<String> logTexts() {
        return steps().filter(Trigger.LogLine.class::isInstance)
                .map(step -> ((Trigger.LogLine) step).text())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Whether this plan needs a spare node. */
    public boolean needsSpare(List<String> members) {
        String spare = spareBeside(members);
        return faults.stream()
                .anyMatch(fault ->
                        fault.kind() == FaultKind.MEMBERSHIP_GROW || fault.order().contains(spare));
    }

    /**
     * Returns this plan with {@code node} removed from each fault's list of nodes ({@link
     * PlannedFault#order}).
     */
    public FaultPlan without(String node) {
        return with(
                faults.stream()
                        .map(fault ->
                                fault.among(
                                        fault.order().stream()
                                                .filter(name -> !name.equals(node))
                                                .toList()))
                        .toList());
    }

    /**
     * Like {@link #generate(long, List, FaultChoice, long)}, with all faults of the given families.
     */
    public static FaultPlan generate(
            long seed, List<String> nodes, Collection<Family> families, long runMillis) {
        return generate(seed, nodes, FaultChoice.of(families), runMillis);
    }

    /**
     * Generates a plan.
     *
     * @param nodes all members and spare nodes
     * @param choice the faults that may be injected; if it is empty, the result is {@link #NONE}
     * @param runMillis how long clients will work; all faults are planned within this time
     */
    public static FaultPlan generate(
            long seed, List<String> nodes, FaultChoice choice, long runMillis) {
        return generate(seed, nodes, choice, runMillis, null);
    }

    /**
     * Like {@link #generate(long, List, FaultChoice, long)}, at another pace.
     *
     * @param intervalMillis about how long each fault lasts, and each pause between two faults;
     *     null for the usual pace
     */
    public static FaultPlan generate(
            long seed,
            List<String> nodes,
            FaultChoice choice,
            long runMillis,
            @Nullable Long intervalMillis) {
        if (nodes.size() == 1 && choice.kinds().stream().anyMatch(FaultKind::needsSeveralNodes)) {
            return generate(seed, nodes, choice.ofOneNode(), runMillis, intervalMillis);
        }
        if (choice.requests().isEmpty() || nodes.isEmpty()) {
            return NONE;
        }

        Random random = new Random(seed);
        long warmUpMillis = Math.min(WARM_UP_MILLIS, runMillis / 8);
        long usableMillis = runMillis - warmUpMillis;
        int slotCount =
                Math.toIntExact(
                        Math.max(
                                choice.requests().size(),
                                usableMillis
                                        / (intervalMillis == null
                                                ? SLOT_MILLIS
                                                : 2 * intervalMillis)));
        long slotMillis = usableMillis / slotCount;
        List<Request> turns = turns(random, choice.requests(), slotCount);
        List<PlannedFault> faults = new ArrayList<>();
        Set<Request> served = new HashSet<>();
        for (int slot = 0; slot < slotCount; slot++) {
            Request request = turns.get(slot);
            boolean isSingle =
                    !request.kinds().isEmpty()
                            && (served.add(request)
                                    || request.recipes().isEmpty()
                                    || random.nextInt(3) == 0);
            long start = warmUpMillis + slot * slotMillis;
            long id = faults.size() + 1L;
            faults.addAll(
                    isSingle
                            ? single(random, id, request, choice, start, slotMillis, nodes)
                            : recipe(random, id, request, start, slotMillis, nodes));
        }
        return new FaultPlan(faults);
    }

    private static List<PlannedFault> recipe(
            Random random,
            long id,
            Request request,
            long startMillis,
            long slotMillis,
            List<String> nodes) {
        Recipe recipe = request.recipes().get(random.nextInt(request.recipes().size()));
        return recipe.faults(
                id, startMillis, slotMillis * RECIPE_PERCENT / 100, shuffled(random, nodes));
    }

    /** Returns one fault, and sometimes an overlapping one from another request. */
    private static List<PlannedFault> single(
            Random random,
            long id,
            Request request,
            FaultChoice choice,
            long start,
            long slotMillis,
            List<String> nodes) {
        long end = start + slotMillis * (50 + random.nextInt(16)) / 100;
        PlannedFault first = draw(random, id, request, start, end, nodes);
        List<Request> others = new ArrayList<>(choice.requests());
        others.removeIf(other -> other.equals(request) || other.kinds().isEmpty());
        if (others.isEmpty() || random.nextInt(3) > 0) {
            return List.of(first);
        }
        Request other = weighted(random, others);
        long overlapStart = start + (end - start) * (20 + random.nextInt(50)) / 100;
        PlannedFault second = draw(random, id + 1, other, overlapStart, end, nodes);
        return first.kind().defeats(second.kind()) ? List.of(first) : List.of(first, second);
    }

    /** Returns one request per slot, in random order. Each request occurs at least once. */
    private static List<Request> turns(Random random, List<Request> requests, int count) {
        List<Request> turns = new ArrayList<>(requests);
        while (turns.size() < count) {
            turns.add(weighted(random, requests));
        }
        Collections.shuffle(turns, random);
        return turns;
    }

    private static Request weighted(Random random, List<Request> requests) {
        int sum = requests.stream().mapToInt(Request::weight).sum();
        int left = random.nextInt(sum);
        for (Request request : requests) {
            left -= request.weight();
            if (left < 0) {
                return request;
            }
        }
        throw new IllegalStateException("weights of " + requests + " do not sum up to " + sum);
    }

    private static PlannedFault draw(
            Random random,
            long id,
            Request request,
            long startMillis,
            long endMillis,
            List<String> nodes) {
        List<FaultKind> kinds = new ArrayList<>();
        for (FaultKind kind : request.kinds()) {
            kinds.addAll(Collections.nCopies(kind.target() == Target.LEADER ? 3 : 1, kind));
        }
        FaultKind kind = kinds.get(random.nextInt(kinds.size()));
        return new PlannedFault(
                        id,
                        kind,
                        Trigger.TIME,
                        startMillis,
                        Math.max(endMillis, startMillis + 1),
                        shuffled(random, nodes),
                        kind.drawParameters(random))
                .aimedAt(Target.drawn(kind, random.nextInt(Target.DRAWN)));
    }

    private static List<String> shuffled(Random random, List<String> nodes) {
        List<String> order = new ArrayList<>(nodes);
        Collections.shuffle(order, random);
        return order;
    }

    /** Numbers faults from 1 in their order, and corrects their references to each other. */
    public static List<PlannedFault> numbered(List<PlannedFault> faults) {
        Map<Long, Long> ids = new HashMap<>();
        faults.forEach(fault -> ids.put(fault.id(), ids.size() + 1L));
        return faults.stream()
                .map(fault -> fault.renumbered(id -> ids.getOrDefault(id, id)))
                .toList();
    }
}
