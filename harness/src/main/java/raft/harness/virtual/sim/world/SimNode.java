package raft.harness.virtual.sim.world;

import org.jspecify.annotations.Nullable;

import raft.base.Bytes;
import raft.client.Reply;
import raft.client.Request;
import raft.core.Effect;
import raft.core.Event;
import raft.core.LogEnd;
import raft.core.Message;
import raft.core.NodeId;
import raft.core.Raft;
import raft.core.RaftConfig;
import raft.core.Recovered;
import raft.harness.judge.Rules;
import raft.harness.plan.coverage.Sometimes;
import raft.harness.virtual.sim.SimulatedCluster.NodeLog;
import raft.kv.KeyValueStore;
import raft.kv.UnreadableSnapshotException;
import raft.node.Log;
import raft.storage.CorruptLogException;
import raft.storage.DiskFailedException;
import raft.storage.DiskFullException;
import raft.storage.SavedState;
import raft.storage.Wal;

import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A simulated machine, which starts and ends the node's process. Its disk and its clocks survive
 * restarts. The process is a {@link Life}.
 */
final class SimNode {
    final int number;
    final NodeId id;
    final SimDisk disk = new SimDisk();
    final Shadow shadow;
    final Changes changes;
    final Survival survival;
    final Log log;
    final SimClock clock;
    final NodeRandom random;
    final DiskLatency latency;
    final PowerSupply power;

    private final SimCluster world;

    @Nullable Life life;

    /** The connections of the current process, or of the last one. */
    private @Nullable SimPeers peers;

    /** Number of active faults that freeze the process. */
    private int pauseCount;

    /** Why the process refused to start or had to stop, or null. */
    @Nullable String refusedToStart;

    private long awakeSinceNanos;

    /** Events with a lower sequence number were planned before the process started. */
    private long bootSequence;

    private boolean unused;
    private boolean spare;

    /** Events with a lower sequence number were planned before the disk was replaced. */
    private long wipedSequence;

    /**
     * Whether a planned fault is changing this node's membership. The simulated operators ({@link
     * SimUpkeep}) then leave the node alone.
     */
    boolean claimed;

    /**
     * A process, from its start to its end. It runs the node's own code, and replaces the node's
     * threads and sockets with parts that work in virtual time.
     */
    static final class Life {
        final Raft raft;
        final SimPeers peers;
        final KeyValueStore store;
        final SimClientServer server;
        final SimEventLoop loop;
        final SimSnapshotThread snapshots;
        final SimStorageThread storage;

        private Life(SimCluster world, SimNode node, long boot, Wal.Opened opened)
                throws IOException, UnreadableSnapshotException {
            this.raft = new Raft(node.raftConfig(), opened.recovered(), node.clock.nanoTime());
            this.peers = new SimPeers(world, node, boot);
            this.store = new KeyValueStore(world.options.upkeep().sessionCountMax());
            SavedState state = opened.state();
            if (state != null) {
                store.restore(state.open(), state.sizeBytes());
            }
            this.server = new SimClientServer(world, node, this);
            this.loop = new SimEventLoop(world, node, this);
            this.snapshots = new SimSnapshotThread(world, node, this, opened.snapshots());
            this.storage = new SimStorageThread(world, node, this, opened.wal());
        }
    }

    SimNode(SimCluster world, int number, NodeId id) {
        this.world = world;
        this.shadow = new Shadow(world.watch.committed(), world.membership.founders());
        this.changes = new Changes(world, id.name());
        this.number = number;
        this.id = id;
        this.survival = new Survival(world, this);
        this.log =
                new Log((level, text) ->
                        world.recorder.log(this, NodeLog.Level.valueOf(level.name()), text));
        this.clock = new SimClock(world, number);
        this.random = new NodeRandom(world.options.seed(), number);
        this.latency = new DiskLatency(world, random);
        this.power = new PowerSupply(this, world.census);
    }

