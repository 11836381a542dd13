package raft.harness.plan.episodes;

import com.google.common.collect.Iterables;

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
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Aims the faults of a plan at nodes with other roles. A mistake is often fixed only for the role
 * in which it was seen. The faults keep their kinds, their order and their overlaps.
 */
public final class RoleSwaps {

    /** The messages before and after each one, which go the other way. */
    private static final Map<Cue, List<Cue>> NEIGHBOURS =
            Map.of(
                    Cue.VOTE_REQUEST, List.of(Cue.VOTE),
                    Cue.VOTE, List.of(Cue.NEW_LEADER, Cue.VOTE_REQUEST),
                    Cue.NEW_LEADER, List.of(Cue.VOTE),
                    Cue.ENTRIES, List.of(Cue.ACKNOWLEDGEMENT),
                    Cue.ACKNOWLEDGEMENT, List.of(Cue.COMMIT, Cue.ENTRIES),
                    Cue.COMMIT, List.of(Cue.ACKNOWLEDGEMENT),
                    Cue.SNAPSHOT, List.of(Cue.SNAPSHOT_ANSWER),
                    Cue.SNAPSHOT_ANSWER, List.of(Cue.SNAPSHOT));

    private RoleSwaps() {}

    /**
     * Returns the plans in which one fault hits a node with another role. If the plan aims at the
     * ends of a message, those change places in the first few: at that message, and at the ones
     * before and after it.
     */
    public static List<FaultPlan> of(FaultPlan plan) {
        List<PlannedFault> faults = plan.faults();
        List<FaultPlan> all = new ArrayList<>();
        List<PlannedFault> mirrored =
                faults.stream()
                        .map(fault ->
                                mayHitAnyNode(fault)
                                        ? fault.aimedAt(otherEnd(fault.target()))
                                        : fault)
                        .toList();
        if (!mirrored.equals(faults)) {
            all.add(plan.with(mirrored));
            for (Cue cue : plan.cues()) {
                for (Cue other : NEIGHBOURS.getOrDefault(cue, List.of())) {
                    all.add(
                            plan.with(
                                    faults.stream()
                                            .map(fault ->
                                                    fault.on(
                                                            at(other, cue, fault.trigger()),
                                                            fault.until()))
                                            .toList()));
                }
            }
        }
        boolean knowsLeader = faults.stream().anyMatch(PlannedFault::needsLeader);
        for (PlannedFault fault : Iterables.filter(faults, RoleSwaps::mayHitAnyNode)) {
            for (PlannedFault moved : otherAims(fault, knowsLeader)) {
                all.add(
                        plan.with(
                                faults.stream()
                                        .map(one -> one.equals(fault) ? moved : one)
                                        .toList()));
            }
        }
        return all;
    }

    private static Trigger at(Cue other, Cue old, Trigger trigger) {
        return switch (trigger) {
            case Trigger.Heard(Cue cue) when cue == old -> new Trigger.Heard(other);
            case Trigger.After(Trigger event, Trigger first) ->
                    new Trigger.After(at(other, old, event), at(other, old, first));
            default -> trigger;
        };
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
