package raft.harness.virtual.sim.world;

import raft.core.Effect;
import raft.core.Event;
import raft.core.LogWrite;
import raft.harness.plan.coverage.Coverage.DiskState;
import raft.harness.plan.coverage.Sometimes;
import raft.harness.virtual.sim.world.SimNode.Life;
import raft.node.Input;
import raft.node.LogWriter;
import raft.storage.DiskFullException;
import raft.storage.Wal;

import java.io.IOException;
import java.util.List;

/**
 * Writes the log of one simulated process with the node's own {@link LogWriter}, and plans each
 * sync as an event. It also prepares the next segment and syncs the mark, for which a real node has
 * two more threads.
 */
final class SimStorageThread {
    /** Pause before a full disk is tried again, as in the node's threads. */
    private static final long FULL_DISK_RETRY_NANOS = 500_000_000;

    /**
     * Time between a write and the sync of the log's mark (the file that says how far the log is
     * durable), as in a real node.
     */
    private static final long MARK_NANOS = 100_000_000;

    /**
     * If recovery may have changed the log, a {@link Survival} check runs after each of this many
     * syncs.
     */
    private static final int DOUBTFUL_SYNCS = 6;

    /**
     * Once a segment was replaced, a {@link Survival} check runs after each of this many segment
     * deletions.
     */
    private static final int DOUBTFUL_DROPS = 4;

    /** Disk work that a real node does in background threads. */
    enum DiskWork {
        WRITE_LOG,
        PREPARE_SPARE,
        SYNC_MARK
    }

    private final SimCluster world;
    private final SimNode node;
    private final Life life;
    private final Wal wal;
    private final LogWriter writer;

    /** Whether Raft was told that the disk is full. */
    private boolean diskIsFull;

    /** Whether the log's next segment is being prepared or waits for disk space. */
    private boolean preparesSpare;

    /** Whether a sync of the log's mark is planned. */
    private boolean syncsMark;

    /** Raft's term when the current sync began. */
    private long syncingTerm;

    /** The disk's position up to which the current sync makes writes durable. */
    private long syncMark;

    /** See {@link #DOUBTFUL_SYNCS}. */
    private int doubtfulSyncs;

    /** See {@link #DOUBTFUL_DROPS}. */
    private int doubtfulDrops;

    SimStorageThread(SimCluster world, SimNode node, Life life, Wal wal) {
        this.world = world;
        this.node = node;
        this.life = life;
        this.wal = wal;
        this.writer = new LogWriter(wal, new LogOutputs());
    }

    /** Checks after the next few syncs that the node would survive a crash. */
    void distrustRecovery() {
        doubtfulSyncs = DOUBTFUL_SYNCS;
    }

    /** Returns the writes that have begun and are not durable yet. */
    List<LogWrite> group() {
        return writer.group();
    }

    DiskState state() {
        if (!writer.isBusy()) {
            return DiskState.IDLE;
        }
        return writer.isWaiting() ? DiskState.SYNCING_AND_MORE_WAITING : DiskState.SYNCING;
    }

    /** Adds writes to the next group. */
    void add(Effect.Persist persist) {
        writer.add(List.of(persist));
    }

    /** Makes all pending writes durable at once, before the process stops. */
    void flush() throws IOException {
        while (writer.isBusy() || writer.isWaiting()) {
            writer.begin();
            node.disk.completeSync(node.disk.syncMark());
            node.shadow.durable(writer.group());
            writer.finish();
        }
    }

    void writeNextGroup() {
        if (!writer.isBusy() && writer.isWaiting()) {
            writeGroup();
        }
    }

    /** Writes all waiting log writes as one group, and tries again later if the disk is full. */
    private void writeGroup() {
        int renamedCount = node.disk.renamedCount;
        int replacedCount = node.disk.replacedCount;
        try {
            writer.begin();
        } catch (DiskFullException e) {
            world.census.reached(Sometimes.DISK_FULL);
            later(DiskWork.WRITE_LOG, FULL_DISK_RETRY_NANOS);
            return;
        } catch (IOException e) {
            node.halt(life, e);
            return;
        }
        if (node.disk.replacedCount > replacedCount) {
            world.census.reached(Sometimes.SEGMENT_REPLACED);
            doubtfulDrops = DOUBTFUL_DROPS;
        }
        if (node.power.interruptsWrite(node.disk.renamedCount > renamedCount)) {
            return;
        }
        syncMark = node.disk.syncMark();
        syncingTerm = life.raft.term();
        world.time.planInProcess(
                world.nowNanos() + node.latency.fsyncNanos(),
                Happening.Kind.FSYNC,
                node,
                life,
                null);
    }

    void fsyncEnded() {
        if (life.raft.term() > syncingTerm) {
            world.census.reached(Sometimes.FSYNC_OUTLIVED_TERM);
        }
        if (node.disk.errorCount > 0) {
            node.halt(life, new IOException("Input/output error"));
            return;
        }
        node.disk.completeSync(syncMark);
        node.shadow.durable(writer.group());
        int droppedCount;
        try {
            droppedCount = writer.finish();
        } catch (IOException e) {
            node.halt(life, e);
            return;
        }
        if (doubtfulSyncs > 0) {
            doubtfulSyncs--;
            node.survival.look(life);
        } else if (droppedCount > 0 && doubtfulDrops > 0) {
            doubtfulDrops--;
            node.survival.look(life);
        } else if (droppedCount > 0) {
            node.survival.perhapsLook(life);
        }
        if (!node.isPaused()) {
            writeNextGroup();
        }
        life.loop.takeInputs();
    }

    private void later(DiskWork work, long nanos) {
        world.time.planInProcess(
                world.nowNanos() + nanos, Happening.Kind.DISK_WORK, node, life, work);
    }

    void diskWork(DiskWork work) {
        if (node.isPaused()) {
            later(work, FULL_DISK_RETRY_NANOS);
            return;
        }
        switch (work) {
            case WRITE_LOG -> writeGroup();
            case PREPARE_SPARE -> prepareSpare();
            case SYNC_MARK -> syncMark();
        }
    }

    private void syncMark() {
        syncsMark = false;
        try {
            wal.syncMark();
        } catch (IOException e) {
            node.halt(life, e);
        }
    }

    private void prepareSpare() {
        boolean full = false;
        try {
            wal.prepareSpare();
            preparesSpare = false;
        } catch (DiskFullException e) {
            full = true;
            later(DiskWork.PREPARE_SPARE, FULL_DISK_RETRY_NANOS);
        } catch (IOException e) {
            node.halt(life, e);
            return;
        }
        if (full != diskIsFull) {
            diskIsFull = full;
            life.loop.arrived(new Event.DiskFull(full));
        }
    }

    /** Handles the log writer's callbacks, which in a real node go to other threads. */
    private final class LogOutputs implements LogWriter.Outputs {
        @Override
        public void persisted(long ticket) {
            life.loop.enqueue(new Input.Core(new Event.Persisted(ticket)));
        }

        @Override
        public void written() {
            if (!syncsMark) {
                syncsMark = true;
                later(DiskWork.SYNC_MARK, MARK_NANOS);
            }
        }

        @Override
        public void spareUsed() {
            if (!preparesSpare) {
                preparesSpare = true;
                later(DiskWork.PREPARE_SPARE, SimEventLoop.TURN_NANOS);
            }
        }
    }
}
