package raft.harness.faults;

import raft.harness.faults.FaultKind.Family;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A fixed sequence of faults. Some bugs need such a sequence, and random faults rarely form it.
 *
 * <p>A recipe becomes a few planned faults with targets and triggers. So the plan shows all steps,
 * a replay repeats them, and users can write their own sequences.
 */
// List.of returns a list that cannot change.
@SuppressWarnings("ImmutableEnumChecker")
public enum Recipe {
    PARTITION_STALE_LEADER(
            "Follower A is cut off. Follower B is cut off, returns and catches up. Then the leader"
                + " is cut off, and A returns. If B becomes the leader, it must send A all entries"
                + " that A missed.",
            Family.PARTITION,
            staleLeader(FaultKind.PARTITION_ONE, FaultKind.PARTITION_LEADER_ALONE)),
    KILL_STALE_LEADER(
            "Like `partition-stale-leader`, but the nodes are killed instead of cut off.",
            Family.KILL,
            staleLeader(FaultKind.KILL_ONE, FaultKind.KILL_LEADER)),
    KILL_AFTER_ELECTION(
            "The leader is killed. As soon as another leader is elected, all nodes are"
                    + " killed.",
            Family.KILL,
            step(FaultKind.KILL_LEADER, "time", 0, "time", 60),
            step(FaultKind.KILL_ALL, "leader-elected", 0, "time", 15)),
    KILL_POWER_AFTER_WRITE(
            "All nodes lose power right after a client learns that its write succeeded. To be sure"
                + " that your own nodes get this preset, name it in `--faults`; `kill` alone may"
                + " leave it out.",
            Family.KILL,
            step(FaultKind.DISK_LOST_WRITES_ALL, "write-acknowledged", 0, "time", 15)),
    PAUSE_STALE_LEADER(
            "Like `partition-stale-leader`, but the nodes are frozen instead of cut off.",
            Family.PAUSE,
            staleLeader(FaultKind.PAUSE_ONE, FaultKind.PAUSE_LEADER)),
    PAUSE_PAST_LEASE(
            "The leader is frozen until another leader is elected. When the old leader"
                    + " resumes, it must not use its expired lease to answer reads.",
            Family.PAUSE,
            step(FaultKind.PAUSE_LEADER, "time", 0, "leader-elected", 50)),

    PARTITION_LEADER_CHASE(
            "The leader is cut off until its successor commits a write. Then the successor is cut"
                + " off instead. The old leader's log is the longest, but outdated, so it must lose"
                + " the next election. This happens three times.",
            Family.PARTITION,
            chase()),

    PACKETS_DUPLICATE_VOTES(
            "A minority of followers is cut off and holds elections, while messages arrive"
                    + " twice. A candidate that counts a vote twice wrongly becomes a leader.",
            Family.PACKETS,
            step(FaultKind.PACKETS_DUPLICATE, "time", 0, "time", 100),
            step(FaultKind.PARTITION_MINORITY, Target.NOT_LEADER, "time", 0, "time", 100)),
    CLOCK_PAST_LEASE(
            "The leader is cut off, and then its wall clock jumps back, which prolongs a"
                    + " lease that relies on that clock. This happens three times.",
            Family.CLOCK,
            pastLease());

    /**
     * Minimum length of a run that gets the extra recipes of {@link FaultChoice#forPrograms} and
     * {@link FaultChoice#againstLeases}. Their faults need time for elections.
     */
    public static final long EXTRA_MILLIS_MIN = 30_000;

    /** Minimum size of a cluster that gets the extra recipes. */
    public static final int EXTRA_NODES_MIN = 3;

    /** Longer than most elections, and shorter than a stall. */
    private static final long JUMP_MILLIS = -10_000;

    /**
     * One fault of a recipe. Its earliest start and end are percentages of the recipe's length.
     *
     * @param trigger the event that starts the fault; it may refer to another step by number,
     *     counting from 1
     * @param until the event that ends the fault, in the same format
     */
    private record Step(
            FaultKind kind,
            Target target,
            Trigger trigger,
            int startPercent,
            Trigger until,
            int endPercent) {}

    private final String description;
    private final Family family;
    private final List<Step> steps;

    Recipe(String description, Family family, Step... steps) {
        this.description = description;
        this.family = family;
        this.steps = List.of(steps);
    }

    private static Step step(
            FaultKind kind, String trigger, int startPercent, String until, int endPercent) {
        return step(kind, kind.target(), trigger, startPercent, until, endPercent);
    }

    private static Step step(
            FaultKind kind,
            Target target,
            String trigger,
            int startPercent,
            String until,
            int endPercent) {
        return new Step(
                kind,
                target,
                Trigger.parse(trigger),
                startPercent,
                Trigger.parse(until),
                endPercent);
    }