    /** Returns whether the machine is not part of the cluster now. */
    boolean isUnused() {
        return unused;
    }

    /** Returns whether the machine exists only for faults that add a node. */
    boolean isSpare() {
        return spare;
    }

    void waitUnused() {
        unused = true;
        spare = true;
    }

    /** Starts a new node that waits to be added to the cluster. */
    void switchOn() {
        unused = false;
        boot();
    }

    /** Stops the node and erases its disk. */
    void switchOff() {
        die();
        forgetAll();
        unused = true;
    }

    /** Stops the node and replaces its disk with an empty one. */
    void lostEverything() {
        die();
        forgetAll();
    }

    /**
     * Replaces the disk of a member with an empty one. The operators must remove the member before
     * they add it again.
     */
    void losesDisk() {
        if (hasLostDisk()) {
            world.census.reached(Sometimes.DISK_LOST_TWICE);
        }
        if (shadow.lostUpTo != null) {
            world.census.reached(Sometimes.DISK_LOST_DURING_REPAIR);
        }
        LogEnd end = shadow.promisedEnd();
        lostEverything();
        // If the node has lost a disk before, keep the later of the two log ends. A leader may
        // still count on the entries of either disk.
        shadow.diskLostAt = shadow.diskLostAt == null ? end : shadow.diskLostAt.max(end);
    }

    /** Returns whether the node runs and knows a committed configuration of at least this index. */
    boolean knowsMembers(long index) {
        return life != null && life.raft.committedConfigurationIndex() >= index;
    }

    /** Returns whether the node is still a member although it has lost its disk. */
    boolean hasLostDisk() {
        return shadow.diskLostAt != null;
    }

    void wasRemoved() {
        shadow.diskLostAt = null;
    }

    private void forgetAll() {
        disk.wipe();
        shadow.wiped();
        wipedSequence = world.time.nextSequence();
    }

    boolean isUp() {
        return life != null;
    }

    /** Returns whether the process runs and says that its disk is full. */
    boolean isFull() {
        return life != null && life.raft.isDiskFull();
    }

    boolean isPaused() {
        return pauseCount > 0;
    }

    /**
     * Changes the speed of the clocks, and sets the process's timer again.
     *
     * @param percent the new speed, in percent of the usual one
     */
    void setClockRate(int percent) {
        clock.setRate(percent);
        if (life != null && !isPaused()) {
            life.loop.planTimer();
        }
    }

    /** Ends all faults of the clocks. */
    void trueTime() {
        if (!clock.hasUsualRate()) {
            setClockRate(100);
        }
        clock.resetWallClock();
    }

    // ---- The process ----

