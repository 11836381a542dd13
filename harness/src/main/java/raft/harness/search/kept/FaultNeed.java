package raft.harness.search.kept;

import com.fasterxml.jackson.annotation.JsonValue;

import raft.harness.explain.report.Results;
import raft.harness.faults.FaultKind;
import raft.harness.plan.episodes.EpisodeCatalogue;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * What a bug may need from the faults. Kinds that only disturb a cluster can stand in for each
 * other.
 */
public enum FaultNeed {
    ANY_FAULT(false),
    RESTART(false),
    WRONG_CLOCK(false),
    HELD_THREADS(false),
    POWER_LOSS(true),
    FAILED_DISK(true),
    DAMAGED_FILE(true),
    CHANGE_OF_MEMBERS(true),
    TRANSFER(true),
    MAINTENANCE(true);

    /** Whether a store meets it with code of its own, which has its own bugs. */
    final boolean hasOwnCode;

    FaultNeed(boolean hasOwnCode) {
        this.hasOwnCode = hasOwnCode;
    }

    static Set<FaultNeed> of(List<Results.FaultResult> faults) {
        Set<FaultNeed> all = EnumSet.noneOf(FaultNeed.class);
        for (Results.FaultResult fault : faults) {
            FaultKind kind = FaultKind.ofLabel(fault.kind());
            all.add(ANY_FAULT);
            all.add(of(kind));
            if (kind.restarts()) {
                all.add(RESTART);
            }
        }
        return all;
    }

    private static FaultNeed of(FaultKind kind) {
        if (EpisodeCatalogue.DAMAGE.contains(kind)) {
            return DAMAGED_FILE;
        }
        return switch (kind) {
            case DISK_SYNC_FAILS_ONCE, DISK_WRITES_FAIL -> FAILED_DISK;
            case PAUSE_THREADS -> HELD_THREADS;
            case RAFT_MAINTENANCE -> MAINTENANCE;
            default ->
                    switch (kind.family()) {
                        case CLOCK -> WRONG_CLOCK;
                        case MEMBERSHIP -> CHANGE_OF_MEMBERS;
                        case RAFT -> TRANSFER;
                        default -> kind.cutsPower() ? POWER_LOSS : ANY_FAULT;
                    };
        };
    }

    @JsonValue
    public String words() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
