package raft.harness.virtual.sim.world;

import org.jspecify.annotations.Nullable;

import raft.base.Bytes;
import raft.client.Consistency;
import raft.client.Reply;
import raft.client.Request;
import raft.client.Result;
import raft.core.Configuration;
import raft.core.Effect;
import raft.core.Entry;
import raft.core.Event;
import raft.core.LogEnd;
import raft.core.Message;
import raft.core.NodeId;
import raft.core.Raft;
import raft.core.RaftConfig;
import raft.core.Recovered;
import raft.core.Snapshot;
import raft.harness.faults.FaultAction;
import raft.harness.judge.Rules;
import raft.harness.plan.Keyed;
import raft.harness.plan.Keyed.Purpose;
import raft.harness.plan.coverage.Sometimes;
import raft.harness.virtual.sim.SimulatedCluster.NodeLog;
import raft.kv.Image;
import raft.kv.KeyValueStore;
import raft.kv.UnreadableSnapshotException;
import raft.node.ClientCall;
import raft.node.Input;
import raft.node.Log;
import raft.node.LogWriter;
import raft.node.NodeClock;
import raft.node.NodeCore;
import raft.node.SnapshotWork;
import raft.node.Status;
import raft.storage.CorruptLogException;
import raft.storage.DiskFailedException;
import raft.storage.DiskFullException;
import raft.storage.SavedState;
import raft.storage.SnapshotStore;
import raft.storage.Wal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A simulated machine. Its disk survives restarts of its process. The process runs the node's own
 * {@link NodeCore} in virtual time. This class replaces the node's threads: the timer, the log
 * writer and the snapshot thread.
 */
final class SimNode {
    /**
     * How long a turn of the event loop takes. Inputs that arrive during a turn wait for the next
     * one.
     */
    private static final long TURN_NANOS = 10_000;

    private static final long SPIN_NANOS = 1_000_000;

    /** Pause before a full disk is tried again, as in the node's threads. */
    private static final long FULL_DISK_RETRY_NANOS = 500_000_000;

    /**
     * Time between a write and the sync of the log's mark (the file that says how far the log is
     * durable), as in a real node.
     */
    private static final long MARK_NANOS = 100_000_000;

    /** A slow snapshot may take this many times as long as a normal one. */
    private static final int SNAPSHOT_SLOWNESS_MAX = 60;

    private static final long SNAPSHOT_NANOS_MAX = 1_000_000_000;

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

    final int number;
    final NodeId id;
    final SimDisk disk = new SimDisk();
    final Shadow shadow;
    private final Changes changes;

    private final SimCluster world;
    private final Survival survival;
    private final Log log;
    private final int driftPpm;

    /**
     * How much faster this machine's clock runs than true time. The next two fields say when this
     * rate began, in true and in local time.
     */
    private long ratePpm;

    private long rateSinceNanos;
    private long rateSinceLocalNanos;

    /** The active faults of the wall clock. Raft does not use that clock. */
    final List<FaultAction.ClockJump> jumps = new ArrayList<>();

    final List<FaultAction.ClockStrobe> strobes = new ArrayList<>();

    /** Extra time for every sync. */
    long extraSyncNanos;

    /**
     * If not -1, the power fails during the next write, and this percentage of the unsynced bytes
     * survives.
     */
    int powerLostKeepingPercent = -1;

    /** Whether that power loss waits for the first write to a new segment. */
    boolean powerLossAwaitsSegment;

    private SimDisk.@Nullable Loss loss;

    /** Whether the last power loss left a part of a write on the disk. */
    private boolean torn;

    @Nullable Life life;

    /** The connections of the current process, or of the last one. */
    private @Nullable SimPeers peers;

    /** Number of active faults that keep the process down. */
    int killCount;

    int pauseCount;

    /** Why the process refused to start or had to stop, or null. */
    @Nullable String refusedToStart;

    /** How far {@link #jumpToDeadline} has moved the clock ahead, to make timers expire early. */
    private long aheadNanos;

    private long awakeSinceNanos;
    private int bootCount;

    /** Events with a lower sequence number were planned before the process started. */
    private long bootSequence;

    private long turnCount;
    private long readCount;
    private long fsyncCount;

    private boolean unused;
    private boolean spare;

    /** Events with a lower sequence number were planned before the disk was replaced. */
    private long wipedSequence;

    /**
     * Whether a planned fault is changing this node's membership. The simulated operators ({@link
     * SimUpkeep}) then leave the node alone.
     */
    boolean claimed;

    /** A process, from its start to its end. */
    static final class Life {
        final Raft raft;
        final SimPeers peers;
        final Wal wal;
        final SnapshotWork snapshotWork;
        final KeyValueStore store;

        long snapshotsBusyUntilNanos;

        /** Index of the newest snapshot that this process has begun to take. */
        long capturedIndex;

        final NodeCore core;
        final List<Input> inbox = new ArrayList<>();

        /** Requests that were not answered yet, oldest first. */
        final Set<Call> unanswered = new LinkedHashSet<>();

        final LogWriter writer;

        /** Whether a full disk may have made a received snapshot incomplete. */
        boolean lacksPieces;

        /** Whether Raft was told that the disk is full. */
        boolean diskIsFull;

