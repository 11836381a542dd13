package raft.harness.search;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.FaultKind;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Target;
import raft.harness.plan.Scenario;
import raft.harness.plan.episodes.EpisodeCatalogue;
import raft.harness.workload.WorkloadOptions;
import raft.harness.workload.Workloads;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;

/** A rare circumstance of a finding. One rule may break under several, each time by another bug. */
public enum FindingPrecondition {
    WRONG_CLOCK,
    LEADER_REMOVAL,
    FOLLOWER_REMOVAL,
    TWO_CHANGES,
    TRANSFER,
    POWER_LOSS,
    FAILED_SYNC,
    FAILED_WRITE,
    DAMAGED_FILE,
    HELD_THREADS,
    MAINTENANCE,
    LARGE_VALUES,
    DELETES,
    ONE_NODE,
    TWO_NODES;

    static Set<FindingPrecondition> of(Scenario run, List<List<PlannedFault>> episodes) {
        Set<FindingPrecondition> all = of(run.options().nodeCount(), episodes);
        WorkloadOptions workload = Workloads.parse(run.workload()).options();
        if (workload.kilobytes() > 0) {
            all.add(LARGE_VALUES);
        }
        if (workload.deletePercent() > 0) {
            all.add(DELETES);
        }
        return all;
    }

    public static Set<FindingPrecondition> of(int nodeCount, List<List<PlannedFault>> episodes) {
        Set<FindingPrecondition> all = EnumSet.noneOf(FindingPrecondition.class);
        for (List<PlannedFault> faults : episodes) {
            faults.stream()
                    .map(fault -> of(fault.kind()))
                    .filter(Objects::nonNull)
                    .forEach(all::add);
            List<PlannedFault> changes =
                    faults.stream()
                            .filter(fault ->
                                    fault.kind().family() == FaultKind.Family.MEMBERSHIP
                                            && fault.kind() != FaultKind.MEMBERSHIP_ASK_ADD)
                            .toList();
            if (changes.size() > 1) {
                all.add(TWO_CHANGES);
            } else if (!changes.isEmpty()) {
                all.add(
                        changes.getFirst().target() == Target.LEADER
                                ? LEADER_REMOVAL
                                : FOLLOWER_REMOVAL);
            }
        }
        if (nodeCount < 3) {
            all.add(nodeCount == 1 ? ONE_NODE : TWO_NODES);
        }
        return all;
    }

    static @Nullable FindingPrecondition of(FaultKind kind) {
        return switch (kind.family()) {
            case CLOCK -> WRONG_CLOCK;

            case PAUSE -> kind == FaultKind.PAUSE_THREADS ? HELD_THREADS : null;
            case RAFT -> kind == FaultKind.RAFT_MAINTENANCE ? MAINTENANCE : TRANSFER;
            default -> ofDisk(kind);
        };
    }

    private static @Nullable FindingPrecondition ofDisk(FaultKind kind) {
        if (EpisodeCatalogue.DAMAGE.contains(kind)) {
            return DAMAGED_FILE;
        }
        return switch (kind) {
            case DISK_SYNC_FAILS_ONCE -> FAILED_SYNC;
            case DISK_WRITES_FAIL -> FAILED_WRITE;
            default -> kind.cutsPower() ? POWER_LOSS : null;
        };
    }

    boolean changesMembers() {
        return this == LEADER_REMOVAL || this == FOLLOWER_REMOVAL || this == TWO_CHANGES;
    }

    public String words() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
