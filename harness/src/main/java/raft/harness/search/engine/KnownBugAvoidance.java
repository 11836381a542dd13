package raft.harness.search.engine;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.FaultKind;
import raft.harness.faults.PlannedFault;
import raft.harness.search.Finding;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Keeps a frequent bug from hiding the others. Each time that it ends a cluster again, the search
 * does more to get past it.
 */
final class KnownBugAvoidance {
    /** A plan of more faults does not show which ones its bug needs. */
    private static final int TELLING_FAULTS_MAX = 4;

    /** If so many clusters in a row end with known findings, those cannot be avoided. */
    private static final int UNAVOIDABLE_COUNT = 5;

    /** Hardly any episode can do without these. */
    private static final Set<FaultKind> BASIC =
            Set.of(FaultKind.PARTITION_ONE, FaultKind.PARTITION_BARE_MAJORITY);

    private final Set<FaultKind> suspects = EnumSet.noneOf(FaultKind.class);
    private int countInARow;

    /**
     * @param known the reported finding with which a cluster has ended, or null
     */
    void clusterEnded(@Nullable Finding known) {
        countInARow = known == null ? 0 : countInARow + 1;
        List<PlannedFault> faults =
                known == null ? List.of() : known.run().scenario().plan().faults();
        if (faults.size() <= TELLING_FAULTS_MAX) {
            faults.stream()
                    .map(PlannedFault::kind)
                    .filter(kind -> !BASIC.contains(kind))
                    .forEach(suspects::add);
        }
    }

    /** Half of the clusters go without the faults that those findings need. */
    boolean rulesOut(FaultKind kind, ClusterShapeRotation.Shape cluster) {
        // The parity of the number itself follows the kind of cluster.
        return Integer.bitCount(cluster.number()) % 2 == 1
                && suspects.stream().anyMatch(suspect -> actsLike(kind, suspect));
    }

    private static boolean actsLike(FaultKind kind, FaultKind suspect) {
        return kind == suspect
                || (suspect.cutsPower() && kind.cutsPower())
                || (suspect.family() == FaultKind.Family.KILL && kind.restarts());
    }

    /** Returns whether clusters must play on after a violation, so that later ones can show. */
    boolean areUnavoidable() {
        return countInARow >= UNAVOIDABLE_COUNT;
    }
}
