package raft.shell.live;

import com.google.common.math.LongMath;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.ActiveFault;
import raft.harness.virtual.sim.travel.Travel;

import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Heals the faults that were injected with '--for', on the cluster's clock.
 *
 * <p>A time is kept after its fault has ended, because the user may go back to where the fault is
 * active. Any thread may call {@link #dueNanos(long)}; the rest is for the {@link OwnerThread}.
 */
final class FaultTimers implements Travel.Alarm {
    private final Map<Long, Long> dueNanosById = new ConcurrentHashMap<>();
    private final LiveFaults faults;
    private final Consumer<ActiveFault> heal;

    FaultTimers(LiveFaults faults, Consumer<ActiveFault> heal) {
        this.faults = faults;
        this.heal = heal;
    }

    /** The duration counts from the request, as the fault does in the history. */
    void start(ActiveFault fault, long askedNanos, Duration duration) {
        dueNanosById.put(fault.id(), LongMath.saturatedAdd(askedNanos, duration.toNanos()));
    }

    /** Returns null for a fault without '--for'. */
    @Nullable Long dueNanos(long faultId) {
        return dueNanosById.get(faultId);
    }

    @Override
    public long dueNanos() {
        return dueNanosById.isEmpty() ? NEVER : next().map(this::dueNanosOf).orElse(NEVER);
    }

    @Override
    public void ring() {
        next().ifPresent(heal);
    }

    /** A fault whose proof is still missing cannot be healed yet, so it is not among these. */
    private Optional<ActiveFault> next() {
        return faults.inForce().stream()
                .map(FaultInForce::fault)
                .filter(fault -> !faults.isHealing(fault))
                .min(Comparator.comparingLong(this::dueNanosOf));
    }

    private long dueNanosOf(ActiveFault fault) {
        return dueNanosById.getOrDefault(fault.id(), NEVER);
    }
}
