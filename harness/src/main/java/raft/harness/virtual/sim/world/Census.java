package raft.harness.virtual.sim.world;

import raft.core.Effect.RoleName;
import raft.core.Message;
import raft.harness.plan.coverage.Coverage;
import raft.harness.plan.coverage.Coverage.Logs;
import raft.harness.plan.coverage.Coverage.Term;
import raft.harness.plan.coverage.FaultOrCheckExemption;
import raft.harness.plan.coverage.Sometimes;

import java.util.List;
import java.util.stream.Stream;

/** Counts the situations that a run reaches, for {@link Coverage}. It does not affect the run. */
final class Census {
    private static final int PERCENT_PPM = 10_000;

    private static final Class<?>[] KINDS = Message.class.getPermittedSubclasses();

    private final Coverage coverage =
            new Coverage(
                    Stream.of(RoleName.values()).map(RoleName::name).toList(),
                    Stream.of(KINDS).map(Class::getSimpleName).toList());

    Coverage coverage() {
        return coverage;
    }

    void reached(Sometimes situation) {
        coverage.reached(situation);
    }

    void used(FaultOrCheckExemption exemption) {
        coverage.used(exemption);
    }

    void started(List<SimNode> nodes) {
        int slowest = nodes.stream().mapToInt(node -> node.clock.driftPpm()).min().orElse(0);
        int fastest = nodes.stream().mapToInt(node -> node.clock.driftPpm()).max().orElse(0);
        if (fastest - slowest >= PERCENT_PPM) {
            reached(Sometimes.CLOCKS_APART);
        }
    }

    /** Counts a message just before a running node processes it. */
    void delivered(SimNode from, SimNode to, SimNode.Life life, Message message) {
        RoleName role = life.raft.role();
        long term = life.raft.term();
        coverage.delivered(
                role.ordinal(),
                kind(message),
                message.term() < term
                        ? Term.EARLIER
                        : message.term() == term ? Term.SAME : Term.LATER,
                logs(from, to),
                life.storage.state());
        if (message.term() < term) {
            ofEarlierTerm(role, message);
        } else if (message instanceof Message.AppendEntries append
                && message.term() == term
                && !append.entries().isEmpty()
                && append.entries().getLast().index() < to.shadow.memory.lastIndex()
                && to.shadow.memory.termAt(to.shadow.memory.lastIndex()) == term) {
            reached(Sometimes.APPEND_OVERTAKEN);
        } else if (message instanceof Message.InstallSnapshot piece
                && piece.index() <= to.shadow.memory.lastIndex()
                && to.shadow.memory.termAt(piece.index()) != piece.snapshotTerm()) {
            reached(Sometimes.SNAPSHOT_AGAINST_LOG);
        }
    }

    private void ofEarlierTerm(RoleName role, Message message) {
        if (message instanceof Message.AppendEntries) {
            reached(Sometimes.APPEND_OF_EARLIER_TERM);
        } else if (role == RoleName.CANDIDATE
                && message instanceof Message.VoteReply reply
                && reply.granted()) {
            reached(Sometimes.VOTE_REPLY_OF_EARLIER_TERM);
        } else if (role == RoleName.LEADER) {
            if (message instanceof Message.AppendAccepted) {
                reached(Sometimes.ACCEPTED_OF_EARLIER_TERM);
            } else if (message instanceof Message.AppendRejected) {
                reached(Sometimes.REJECTED_OF_EARLIER_TERM);
            } else if (message instanceof Message.HeartbeatReply) {
                reached(Sometimes.HEARTBEAT_REPLY_OF_EARLIER_TERM);
            }
        }
    }

    private static int kind(Message message) {
        for (int i = 0; i < KINDS.length; i++) {
            if (KINDS[i] == message.getClass()) {
                return i;
            }
        }
        throw new IllegalStateException("an unknown kind of message: " + message);
    }

    private static Logs logs(SimNode from, SimNode to) {
        if (!from.isUp()) {
            return Logs.UNKNOWN;
        }
        Shadow.Copy theirs = from.shadow.memory;
        Shadow.Copy own = to.shadow.memory;
        long common = Math.min(own.lastIndex(), theirs.lastIndex());
        if (own.termAt(common) != theirs.termAt(common)) {
            return Logs.DIVERGED;
        }
        return own.lastIndex() == theirs.lastIndex()
                ? Logs.EQUAL
                : own.lastIndex() < theirs.lastIndex() ? Logs.BEHIND : Logs.AHEAD;
    }
}
