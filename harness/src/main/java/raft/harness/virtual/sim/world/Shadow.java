package raft.harness.virtual.sim.world;

import org.jspecify.annotations.Nullable;

import raft.core.Configuration;
import raft.core.Effect.RoleName;
import raft.core.Entry;
import raft.core.LogEnd;
import raft.core.LogWrite;
import raft.core.NodeId;
import raft.core.Recovered;
import raft.core.Snapshot;
import raft.harness.judge.Rules;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A copy of a node's Raft state that the simulator derives from the node's disk writes: the state
 * in memory, and the part of it that is durable. The checks compare the node's behaviour with this
 * copy.
 */
final class Shadow {
    /** A term, a vote and a log. */
    static final class Copy {
        long term;
        @Nullable NodeId votedFor;
        final ArrayList<Entry> log = new ArrayList<>();

        /**
         * Last index that the node has compacted. {@link #log} still starts at index 1: up to the
         * compacted index, it holds the cluster's committed entries.
         */
        long base;

        private final List<Entry> committed;

        Copy(List<Entry> committed) {
            this.committed = committed;
        }

        void become(Recovered recovered) {
            term = recovered.hardState().term();
            votedFor = recovered.hardState().votedFor();
            restart(recovered.baseIndex());
            log.addAll(recovered.entries());
        }

        void become(Copy other) {
            term = other.term;
            votedFor = other.votedFor;
            base = other.base;
            log.clear();
            log.addAll(other.log);
            forgetMembers();
        }

        private void restart(long index) {
            log.clear();
            log.addAll(committed.subList(0, (int) Math.min(index, committed.size())));
            base = index;
            forgetMembers();
        }

        void write(LogWrite write) {
            switch (write) {
                case LogWrite.HardState(long newTerm, NodeId vote) -> {
                    term = newTerm;
                    votedFor = vote;
                }
                case LogWrite.Append(List<Entry> entries) -> log.addAll(entries);
                case LogWrite.Truncate(long from) -> truncate(from);
                case LogWrite.StartAfter(long index, long ignored, boolean keepsSuffix) -> {
                    if (keepsSuffix) {
                        base = index;
                    } else {
                        restart(index);
                    }
                }
            }
        }

        void truncate(long from) {
            log.subList((int) Math.min(log.size(), from - 1), log.size()).clear();
            if (membersIndex > log.size()) {
                forgetMembers();
            }
            lookedAtCount = Math.min(lookedAtCount, log.size());
        }

        long lastIndex() {
            return log.size();
        }

        long lastTerm() {
            return termAt(lastIndex());
        }

        LogEnd end() {
            return new LogEnd(lastTerm(), lastIndex());
        }

        boolean hasConfigurationFrom(long index) {
            return log.subList((int) Math.min(log.size(), index - 1), log.size()).stream()
                    .anyMatch(entry -> entry.kind() == Entry.Kind.CONFIGURATION);
        }

        /** Returns the newest configuration in the log. The result is cached. */
        @SuppressWarnings("ReferenceEquality") // Comparing references is cheap, and enough here.
        Configuration members(Configuration initial) {
            if (lookedAtCount == 0 && members != initial) {
                place(initial, 0);
            }
            for (int i = log.size() - 1; i >= lookedAtCount; i--) {
                if (log.get(i).kind().isConfiguration()) {
                    place(Configuration.decode(log.get(i).payload()), i + 1);
                    break;
                }
            }
            lookedAtCount = log.size();
            return members;
        }

        private void place(Configuration configuration, int index) {
            members = configuration;
            membersIndex = index;
            voters = configuration.voters();
        }

        /**
         * Number of entries that were already searched for configurations. The search runs after
         * every step, so it must be fast.
         */
        private int lookedAtCount;

        private Configuration members = Configuration.NONE;
        private List<NodeId> voters = List.of();

        /** Log index of {@link #members}; 0 for the initial members. */
        private int membersIndex;

