package raft.harness.search;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.FaultKind;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Target;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;

/** A rare circumstance of a finding. One rule may break under several, each time by another bug. */
public enum Precondition {
    WRONG_CLOCK,
    LEADER_REMOVAL,
    FOLLOWER_REMOVAL,
    TWO_CHANGES,
    TRANSFER,
    POWER_LOSS,
    FAILED_SYNC,
    HELD_THREADS,
    ONE_NODE,
    TWO_NODES;

    static Set<Precondition> of(int nodeCount, List<List<PlannedFault>> episodes) {
        Set<Precondition> all = EnumSet.noneOf(Precondition.class);
        for (List<PlannedFault> faults : episodes) {
            faults.stream()
                    .map(fault -> of(fault.kind()))
                    .filter(Objects::nonNull)
                    .forEach(all::add);
            List<PlannedFault> changes =
                    faults.stream()
                            .filter(
                                    fault ->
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

    private static @Nullable Precondition of(FaultKind kind) {
        return switch (kind.family()) {
            case CLOCK -> WRONG_CLOCK;

            case PAUSE -> kind == FaultKind.PAUSE_THREADS ? HELD_THREADS : null;
            case RAFT -> TRANSFER;
            default ->
                    kind.cutsPower()
                            ? POWER_LOSS
                            : kind == FaultKind.DISK_SYNC_FAILS_ONCE ? FAILED_SYNC : null;
        };
    }

    boolean changesMembers() {
        return this == LEADER_REMOVAL || this == FOLLOWER_REMOVAL || this == TWO_CHANGES;
    }

    public String words() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
