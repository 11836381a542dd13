package raft.harness.plan;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultKind.Family;

import java.util.EnumSet;
import java.util.Set;

/**
 * A chapter of the course in {@code docs/course}: the cluster and the faults that a program must
 * handle at the end of that chapter.
 */
public enum Chapter {
    STORE("a store on one node", 1, 60),
    /** The lab plays the leader, see {@link ScriptedRpcCheck}. */
    LOG("the follower's log", 0, 0),
    REPLICATION("replication by a fixed leader", 3, 60),
    /** The check of this chapter ignores lost writes and stale reads. */
    ELECTIONS("elections", 3, 20),
    LEADER_CHANGES("leaders change while clients write", 5, 60),
    CRASHES("crashes", 3, 60),
    STORM("random fault schedules", 5, 60);

    private final String title;

    /** Number of nodes; 0 if no cluster runs. */
    public final int nodeCount;

    /** Requests per second. */
    public final double rate;

    Chapter(String title, int nodeCount, double rate) {
        this.title = title;
        this.nodeCount = nodeCount;
        this.rate = rate;
    }

    /** Returns the kinds of faults that may happen. */
    public Set<FaultKind> faults() {
        Set<FaultKind> kinds = EnumSet.noneOf(FaultKind.class);
        switch (this) {
            case STORE, LOG -> {}
            case REPLICATION -> {
                add(kinds, Family.PACKETS);
                kinds.add(FaultKind.PARTITION_ONE);
            }
            case ELECTIONS ->
                    kinds.addAll(
                            Set.of(
                                    FaultKind.PARTITION_ONE,
                                    FaultKind.PARTITION_HALVES,
                                    FaultKind.PARTITION_LEADER_ALONE,
                                    FaultKind.PARTITION_LEADER_MUTE,
                                    FaultKind.PAUSE_LEADER,
                                    FaultKind.PAUSE_ONE));
            case LEADER_CHANGES -> add(kinds, Family.PARTITION, Family.PACKETS, Family.PAUSE);
            case CRASHES, STORM ->
                    add(kinds, Family.PARTITION, Family.PACKETS, Family.PAUSE, Family.KILL);
        }
        return kinds;
    }

    private static void add(Set<FaultKind> kinds, Family... families) {
        for (FaultKind kind : FaultKind.values()) {
            if (Set.of(families).contains(kind.family())) {
                kinds.add(kind);
            }
        }
    }

    public int number() {
        return ordinal() + 1;
    }

    /** Returns the chapter with a number from 1 to 7. */
    public static Chapter of(int number) {
        return values()[number - 1];
    }

    /** Returns the chapter whose rules apply to a run, or null. */
    public static @Nullable Chapter of(SimOptions options) {
        return options.chapter() == 0 ? null : of(options.chapter());
    }

    public boolean isFrom(Chapter first) {
        return compareTo(first) >= 0;
    }

    @Override
    public String toString() {
        return "chapter " + number() + ", " + title;
    }
}
