package raft.harness.virtual.sim.world;

import raft.core.Entry;
import raft.core.Message;
import raft.core.Raft;
import raft.harness.plan.Keyed;

/** A hash of all events of a run so far. Equal runs have equal digests, on any JVM. */
final class EventDigest {
    private long digest;

    EventDigest(long seed) {
        this.digest = Keyed.mix(seed);
    }

    long value() {
        return digest;
    }

    /** Adds an event before it happens. */
    void add(Happening happening) {
        SimNode node = happening.node();
        digest =
                Keyed.mix(
                        digest
                                ^ happening.timeNanos()
                                ^ ((long) happening.kind().ordinal() << 56)
                                ^ (node == null ? 0 : node.number + 1L) << 48);
        if (happening.payload() instanceof Message message) {
            digest = Keyed.mix(digest + fingerprint(message));
        }
    }

    /** Adds the state in which an event has left its node. */
    void addState(Raft raft) {
        digest ^=
                Keyed.mix(
                        raft.term() << 40
                                ^ raft.commitIndex() << 20
                                ^ raft.lastIndex()
                                ^ (long) raft.role().ordinal() << 60);
    }

    /**
     * Hashes a message by its numeric fields. {@code hashCode} would not do, because hash codes of
     * enums differ between JVMs.
     */
    private static long fingerprint(Message message) {
        return switch (message) {
            case Message.PreVoteRequest m -> hash(1, m.prospectiveTerm(), m.lastLogIndex());
            case Message.PreVoteReply m -> hash(2, m.prospectiveTerm(), m.granted() ? 1 : 0);
            case Message.VoteRequest m -> hash(3, m.term(), m.lastLogIndex());
            case Message.VoteReply m -> hash(4, m.term(), m.granted() ? 1 : 0);
            case Message.AppendEntries m -> {
                Entry last = m.entries().isEmpty() ? null : m.entries().getLast();
                yield hash(5, m.term(), m.prevLogIndex())
                        + hash(
                                m.entries().size(),
                                m.leaderCommit(),
                                last == null ? 0 : last.payload().hashCode());
            }
            case Message.AppendAccepted m -> hash(6, m.term(), m.matchIndex());
            case Message.AppendRejected m -> hash(7, m.term(), m.prevLogIndex());
            case Message.Heartbeat m -> hash(8, m.term(), m.round());
            case Message.HeartbeatReply m -> hash(9, m.term(), m.round());
            case Message.InstallSnapshot m -> hash(10, m.index(), m.offsetBytes());
            case Message.SnapshotReply m -> hash(11, m.index(), m.wantedOffsetBytes());
            case Message.TimeoutNow m -> hash(12, m.term(), 0);
            case Message.ReadIndexRequest m -> hash(13, m.term(), m.token());
            case Message.ReadIndexReply m -> hash(14, m.token(), m.readIndex());
            case Message.RepairNeeded m -> hash(15, m.term(), m.lastIndex());
        };
    }

    private static long hash(long a, long b, long c) {
        return Keyed.mix(a + (b << 20) + (c << 40));
    }
}
