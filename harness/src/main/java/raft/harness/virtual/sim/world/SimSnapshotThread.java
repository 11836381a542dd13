package raft.harness.virtual.sim.world;

import raft.core.Effect;
import raft.core.Event;
import raft.core.Snapshot;
import raft.harness.judge.Rules;
import raft.harness.plan.coverage.Sometimes;
import raft.harness.virtual.sim.world.SimNode.Life;
import raft.kv.Image;
import raft.kv.KeyValueStore;
import raft.node.Input;
import raft.node.SnapshotWork;
import raft.storage.DiskFailedException;
import raft.storage.SnapshotStore;

/**
 * The snapshot thread of one simulated process. It saves, sends, receives and deletes snapshots
 * with the node's own {@link SnapshotWork}. The jobs run in order, in parallel with writes to the
 * log.
 */
final class SimSnapshotThread {
    /** A snapshot to be written. */
    private record Save(Effect.CaptureState capture, Image state) {
        @Override
        public String toString() {
            return "save index " + capture.index();
        }
    }

    private final SimCluster world;
    private final SimNode node;
    private final Life life;
    private final SnapshotWork work;
    private long busyUntilNanos;

    /** Index of the newest snapshot that this process has begun to take. */
    private long capturedIndex;

    /** Whether a full disk may have made a received snapshot incomplete. */
    private boolean lacksPieces;

    SimSnapshotThread(SimCluster world, SimNode node, Life life, SnapshotStore store) {
        this.world = world;
        this.node = node;
        this.life = life;
        this.work =
                new SnapshotWork(
                        store,
                        this::finished,
                        (to, message) -> {
                            world.watch.sent(node, to, message);
                            life.peers.send(to, message);
                        },
                        node.log);
    }

    void save(Effect.CaptureState capture, Image state) {
        capturedIndex = capture.index();
        plan(new Save(capture, state), node.latency.snapshotNanos());
    }

    void send(Effect.SendChunk chunk) {
        plan(chunk, SimEventLoop.TURN_NANOS);
    }

    void keep(Effect.KeepChunk chunk) {
        plan(chunk, chunk.last() ? node.latency.snapshotNanos() : SimEventLoop.TURN_NANOS);
    }

    void delete(long index) {
        plan(new Effect.DeleteSnapshot(index), SimEventLoop.TURN_NANOS);
    }

    private void plan(Object job, long durationNanos) {
        busyUntilNanos = Math.max(world.nowNanos(), busyUntilNanos) + durationNanos;
        world.time.planInProcess(busyUntilNanos, Happening.Kind.SNAPSHOT, node, life, job);
    }

    /** Runs a planned job whose time has come. */
    void run(Object job) {
        try {
            switch (job) {
                case Save(Effect.CaptureState capture, Image state) ->
                        work.save(capture, state::writeTo);
                case Effect.SendChunk chunk -> {
                    if (life.raft.role() != Effect.RoleName.LEADER) {
                        world.census.reached(Sometimes.SNAPSHOT_TRANSFER_BROKEN_OFF);
                    }
                    if (!node.isPaused()) {
                        work.send(chunk);
                    }
                }
                case Effect.KeepChunk chunk -> work.keep(chunk);
                case Effect.DeleteSnapshot(long index) -> {
                    world.watch.deletes(node, life.raft, index);
                    work.delete(index);
                }
                default -> throw new IllegalStateException("unknown snapshot job: " + job);
            }
        } catch (DiskFailedException e) {
            node.halt(life, e);
        } catch (RuntimeException e) {
            world.watch.broken(Rules.SNAPSHOT, node, "fails to handle a snapshot: " + e);
        }
    }

    /** Returns whether this node already has, or is taking, a snapshot of this index. */
    private boolean isTaken(long index) {
        Snapshot newest = life.raft.snapshot();
        return capturedIndex == index || (newest != null && newest.index() == index);
    }

    /** Checks a result of the work on snapshots, then gives it to the core. */
    private void finished(Input input) {
        switch (input) {
            case Input.Core(Event.SnapshotSaved(Snapshot saved)) -> {
                node.shadow.saved(saved);
                world.watch.saved(node, saved);
                node.survival.perhapsLook(life);
            }
            case Input.SnapshotLoaded(Snapshot loaded, KeyValueStore _) -> {
                node.shadow.saved(loaded);
                if (loaded.index() <= life.raft.commitIndex()) {
                    world.census.reached(Sometimes.SNAPSHOT_OVERTAKEN);
                    if (isTaken(loaded.index())) {
                        world.census.reached(Sometimes.SNAPSHOT_TAKEN_AND_RECEIVED);
                    }
                }
                node.survival.perhapsLook(life);
            }
            case Input.Core(Event.SnapshotSpoilt(long index, long _)) -> {
                // The simulated network damages nothing. But a snapshot is incomplete if one of its
                // chunks did not fit on the disk.
                lacksPieces |= node.disk.fullCount > 0;
                if (!lacksPieces) {
                    world.watch.broken(
                            Rules.SNAPSHOT, node, "received a damaged snapshot of index " + index);
                }
            }
            default -> {}
        }
        life.loop.arrived(input);
    }
}
