package raft.harness.search;

import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Takes a chain of faults apart, and joins the parts again. */
public final class PlanParts {
    /** A short plan is repeated until it has about this many faults. */
    private static final int FAULTS_PER_RUN = 20;

    private static final int ROUNDS_MAX = 6;

    private PlanParts() {}

    public static <T> List<T> last(List<T> parts, int count) {
        return parts.subList(Math.max(0, parts.size() - count), parts.size());
    }

    /** Like {@link #only}, for some parts of a plan. */
    public static FaultPlan joined(FaultPlan plan, List<List<PlannedFault>> parts) {
        return only(plan, parts.stream().flatMap(List::stream).toList());
    }

    /** Returns how often one cluster should play a plan, because a run may pass by chance. */
    public static int rounds(FaultPlan plan) {
        // The faults of other plans have fixed times.
        return plan.faults().isEmpty() || !(plan.isPaced() || plan.isStorm())
                ? 1
                : Math.clamp(FAULTS_PER_RUN / plan.faults().size(), 1, ROUNDS_MAX);
    }

    /** Returns the faults from each rest to the next. */
    public static List<List<PlannedFault>> episodes(FaultPlan plan) {
        List<List<PlannedFault>> all = new ArrayList<>();
        for (PlannedFault fault : plan.faults()) {
            Trigger.OfFault awaited = Trigger.awaited(fault.trigger());
            if (awaited == null || all.isEmpty() || awaited.stage() == Trigger.Stage.RECOVERED) {
                all.add(new ArrayList<>());
            }
            all.getLast().add(fault);
        }
        return all;
    }

    /** Like {@link #bridged(FaultPlan, Collection)}, numbered from 1. */
    public static FaultPlan only(FaultPlan plan, Collection<PlannedFault> kept) {
        return plan.with(FaultPlan.numbered(bridged(plan, kept).faults()));
    }

    /**
     * Returns a plan of some faults. What waited for another fault now waits for that fault's own
     * trigger.
     */
    static FaultPlan bridged(FaultPlan plan, Collection<PlannedFault> kept) {
        Map<Long, PlannedFault> gone = new HashMap<>();
        plan.faults().forEach(fault -> gone.put(fault.id(), fault));
        kept.forEach(fault -> gone.remove(fault.id()));
        return plan.with(
                kept.stream()
                        .map(one ->
                                one.on(
                                        bridged(one.trigger(), one.id(), gone),
                                        bridged(one.until(), one.id(), gone)))
                        .toList());
    }

    private static Trigger bridged(Trigger trigger, long ownId, Map<Long, PlannedFault> gone) {
        Trigger.OfFault awaited = Trigger.awaited(trigger);
        if (awaited != null && awaited.id() == ownId) {
            return Trigger.awaiting(trigger, Trigger.TIME);
        }
        PlannedFault other = awaited == null ? null : gone.get(awaited.id());
        if (awaited == null || other == null) {
            return trigger;
        }
        boolean endsLater =
                awaited.stage() != Trigger.Stage.STARTED && Trigger.awaited(other.until()) != null;
        Trigger earlier = bridged(endsLater ? other.until() : other.trigger(), ownId, gone);
        Trigger.OfFault first = Trigger.awaited(earlier);
        if (awaited.stage() == Trigger.Stage.RECOVERED) {
            return Trigger.awaiting(
                    trigger,
                    first == null
                            ? Trigger.TIME
                            : new Trigger.OfFault(first.id(), Trigger.Stage.RECOVERED));
        }
        return Trigger.awaiting(
                trigger,
                Trigger.steps(trigger).size() == 1 ? earlier : Trigger.steps(earlier).getFirst());
    }

    /** Plays a plan of {@link #only} several times, with a rest between. */
    public static FaultPlan repeated(FaultPlan plan, int count) {
        FaultPlan all = plan;
        for (int round = 1; round < count; round++) {
            all =
                    all.followedBy(
                            plan, all.faults().size() - plan.faults().size() + plan.lastToEnd());
        }
        return all;
    }

    /**
     * Delays all packets by about a tenth of an election, until the last fault of the plan ends.
     */
    public static FaultPlan delayed(FaultPlan plan) {
        PlannedFault last = plan.faults().getLast();
        long millis = Math.clamp(plan.electionMillis() / 10, 1, 60_000);
        List<PlannedFault> faults = new ArrayList<>(plan.faults());
        faults.add(
                new PlannedFault(
                        last.id() + 1,
                        FaultKind.PACKETS_DELAY,
                        Target.ANY,
                        Trigger.TIME,
                        last.startMillis(),
                        new Trigger.OfFault(last.id(), Trigger.Stage.ENDED),
                        last.startMillis() + 1,
                        last.order(),
                        new TreeMap<>(Map.of("delayMillis", millis))));
        return plan.with(faults);
    }

    /** Lets a plan begin after a second at the latest. */
    public static FaultPlan early(FaultPlan plan) {
        long millis = Math.min(1_000, plan.faults().getFirst().startMillis());
        return plan.with(
                plan.faults().stream()
                        .map(fault -> fault.at(millis, millis + fault.durationMillis()))
                        .toList());
    }
}
