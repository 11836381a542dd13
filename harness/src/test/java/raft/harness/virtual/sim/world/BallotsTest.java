package raft.harness.virtual.sim.world;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.base.Bytes;
import raft.client.Request;
import raft.core.Configuration;
import raft.core.Configuration.Member;
import raft.core.Effect;
import raft.core.Effect.RoleName;
import raft.core.Entry;
import raft.core.LogWrite;
import raft.core.Message;
import raft.core.NodeId;
import raft.core.Raft;
import raft.harness.plan.SimOptions;

import java.util.List;
import java.util.Objects;

/** The election rules report a faulty node, but never a correct one. */
final class BallotsTest {
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");

    private final SimCluster world = new SimCluster(SimOptions.defaults(1, 3).calm());
    private final Ballots ballots = new Ballots(world, world.watch, 4);
    private final SimNode node = world.nodeNamed("n3");
    private final Raft raft = Objects.requireNonNull(node.life).raft;

    private static Entry entry(long index, Configuration members) {
        return new Entry(index, 1, Entry.Kind.CONFIGURATION, members.encode());
    }

    private static Configuration withN3(boolean voter) {
        return new Configuration(
                List.of(
                        new Member(N1, "", true),
                        new Member(N2, "", true),
                        new Member(N3, "", voter)));
    }

    private void write(LogWrite write) {
        node.shadow.memory.write(write);
    }

    /** Node n3 is a candidate with one entry, and its vote request waits for the disk. */
    private void becomeCandidate() {
        node.operate(new Request.Admin.StartElection());
        assertThat(raft.role()).isEqualTo(RoleName.CANDIDATE);
        write(new LogWrite.Append(List.of(new Entry(1, 1, Entry.Kind.NOOP, Bytes.EMPTY))));
    }

    @Test
    void candidateMayNameTheLogThatASnapshotHasReplacedSince() {
        becomeCandidate();
        for (int i = 1; i <= 5; i++) {
            world.watch.committed().add(new Entry(i, 1, Entry.Kind.NOOP, Bytes.EMPTY));
        }
        write(new LogWrite.StartAfter(5, 1, false));
        ballots.voteAsked(node, new Message.VoteRequest(2, 1, 1));
        assertThat(world.brokenRules()).isEmpty();
    }

    @Test
    void candidateThatNamesAnotherLogThanItsOwnIsAccused() {
        becomeCandidate();
        ballots.voteAsked(node, new Message.VoteRequest(2, 1, 1));
        assertThat(world.brokenRules()).isEmpty();
        ballots.voteAsked(node, new Message.VoteRequest(2, 2, 1));
        assertThat(world.brokenRules())
                .singleElement()
                .asString()
                .contains(
                        "up-to-date (§5.4.1): n3 claims in a vote request that its log ends at"
                                + " index 2 of term 1");
    }

    /** Node n3 is a learner according to its log, and its leader asks it to take over. */
    private void learnerTakesOver() {
        write(new LogWrite.Append(List.of(entry(1, withN3(false)))));
        ballots.stepBegins(node, raft, 0, List.of());
        ballots.stands(
                node,
                new Effect.Transition(
                        RoleName.FOLLOWER,
                        RoleName.CANDIDATE,
                        2,
                        null,
                        N3,
                        "n1 hands over",
                        Effect.Cause.HANDED_OVER),
                true);
    }

    @Test
    void learnerThatBecomesAVoterInTheSameStepMayTakeOver() {
        learnerTakesOver();
        write(new LogWrite.Append(List.of(entry(2, withN3(true)))));
        ballots.stepEnded(node, raft, 0, List.of());
        assertThat(world.brokenRules()).isEmpty();
    }

    @Test
    void learnerThatTakesOverIsAccused() {
        learnerTakesOver();
        ballots.stepEnded(node, raft, 0, List.of());
        assertThat(world.brokenRules())
                .singleElement()
                .asString()
                .contains("election (thesis §4): n3 starts an election, but is not a voter");
    }
}
