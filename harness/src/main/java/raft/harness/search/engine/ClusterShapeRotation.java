package raft.harness.search.engine;

import org.jspecify.annotations.Nullable;

import raft.harness.plan.episodes.ClusterCapabilities;
import raft.harness.plan.episodes.EpisodeChainPlanner;
import raft.harness.search.Deadline;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides the size and the special faults of each cluster of a search.
 *
 * <p>Power losses make the start slow, and a change of members turns the rules about majorities
 * off. So only some clusters have them. Clusters of one or two nodes are cheap, and run beside the
 * others now and then. Many programs cannot be so small, so such a size gets only one try.
 */
final class ClusterShapeRotation {
    /** A removal changes the quorum of an even size. */
    private static final List<Integer> SIZES_FOR_MEMBERS = List.of(4, 3, 4, 4, 5);

    private static final List<Integer> TINY_SIZES = List.of(2, 1, 2);
    private static final double TINY_PERIOD_SECONDS = 45;
    private static final int STARTS_PER_TINY = 20;
    private static final double SECONDS_PER_CLUSTER = 10;
    private static final int YOUNG_CLUSTERS = 12;

    /** What a cluster is for. */
    enum Purpose {
        PLAIN,
        POWER_LOSSES,
        MEMBER_CHANGES,
        /** One or two nodes, which the user has not asked for. */
        TINY
    }

    /**
     * @param number counts all clusters from 0
     */
    record Shape(int number, int size, Purpose purpose) {
        boolean isExtra() {
            return purpose == Purpose.TINY;
        }

        boolean cutsPower() {
            return purpose == Purpose.POWER_LOSSES || (isExtra() && size == 1);
        }

        boolean changesMembers() {
            return purpose == Purpose.MEMBER_CHANGES || (isExtra() && size == 2);
        }
    }

    private final int fixedSize;
    private final Deadline youth = Deadline.after(Duration.ofMinutes(2));
    private final Set<Integer> unprovenSizes = new HashSet<>();
    private volatile boolean offersMembers;
    private boolean hasBegun;
    private int count = 1;
    private int plainCount = 1;
    private int memberCount;
    private int tinyCount;
    private double lastTinySeconds;

    /**
     * @param fixedSize 0 if the sizes take turns
     */
    ClusterShapeRotation(int fixedSize) {
        this.fixedSize = fixedSize;
    }

    /** Any thread may call this. */
    void learnFrom(ClusterCapabilities cluster) {
        if (cluster.changesMembers()) {
            offersMembers = true;
        }
    }

    /**
     * Returns whether the Raft can change its members, or has withstood the search for a while.
     *
     * @param counts whether the answer must not depend on the true time
     */
    boolean seemsMature(boolean counts) {
        return offersMembers || (counts ? count > YOUNG_CLUSTERS : youth.hasPassed());
    }

    /** Returns what stands in for the age of a search that must not depend on the true time. */
    double countedSeconds() {
        return count * SECONDS_PER_CLUSTER;
    }

    /**
     * Returns a cluster for nodes that have not started yet. Only number 0 has a disk that can lose
     * power.
     */
    Shape first() {
        int number = hasBegun ? count++ : 0;
        hasBegun = true;
        return new Shape(number, firstSize(), Purpose.PLAIN);
    }

    /**
     * @param haveStarted whether the nodes of an earlier cluster have started
     */
    Shape next(boolean haveStarted) {
        return haveStarted && hasBegun ? next() : first();
    }

    /** Returns the first cluster, but does not count it as begun. */
    Shape ofTrial() {
        return new Shape(0, firstSize(), Purpose.PLAIN);
    }

    int firstSize() {
        return sized(EpisodeChainPlanner.size(0));
    }

    Shape next() {
        if (offersMembers && memberCount < plainCount) {
            int size = SIZES_FOR_MEMBERS.get(memberCount++ % SIZES_FOR_MEMBERS.size());
            return new Shape(count++, sized(size), Purpose.MEMBER_CHANGES);
        }
        int turn = plainCount++;
        boolean cutsPower = turn % (offersMembers ? 3 : 5) == 1;
        return new Shape(
                count++,
                sized(EpisodeChainPlanner.size(cutsPower && offersMembers ? 0 : turn)),
                cutsPower ? Purpose.POWER_LOSSES : Purpose.PLAIN);
    }

    private int sized(int usual) {
        return fixedSize == 0 ? usual : fixedSize;
    }

    /** Returns a tiny cluster if one is due at this age of the search, or null. */
    @Nullable Shape nextTiny(double seconds) {
        if (fixedSize != 0 || seconds < lastTinySeconds + TINY_PERIOD_SECONDS) {
            return null;
        }
        lastTinySeconds = seconds;
        int size = TINY_SIZES.get(tinyCount++ % TINY_SIZES.size());
        return unprovenSizes.add(size) ? new Shape(count++, size, Purpose.TINY) : null;
    }

    /**
     * The same for a tiny cluster that takes the place of another one. A dear one is due less
     * often.
     */
    @Nullable Shape nextTinyInstead(double seconds, double startSeconds) {
        return seconds < lastTinySeconds + STARTS_PER_TINY * startSeconds
                ? null
                : nextTiny(seconds);
    }

    void tinyEnded(double seconds) {
        lastTinySeconds = seconds;
    }

    /** Takes a tiny cluster that has accepted writes. */
    void worked(Shape tiny) {
        unprovenSizes.remove(tiny.size);
    }
}