    /**
     * Starts the process. It recovers from its disk.
     *
     * @return whether it runs; otherwise {@link #refusedToStart} says why not
     */
    boolean boot() {
        refusedToStart = null;
        LoopGuard.reset();
        long boot = random.nextBoot();
        Wal.Opened opened;
        disk.forgetSyncs();
        try {
            opened = Wal.open(disk, world.options.disk().segmentBytes(), random.salts());
        } catch (CorruptLogException e) {
            refusedToStart = String.valueOf(e.getMessage());
            world.recorder.log(this, NodeLog.Level.ERROR, "cannot start: " + refusedToStart);
            return false;
        } catch (DiskFailedException e) {
            if (disk.hasLostMarkedWrite()) {
                world.census.reached(Sometimes.SYNC_FAILED_AT_START);
            }
            if (!disk.isFaulty()) {
                world.watch.broken(Rules.DISK, this, "reports a failure of a healthy disk: " + e);
            }
            refusedToStart = String.valueOf(e.getMessage());
            world.recorder.log(this, NodeLog.Level.ERROR, "cannot start: " + refusedToStart);
            return false;
        } catch (IOException | RuntimeException e) {
            world.watch.broken(Rules.RECOVERY, this, "failed to recover its log: " + e);
            refusedToStart = String.valueOf(e.getMessage());
            return false;
        }
        // During recovery, the node waits for every sync.
        disk.completeSync(disk.syncMark());
        Recovered recovered = opened.recovered();
        world.watch.recovered(this, recovered);
        try {
            Life started = new Life(world, this, boot, opened);
            if (power.takeTornWrite() || hasOnlySnapshot(recovered)) {
                // Recovery may have changed the log's files.
                started.storage.distrustRecovery();
            }
            if (recovered.snapshot() != null) {
                if (!recovered.entries().isEmpty()) {
                    world.census.reached(Sometimes.RECOVERED_FROM_SNAPSHOT);
                }
                world.watch.restored(this, recovered.snapshot(), started.store.stateHash());
            }
            life = started;
            peers = started.peers;
            peers.committed(started.raft.committedConfiguration());
            peers.configured(started.raft.configuration());
            for (SimNode other : world.nodeList()) {
                if (other != this && other.life != null) {
                    other.life.peers.started(this);
                }
            }
            if (disk.isMarkLate() && shadow.logDamaged && recovered.lostEntries()) {
                world.census.reached(Sometimes.DAMAGE_BEYOND_MARK);
            }
            disk.markRenewed();
            awakeSinceNanos = world.nowNanos();
            bootSequence = world.time.nextSequence();
            shadow.started(recovered, world.nowNanos(), world.nodeList().size());
            started.loop.planTimer();
            sayStarted();
            return true;
        } catch (IOException | UnreadableSnapshotException | RuntimeException e) {
            world.watch.broken(Rules.RECOVERY, this, "cannot start from its own log: " + e);
            refusedToStart = String.valueOf(e.getMessage());
            return false;
        }
    }

    private static boolean hasOnlySnapshot(Recovered recovered) {
        return recovered.snapshot() != null && recovered.entries().isEmpty();
    }

    private RaftConfig raftConfig() {
        return new RaftConfig(
                id,
                world.membership.initialConfiguration(this),
                world.options.electionTimeoutNanos(),
                world.options.heartbeatNanos(),
                world.options.upkeep().leaseDriftPercent(),
                RaftConfig.Limits.DEFAULT
                        .withAppends(
                                world.options.appendBytesMax(), world.options.inflightAppendsMax())
                        .withSnapshots(
                                world.options.upkeep().snapshotLogBytes(),
                                world.options.upkeep().chunkBytes()),
                random.forElections());
    }

    /** Damages the disk while the process is down. Returns a description of the damage. */
    String damageDisk(Function<SimDisk, String> damage) {
        String seen = damage.apply(disk);
        if (!seen.equals(SimDisk.NO_DAMAGE)) {
            shadow.logDamaged = true;
            shadow.knownLoss = null;
        }
        return seen;
    }

    /** Returns whether the node runs and has all entries that it had acknowledged. */
    boolean isRepaired() {
        return life != null && shadow.lostUpTo == null && !hasLostDisk();
    }

    /** Writes the process's start message to {@code node.log}. */
    void sayStarted() {
        Life started = life;
        if (started != null && world.recorder.isLogged()) {
            Raft raft = started.raft;
            world.recorder.log(
                    this,
                    NodeLog.Level.INFO,
                    "starting with "
                            + (raft.lastIndex() - raft.firstIndex() + 1)
                            + " entries (first index "
                            + raft.firstIndex()
                            + ") in term "
                            + raft.term());
            changes.started(raft);
        }
    }

    /** Ends the process at once, as SIGKILL does. */
    void die() {
        Life ended = life;
        if (ended == null) {
            return;
        }
        life = null;
        changes.died();
        shadow.died(ended.storage.group());
        world.watch.admin.died(this);
        endConnections(ended);
    }

    /**
     * Sends SIGTERM. A leader first hands over its leadership, so the process may continue for a
     * while. A process that is paused is killed.
     */
    void terminate() {
        Life ending = life;
        if (isPaused()) {
            die();
        } else if (ending != null) {
            ending.loop.terminate();
        }
    }

