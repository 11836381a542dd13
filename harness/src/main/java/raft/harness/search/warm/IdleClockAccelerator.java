package raft.harness.search.warm;

import raft.harness.cluster.ScaledClock;
import raft.harness.support.os.OperatingSystem;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Speeds up the clocks of a cluster whose timers are not measured yet, while its processes only
 * wait. Each idle second doubles the speed, so short timers are measured at about true speed.
 *
 * <p>Some nodes wait in a busy loop. Unlike a node that boots, they touch no new memory. They count
 * as idle until the first write, because fast clocks would then distort the measured time of
 * writes.
 */
final class IdleClockAccelerator implements AutoCloseable {
    private static final int SPEED_MAX = 8;

    /** The speed may be why the nodes get nowhere, so after this many idle looks it begins anew. */
    private static final int IDLE_LOOKS_MAX = 32;

    private static final int TRUE_MESSAGES_PER_SECOND_MAX = 200;
    private static final Duration LOOK = Duration.ofMillis(250);
    private static final int IDLE_LOOKS_PER_STEP = 4;

    // Shares of one processor.
    private static final double IDLE_MAX = 0.3;
    private static final double BUSY_MIN = 0.7;

    private static final int BOOT_PAGE_FAULTS_MIN = 300;

    private final ScaledClock clock;
    private int idleCount;
    private int speedMax = SPEED_MAX;
    private volatile boolean isServing;
    private volatile boolean isClosed;

    IdleClockAccelerator(ScaledClock clock) {
        this.clock = clock;
    }

    /** Watches all processes that the lab has started. */
    void start() {
        Thread.ofPlatform().daemon().name("idle-accelerator").start(this::watch);
    }

    private void watch() {
        long nanos = 0;
        long pageFaults = 0;
        while (!isClosed) {
            LockSupport.parkNanos(LOOK.toNanos());
            List<ProcessHandle> all = ProcessHandle.current().descendants().toList();
            long nanosBefore = nanos;
            long pageFaultsBefore = pageFaults;
            nanos = all.stream().mapToLong(IdleClockAccelerator::processorNanos).sum();
            pageFaults =
                    all.stream()
                            .mapToLong(one -> OperatingSystem.current().pageFaults(one.pid()))
                            .sum();
            boolean mayWork = isServing || pageFaults - pageFaultsBefore >= BOOT_PAGE_FAULTS_MIN;
            saw(mayWork ? (nanos - nanosBefore) / (double) LOOK.toNanos() : 0);
        }
    }

    void sawFirstWrite() {
        isServing = true;
    }

    private static long processorNanos(ProcessHandle process) {
        return process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
    }

    /** Takes the share of a processor that was used since the last look. */
    synchronized void saw(double share) {
        if (isClosed) {
            return;
        }
        if (share > BUSY_MIN) {
            clock.setSpeed(Math.max(1, clock.speed() / 2));
        } else if (share < IDLE_MAX) {
            idleCount = (idleCount + 1) % IDLE_LOOKS_MAX;
            int allowed = Math.min(speedMax, 1 << (idleCount / IDLE_LOOKS_PER_STEP));
            clock.setSpeed(Math.min(allowed, 2 * clock.speed()));
        }
    }

    /** Frequent messages, in the nodes' time, show short timers. */
    synchronized void sawMessages(double perSecond) {
        speedMax = (int) Math.clamp(TRUE_MESSAGES_PER_SECOND_MAX / perSecond, 1, SPEED_MAX);
        clock.setSpeed(Math.min(speedMax, clock.speed()));
    }

    @Override
    public synchronized void close() {
        isClosed = true;
    }
}
