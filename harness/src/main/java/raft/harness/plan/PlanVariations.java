package raft.harness.plan;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;

import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.NodeReferences;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Makes variations of a fault plan, with other times and nodes. An incomplete fix often passes the
 * saved plan, but fails a similar one.
 *
 * <p>The faults keep their kinds, their order and their overlaps. So a correct Raft survives each
 * variation of a plan that it survives.
 */
public final class PlanVariations {

    /** Each span of time is stretched or shortened by at most this factor. */
    private static final double FACTOR_MAX = 3;

    private final Random random;
    private long number;

    /**
     * @param number that of its first plan. Neighbouring numbers aim different faults at other
     *     nodes, so few plans try all
     */
    public PlanVariations(long number) {
        this.number = number;
        // Neighbouring seeds would give Random nearly the same first number.
        this.random = new Random(new SplittableRandom(number).nextLong());
    }

    public FaultPlan near(FaultPlan plan) {
        if (plan.faults().isEmpty()) {
            return plan;
        }
        Map<Long, Long> times = warpedTimes(plan);
        Map<String, String> names = exchangedNodes(plan);
        List<PlannedFault> faults = new ArrayList<>();
        for (PlannedFault fault : plan.faults()) {
            faults.add(
                    withOtherStep(fault)
                            .at(
                                    times.getOrDefault(fault.startMillis(), 0L),
                                    times.getOrDefault(fault.endMillis(), 0L))
                            .on(stretched(fault.trigger()), stretched(fault.until()))
                            .among(
                                    Lists.transform(
                                            fault.order(),
                                            node -> names.getOrDefault(node, node))));
        }
        List<List<PlannedFault>> aims = otherAims(faults);
        long turn = number++;
        // Every third plan keeps the roles of its nodes.
        return plan.with(
                aims.isEmpty() || turn % 3 == 0
                        ? faults
                        : aims.get((int) ((turn - turn / 3) % aims.size())));
    }

    /**
     * Maps each start and end to another time, in the same order. Only a paced plan may get longer.
     */
    private Map<Long, Long> warpedTimes(FaultPlan plan) {
        SortedSet<Long> times = new TreeSet<>();
        plan.faults()
                .forEach(fault -> times.addAll(List.of(fault.startMillis(), fault.endMillis())));
        SortedMap<Long, Double> warped = new TreeMap<>();
        long previous = 0;
        double sum = 0;
        for (long time : times) {
            sum += (time - previous) * factor();
            warped.put(time, sum);
            previous = time;
        }
        double scale = plan.isPaced() ? 1 : Math.min(1, times.last() / sum);
        Map<Long, Long> rounded = new HashMap<>();
        long last = -1;
        for (Map.Entry<Long, Double> one : warped.entrySet()) {
            last = Math.max(last + 1, Math.round(scale * one.getValue()));
            rounded.put(one.getKey(), last);
        }
        return rounded;
    }

    private double factor() {
        return Math.pow(FACTOR_MAX, random.nextDouble(-1, 1));
    }

    private Trigger stretched(Trigger trigger) {
        return switch (trigger) {
            case Trigger.Lapse(long millis) ->
                    new Trigger.Lapse(
                            Math.clamp(Math.round(millis * factor()), 1, Trigger.Lapse.MILLIS_MAX));
            case Trigger.After(Trigger event, Trigger first) ->
                    new Trigger.After(stretched(event), stretched(first));
            default -> trigger;
        };
    }

    /** A spare node is not among those of every fault, and stays what it is. */
    private Map<String, String> exchangedNodes(FaultPlan plan) {
        List<String> members = new ArrayList<>(plan.faults().getFirst().order());
        plan.faults().forEach(fault -> members.retainAll(fault.order()));
        boolean changesMembers =
                plan.faults().stream()
                        .anyMatch(fault -> fault.kind().family() == FaultKind.Family.MEMBERSHIP);
        List<String> shuffled = new ArrayList<>(members);
        if (!changesMembers) {
            Collections.shuffle(shuffled, random);
        }
        return IntStream.range(0, members.size())
                .boxed()
                .collect(Collectors.toMap(members::get, shuffled::get));
    }

    /** Moves a crash point to another change of a file. */
    private PlannedFault withOtherStep(PlannedFault fault) {
        return fault.kind() == FaultKind.DISK_HANG && random.nextBoolean()
                ? fault.with(fault.kind().drawParameters(random))
                : fault;
    }

    /**
     * Returns the plans in which one fault hits a node with another role, or in which both ends of
     * each message change places.
     */
    private static List<List<PlannedFault>> otherAims(List<PlannedFault> faults) {
        List<List<PlannedFault>> all = new ArrayList<>();
        List<PlannedFault> mirrored =
                faults.stream()
                        .map(
                                fault ->
                                        mayHitAnyNode(fault)
                                                ? fault.aimedAt(otherEnd(fault.target()))
                                                : fault)
                        .toList();
        if (!mirrored.equals(faults)) {
            all.add(mirrored);
        }
        boolean knowsLeader = faults.stream().anyMatch(PlannedFault::needsLeader);
        for (PlannedFault fault : Iterables.filter(faults, PlanVariations::mayHitAnyNode)) {
            for (PlannedFault moved : otherAims(fault, knowsLeader)) {
                all.add(faults.stream().map(one -> one.equals(fault) ? moved : one).toList());
            }
        }
        return all;
    }

    private static List<PlannedFault> otherAims(PlannedFault fault, boolean knowsLeader) {
        Target target = fault.target();
        List<String> order = new ArrayList<>(fault.order());
        Collections.rotate(order, 1);
        if (otherEnd(target) != target) {
            return List.of(fault.aimedAt(otherEnd(target)));
        }
        if (!knowsLeader) {
            return List.of(fault.aimedAt(Target.ANY).among(order));
        }
        return Stream.of(Target.LEADER, Target.NOT_LEADER)
                .filter(role -> role != target)
                .map(fault::aimedAt)
                .toList();
    }

    private static Target otherEnd(Target target) {
        return switch (target) {
            case SENDER -> Target.RECEIVER;
            case RECEIVER -> Target.SENDER;
            default -> target;
        };
    }

    /** A bare majority must serve requests, so its nodes are chosen with care. */
    private static boolean mayHitAnyNode(PlannedFault fault) {
        FaultKind kind = fault.kind();
        return fault.references().equals(NodeReferences.NONE)
                && kind != FaultKind.PARTITION_BARE_MAJORITY
                && (kind.cutsPower()
                        || Set.of(
                                        FaultKind.Family.PARTITION,
                                        FaultKind.Family.KILL,
                                        FaultKind.Family.PAUSE)
                                .contains(kind.family()));
    }
}