    /**
     * One follower fails. Then a second follower fails, returns and catches up. Finally the leader
     * fails, and the first follower returns. The next leader is the second follower, or a node that
     * never failed.
     *
     * <p>With three nodes, the second follower must win that election, because the first one lacks
     * entries.
     */
    private static Step[] staleLeader(FaultKind one, FaultKind leader) {
        return new Step[] {
            step(one, Target.NOT_LEADER, "time", 0, "fault 3 started", 45),
            step(one, Target.NOT_LEADER, "fault 1 started", 10, "time", 40),
            step(leader, "fault 2 caught-up", 40, "time", 100)
        };
    }

    private static Step[] chase() {
        FaultKind cut = FaultKind.PARTITION_LEADER_ALONE;
        return new Step[] {
            step(cut, "time", 0, "fault 2 started", 3),
            step(cut, "write-acknowledged", 3, "leader-elected", 6),
            step(cut, "time", 36, "fault 4 started", 39),
            step(cut, "write-acknowledged", 39, "leader-elected", 42),
            step(cut, "time", 72, "fault 6 started", 75),
            step(cut, "write-acknowledged", 75, "leader-elected", 78)
        };
    }

    private static Step[] pastLease() {
        FaultKind cut = FaultKind.PARTITION_LEADER_ALONE;
        FaultKind jump = FaultKind.CLOCK_JUMP_LEADER;
        return new Step[] {
            step(cut, "time", 0, "leader-elected", 20),
            step(jump, Target.AWAY_LAST, "fault 1 started", 0, "fault 1 ended", 20),
            step(cut, "time", 30, "leader-elected", 50),
            step(jump, Target.AWAY_LAST, "fault 3 started", 30, "fault 3 ended", 50),
            step(cut, "time", 60, "leader-elected", 100),
            step(jump, Target.AWAY_LAST, "fault 5 started", 60, "fault 5 ended", 100)
        };
    }

    /** Name on the command line, for example "pause-past-lease". */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /**
     * Returns whether this recipe looks for beginners' mistakes. If {@code --faults} names only the
     * recipe's family, such a recipe is used only with {@code --bin}; see {@link
     * FaultChoice#forPrograms}.
     */
    public boolean isForPrograms() {
        return this == PARTITION_LEADER_CHASE || this == PACKETS_DUPLICATE_VOTES;
    }

    /** Returns whether the name of its family alone asks for this recipe. */
    public boolean isUsual() {
        return !isForPrograms() && this != CLOCK_PAST_LEASE;
    }

    /** What this recipe does, in Markdown, for docs/reference/faults.md. */
    public String description() {
        return description;
    }

    /** The family of faults that this recipe belongs to. */
    public Family family() {
        return family;
    }

    /** Returns the kinds of fault that this recipe needs. */
    public Set<FaultKind> kinds() {
        return steps.stream().map(Step::kind).collect(Collectors.toSet());
    }

    /** Returns whether this fault has the kind and target of the recipe's last step. */
    boolean isCompletedBy(PlannedFault fault) {
        Step last = steps.getLast();
        return fault.kind() == last.kind && fault.target() == last.target;
    }

    /**
     * Returns the faults of this recipe.
     *
     * @param firstId id of the first fault; the others get the next ids
     * @param startMillis when the recipe begins
     * @param lengthMillis how long the recipe takes if no event delays it
     * @param order all members of the cluster, in the order in which the faults pick them
     */
    public List<PlannedFault> faults(
            long firstId, long startMillis, long lengthMillis, List<String> order) {
        List<PlannedFault> faults = new ArrayList<>();
        for (Step step : steps) {
            long start = startMillis + lengthMillis * step.startPercent / 100;
            long end = startMillis + lengthMillis * step.endPercent / 100;
            faults.add(
                    new PlannedFault(
                            firstId + faults.size(),
                            step.kind,
                            step.target,
                            Trigger.renumbered(step.trigger, firstId - 1),
                            start,
                            Trigger.renumbered(step.until, firstId - 1),
                            Math.max(end, start + 1),
                            order,
                            step.kind.complete(
                                    new TreeMap<>(
                                            step.kind == FaultKind.CLOCK_JUMP_LEADER
                                                    ? Map.of(FaultTargets.JUMP.name(), JUMP_MILLIS)
                                                    : Map.of()))));
        }
        return faults;
    }

    /** Returns all recipes of a family. */
    public static List<Recipe> of(Family family) {
        return Stream.of(values()).filter(recipe -> recipe.family == family).toList();
    }
}
