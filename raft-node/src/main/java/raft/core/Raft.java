package raft.core;

import org.jspecify.annotations.Nullable;

import raft.base.Bytes;
import raft.core.Effect.RoleName;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * The Raft algorithm of one node: events in, effects out.
 *
 * <p>One thread owns this object. It has no clock, disk, network or state machine: the caller
 * passes the current time and events, and executes the effects. The same constructor arguments and
 * the same calls always give the same effects. The simulator and the tests rely on that.
 *
 * <p>It implements:
 *
 * <ul>
 *   <li>leader election (§5.2) with pre-vote (thesis §9.6). Nodes refuse to vote while a leader is
 *       alive (thesis §4.2.3), and a leader without a quorum steps down (CheckQuorum, thesis §6.2).
 *   <li>log replication (§5.3) with pipelining (thesis §10.2.1). To find where two logs match, the
 *       leader goes back a whole term at a time.
 *   <li>the commit rule of §5.4.2, with a no-op at the start of each term (§8).
 *   <li>linearizable reads on the leader and on followers, confirmed by a heartbeat round (thesis
 *       §6.4). The leader can also use a lease (thesis §6.4.1).
 *   <li>snapshots (§7), membership changes of one server at a time (thesis §4) and leadership
 *       transfer (thesis §3.10).
 * </ul>
 *
 * <p>A {@link #step} first handles all its events, which may change the state and collect disk
 * writes. Then, once per step, a leader advances the commit index, sends entries and starts a
 * heartbeat round for waiting reads. After that the step emits the writes, sends the votes and
 * acknowledgements whose data is durable, applies committed entries and serves reads. So the events
 * of one step share disk writes (group commit) and AppendEntries messages.
 *
 * <p>This class owns that order, the check of each message's term (§5.1) and the dispatch of
 * events. The other rules are in separate classes: {@link Transitions} and {@link Elections} (§5.2,
 * §5.4.1), {@link Following} and {@link Replication} (§5.3, §5.4.2), {@link Heartbeats} and {@link
 * Reads} (§8, thesis §6.4), {@link Compaction} (§7), {@link Reconfiguration} (thesis §4), {@link
 * Handover} (thesis §3.10). They share one {@link State} and do not depend on this class.
 *
 * <p>An {@link IllegalStateException} means a bug or a disk that lost synced data, and the node
 * must stop. A peer's message cannot cause one: {@link MessageCheck} rejects wrong messages first.
 */
public final class Raft {
    private final State state;
    private final ElectionTimer electionTimer;
    private final Heartbeats heartbeats;
    private final Transitions transitions;
    private final Elections elections;
    private final Compaction compaction;
    private final Following following;
    private final Replication replication;
    private final Reads reads;
    private final Handover handover;
    private final Reconfiguration reconfiguration;
    private final MessageCheck messageCheck;
    private final Invariants invariants = new Invariants();

    /**
     * Creates a follower that knows no leader yet, from what storage recovered.
     *
     * @param nowNanos current time, on the clock of {@link #step}
     */
    public Raft(RaftConfig config, Recovered recovered, long nowNanos) {
        this.state = new State(config, recovered, nowNanos);
        this.electionTimer = new ElectionTimer(config, nowNanos);
        this.heartbeats = new Heartbeats(state);
        this.transitions = new Transitions(state, electionTimer, heartbeats);
        this.elections = new Elections(state, electionTimer, transitions);
        this.compaction = new Compaction(state, transitions);
        this.following = new Following(state, transitions);
        this.replication = new Replication(state, heartbeats, compaction);
        this.reads = new Reads(state, heartbeats);
        this.handover = new Handover(state, transitions);
        this.reconfiguration = new Reconfiguration(state, handover);
        this.messageCheck = new MessageCheck(state, following);
    }

    /** Handles one event, like {@link #step(long, List)}. */
    public List<Effect> step(long nowNanos, Event event) {
        return step(nowNanos, List.of(event));
    }

    /**
     * Handles events in order. The time is {@code nowNanos} for all of them.
     *
     * @param nowNanos monotonic time, never less than in the previous call
     * @return what the caller must do, in order
     * @throws IllegalStateException if an invariant is broken; the node must stop
     */
    public List<Effect> step(long nowNanos, List<Event> events) {
        state.nowNanos(nowNanos);
        for (Event event : events) {
            switch (event) {
                case Event.Timer() -> timer();
                case Event.Receive(NodeId from, Message message) -> receive(from, message);
                case Event.Persisted(long ticket) -> elections.persisted(ticket);
                case Event.Propose(long requestId, Bytes command, long roomBytes) ->
                        replication.propose(requestId, command, roomBytes);
                case Event.DiskFull(boolean full) -> state.space.diskFull(full);
                case Event.Read(long requestId, boolean lease) -> reads.read(requestId, lease);
                case Event.ChangeMembership(long requestId, Change change) ->
                        reconfiguration.changeMembership(requestId, change);
                case Event.TransferLeadership(long requestId, NodeId to) ->
                        handover.transferLeadership(requestId, to);
                case Event.StartElection(long requestId) -> elections.startElection(requestId);
                case Event.TakeSnapshot(long requestId) -> state.snapshots.request(requestId);
                case Event.SnapshotSaved(Snapshot snapshot) -> compaction.snapshotSaved(snapshot);
                case Event.SnapshotFailed() -> compaction.snapshotFailed();
                case Event.SnapshotReceived(Snapshot snapshot) ->
                        compaction.snapshotReceived(snapshot);
                case Event.SnapshotSpoilt(long index, long term) ->
                        compaction.snapshotSpoilt(index, term);
            }
        }
        handover.endOpenTransfer();
        switch (state.role()) {
            case Role.Leader leader -> lead(leader);
            case Role.Follower follower -> reads.askForReads(follower);
            case Role.PreCandidate ignored -> {}
            case Role.Candidate ignored -> {}
        }
        state.emitDurable();
        state.continueRepair();
        applyCommitted();
        switch (state.role()) {
            case Role.Leader leader -> {
                reads.serveReads(leader);
                reconfiguration.leaveIfRemoved(leader);
            }
            case Role.Follower follower -> reads.serveReads(follower);
            case Role.PreCandidate ignored -> {}
            case Role.Candidate ignored -> {}
        }
        compaction.considerSnapshot();
        invariants.check(this);
        return state.takeEffects();
    }

    /** Returns when the next {@link Event.Timer} is due, on the clock of {@link #step}. */
    public long deadlineNanos() {
        return state.role() instanceof Role.Leader leader
                ? leader.nextHeartbeatNanos
                : electionTimer.deadlineNanos();
    }

    // ---- Time ----

    private void timer() {
        if (state.nowNanos() < deadlineNanos()) {
            return;
        }
        switch (state.role()) {
            case Role.Leader leader -> {
                if (heartbeats.quorumContactIsLost(leader)) {
                    state.tally.count(Tally.Kind.STEP_DOWN_NO_QUORUM);
                    transitions.becomeFollower(
                            state.term(), null, "no quorum answered for two election timeouts");
                } else if (diskIsStalled()) {
                    state.tally.count(Tally.Kind.STEP_DOWN_DISK_STALLED);
                    handover.handOver(
                            leader, "its disk stalled for an election timeout", Effect.Cause.USUAL);
                } else if (state.space.isBetterElsewhere(state, leader)) {
                    state.tally.count(Tally.Kind.STEP_DOWN_DISK_FULL);
                    handover.handOver(
                            leader, "its disk is full, and others have space", Effect.Cause.USUAL);
                } else {
                    handover.endOverdue(leader);
                    reconfiguration.endOverdue(leader);
                    heartbeats.startHeartbeatRound(leader);
                }
            }
            case Role.Follower ignored -> stand("election timeout without a leader");
            case Role.PreCandidate ignored -> stand("pre-vote without a majority");
            case Role.Candidate ignored -> stand("election without a winner");
        }
    }

    /**
     * Starts a pre-vote if this node may stand for election. That is checked again at every
     * timeout, because a snapshot may have changed the members.
     */
    private void stand(String reason) {
        if (elections.mayStartElection()) {
            transitions.becomePreCandidate(reason);
        } else {
            elections.waitForLeader();
        }
    }

    /**
     * Returns whether the disk has not answered for an election timeout. A leader with such a disk
     * may fail to answer clients, but its heartbeats keep the others from electing a new leader. A
     * single voter has no other node to hand over to, so it continues.
     */
    private boolean diskIsStalled() {
        return state.membership.voters().size() > 1
                && state.durability.silentNanos(state.nowNanos())
                        >= state.config.electionTimeoutNanos();
    }

    // ---- Messages ----

    private void receive(NodeId from, Message message) {
        String brokenRule = messageCheck.brokenRule(from, message);
        if (brokenRule != null) {
            state.emit(new Effect.Disconnect(from, brokenRule));
            return;
        }
        // The sender need not be a known member: the entry that added it may not have arrived yet
        // (thesis §4.2.2).
        if (elections.isDisruptive(message)) {
            elections.countDisruptive();
            if (message instanceof Message.PreVoteRequest request) {
                reconfiguration.tellRemoved(from, request);
            }
            return;
        }
        // §5.1, in every role: a higher term makes this node a follower. A message of a lower term
        // is refused or ignored.
        if (message.term() > state.term()) {
            if (state.role() instanceof Role.Leader) {
                state.tally.count(Tally.Kind.STEP_DOWN_HIGHER_TERM);
            }
            transitions.becomeFollower(
                    message.term(), null, "saw term " + message.term() + " of " + from);
        } else if (message.term() < state.term()) {
            refuseOldTerm(from, message);
            return;
        }
        switch (message) {
            case Message.PreVoteRequest request -> elections.preVoteRequest(from, request);
            case Message.PreVoteReply reply -> elections.preVoteReply(from, reply);
            case Message.VoteRequest request -> elections.voteRequest(from, request);
            case Message.VoteReply reply -> elections.voteReply(from, reply);
            case Message.AppendEntries append -> following.appendEntries(from, append);
            case Message.AppendAccepted accepted -> replication.appendAccepted(from, accepted);
            case Message.AppendRejected rejected -> replication.appendRejected(from, rejected);
            case Message.Heartbeat heartbeat -> {
                following.heartbeat(from, heartbeat);
                reads.askAgainIfOverdue(from);
                reads.checkClaimedLoss(from);
            }
            case Message.HeartbeatReply reply -> replication.heartbeatReply(from, reply);
            case Message.InstallSnapshot piece -> compaction.installSnapshot(from, piece);
            case Message.SnapshotReply reply -> compaction.snapshotReply(from, reply);
            case Message.RepairNeeded needed -> replication.repairNeeded(from, needed);
            case Message.TimeoutNow ignored -> elections.timeoutNow(from);
            case Message.ReadIndexRequest(long ignored, long token) ->
                    reads.readIndexRequest(from, token);
            case Message.ReadIndexReply reply -> reads.readIndexReply(from, reply);
        }
    }

    private void refuseOldTerm(NodeId from, Message message) {
        long term = state.term();
        if (message instanceof Message.PreVoteRequest || message instanceof Message.VoteRequest) {
            state.tally.count(Tally.Kind.VOTE_REFUSED_OLD_TERM);
        }
        switch (message) {
            case Message.PreVoteRequest request ->
                    state.durability.sendAfterHardState(
                            from, new Message.PreVoteReply(term, request.prospectiveTerm(), false));
            case Message.VoteRequest ignored ->
                    state.durability.sendAfterHardState(from, new Message.VoteReply(term, false));
            case Message.AppendEntries append ->
                    state.durability.sendAfterHardState(
                            from, new Message.AppendRejected(term, append.prevLogIndex(), 0, 0));
            // Do not echo the heartbeat's round number, because that number belongs to the old
            // term. The sender may lead the current term by now. It would then count the reply for
            // a round of the current term, and serve reads that no quorum confirmed.
            case Message.Heartbeat ignored ->
                    state.durability.sendAfterHardState(
                            from,
                            new Message.HeartbeatReply(term, Message.HeartbeatReply.NO_ROUND));
            // Replies to requests of an earlier term are obsolete.
            case Message.PreVoteReply ignored -> {}
            case Message.VoteReply ignored -> {}
            case Message.AppendAccepted ignored -> {}
            case Message.AppendRejected ignored -> {}
            case Message.HeartbeatReply ignored -> {}
            case Message.SnapshotReply ignored -> {}
            case Message.RepairNeeded ignored -> {}
            case Message.ReadIndexReply ignored -> {}
            // The sender learns the newer term from heartbeats.
            case Message.InstallSnapshot ignored -> {}
            case Message.TimeoutNow ignored -> {}
            case Message.ReadIndexRequest ignored -> {}
        }
    }

    // ---- The end of a step ----

    /**
     * Does a leader's work for all events of a step: commits, sends entries and starts a heartbeat
     * round for waiting reads.
     */
    private void lead(Role.Leader leader) {
        replication.advanceCommit(leader);
        reconfiguration.continueCatchUp(leader);
        handover.continueTransfer(leader);
        // One round at a time: reads that arrive during a round share the next one.
        if (Reads.hasReadWithoutRound(leader)
                && heartbeats.confirmedRound(leader) == leader.round) {
            heartbeats.startHeartbeatRound(leader);
        }
        leader.progress.forEach(replication::replicate);
    }

    private void applyCommitted() {
        while (state.appliedIndex() < state.commitIndex()) {
            state.appliedIndex(state.appliedIndex() + 1);
            Entry entry = state.log.entry(state.appliedIndex());
            state.emit(new Effect.Apply(entry, takeRequest(entry)));
            state.snapshots.applied(entry);
        }
        state.membership.committed(state.commitIndex());
    }

    /**
     * Removes the client request that waits for this entry and returns its id, or 0 if there is
     * none. If another leader's entry took this index, the request is given up.
     */
    private long takeRequest(Entry entry) {
        if (!(state.role() instanceof Role.Leader leader)) {
            return 0;
        }
        leader.uncommittedBytes -= entry.sizeBytes();
        Role.PendingCommand command = leader.commands.remove(entry.index());
        if (command == null) {
            return 0;
        }
        if (command.term() != entry.term()) {
            state.emit(new Effect.GiveUp(command.requestId(), "another entry took its place"));
            return 0;
        }
        return command.requestId();
    }

    // ---- State, for status, traces and tests ----

    /**
     * Returns whether this leader's lease lasts beyond {@code nowNanos} (thesis §6.4.1).
     *
     * @param nowNanos time on the clock of {@link #step}
     */
    public boolean holdsLease(long nowNanos) {
        return state.role() instanceof Role.Leader leader
                && heartbeats.leaseHolds(leader)
                && nowNanos < leader.leaseEndNanos;
    }

    public RoleName role() {
        return state.role().name();
    }

    public long term() {
        return state.term();
    }

    public @Nullable NodeId votedFor() {
        return state.votedFor();
    }

    /**
     * Returns the leader of the current term, as far as this node knows. That may be this node
     * itself.
     */
    public @Nullable NodeId leader() {
        return state.leader();
    }

    public long commitIndex() {
        return state.commitIndex();
    }

    public long appliedIndex() {
        return state.appliedIndex();
    }

    public long lastIndex() {
        return state.log.lastIndex();
    }

    /** Returns the index of the first entry in the log, or of the next one if the log is empty. */
    public long firstIndex() {
        return state.log.baseIndex() + 1;
    }

    /** Returns the newest snapshot on the disk, or null if there is none. */
    public @Nullable Snapshot snapshot() {
        return state.snapshots.newest();
    }

    /** Returns the latest configuration in the log. It applies even if it is not committed yet. */
    public Configuration configuration() {
        return state.membership.latest();
    }

    /** Returns the log index of {@link #configuration}; 0 for the initial members. */
    public long configurationIndex() {
        return state.membership.latestIndex();
    }

    /** Whether this node is a voter or learner of the newest committed configuration. */
    public boolean isMember() {
        return state.membership.committed().contains(state.config.self());
    }

    /** Returns the latest configuration that is known to be committed. */
    public Configuration committedConfiguration() {
        return state.membership.committed();
    }

    /** Whether this node's disk has no space for more data. */
    public boolean isDiskFull() {
        return state.space.isDiskFull();
    }

    /** Bytes of all entries in memory. */
    public long logBytes() {
        return state.log.sizeBytes();
    }

    /**
     * Returns at most {@code countMax} entries from {@code fromIndex} on, without those that were
     * compacted.
     */
    public List<Entry> entries(long fromIndex, int countMax) {
        List<Entry> found = new ArrayList<>();
        long first = Math.max(fromIndex, firstIndex());
        for (long index = first;
                index <= state.log.lastIndex() && found.size() < countMax;
                index++) {
            found.add(state.log.entry(index));
        }
        return found;
    }

    /**
     * Returns when this node last heard from its leader, on the clock of {@link #step}. For a
     * leader: when it last heard from a majority. Meaningless while no leader is known.
     */
    public long leaderContactNanos() {
        return switch (state.role()) {
            case Role.Leader leader ->
                    state.reachedByMajority(leader, state.nowNanos(), Progress::lastAckNanos);
            case Role.Follower ignored -> state.leaderHeardNanos();
            case Role.PreCandidate ignored -> 0;
            case Role.Candidate ignored -> 0;
        };
    }

    public long lastTerm() {
        return state.log.lastTerm();
    }

    /** Returns whether the current term and vote are on this node's disk. */
    public boolean isHardStateDurable() {
        return state.durability.isHardStateDurable();
    }

    /** Returns the last index up to which the log is on this node's disk. */
    public long durableIndex() {
        return state.durability.durableIndex();
    }

    /**
     * If this node lost entries that it had acknowledged, returns where its log ended before the
     * loss, according to the mark or to the leader. Returns null if nothing is missing. While
     * entries are missing, the node starts no election.
     */
    public @Nullable LogEnd repairTarget() {
        return state.repair.target();
    }

    /** Returns what a leader knows about its followers, ordered by name; empty for other roles. */
    public List<PeerView> peerViews() {
        if (!(state.role() instanceof Role.Leader leader)) {
            return List.of();
        }
        List<PeerView> views = new ArrayList<>(leader.progress.size());
        leader.progress.forEach((id, progress) -> views.add(PeerView.of(id, progress)));
        return Collections.unmodifiableList(views);
    }

    /** Returns the total size of the log entries after {@code index}. Takes linear time. */
    public long bytesBehind(long index) {
        return state.log.bytesBehind(index);
    }

    /** Returns the counts of refused votes, step-downs and truncated entries. */
    public Tally tally() {
        return state.tally;
    }

    /** Returns the log index of {@link #committedConfiguration}; 0 for the initial members. */
    public long committedConfigurationIndex() {
        return state.membership.committedIndex();
    }

    /** Returns a leader's followers, for {@link Invariants}; empty for other roles. */
    Map<NodeId, Progress> followers() {
        return state.role() instanceof Role.Leader leader
                ? leader.progress
                : Collections.emptyMap();
    }

    Membership membership() {
        return state.membership;
    }

    /**
     * Returns the index of the first entry of a leader's term; {@link Long#MAX_VALUE} for other
     * roles.
     */
    long termStartIndex() {
        return state.role() instanceof Role.Leader leader ? leader.termStartIndex : Long.MAX_VALUE;
    }

    /**
     * What a leader knows about one follower.
     *
     * @param state "probe", "replicate", "snapshot", or "repair" for a follower that lost entries
     * @param inflightCount number of AppendEntries that were sent but not acknowledged
     * @param inflightBytes size of the entries in them
     * @param lastSendNanos when entries or a snapshot chunk were last sent, on the clock of {@link
     *     #step}; 0 if never
     * @param lastAckNanos when the follower last answered, on the same clock; at first, when the
     *     leader began to track it
     */
    public record PeerView(
            NodeId id,
            String state,
            long matchIndex,
            long nextIndex,
            int inflightCount,
            long inflightBytes,
            long lastSendNanos,
            long lastAckNanos) {
        private static PeerView of(NodeId id, Progress progress) {
            return new PeerView(
                    id,
                    switch (progress.state()) {
                        case PROBE -> progress.isRepairing() ? "repair" : "probe";
                        case REPLICATE -> "replicate";
                        case SNAPSHOT -> "snapshot";
                    },
                    progress.matchIndex(),
                    progress.nextIndex(),
                    progress.inflightCount(),
                    progress.inflightBytes(),
                    progress.lastAppendNanos(),
                    progress.lastAckNanos());
        }
    }
}
