package raft.harness.faults;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Adds wrong clocks beside the other faults of a plan. A wrong clock alone rarely does harm.
 *
 * <p>A lease breaks if the leader's clock goes back after its last renewal. So a leader's clock
 * jumps only when the leader is already cut off or paused. No other fault waits for a skew, and the
 * skews have their own random numbers, so the rest of the plan stays as it is.
 */
public final class ClockSkews {
    /** The planned share of a run with a wrong clock. Some skews will lack a proof. */
    private static final double SHARE = 0.4;

    /** A skew begins this much earlier than its fault, while the node can still prove it. */
    private static final long LEAD_MILLIS = 500;

    /** An unpaced run has not measured its elections. Few stores need longer. */
    private static final long ELECTION_MILLIS_MIN = 1_000;

    /**
     * Jumps in elections. A jump or its heal can stop timers on the wall clock for as long, so it
     * must stay below the time after which a cluster has stalled.
     */
    private static final List<Long> JUMPS = List.of(2L, 4L, -2L, -4L, -8L);

    private static final long LEASE_JUMP_ELECTIONS = -8;
    private static final long HALF_SPEED_PERCENT = 50;

    private static final List<FaultKind> DRAWN =
            List.of(
                    FaultKind.CLOCK_JUMP,
                    FaultKind.CLOCK_JUMP,
                    FaultKind.CLOCK_JUMP_LEADER,
                    FaultKind.CLOCK_JUMP_LEADER,
                    FaultKind.CLOCK_STROBE,
                    FaultKind.CLOCK_DRIFT);

    private final Random random;
    private final List<FaultKind> kinds;
    private final long electionMillis;

    /**
     * @param possible the kinds that the plan may have
     */
    public ClockSkews(long seed, Set<FaultKind> possible, long electionMillis) {
        this.random = new Random(new SplittableRandom(~seed).nextLong());
        this.kinds = DRAWN.stream().filter(possible::contains).toList();
        this.electionMillis = electionMillis;
    }

    /** Returns whether a fault is a skew that accompanies another fault of a storm. */
    public static boolean isBesideOther(PlannedFault fault) {
        return isClock(fault) && !fault.references().equals(NodeReferences.NONE);
    }

    private static boolean isClock(PlannedFault fault) {
        return fault.kind().family() == FaultKind.Family.CLOCK;
    }

    // ---- Plans with time slots

    /** Adds skews to a plan of {@link FaultPlan#generate}. */
    public FaultPlan addToSlots(FaultPlan plan) {
        if (kinds.isEmpty()) {
            return plan;
        }
        List<PlannedFault> all = new ArrayList<>(plan.faults());
        for (PlannedFault fault : plan.faults()) {
            List<PlannedFault> skews =
                    all.stream()
                            .filter(one -> isClock(one) && one.startMillis() < fault.endMillis())
                            .toList();
            if (skews.stream().anyMatch(one -> one.endMillis() > fault.startMillis())) {
                continue;
            }
            long wrongMillis = skews.stream().mapToLong(PlannedFault::durationMillis).sum();
            if (hidesLeader(fault) && kinds.contains(FaultKind.CLOCK_JUMP_LEADER)) {
                all.add(pastLease(all.size() + 1L, fault));
            } else if (wrongMillis < SHARE * fault.endMillis()) {
                all.add(around(all.size() + 1L, fault));
            }
        }
        return plan.with(all);
    }

    private static boolean hidesLeader(PlannedFault fault) {
        return fault.trigger().equals(Trigger.TIME)
                && (cutsLeader(fault) || fault.kind() == FaultKind.PAUSE_LEADER);
    }

    private static boolean cutsLeader(PlannedFault fault) {
        return fault.target() == Target.LEADER
                && fault.kind().family() == FaultKind.Family.PARTITION;
    }

    /** A paused node cannot prove its clock, so its jump comes just before it resumes. */
    private PlannedFault pastLease(long id, PlannedFault absence) {
        PlannedFault jump =
                jumpBack(
                        id,
                        FaultKind.CLOCK_JUMP_LEADER,
                        absence,
                        Math.max(ELECTION_MILLIS_MIN, electionMillis));
        return cutsLeader(absence)
                ? jump
                : jump.at(
                        absence.endMillis() - lead(absence),
                        absence.endMillis() + absence.durationMillis() / 2);
    }