    /** Ends a process whose core has stopped. It first tries to finish its pending writes. */
    void stopped(Life ending) {
        if (!ending.loop.waiting().isEmpty()) {
            world.watch.broken(Rules.ANSWERS, this, "stops and leaves clients without an answer");
        }
        try {
            ending.storage.flush();
        } catch (DiskFullException e) {
            world.recorder.log(this, NodeLog.Level.WARN, "stopped while the disk was full");
        } catch (IOException e) {
            halt(ending, e);
            return;
        }
        world.recorder.log(this, NodeLog.Level.INFO, "stopped");
        die();
        if (!world.supervisor.keepsDown(this)) {
            // The fault that stopped the node has ended already.
            world.supervisor.start(this);
        }
    }

    /** Ends the process because its disk failed. Unsynced writes may be lost. */
    void halt(Life current, IOException cause) {
        if (!disk.isFaulty()) {
            world.watch.broken(Rules.DISK, this, "reports a failure of a healthy disk: " + cause);
            return;
        }
        refusedToStart = String.valueOf(cause.getMessage());
        world.recorder.log(
                this, NodeLog.Level.ERROR, "stopped, the disk failed: " + refusedToStart);

        if (life == current) {
            power.cut(random.forDiskFailure());
        }
    }

    private void endConnections(Life ended) {
        ended.server.closeConnections();
        for (SimNode other : world.nodeList()) {
            if (other.life != null) {
                other.life.peers.ended(this);
            }
        }
    }

    /** Returns the time at which the process last started or resumed. */
    long awakeSinceNanos() {
        return awakeSinceNanos;
    }

    /** Freezes the process until {@link #endPause} was called as often as this method. */
    void pause() {
        pauseCount++;
    }

    void endPause() {
        if (--pauseCount == 0) {
            resume();
        }
    }

    void endPauses() {
        if (isPaused()) {
            pauseCount = 0;
            resume();
        }
    }

    private void resume() {
        awakeSinceNanos = world.nowNanos();
        Life current = life;
        if (current != null) {
            current.storage.writeNextGroup();
            current.loop.wake();
        }
    }

    // ---- What arrives ----

    /**
     * Takes a message from the network.
     *
     * @param sequence sequence number of the arrival event
     */
    void receive(SimNode from, Message message, long sequence) {
        Life current = life;
        SimPeers sender = from.peers;
        if (current != null
                && sender != null
                && sequence >= wipedSequence
                && sequence >= from.wipedSequence
                && current.peers.accepts(sender, message)) {
            if (sequence < bootSequence) {
                world.census.reached(Sometimes.MESSAGE_FOR_A_LATER_LIFE);
            }
            world.census.delivered(from, this, current, message);
            if (message instanceof Message.TimeoutNow && from.gaveUpHandingOver(message.term())) {
                world.census.reached(Sometimes.TAKEOVER_ASKED_LATE);
            }
            shadow.heard(from.number, world.nowNanos());
            world.watch.received(this, message);
            current.loop.arrived(new Event.Receive(from.id, message));
        }
    }

    private boolean gaveUpHandingOver(long term) {
        Life current = life;
        return current != null
                && current.raft.role() == Effect.RoleName.LEADER
                && current.raft.term() == term
                && world.nowNanos() - shadow.askedToTakeOverNanos
                        > world.options.electionTimeoutNanos();
    }

    /** Takes an operator's request. Only {@link AdminRules} see the answer. */
    void operate(Request request, Bytes command) {
        ask(request, command, reply -> {});
    }

    void operate(Request.Admin request) {
        operate(request, Bytes.EMPTY);
    }

    /**
     * Takes a request of a client that does not belong to the workload.
     *
     * @param client gets the answer; if the node dies, there is none
     */
    void ask(Request request, Bytes command, Consumer<Reply> client) {
        if (life != null) {
            life.server.ask(request, command, client);
        }
    }
}
