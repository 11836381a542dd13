package raft.harness.search.warm;

import raft.checker.history.Value;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.ClusterTraits;
import raft.harness.cluster.Offer;
import raft.harness.faults.FaultKind;
import raft.harness.workload.LargeValue;
import raft.harness.workload.Workload;

import java.util.EnumSet;
import java.util.Set;

/**
 * A kind of request that a search adds only if the store and its client support it, such as
 * deletes.
 */
public enum OptionalStoreFeature {
    MAINTENANCE("the store's maintenance", ""),

    /**
     * More than a datagram or a usual buffer takes. A store with such a limit would pass a trial of
     * smaller values, and stall at the first batch.
     */
    LARGE_VALUES("values of 100 kB", "kb=100"),
    DELETES("deletes", "deletes=25");

    public final String words;

    /** What it adds to the options of the workload, or "". */
    public final String option;

    OptionalStoreFeature(String words, String option) {
        this.words = words;
        this.option = option;
    }

    /** Returns those that are worth a trial on this cluster. */
    static Set<OptionalStoreFeature> offeredBy(Cluster cluster) {
        Offer offer = cluster.clientSide().offer();
        Set<OptionalStoreFeature> all = EnumSet.noneOf(OptionalStoreFeature.class);
        if (!cluster.impossible().containsKey(FaultKind.RAFT_MAINTENANCE)) {
            all.add(MAINTENANCE);
        }
        // The kits and the drivers write texts. Other clients were promised numbers.
        if (offer == null || cluster.traits().has(ClusterTraits.Flag.HANDLES_TIMEOUTS)) {
            all.add(LARGE_VALUES);
        }
        if (offer != null && offer.has(Workload.DELETE)) {
            all.add(DELETES);
        }
        return all;
    }

    /**
     * Returns whether the client has declared it, so that it must work. Large values are the lab's
     * own idea.
     */
    public boolean isDeclared() {
        return this != LARGE_VALUES;
    }

    public boolean isOfWorkload() {
        return !option.isEmpty();
    }

    /** Returns whether a write of this value uses it. */
    public boolean isIn(Value written) {
        return switch (this) {
            case MAINTENANCE -> false;
            case LARGE_VALUES -> LargeValue.isName(written);
            case DELETES -> written instanceof Value.Nil;
        };
    }

    /** Returns the options of 'raft test' that try it alone. */
    public String testOptions() {
        return isOfWorkload()
                ? "--faults none --workload register:" + option
                : "--faults " + FaultKind.RAFT_MAINTENANCE.label();
    }
}