        private void forgetMembers() {
            lookedAtCount = 0;
            membersIndex = 0;
        }

        /** Returns the term of an entry; 0 for index 0, and -1 after the last entry. */
        long termAt(long index) {
            return index == 0 ? 0 : index > log.size() ? -1 : log.get((int) index - 1).term();
        }
    }

    final Copy memory;
    final Copy durable;

    private final List<Entry> committed;
    private final Configuration initial;

    /** All snapshots that were ever saved on this disk. */
    private final List<Snapshot> saved = new ArrayList<>();

    /**
     * @param committed the committed entries of the whole cluster; this list grows
     */
    Shadow(List<Entry> committed, Configuration initial) {
        this.committed = committed;
        this.initial = initial;
        this.memory = new Copy(committed);
        this.durable = new Copy(committed);
    }

    /** Returns the voters of the newest configuration in this node's log (thesis §4.1). */
    List<NodeId> voters() {
        memory.members(initial);
        return memory.voters;
    }

    /** Returns the newest configuration in this node's log. */
    Configuration members() {
        return memory.members(initial);
    }

    /** Returns the log index of {@link #members()}; 0 for the initial members. */
    long membersIndex() {
        memory.members(initial);
        return memory.membersIndex;
    }

    /**
     * Returns whether this node uses a configuration that the other node's log lacks, although that
     * log has entries of a later term than the configuration.
     */
    boolean hasMembersOverruledBy(Shadow other) {
        long term = memory.termAt(membersIndex());
        return other.memory.termAt(membersIndex()) != term && other.memory.lastTerm() > term;
    }

    /**
     * The configuration that {@link #goesBy} checked last, so that it can skip an unchanged one.
     */
    private @Nullable Configuration compared;

    private List<NodeId> comparedVoters = List.of();

    /**
     * Checks that a node uses the newest configuration in its log, also after the log was truncated
     * (thesis §4.1).
     */
    @SuppressWarnings("ReferenceEquality") // Comparing references is cheap, and enough here.
    void goesBy(Configuration members, SimInvariants simInvariants, SimNode node) {
        List<NodeId> voters = voters();
        if (members != compared || voters != comparedVoters) {
            compared = members;
            comparedVoters = voters;
            // A node that waits to be added does not know any members.
            if (!members.equals(Configuration.NONE) && !members.voters().equals(voters)) {
                simInvariants.broken(
                        Rules.CONFIGURATIONS,
                        node,
                        "uses the voters "
                                + members.voters()
                                + ", but the newest configuration in its log has "
                                + voters);
            }
        }
    }

    /** The node's voters at the beginning of its current step. */
    List<NodeId> votersBefore = List.of();

    void saved(Snapshot snapshot) {
        saved.add(snapshot);
    }

    /** Returns whether the disk ever had a snapshot with exactly this last entry. */
    boolean hasSaved(long index, long term) {
        return saved.stream().anyMatch(snapshot -> snapshot.isOf(index, term));
    }

    boolean hasSaved(long index) {
        return saved.stream().anyMatch(snapshot -> snapshot.index() == index);
    }

    /** Returns whether the disk ever had a snapshot that covers this index and matches the log. */
    boolean isInSnapshot(long index) {
        return saved.stream()
                .anyMatch(snapshot ->
                        snapshot.index() >= index
                                && memory.termAt(snapshot.index()) == snapshot.term());
    }

    /** Whether the log was damaged, so the node may recover less than was durable. */
    boolean logDamaged;

    /** Whether damage has brought back entries of a later term, so that the log looks complete. */
    boolean hasHiddenLoss;

    private LogEnd endBeforeDamage = LogEnd.EMPTY;

    /** The end of the log before it lost entries; null if none are missing. */
    @Nullable LogEnd lostUpTo;

    /** {@link #lostUpTo} if the node is sure of it, so that it may vote; otherwise null. */
    @Nullable LogEnd knownLoss;