        /** Whether the log's next segment is being prepared or waits for disk space. */
        boolean preparesSpare;

        /** Whether a sync of the log's mark is planned. */
        boolean syncsMark;

        long syncingTerm;
        long syncMark;

        /** See {@link #DOUBTFUL_SYNCS}. */
        int doubtfulSyncs;

        /** See {@link #DOUBTFUL_DROPS}. */
        int doubtfulDrops;

        /** Whether the process got SIGTERM. A leader then hands over without a request. */
        boolean terminates;

        boolean turnPlanned;
        long busyUntilNanos;

        /**
         * Whether the process hangs until {@link #busyUntilNanos}, so that even its timers are
         * late.
         */
        boolean dozes;

        long timerNanos = Long.MAX_VALUE;

        Life(
                Raft raft,
                SimPeers peers,
                KeyValueStore store,
                Wal.Opened opened,
                Function<Life, NodeCore> core,
                Function<Life, SnapshotWork> snapshotWork,
                Function<Life, LogWriter.Outputs> written)
                throws IOException, UnreadableSnapshotException {
            this.raft = raft;
            this.peers = peers;
            this.store = store;
            this.wal = opened.wal();
            SavedState state = opened.state();
            if (state != null) {
                store.restore(state.open(), state.sizeBytes());
            }
            this.core = core.apply(this);
            this.snapshotWork = snapshotWork.apply(this);
            this.writer = new LogWriter(wal, written.apply(this));
        }
    }

    /** A request inside the node. */
    class Call extends ClientCall {
        /**
         * The request as the workload's client sent it; null for operators and {@link LoneClient}.
         */
        private final SimClients.@Nullable Asked asked;

        /** The cluster's commit index when the request arrived. */
        private final long committedBefore = world.watch.committedCount();

        private final Life receiver;

        Call(Life receiver, Request request, Bytes command, SimClients.@Nullable Asked asked) {
            super(request, command, world.nowNanos());
            this.receiver = receiver;
            this.asked = asked;
            receiver.unanswered.add(this);
        }

        @Override
        protected void deliver(Reply reply) {
            if (!receiver.unanswered.remove(this)) {
                throw new IllegalStateException("answers: " + request() + " is answered twice");
            }
            if (asked == null) {
                return;
            }
            if (reply instanceof Reply.Unknown) {
                world.census.reached(Sometimes.LEADER_DEPOSED_WHILE_CLIENTS_WAIT);
            }
            if (reply instanceof Reply.Ok(Result _, long _, long index)
                    && request() instanceof Request.Read read
                    && read.consistency() != Consistency.STALE) {
                world.watch.readServed(SimNode.this, index, committedBefore);
            }
            world.clients.replied(asked, id.name(), Encoding.overNetwork(reply));
        }

        void connectionLost() {
            if (asked != null) {
                world.clients.connectionLost(asked);
            }
        }

        /** Returns whether this is a client's write. A deposed leader must answer those at once. */
        boolean isWriteOfClient() {
            return asked != null && !isRead();
        }
    }

    SimNode(SimCluster world, int number, NodeId id) {
        this.world = world;
        this.shadow = new Shadow(world.watch.committed(), world.founders());
        this.changes = new Changes(world, id.name());
        this.number = number;
        this.id = id;
        this.survival = new Survival(world, this);
        this.log =
                new Log(
                        (level, text) ->
                                world.log(this, NodeLog.Level.valueOf(level.name()), text));
        int most = world.options.process().driftPpmMax();
        long draw = Keyed.key(world.options.seed(), Purpose.DRIFT, number, 0, 0);
        // Clocks often run as fast or as slow as the settings allow, because mistakes about clock
        // drift show only then. A lease is in the greatest danger if its leader's clock is slow and
        // all others are fast.
        this.driftPpm =
                world.leasesAreOn() && number < world.options.nodeCount()
                        ? number == world.slowestNumber() ? -most : most
                        : switch (Keyed.below(Keyed.part(draw, 1), 4)) {
                            case 0 -> -most;
                            case 1, 2 -> most;
                            default -> (int) Keyed.between(draw, -most, most + 1L);
                        };
        this.ratePpm = driftPpm;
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
        die(false, 0);
        forgetAll();
        unused = true;
    }

    /** Stops the node and replaces its disk with an empty one. */
    void lostEverything() {
        die(false, 0);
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
        wipedSequence = world.nextSequence();
    }

    boolean isUp() {
        return life != null;
    }

    int driftPpm() {
        return driftPpm;
    }

    /** Returns whether the process runs and says that its disk is full. */
    boolean isFull() {
        return life != null && life.raft.isDiskFull();
    }

    boolean isPaused() {
        return pauseCount > 0;
    }

    // ---- The clocks ----

    long localNanos(long nanos) {
        long since = nanos - rateSinceNanos;
        long millions = since / 1_000_000;
        return rateSinceLocalNanos
                + since
                + millions * ratePpm
                + since % 1_000_000 * ratePpm / 1_000_000
                + aheadNanos;
    }

