package raft.harness.plan.episodes;

import com.google.common.collect.Sets;

import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Decides which kinds of fault the check of a fix may use. Others would find other bugs. */
public final class RelatedFaults {

    /** The faults of these families need no rare circumstance. */
    static final Set<FaultKind.Family> ORDINARY =
            Sets.immutableEnumSet(
                    FaultKind.Family.PARTITION,
                    FaultKind.Family.PACKETS,
                    FaultKind.Family.KILL,
                    FaultKind.Family.PAUSE);

    private RelatedFaults() {}

    /**
     * @param saved the plans of a finding
     */
    public static Set<FaultKind> of(List<FaultPlan> saved, FindingOrigin origin) {
        Set<FaultKind> own = EnumSet.noneOf(FaultKind.class);
        saved.forEach(plan -> own.addAll(plan.kinds()));
        return Stream.of(FaultKind.values())
                .filter(kind -> own.contains(kind) || isRelated(kind, own, origin))
                .collect(Sets.toImmutableEnumSet());
    }

    private static boolean isRelated(FaultKind kind, Set<FaultKind> own, FindingOrigin origin) {
        FaultKind.Family family = kind.family();
        boolean hasFamily = own.stream().anyMatch(one -> one.family() == family);
        if (kind.cutsPower()) {
            return own.stream().anyMatch(FaultKind::cutsPower);
        }
        if (!ORDINARY.contains(family) || kind == FaultKind.PAUSE_THREADS) {
            // A slow disk also carries the load of some episodes.
            return hasFamily
                    && (family == FaultKind.Family.MEMBERSHIP || kind == FaultKind.DISK_SLOW);
        }
        return hasFamily
                || origin.families().contains(family.label())
                || switch (family) {
                    // Every search cuts a leader off, to measure an election.
                    case PARTITION -> kind == FaultKind.PARTITION_ONE;
                    case KILL -> own.stream().anyMatch(FaultKind::restarts);
                    // Episodes hold a timer back with a pause, which shrinking often drops.
                    case PAUSE -> origin.families().isEmpty();
                    default -> false;
                };
    }
}