    /** Returns how far a node's log reached, or null if the node cannot know. */
    static @Nullable LogEnd knownEnd(Recovered recovered) {
        return recovered.knowsLoss() || !recovered.lostEntries() ? recovered.acknowledged() : null;
    }

    /** Returns about how many entries a repair has yet to bring. */
    long missingCount() {
        return lostUpTo == null ? 0 : Math.max(0, lostUpTo.index() - memory.lastIndex());
    }

    boolean isIntact() {
        return !logDamaged && lostUpTo == null && diskLostAt == null;
    }

    void repaired() {
        endBeforeDamage = LogEnd.EMPTY;
        lostUpTo = null;
        knownLoss = null;
    }

    /**
     * Returns whether this node counts towards the majority that a committed entry needs. It counts
     * if the entry is on its disk. It also counts if disk damage destroyed the entry: such a node
     * votes as if it still had the entry, so it cannot help to elect a leader that lacks it.
     */
    boolean vouchesFor(Entry entry) {
        return durable.termAt(entry.index()) == entry.term()
                || isUpTo(lostUpTo, entry)
                || isUpTo(diskLostAt, entry);
    }

    private static boolean isUpTo(@Nullable LogEnd end, Entry entry) {
        return end != null && end.compareTo(new LogEnd(entry.term(), entry.index())) >= 0;
    }

    /**
     * The end of the log on the disk that this member lost; null if the node has lost no disk or is
     * no longer a member. The other nodes reject the votes and acknowledgements of a member that
     * lost its disk.
     */
    @Nullable LogEnd diskLostAt;

    /** Writes that were not finished when the process ended. They may or may not have survived. */
    private List<LogWrite> perhaps = List.of();

    /** When this node last heard from each node, indexed by node number. */
    long[] heardNanos = new long[0];

    /**
     * Number of elections in a row that this node started without having heard from a majority
     * recently.
     */
    int lonelyElectionCount;

    /** When the node's current leadership began; -1 if it is not the leader. */
    long leadsSinceNanos = -1;

    /** The term of the leader that the node last heard from; -1 if there was none. */
    long leaderHeardTerm = -1;

    /** When the node last heard from a leader, by its own clock. */
    long leaderHeardLocalNanos;

    /** When the node last voted for another node, by its own clock. */
    long voteGrantedLocalNanos = Long.MIN_VALUE;

    /** The term in which the node last acknowledged entries. */
    private long acknowledgedTerm;

    /** The highest index that the node acknowledged in that term. */
    private long acknowledgedIndex;

    /** When this node last asked another node to take over as leader. */
    long askedToTakeOverNanos;

    /** The role that the node last reported. */
    RoleName saidRole = RoleName.FOLLOWER;

    /** Commit index after the node's last step. */
    long commitIndex;

    void started(Recovered recovered, long nowNanos, int nodeCount) {
        hasHiddenLoss |= logDamaged && recovered.end().term() > durable.lastTerm();
        endBeforeDamage = recovered.lostEntries() ? promisedEnd() : LogEnd.EMPTY;
        memory.become(recovered);
        durable.become(recovered);
        perhaps = List.of();
        lostUpTo = recovered.lostEntries() ? recovered.acknowledged() : null;
        knownLoss = recovered.lostEntries() ? knownEnd(recovered) : null;
        if (logDamaged) {
            acknowledgedIndex = 0;

            logDamaged = false;
        }
        heardNanos = new long[nodeCount];
        Arrays.fill(heardNanos, nowNanos);
        lonelyElectionCount = 0;
        leadsSinceNanos = -1;
        saidRole = RoleName.FOLLOWER;
        commitIndex = 0;
        leaderHeardTerm = -1;
        voteGrantedLocalNanos = Long.MIN_VALUE;
    }

    void leaderHeard(long term, long localNanos) {
        leaderHeardTerm = term;
        leaderHeardLocalNanos = localNanos;
    }