    /** Returns a true time at which the local clock shows at least {@code local}. */
    private long globalNanos(long local) {
        long since = local - aheadNanos - rateSinceLocalNanos;
        if (ratePpm == 0) {
            return rateSinceNanos + since;
        }
        long micros = since / (1_000_000 + ratePpm) + 1;
        return rateSinceNanos + micros * 1_000_000;
    }

    /**
     * Changes the speed of the clocks.
     *
     * @param percent the new speed, in percent of the usual one
     */
    void run(int percent) {
        rateSinceLocalNanos = localNanos(world.nowNanos()) - aheadNanos;
        rateSinceNanos = world.nowNanos();
        ratePpm = (1_000_000L + driftPpm) * percent / 100 - 1_000_000;
        Life current = life;
        if (current != null && !isPaused()) {
            planTimer(current);
        }
    }

    /** Ends all faults of the clocks. */
    void trueTime() {
        if (ratePpm != driftPpm) {
            run(100);
        }
        resetWallClock();
    }

    void resetWallClock() {
        jumps.clear();
        strobes.clear();
    }

    /** Returns the wall clock's error now, from jumps and strobes together. */
    long wallErrorMillis() {
        long millis = 0;
        for (FaultAction.ClockJump jump : jumps) {
            millis += jump.offsetMillis();
        }
        for (FaultAction.ClockStrobe strobe : strobes) {
            boolean forth =
                    world.nowNanos() / 1_000_000 % strobe.periodMillis()
                            < strobe.periodMillis() / 2;
            millis += forth ? strobe.offsetMillis() : 0;
        }
        return millis;
    }

