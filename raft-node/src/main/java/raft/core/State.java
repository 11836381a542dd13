package raft.core;

import org.jspecify.annotations.Nullable;

import raft.base.Bytes;
import raft.base.Refusal;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * The state of one node (Figure 2, "State"), with the operations that change several parts of it
 * together. For example, {@link #append} adds an entry to the log, updates the members and queues
 * the disk write.
 *
 * <p>{@link Elections}, {@link Replication} and the other parts of the algorithm share this object.
 * It does not depend on them. Only {@link Raft}'s thread may use it. Term and vote change only in
 * {@link #saveHardState}, and only {@link Transitions} changes the role.
 */
final class State {
    final RaftConfig config;
    final RaftLog log;

    /** Updated with every configuration entry that is appended to the log or truncated from it. */
    final Membership membership;

    final Snapshots snapshots;
    final Space space;
    final Durability durability;
    final Repair repair;
    final Tally tally = new Tally();

    // Figure 2, persistent.
    private LogWrite.HardState hardState;

    // Figure 2, volatile.
    private long commitIndex;
    private long appliedIndex;
    private Role role = new Role.Follower(null);
    private long leaderHeardNanos;

    /**
     * A leadership transfer that was still running when this node stepped down. {@link Handover}
     * answers the transfer request once this node knows the next leader, or after a timeout.
     */
    Role.@Nullable Transfer openTransfer;

    // The time and the effects of the current step (one call of Raft.step).
    private long nowNanos;
    private List<Effect> effects = new ArrayList<>();

    /** Creates the state of a follower that knows no leader yet, from what storage recovered. */
    State(RaftConfig config, Recovered recovered, long nowNanos) {
        this.config = config;
        this.hardState = recovered.hardState();
        this.log = new RaftLog(recovered.baseIndex(), recovered.baseTerm(), recovered.entries());
        if (log.lastTerm() > hardState.term()) {
            throw new IllegalStateException(
                    "no entry may have a later term (§5.1): the recovered log ends in term "
                            + log.lastTerm()
                            + ", but the saved term is "
                            + hardState.term());
        }
        this.snapshots = new Snapshots(recovered.snapshot());
        this.space = new Space(config, log, snapshots);
        this.commitIndex = snapshots.newestIndex();
        this.appliedIndex = commitIndex;
        this.membership = Membership.recovered(config.initial(), recovered);
        this.durability = new Durability(log);
        this.repair = new Repair(recovered);
        this.nowNanos = nowNanos;
        this.leaderHeardNanos =
                recovered.isEmpty() ? nowNanos - config.electionTimeoutNanos() : nowNanos;
    }

    // ---- The current step ----

    /**
     * @throws IllegalStateException if time goes backwards
     */
    void nowNanos(long next) {
        if (next < nowNanos) {
            throw new IllegalStateException("time went back from " + nowNanos + " to " + next);
        }
        nowNanos = next;
    }

    long nowNanos() {
        return nowNanos;
    }

    void emit(Effect effect) {
        effects.add(effect);
    }

    /** Emits the queued writes, then the messages that no longer wait for the disk. */
    void emitDurable() {
        durability.issue(nowNanos, effects);
        durability.release(hardState.term(), effects);
    }

    /** Returns all effects emitted since the last call, in order. */
    List<Effect> takeEffects() {
        List<Effect> taken = effects;
        effects = new ArrayList<>();
        return taken;
    }

    // ---- Reading and changing the state ----

    long term() {
        return hardState.term();
    }

    @Nullable NodeId votedFor() {
        return hardState.votedFor();
    }

    Role role() {
        return role;
    }

    /** Called only by {@link Transitions}. */
    void role(Role next) {
        role = next;
    }

    /**
     * When this node last heard from a leader. A new term does not reset this time, because the old
     * leader may still serve reads under its lease. A restarted node has lost this value and
     * assumes that it heard from a leader at the moment of the restart.
     */
    long leaderHeardNanos() {
        return leaderHeardNanos;
    }

    /** Called only by {@link Transitions}. */
    void leaderHeard() {
        leaderHeardNanos = nowNanos;
    }

    long commitIndex() {
        return commitIndex;
    }

    void commitIndex(long index) {
        commitIndex = index;
    }

    long appliedIndex() {
        return appliedIndex;
    }

    void appliedIndex(long index) {
        appliedIndex = index;
    }

    void saveHardState(long term, @Nullable NodeId votedFor) {
        hardState = new LogWrite.HardState(term, votedFor);
        durability.writeHardState(hardState);
    }

    Entry append(Role.Leader leader, Entry.Kind kind, Bytes payload) {
        Entry entry = new Entry(log.lastIndex() + 1, hardState.term(), kind, payload);
        addToLog(entry);
        durability.writeEntries(List.of(entry));
        leader.uncommittedBytes += entry.sizeBytes();
        return entry;
    }

    void addToLog(Entry entry) {
        log.append(entry);
        if (entry.kind().isConfiguration()) {
            membership.appended(entry);
            membershipChanged();
        }
    }

    void membershipChanged() {
        if (role instanceof Role.Leader leader) {
            followMembership(leader);
        }
        emit(new Effect.Configured(membership.latestIndex(), membership.latest()));
    }

    /** Keeps one {@link Progress} for every member except this node. */
    void followMembership(Role.Leader leader) {
        Configuration now = membership.latest();
        leader.progress.keySet().removeIf(id -> !now.contains(id));
        for (Configuration.Member member : now.members()) {
            if (!member.id().equals(config.self())) {
                leader.progress.computeIfAbsent(
                        member.id(),
                        id -> new Progress(member.addedIndex(), log.lastIndex() + 1, nowNanos));
            }
        }
    }

    void commitUpTo(long index) {
        commitIndex = Math.max(commitIndex, index);
    }

    /**
     * Ends a running {@link Repair} once the durable log is as up-to-date as it was before it lost
     * entries.
     */
    void continueRepair() {
        if (repair.isRunning()) {
            long index = durability.durableIndex();
            repair.logIsDurable(new LogEnd(log.termAt(index), index));
        }
    }

    /**
     * Acknowledges to the leader that the logs agree up to {@code index}, once these entries are
     * durable. If the mark shows a loss, tells the leader instead that entries are missing.
     */
    void acknowledge(NodeId leader, long index) {
        durability.sendAfterLog(
                leader,
                repair.followsMark()
                        ? repairNeeded(Math.max(index, log.baseIndex()))
                        : new Message.AppendAccepted(term(), index));
    }

    /**
     * @param index last index at which this log may agree with the leader's
     */
    Message.RepairNeeded repairNeeded(long index) {
        return new Message.RepairNeeded(term(), index, log.termAt(index));
    }

    long reachedByMajority(Role.Leader leader, long own, ToLongFunction<Progress> ofPeer) {
        return Quorum.reachedByMajority(leader.perVoter(membership.voters(), own, ofPeer));
    }

    List<NodeId> otherVoters() {
        return membership.voters().stream().filter(id -> !id.equals(config.self())).toList();
    }

    /**
     * Returns whether {@code granted} contains a majority of the voters. This node counts only if
     * it is a voter (thesis §4.2.2).
     */
    boolean isMajority(Collection<NodeId> granted) {
        long count = granted.stream().filter(membership::isVoter).count();
        return count >= Quorum.size(membership.voters().size());
    }

    /**
     * Returns the replication state of {@code peer}, or null. An answer can still arrive after this
     * node has stepped down or has removed the peer. Then the result is null.
     */
    @Nullable Progress progressOf(NodeId peer) {
        return role instanceof Role.Leader leader ? leader.progress.get(peer) : null;
    }

    void refuse(long requestId, Refusal reason, String detail) {
        emit(new Effect.Refuse(requestId, reason, leader(), detail));
    }

    /**
     * Returns the leader of the current term, as far as this node knows. That may be this node
     * itself.
     */
    @Nullable NodeId leader() {
        return switch (role) {
            case Role.Leader ignored -> config.self();
            case Role.Follower follower -> follower.leader;
            case Role.PreCandidate ignored -> null;
            case Role.Candidate ignored -> null;
        };
    }
}