    private PlannedFault around(long id, PlannedFault fault) {
        FaultKind kind = oneOf(kinds);
        long value =
                kind == FaultKind.CLOCK_DRIFT || random.nextInt(5) == 0
                        ? kind.parameters().getFirst().draw(random)
                        : oneOf(JUMPS) * Math.max(ELECTION_MILLIS_MIN, electionMillis);
        return skew(id, kind, value, fault)
                .at(Math.max(1, fault.startMillis() - lead(fault)), fault.endMillis() + 1);
    }

    private static long lead(PlannedFault fault) {
        return Math.min(LEAD_MILLIS, Math.min(fault.startMillis(), fault.durationMillis()) / 4);
    }

    // ---- Storms

    /**
     * Adds a skew to most episodes of a storm. Each ends before the cluster must show progress.
     *
     * @param spared the number of first faults beside which no skew begins
     */
    public FaultPlan addToStorm(FaultPlan storm, int spared) {
        if (kinds.isEmpty()) {
            return storm;
        }
        List<PlannedFault> faults = storm.faults();
        List<PlannedFault> all = new ArrayList<>();
        int from = 0;
        for (int to = 1; to <= faults.size(); to++) {
            if (to < faults.size() && !demandsProgress(faults.get(to))) {
                continue;
            }
            List<PlannedFault> episode = faults.subList(from, to);
            all.add(episode.getFirst());
            if (from >= spared && takesSkew(episode) && random.nextInt(4) > 0) {
                PlannedFault skew = during((long) faults.size() + to, episode.getFirst());
                all.add(
                        skew.on(skew.trigger(), end(faults, to))
                                .at(skew.startMillis(), skew.startMillis() + 1));
            }
            all.addAll(episode.subList(1, episode.size()));
            from = to;
        }
        return storm.with(FaultPlan.numbered(all));
    }

    private static boolean demandsProgress(PlannedFault fault) {
        Trigger.OfFault awaited = Trigger.awaited(fault.trigger());
        return fault.kind() == FaultKind.PARTITION_BARE_MAJORITY
                || (awaited != null && awaited.stage() == Trigger.Stage.RECOVERED);
    }

    private static boolean takesSkew(List<PlannedFault> episode) {
        FaultKind first = episode.getFirst().kind();
        return first != FaultKind.PARTITION_BARE_MAJORITY
                && FaultEffect.of(first.example()).nodes().size() <= 1
                && episode.stream().noneMatch(ClockSkews::isClock);
    }

    /** Returns the end of the episode before this position. */
    private static Trigger end(List<PlannedFault> faults, int position) {
        Trigger.OfFault awaited =
                position == faults.size() ? null : Trigger.awaited(faults.get(position).trigger());
        if (awaited == null) {
            return new Trigger.OfFault(faults.get(position - 1).id(), Trigger.Stage.ENDED);
        }
        return awaited.stage() == Trigger.Stage.RECOVERED
                ? new Trigger.OfFault(awaited.id(), Trigger.Stage.ENDED)
                : awaited;
    }

    /** A program that never reads its wall clock notices only a drift. */
    private PlannedFault during(long id, PlannedFault first) {
        FaultKind kind = oneOf(kinds);
        boolean drifts = kind == FaultKind.CLOCK_DRIFT;
        if (!drifts && cutsLeader(first)) {
            return jumpBack(id, kind, first, electionMillis);
        }
        return skew(id, kind, drifts ? HALF_SPEED_PERCENT : oneOf(JUMPS) * electionMillis, first)
                .aimedAt(drifts ? Target.NOT_LEADER : Target.ANY)
                .on(new Trigger.OfFault(first.id(), Trigger.Stage.STARTED), Trigger.TIME)
                .with(new NodeReferences(List.of(), List.of(first.id())), ClientPattern.USUAL);
    }

    // ---- Single skews

    private static PlannedFault jumpBack(
            long id, FaultKind kind, PlannedFault absence, long electionMillis) {
        return skew(id, kind, LEASE_JUMP_ELECTIONS * electionMillis, absence)
                .on(new Trigger.OfFault(absence.id(), Trigger.Stage.STARTED), Trigger.TIME)
                .with(new NodeReferences(List.of(absence.id()), List.of()), ClientPattern.USUAL);
    }

    /** The reverse order prefers the nodes that the other fault leaves running. */
    private static PlannedFault skew(long id, FaultKind kind, long value, PlannedFault beside) {
        Parameter parameter = kind.parameters().getFirst();
        return new PlannedFault(
                id,
                kind,
                Trigger.TIME,
                beside.startMillis(),
                beside.endMillis(),
                beside.order().reversed(),
                new TreeMap<>(
                        Map.of(
                                parameter.name(),
                                Math.clamp(value, parameter.min(), parameter.max()))));
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
