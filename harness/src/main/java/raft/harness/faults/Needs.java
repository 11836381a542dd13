package raft.harness.faults;

import java.util.List;

/**
 * What the nodes must be started with, so that some faults can reach them. A node gets nothing that
 * its run does not need.
 *
 * @param clocks the launcher, for wrong clocks
 * @param syncs the launcher, for slow and failing syncs, and to see which files a node syncs
 * @param files access to the node's files
 * @param power a filesystem whose power can be cut
 * @param relay that the lab carries the packets between the nodes, where it can
 */
public record Needs(boolean clocks, boolean syncs, boolean files, boolean power, boolean relay) {
    public static final Needs NONE = new Needs(false, false, false, false);
    public static final Needs ALL = new Needs(true, true, true, true);

    /** For slow and failing syncs, and for power losses. */
    public static final Needs DISK_FAULTS = new Needs(false, true, false, true);

    /** Why a fault cannot reach nodes that were started without what it needs. */
    public static final String UNPREPARED =
            "the nodes were started without the means for this fault";

    /**
     * Returns what these faults need. The recipes of a family add nothing: "kill" does not ask for
     * a power loss.
     */
    public static Needs of(FaultChoice choice) {
        List<FaultAction> actions =
                choice.requests().stream()
                        .flatMap(request ->
                                (request.kinds().isEmpty() ? request.allKinds() : request.kinds())
                                        .stream())
                        .map(FaultKind::example)
                        .toList();
        return new Needs(
                actions.stream().anyMatch(action -> action instanceof FaultAction.Clock),
                actions.stream()
                        .anyMatch(action ->
                                action instanceof FaultAction.OfSyncs
                                        || action instanceof FaultAction.LogDamage),
                actions.stream()
                        .anyMatch(action ->
                                action instanceof FaultAction.LogDamage
                                        || action.mayChangeMembers()),
                actions.stream().anyMatch(action -> action instanceof FaultAction.LostWrites));
    }

    public Needs(boolean clocks, boolean syncs, boolean files, boolean power) {
        this(clocks, syncs, files, power, false);
    }

    /** Returns these needs for a paced plan, perhaps with fast clocks. */
    public Needs paced(boolean isFast) {
        return new Needs(clocks || isFast, syncs || isFast, files, power, true);
    }

    public boolean launcher() {
        return clocks || syncs;
    }

    public Needs onlyClocks() {
        return new Needs(clocks, false, false, false);
    }
}