    /** Moves the clock ahead to the next deadline of Raft. */
    void jumpToDeadline(Life current) {
        aheadNanos += Math.max(0, current.raft.deadlineNanos() - localNanos(world.nowNanos()));
        current.timerNanos = world.nowNanos();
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
        long boot = ++bootCount;
        long seed = world.options.seed();
        long[] salts = {0};
        Wal.Opened opened;
        disk.forgetSyncs();
        try {
            opened =
                    Wal.open(
                            disk,
                            world.options.disk().segmentBytes(),
                            () -> Keyed.key(seed, Purpose.SALT, number, boot, salts[0]++));
        } catch (CorruptLogException e) {
            refusedToStart = String.valueOf(e.getMessage());
            world.log(this, NodeLog.Level.ERROR, "cannot start: " + refusedToStart);
            return false;
        } catch (DiskFailedException e) {
            if (disk.hasLostMarkedWrite()) {
                world.census.reached(Sometimes.SYNC_FAILED_AT_START);
            }
            if (!disk.isFaulty()) {
                world.watch.broken(Rules.DISK, this, "reports a failure of a healthy disk: " + e);
            }
            refusedToStart = String.valueOf(e.getMessage());
            world.log(this, NodeLog.Level.ERROR, "cannot start: " + refusedToStart);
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
            Raft raft =
                    new Raft(
                            new RaftConfig(
                                    id,
                                    world.initialConfiguration(this),
                                    world.options.electionTimeoutNanos(),
                                    world.options.heartbeatNanos(),
                                    world.options.upkeep().leaseDriftPercent(),
                                    RaftConfig.Limits.DEFAULT
                                            .withAppends(
                                                    world.options.appendBytesMax(),
                                                    world.options.inflightAppendsMax())
                                            .withSnapshots(
                                                    world.options.upkeep().snapshotLogBytes(),
                                                    world.options.upkeep().chunkBytes()),
                                    Keyed.key(seed, Purpose.ELECTION, number, boot, 0)),
                            recovered,
                            localNanos(world.nowNanos()));
            Life started =
                    new Life(
                            raft,
                            new SimPeers(world, this, boot),
                            new KeyValueStore(world.options.upkeep().sessionCountMax()),
                            opened,
                            this::core,
                            owner -> snapshotWork(owner, opened.snapshots()),
                            LogOutputs::new);
            started.doubtfulSyncs = isMended(recovered) ? DOUBTFUL_SYNCS : 0;
            torn = false;
            if (recovered.snapshot() != null) {
                if (!recovered.entries().isEmpty()) {
                    world.census.reached(Sometimes.RECOVERED_FROM_SNAPSHOT);
                }
                world.watch.restored(this, recovered.snapshot(), started.store.stateHash());
            }
            life = started;
            peers = started.peers;
            peers.committed(raft.committedConfiguration());
            peers.configured(raft.configuration());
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
            bootSequence = world.nextSequence();
            shadow.started(recovered, world.nowNanos(), world.nodeList().size());
            planTimer(started);
            sayStarted();
            return true;
        } catch (IOException | UnreadableSnapshotException | RuntimeException e) {
            world.watch.broken(Rules.RECOVERY, this, "cannot start from its own log: " + e);
            refusedToStart = String.valueOf(e.getMessage());
            return false;
        }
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

    /** Returns whether recovery may have changed the log's files. */
    private boolean isMended(Recovered recovered) {
        return torn || (recovered.snapshot() != null && recovered.entries().isEmpty());
    }

    /** Writes the process's start message to {@code node.log}. */
    void sayStarted() {
        Life started = life;
        if (started != null && world.isLogged()) {
            Raft raft = started.raft;
            world.log(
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

    /** Ends the process at once, as SIGKILL or a power loss does. */
    void die(boolean losesPower, long key) {
        Life ended = life;
        if (ended == null) {
            return;
        }
        if (losesPower) {
            lost(disk.losePower(key));
        }
        life = null;
        changes.died();
        shadow.died(ended.writer.group());
        world.watch.admin.died(this);
        endConnections(ended);
    }

    /**
     * Cuts the machine's power.
     *
     * @param keptPercent share of the unsynced bytes that reached the disk
     * @return what was lost, now or in an earlier power loss during a write (see {@link
     *     #powerLostKeepingPercent}); null if the process was down for another reason
     */
    SimDisk.@Nullable Loss lostPower(int keptPercent) {
        SimDisk.Loss before = loss;
        loss = null;
        if (life == null) {
            return before;
        }
        SimDisk.Loss now = disk.losePowerKeeping(keptPercent);
        lost(now);
        die(false, 0);
        return now;
    }

    /**
     * Sends SIGTERM. A leader first hands over its leadership, so the process may continue for a
     * while. A process that is paused is killed.
     */
    void terminate() {
        Life ending = life;
        if (isPaused()) {
            die(false, 0);
        } else if (ending != null) {
            ending.terminates = true;
            arrived(ending, new Input.Stop());
        }
    }

    /** Ends a process whose core has stopped. It first tries to finish its pending writes. */
    private void stopped(Life ending) {
        if (!ending.core.waiting().isEmpty()) {
            world.watch.broken(Rules.ANSWERS, this, "stops and leaves clients without an answer");
        }
        try {
            while (ending.writer.isBusy() || ending.writer.isWaiting()) {
                ending.writer.begin();
                disk.completeSync(disk.syncMark());
                shadow.durable(ending.writer.group());
                ending.writer.finish();
            }
        } catch (DiskFullException e) {
            world.log(this, NodeLog.Level.WARN, "stopped while the disk was full");
        } catch (IOException e) {
            halt(ending, e);
            return;
        }
        world.log(this, NodeLog.Level.INFO, "stopped");
        die(false, 0);
        if (killCount == 0) {
            // The fault that stopped the node has ended already.
            world.start(this);
        }
    }

    /** Ends the process because its disk failed. Unsynced writes may be lost. */
    private void halt(Life current, IOException cause) {
        if (!disk.isFaulty()) {
            world.watch.broken(Rules.DISK, this, "reports a failure of a healthy disk: " + cause);
            return;
        }
        refusedToStart = String.valueOf(cause.getMessage());
        world.log(this, NodeLog.Level.ERROR, "stopped, the disk failed: " + refusedToStart);

        if (life == current) {
            die(true, Keyed.key(world.options.seed(), Purpose.CRASH, number, 3, ++fsyncCount));
        }
    }

    private void lost(SimDisk.Loss loss) {

        if (loss.writeCount() > 0) {
            world.census.reached(Sometimes.POWER_LOST_UNSYNCED);
        }
        if (loss.torn()) {
            torn = true;
            world.census.reached(Sometimes.WRITE_TORN);
        }
    }

    private void endConnections(Life ended) {
        ended.unanswered.forEach(Call::connectionLost);
        for (SimNode other : world.nodeList()) {
            if (other.life != null) {
                other.life.peers.ended(this);
            }
        }
    }

    boolean hasUnreadAdminRequest() {
        return life != null
                && life.inbox.stream()
                        .anyMatch(
                                input ->
                                        input instanceof Call call
                                                && call.request() instanceof Request.Admin);
    }

    /** Returns a request that has waited longer than {@code nanos} for an answer, or null. */
    @Nullable Request waitingFor(long nanos) {
        Life current = life;
        if (current == null || current.unanswered.isEmpty()) {
            return null;
        }
        Call oldest = current.unanswered.iterator().next();
        return world.nowNanos() - oldest.receivedNanos() > nanos ? oldest.request() : null;
    }

    /** Returns the time at which the process last started or resumed. */
    long awakeSinceNanos() {
        return awakeSinceNanos;
    }

    void resume() {
        awakeSinceNanos = world.nowNanos();
        Life current = life;
        if (current != null && !isPaused()) {
            writeNextGroup(current);
            wake(current);
        }
    }

    /**
     * Processes the inputs that arrived during a pause. Some randomly chosen connections are not
     * read until the next turn. So a deposed leader can see a client's read before it learns of the
     * new term.
     */
    private void wake(Life current) {
        long draw = Keyed.key(world.options.seed(), Purpose.WAKING, number, 0, ++turnCount);
        List<Input> early = new ArrayList<>();
        List<Input> late = new ArrayList<>();
        boolean readEarly = false;
        boolean newsLate = false;
        for (Input input : current.inbox) {
            int connection =
                    switch (input) {
                        case Input.Core(Event.Receive(NodeId from, Message _)) ->
                                world.nodeNamed(from.name()).number;
                        case ClientCall _ -> world.nodeList().size();
                        default -> -1;
                    };
            boolean heard = connection < 0 || (draw >> connection & 1) == 0;
            (heard ? early : late).add(input);
            readEarly |= heard && input instanceof ClientCall call && call.isRead();
            newsLate |=
                    !heard
                            && input instanceof Input.Core(Event.Receive(NodeId _, Message message))
                            && message.term() > current.raft.term();
        }
        if (readEarly && newsLate && current.raft.role() == Effect.RoleName.LEADER) {
            world.census.reached(Sometimes.READ_TAKEN_BEFORE_OLDER_NEWS);
        }
        current.inbox.clear();
        current.inbox.addAll(late);
        turn(current, early);
        if (life == current && !current.inbox.isEmpty()) {
            planTurn(current);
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
            arrived(current, new Event.Receive(from.id, message));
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

    /** Takes a client's request. */
    void request(Life current, SimClients.Asked asked) {
        if (asked.op().request.isRead()
                && current.raft.role() == Effect.RoleName.LEADER
                && shadow.memory.termAt(current.raft.commitIndex()) != current.raft.term()) {
            world.census.reached(Sometimes.READ_BEFORE_OWN_COMMIT);
        }
        Request request = asked.op().request;
        if (request instanceof Request.Read read
                && read.consistency() == Consistency.LINEARIZABLE
                && world.leasesAreOn()
                && wantsLease()) {
            request = withLease(read);
        }
        boolean lease =
                request instanceof Request.Read read && read.consistency() == Consistency.LEASE;
        if (lease && current.raft.holdsLease(localNanos(world.nowNanos()))) {
            world.watch.leaseUsed(this);
        }
        Bytes command = request.isRead() ? Bytes.EMPTY : asked.op().command();
        arrived(current, new Call(current, request, command, asked));
    }

    /**
     * Returns whether the next read may be served by a lease. This is true for half of the reads.
     */
    private boolean wantsLease() {
        long seed = world.options.seed();
        return Keyed.below(Keyed.key(seed, Purpose.LEASE, number, bootCount, ++readCount), 2) == 0;
    }

    private static Request withLease(Request.Read read) {
        return switch (read) {
            case Request.Get(Bytes key, Consistency _) -> new Request.Get(key, Consistency.LEASE);
            case Request.GetVersioned(Bytes key, Consistency _) ->
                    new Request.GetVersioned(key, Consistency.LEASE);
            case Request.ListKeys list -> list;
        };
    }

    /** Takes an operator's request. Only {@link AdminRules} see the answer. */
    void operate(Request request, Bytes command) {
        ask(request, command, reply -> {});
    }

    /**
     * Takes a request of a client that does not belong to the workload.
     *
     * @param client gets the answer; if the node dies, there is none
     */
    void ask(Request request, Bytes command, Consumer<Reply> client) {
        Life current = life;
        if (current != null) {
            AdminRules.Open watched =
                    request instanceof Request.Admin admin
                            ? world.watch.admin.asked(this, current.raft, admin)
                            : null;
            Call call =
                    new Call(current, request, command, null) {
                        @Override
                        protected void deliver(Reply reply) {
                            super.deliver(reply);
                            if (watched != null) {
                                world.watch.admin.answered(watched, reply);
                            }
                            client.accept(Encoding.overNetwork(reply));
                        }
                    };
            arrived(current, call);
        }
    }

    void operate(Request.Admin request) {
        operate(request, Bytes.EMPTY);
    }

    private void arrived(Life current, Event event) {
        arrived(current, new Input.Core(event));
    }

    private void arrived(Life current, Input input) {
        if (life == current) {
            current.inbox.add(input);
            takeInputs(current);
        }
    }

    private void takeInputs(Life current) {
        if (isPaused() || world.nowNanos() < current.busyUntilNanos) {
            planTurn(current);
        } else {
            turn(current);
        }
    }

    private void planTurn(Life current) {
        if (!isPaused() && !current.turnPlanned) {
            current.turnPlanned = true;
            world.plan(current.busyUntilNanos, Happening.Kind.TURN, this, current, null, -1);
        }
    }

    void turnCame(Life current) {
        current.turnPlanned = false;
        if (isPaused()) {
            return;
        }
        if (current.dozes && world.nowNanos() >= current.busyUntilNanos) {
            current.dozes = false;
            wake(current);
        } else {
            turn(current);
        }
    }

    void timerCame(Life current, long plannedNanos) {
        if (plannedNanos != current.timerNanos) {
            return;
        }
        current.timerNanos = Long.MAX_VALUE;
        if (isPaused()) {
            return;
        }
        if (current.dozes && world.nowNanos() < current.busyUntilNanos) {
            planTurn(current);
        } else if (localNanos(world.nowNanos()) >= current.raft.deadlineNanos()) {
            turn(current);
        } else {
            planTimer(current);
        }
    }

    // ---- The event loop's turn ----

    private void turn(Life current) {
        if (life != current) {
            return;
        }
        List<Input> inputs = List.copyOf(current.inbox);
        current.inbox.clear();
        turn(current, inputs);
    }

    private void turn(Life current, List<Input> inputs) {
        LoopGuard.reset();
        try {
            current.core.turn(inputs);
        } catch (RuntimeException | StackOverflowError e) {
            world.watch.crashed(this, e);
            return;
        }
        if (current.core.isStopped()) {
            stopped(current);
            return;
        }
        writeNextGroup(current);
        planTimer(current);
        rest(current);
    }

    private SnapshotWork snapshotWork(Life owner, SnapshotStore store) {
        return new SnapshotWork(
                store,
                input -> snapshotWorked(owner, input),
                (to, message) -> {
                    world.watch.sent(this, to, message);
                    owner.peers.send(to, message);
                },
                log);
    }

    private NodeCore core(Life owner) {
        return new NodeCore(
                owner.raft,
                owner.store,
                Long.MAX_VALUE,
                new NodeClock() {
                    @Override
                    public long nanoTime() {
                        return localNanos(world.nowNanos());
                    }

                    @Override
                    public long utcMillis() {
                        return world.utcMillis();
                    }
                },
                log,
                new Observer(owner),
                new Outputs(owner));
    }

    private void rest(Life current) {
        long now = world.nowNanos();
        current.busyUntilNanos = now + TURN_NANOS;
        current.dozes = false;
        int permille = world.quiet() ? 0 : world.options.process().hiccupPermille();
        if (permille > 0) {
            long draw = Keyed.key(world.options.seed(), Purpose.HICCUP, number, 0, ++turnCount);
            if (Keyed.permille(draw, permille)) {
                // The process hangs: usually briefly, rarely for up to the configured maximum.
                long most = world.options.process().hiccupMaxNanos();
                long bound = Keyed.below(Keyed.part(draw, 1), 20) == 0 ? most : most / 20;
                current.busyUntilNanos =
                        now + Keyed.between(Keyed.part(draw, 2), TURN_NANOS, bound);
                current.dozes = true;
            }
        }
    }

    private void planTimer(Life current) {
        long due = globalNanos(current.raft.deadlineNanos());
        if (due <= world.nowNanos()) {
            // A real node would spin. Here, virtual time must advance.
            due = world.nowNanos() + SPIN_NANOS;
        }
        // If the deadline moved later, keep the old timer. It is set again when it expires.
        if (due < current.timerNanos) {
            current.timerNanos = due;
            world.plan(due, Happening.Kind.TIMER, this, current, null, -1);
        }
    }

    /** Shows every step to the rules of {@link Watch}. */
    private final class Observer implements NodeCore.Observer {
        private final Life current;
        private Effect.RoleName role = Effect.RoleName.FOLLOWER;
        private long term;
        private long deadline;

        Observer(Life current) {
            this.current = current;
        }

        @Override
        public void stepBegins(Raft raft, long localNanos, List<Event> events) {
            role = raft.role();
            term = raft.term();
            deadline = raft.deadlineNanos();
            shadow.votersBefore = shadow.voters();
            world.watch.stepBegins(SimNode.this, raft, localNanos, events);
        }

        @Override
        public void effect(Raft raft, Effect effect) {
            changes.effect(effect);
            if (effect instanceof Effect.Transition transition) {
                world.watch.transition(SimNode.this, transition);
            } else if (effect instanceof Effect.ServeRead
                    && raft.role() == Effect.RoleName.FOLLOWER) {
                world.census.reached(Sometimes.READ_BY_FOLLOWER);
            }
        }

        @Override
        public void applied(Entry entry, @Nullable ClientCall call) {
            world.watch.applied(SimNode.this, entry, current.store.stateHash());
            if (call instanceof Call own && own.asked != null) {
                world.watch.answered(SimNode.this, entry, own.command());
            }
        }

        @Override
        public void restored(Snapshot snapshot) {
            world.watch.restored(SimNode.this, snapshot, current.store.stateHash());
            world.census.reached(Sometimes.SNAPSHOT_INSTALLED);
            if (current.store.sessionCount() > 0) {
                world.census.reached(Sometimes.SESSION_CAME_WITH_SNAPSHOT);
            }
        }

        @Override
        public void stepEnded(Raft raft, long localNanos, List<Event> events) {
            changes.stepEnded(raft);
            world.watch.stepped(SimNode.this, current, localNanos, events);
            if (shadow.lostUpTo == null && raft.repairTarget() != null) {
                world.watch.beginsRepair(SimNode.this);
                shadow.lostUpTo = raft.repairTarget();
            }
            if (raft.appliedIndex() > 0 && raft.committedConfiguration().members().isEmpty()) {
                world.census.reached(Sometimes.APPLIED_WITHOUT_MEMBERS);
            }
            if (shadow.lostUpTo != null && raft.repairTarget() == null) {
                shadow.repaired();
                world.census.reached(Sometimes.LOG_REPAIRED);
            }
            if (role == Effect.RoleName.LEADER && raft.role() != role) {
                world.watch.deposed(SimNode.this, current);
            }
            if (role == raft.role() && term == raft.term() && deadline != raft.deadlineNanos()) {
                world.watch.deadlineMoved(SimNode.this, raft, events);
            }
        }
    }

    /** Executes the core's effects in the simulated world. */
    private final class Outputs implements NodeCore.Outputs {
        private final Life current;

        Outputs(Life current) {
            this.current = current;
        }

        @Override
        public void persist(Effect.Persist persist) {
            shadow.handedOver(persist.writes(), world.watch, SimNode.this);
            changes.written(persist.writes());
            current.writer.add(List.of(persist));
        }

        @Override
        public void send(NodeId to, Message message) {
            if (message instanceof Message.TimeoutNow) {
                shadow.askedToTakeOverNanos = world.nowNanos();
            }
            world.watch.sent(SimNode.this, to, message);
            current.peers.send(to, message);
        }

        /** All nodes here run our code, so a peer that violates the protocol reveals a bug. */
        @Override
        public void disconnect(NodeId peer, String brokenRule) {
            throw new IllegalStateException(brokenRule);
        }

        @Override
        public void save(Effect.CaptureState capture, Image state) {
            current.capturedIndex = capture.index();
            later(current, new Save(capture, state));
        }

        @Override
        public void send(Effect.SendChunk chunk) {
            later(current, chunk);
        }

        @Override
        public void keep(Effect.KeepChunk chunk) {
            later(current, chunk);
        }

        @Override
        public void deleteSnapshot(long index) {
            later(current, new Effect.DeleteSnapshot(index));
        }

        @Override
        public void configured(Configuration members) {
            current.peers.configured(members);
        }

        @Override
        public void committed(Configuration members) {
            current.peers.committed(members);
        }

        @Override
        public void answer(List<NodeCore.Answered> answers) {
            answers.forEach(NodeCore.Answered::deliver);
        }

        @Override
        public Status describe(
                Raft raft, KeyValueStore store, int pending, List<Status.Change> changes) {
            throw new IllegalStateException(
                    "describe must not be called: the simulator asks Raft directly");
        }
    }

    // ---- The snapshot thread ----

    /** A snapshot to be written. */
    private record Save(Effect.CaptureState capture, Image state) {
        @Override
        public String toString() {
            return "save index " + capture.index();
        }
    }

    /** Plans work on snapshots. The jobs run in order, in parallel with writes to the log. */
    private void later(Life current, Object job) {
        long start = Math.max(world.nowNanos(), current.snapshotsBusyUntilNanos);
        boolean writes =
                job instanceof Save || (job instanceof Effect.KeepChunk chunk && chunk.last());
        current.snapshotsBusyUntilNanos = start + (writes ? snapshotNanos() : TURN_NANOS);
        world.plan(
                current.snapshotsBusyUntilNanos, Happening.Kind.SNAPSHOT, this, current, job, -1);
    }

    /**
     * Returns how long the write of a snapshot takes: often much longer than a write to the log.
     */
    private long snapshotNanos() {
        long nanos = 2 * fsyncNanos();
        long draw = Keyed.key(world.options.seed(), Purpose.DISK, number, 1, fsyncCount);
        if (world.quiet() || Keyed.below(draw, 2) == 0) {
            return nanos;
        }
        long slow = nanos * (1 + Keyed.below(Keyed.part(draw, 1), SNAPSHOT_SLOWNESS_MAX));
        return Math.max(nanos, Math.min(slow, SNAPSHOT_NANOS_MAX));
    }

    void snapshotCame(Life current, Object job) {
        try {
            switch (job) {
                case Save(Effect.CaptureState capture, Image state) ->
                        current.snapshotWork.save(capture, state::writeTo);
                case Effect.SendChunk chunk -> {
                    if (current.raft.role() != Effect.RoleName.LEADER) {
                        world.census.reached(Sometimes.SNAPSHOT_TRANSFER_BROKEN_OFF);
                    }
                    if (!isPaused()) {
                        current.snapshotWork.send(chunk);
                    }
                }
                case Effect.KeepChunk chunk -> current.snapshotWork.keep(chunk);
                case Effect.DeleteSnapshot(long index) -> {
                    world.watch.deletes(this, current.raft, index);
                    current.snapshotWork.delete(index);
                }
                default -> throw new IllegalStateException("unknown snapshot job: " + job);
            }
        } catch (DiskFailedException e) {
            halt(current, e);
        } catch (RuntimeException e) {
            world.watch.broken(Rules.SNAPSHOT, this, "fails to handle a snapshot: " + e);
        }
    }

    /** Returns whether this node already has, or is taking, a snapshot of this index. */
    private static boolean isTaken(Life current, long index) {
        Snapshot newest = current.raft.snapshot();
        return current.capturedIndex == index || (newest != null && newest.index() == index);
    }

    /** Checks a result of the work on snapshots, then gives it to the core. */
    private void snapshotWorked(Life current, Input input) {
        switch (input) {
            case Input.Core(Event.SnapshotSaved(Snapshot saved)) -> {
                shadow.saved(saved);
                world.watch.saved(this, saved);
                survival.perhapsLook(current);
            }
            case Input.SnapshotLoaded(Snapshot loaded, KeyValueStore _) -> {
                shadow.saved(loaded);
                if (loaded.index() <= current.raft.commitIndex()) {
                    world.census.reached(Sometimes.SNAPSHOT_OVERTAKEN);
                    if (isTaken(current, loaded.index())) {
                        world.census.reached(Sometimes.SNAPSHOT_TAKEN_AND_RECEIVED);
                    }
                }
                survival.perhapsLook(current);
            }
            case Input.Core(Event.SnapshotSpoilt(long index, long _)) -> {
                // The simulated network damages nothing. But a snapshot is incomplete if one of its
                // chunks did not fit on the disk.
                current.lacksPieces |= disk.fullCount > 0;
                if (!current.lacksPieces) {
                    world.watch.broken(
                            Rules.SNAPSHOT, this, "received a damaged snapshot of index " + index);
                }
            }
            default -> {}
        }
        arrived(current, input);
    }

    // ---- The storage thread ----

    private void writeNextGroup(Life current) {
        if (!current.writer.isBusy() && current.writer.isWaiting()) {
            writeGroup(current);
        }
    }

    /** Writes all waiting log writes as one group, and tries again later if the disk is full. */
    private void writeGroup(Life current) {
        int renamedCount = disk.renamedCount;
        int replacedCount = disk.replacedCount;
        try {
            current.writer.begin();
        } catch (DiskFullException e) {
            world.census.reached(Sometimes.DISK_FULL);
            later(current, DiskWork.WRITE_LOG, FULL_DISK_RETRY_NANOS);
            return;
        } catch (IOException e) {
            halt(current, e);
            return;
        }
        if (disk.replacedCount > replacedCount) {
            world.census.reached(Sometimes.SEGMENT_REPLACED);
            current.doubtfulDrops = DOUBTFUL_DROPS;
        }
        if (powerLostKeepingPercent >= 0
                && (!powerLossAwaitsSegment || disk.renamedCount > renamedCount)) {
            loss = lostPower(powerLostKeepingPercent);
            powerLostKeepingPercent = -1;
            return;
        }
        current.syncMark = disk.syncMark();
        current.syncingTerm = current.raft.term();
        world.plan(world.nowNanos() + fsyncNanos(), Happening.Kind.FSYNC, this, current, null, -1);
    }

    /** Disk work that a real node does in background threads. */
    enum DiskWork {
        WRITE_LOG,
        PREPARE_SPARE,
        SYNC_MARK
    }

    private void later(Life current, DiskWork work, long nanos) {
        world.plan(world.nowNanos() + nanos, Happening.Kind.DISK_WORK, this, current, work, -1);
    }

    void diskWork(Life current, DiskWork work) {
        if (isPaused()) {
            later(current, work, FULL_DISK_RETRY_NANOS);
            return;
        }
        switch (work) {
            case WRITE_LOG -> writeGroup(current);
            case PREPARE_SPARE -> prepareSpare(current);
            case SYNC_MARK -> syncMark(current);
        }
    }

    private void syncMark(Life current) {
        current.syncsMark = false;
        try {
            current.wal.syncMark();
        } catch (IOException e) {
            halt(current, e);
        }
    }

    private void prepareSpare(Life current) {
        boolean full = false;
        try {
            current.wal.prepareSpare();
            current.preparesSpare = false;
        } catch (DiskFullException e) {
            full = true;
            later(current, DiskWork.PREPARE_SPARE, FULL_DISK_RETRY_NANOS);
        } catch (IOException e) {
            halt(current, e);
            return;
        }
        if (full != current.diskIsFull) {
            current.diskIsFull = full;
            arrived(current, new Event.DiskFull(full));
        }
    }

    private long fsyncNanos() {
        var model = world.options.disk();
        long draw = Keyed.key(world.options.seed(), Purpose.DISK, number, 0, ++fsyncCount);
        boolean slow = !world.quiet() && Keyed.permille(draw, model.slowPermille());
        return extraSyncNanos
                + Keyed.between(
                        Keyed.part(draw, 1),
                        model.fsyncMinNanos(),
                        slow ? model.slowMaxNanos() : model.fsyncMaxNanos());
    }

    void fsyncEnded(Life current) {
        if (current.raft.term() > current.syncingTerm) {
            world.census.reached(Sometimes.FSYNC_OUTLIVED_TERM);
        }
        if (disk.errorCount > 0) {
            halt(current, new IOException("Input/output error"));
            return;
        }
        disk.completeSync(current.syncMark);
        shadow.durable(current.writer.group());
        int droppedCount;
        try {
            droppedCount = current.writer.finish();
        } catch (IOException e) {
            halt(current, e);
            return;
        }
        if (current.doubtfulSyncs > 0) {
            current.doubtfulSyncs--;
            survival.look(current);
        } else if (droppedCount > 0 && current.doubtfulDrops > 0) {
            current.doubtfulDrops--;
            survival.look(current);
        } else if (droppedCount > 0) {
            survival.perhapsLook(current);
        }
        if (!isPaused()) {
            writeNextGroup(current);
        }
        takeInputs(current);
    }

    /** Handles the log writer's callbacks, which in a real node go to other threads. */
    private final class LogOutputs implements LogWriter.Outputs {
        private final Life current;

        LogOutputs(Life current) {
            this.current = current;
        }

        @Override
        public void persisted(long ticket) {
            current.inbox.add(new Input.Core(new Event.Persisted(ticket)));
        }

        @Override
        public void written() {
            if (!current.syncsMark) {
                current.syncsMark = true;
                later(current, DiskWork.SYNC_MARK, MARK_NANOS);
            }
        }

        @Override
        public void spareUsed() {
            if (!current.preparesSpare) {
                current.preparesSpare = true;
                later(current, DiskWork.PREPARE_SPARE, TURN_NANOS);
            }
        }
    }
}