    void voteGranted(long localNanos) {
        voteGrantedLocalNanos = localNanos;
    }

    void acknowledged(long term, long index) {
        acknowledgedIndex = term == acknowledgedTerm ? Math.max(acknowledgedIndex, index) : index;
        acknowledgedTerm = term;
    }

    /** Returns the highest index that the node acknowledged to the leader of this term, or 0. */
    long acknowledgedIndex(long term) {
        return term == acknowledgedTerm ? acknowledgedIndex : 0;
    }

    /** Forgets term, vote, log and snapshots, because the node got an empty disk. */
    void wiped() {
        memory.restart(0);
        memory.term = 0;
        memory.votedFor = null;
        durable.become(memory);
        saved.clear();
        perhaps = List.of();
        repaired();
        acknowledgedIndex = 0;
    }

    void died(List<LogWrite> underWay) {
        perhaps = List.copyOf(underWay);
        leadsSinceNanos = -1;
    }

    void handedOver(List<LogWrite> writes, SimInvariants simInvariants, SimNode node) {
        for (LogWrite write : writes) {
            simInvariants.writes(node, memory, write);
            memory.write(write);
        }
    }

    void durable(List<LogWrite> writes) {
        writes.forEach(durable::write);
    }

    void heard(int from, long nowNanos) {
        heardNanos[from] = nowNanos;
    }

    /**
     * Returns whether the state recovered after a crash is correct. It must be the durable state
     * plus a prefix of the unfinished writes. If the log was damaged, this checks only the term and
     * the vote.
     */
    boolean explains(Recovered recovered) {
        return logDamaged ? keepsVote(recovered.hardState()) : explains(recovered, perhaps);
    }

    /** Returns whether a node that starts with this state knows of all that it had made durable. */
    boolean isCoveredBy(Recovered recovered) {
        return keepsVote(recovered.hardState())
                && recovered.acknowledged().compareTo(promisedEnd()) >= 0;
    }

    /** Returns how far the log was durable, before any damage that is not repaired yet. */
    LogEnd promisedEnd() {
        return durable.end().max(endBeforeDamage);
    }

    /** A node must not vote twice in a term, even if its log was damaged. */
    private boolean keepsVote(LogWrite.HardState found) {
        return found.term() > durable.term
                || (found.term() == durable.term
                        && (durable.votedFor == null || durable.votedFor.equals(found.votedFor())));
    }

    /** As {@link #explains(Recovered)}, with the given unfinished writes and an undamaged log. */
    boolean explains(Recovered recovered, List<LogWrite> underWay) {
        Copy copy = new Copy(committed);
        copy.become(durable);
        if (equal(copy, recovered)) {
            return true;
        }
        for (LogWrite write : underWay) {
            if (write instanceof LogWrite.Append(List<Entry> entries)) {
                for (Entry entry : entries) {
                    copy.log.add(entry);
                    if (equal(copy, recovered)) {
                        return true;
                    }
                }
            } else {
                copy.write(write);
                if (equal(copy, recovered)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean equal(Copy copy, Recovered recovered) {
        NodeId vote = recovered.hardState().votedFor();
        if (copy.term != recovered.hardState().term()
                || !(vote == null ? copy.votedFor == null : vote.equals(copy.votedFor))) {
            return false;
        }
        Snapshot snapshot = recovered.snapshot();
        int base = (int) recovered.baseIndex();
        if (snapshot != null && !hasSaved(snapshot.index(), snapshot.term())) {
            return false;
        }
        if (base == copy.base) {
            return copy.log.subList(base, copy.log.size()).equals(recovered.entries());
        }
        // The two logs may begin at different indexes in only one case: the process saved a
        // snapshot that does not match its log, and ended before it dropped that log. Recovery
        // then drops the log.
        return snapshot != null
                && base == snapshot.index()
                && recovered.entries().isEmpty()
                && copy.termAt(base) != snapshot.term();
    }
}
