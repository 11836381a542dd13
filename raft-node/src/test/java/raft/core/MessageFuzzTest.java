package raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.base.Bytes;
import raft.core.Effect.RoleName;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * No message can crash a node. One node, in each of its roles, receives well-formed messages with
 * random content from members and other nodes.
 */
final class MessageFuzzTest {
    private static final int LIFE_COUNT = 150;
    private static final int MESSAGE_COUNT = 300;
    private static final List<NodeId> IDS =
            List.of(new NodeId("n2"), new NodeId("n3"), new NodeId("n4"), new NodeId("n9"));
    private static final NodeId SELF = new NodeId("n1");

    private final Set<RoleName> roles = EnumSet.noneOf(RoleName.class);
    private int refusedCount;
    private int acceptedCount;
    private int committedCount;

    @Test
    void noMessageStopsANode() {
        long seed = Long.getLong("raft.seed", 20_261_217);
        for (int life = 0; life < LIFE_COUNT; life++) {
            try {
                new Life(new Random(seed + life)).run();
            } catch (RuntimeException e) {
                throw new AssertionError("repeat with -Draft.seed=" + (seed + life), e);
            }
        }
        assertThat(roles).containsExactlyInAnyOrder(RoleName.values());
        assertThat(refusedCount).isGreaterThan(LIFE_COUNT);
        assertThat(acceptedCount).isGreaterThan(LIFE_COUNT);
        assertThat(committedCount).isGreaterThan(LIFE_COUNT);
    }

    /** Starts a new node and sends it random messages. */
    private final class Life {
        private final Random random;
        private final Raft raft;
        private final ArrayDeque<Event> answers = new ArrayDeque<>();
        private long nowNanos;
        private long lastRequestId;

        Life(Random random) {
            this.random = random;
            List<NodeId> voters = List.of(SELF, IDS.get(0), IDS.get(1));
            RaftConfig config =
                    RaftConfig.defaults(SELF, voters, random.nextLong())
                            .withLease(random.nextBoolean() ? 10 : RaftConfig.NO_LEASE)
                            .withLimits(RaftConfig.Limits.DEFAULT.withSnapshots(300, 10));
            this.raft = new Raft(config, Recovered.EMPTY, 0);
        }

        void run() {
            for (int i = 0; i < MESSAGE_COUNT; i++) {
                nowNanos += random.nextInt(50_000_000);
                step(new Event.Receive(IDS.get(random.nextInt(IDS.size())), message()));
                while (!answers.isEmpty() && random.nextInt(3) != 0) {
                    step(answers.remove());
                }
                if (random.nextInt(4) == 0) {
                    step(new Event.Propose(++lastRequestId, Bytes.wrap(new byte[40])));
                    step(new Event.Read(++lastRequestId, random.nextBoolean()));
                }
                if (random.nextInt(20) == 0) {
                    elect();
                }
            }
            committedCount += (int) Math.min(raft.commitIndex(), MESSAGE_COUNT);
        }

        /** Sends the votes that the node needs to win an election. */
        private void elect() {
            nowNanos = Math.max(nowNanos, raft.deadlineNanos());
            step(new Event.Timer());
            long term = raft.term();
            step(new Event.Receive(IDS.get(0), new Message.PreVoteReply(term, term + 1, true)));
            while (!answers.isEmpty()) {
                step(answers.remove());
            }
            step(new Event.Receive(IDS.get(0), new Message.VoteReply(raft.term(), true)));
        }

        private void step(Event event) {
            for (Effect effect : raft.step(nowNanos, event)) {
                switch (effect) {
                    case Effect.Persist(long ticket, List<LogWrite> ignored) ->
                            answers.add(new Event.Persisted(ticket));
                    case Effect.CaptureState(
                                    long index,
                                    long term,
                                    long configurationIndex,
                                    Configuration members) ->
                            answers.add(
                                    new Event.SnapshotSaved(
                                            new Snapshot(
                                                    index, term, 25, configurationIndex, members)));
                    case Effect.KeepChunk chunk when chunk.last() ->
                            answers.add(
                                    random.nextBoolean()
                                            ? new Event.SnapshotSpoilt(chunk.index(), chunk.term())
                                            : new Event.SnapshotReceived(received(chunk)));
                    case Effect.Disconnect ignored -> refusedCount++;
                    case Effect.Send ignored -> acceptedCount++;
                    default -> {}
                }
            }
            roles.add(raft.role());
        }

        private Snapshot received(Effect.KeepChunk chunk) {
            long membersIndex = Math.min(chunk.index(), random.nextInt(5));
            return new Snapshot(chunk.index(), chunk.term(), 25, membersIndex, members());
        }

        // ---- Random content; most terms and indexes are close to the node's own ----

        private long near(long value) {
            return switch (random.nextInt(24)) {
                case 0 -> Long.MAX_VALUE - random.nextInt(3);
                case 1 -> Long.MIN_VALUE + random.nextInt(3);
                case 2 -> -1;
                case 3 -> 0;
                case 4, 5 -> value + 1;
                case 6 -> value + random.nextInt(9) - 4;
                default -> value;
            };
        }

        private long index() {
            return near(
                    switch (random.nextInt(4)) {
                        case 0 -> raft.commitIndex();
                        case 1 -> raft.firstIndex() - 1;
                        default -> raft.lastIndex();
                    });
        }

        private long termAt(long index) {
            List<Entry> found = raft.entries(index, 1);
            boolean isThere = !found.isEmpty() && found.getFirst().index() == index;
            return near(isThere ? found.getFirst().term() : index == 0 ? 0 : raft.lastTerm());
        }

        private Configuration members() {
            List<NodeId> voters = new ArrayList<>(raft.configuration().voters());
            if (random.nextInt(3) != 0 && !voters.isEmpty()) {
                voters.remove(random.nextInt(voters.size()));
            }
            NodeId more = IDS.get(random.nextInt(IDS.size()));
            if (random.nextInt(3) == 0 && !voters.contains(more)) {
                voters.add(more);
            }
            return Configuration.ofVoters(voters);
        }

        private List<Entry> entries(long prevIndex, long prevTerm, long messageTerm) {
            List<Entry> entries = new ArrayList<>();
            long index = prevIndex;
            long term = prevTerm;
            for (int i = random.nextInt(5); i > 0; i--) {
                index = random.nextInt(20) == 0 ? near(index) : index + 1;
                term = random.nextInt(4) == 0 ? near(messageTerm) : term;
                Entry.Kind kind = Entry.Kind.ofCode(random.nextInt(4));
                boolean readable = kind.isConfiguration() && random.nextInt(5) != 0;
                Bytes payload = readable ? members().encode() : Bytes.wrap(new byte[30]);
                // An entry cannot have an index or term below 1.
                entries.add(new Entry(Math.max(1, index), Math.max(1, term), kind, payload));
            }
            return entries;
        }

        private Message message() {
            long term = near(raft.term());
            long index = index();
            long entryTerm = termAt(index);
            boolean yes = random.nextBoolean();
            return switch (random.nextInt(17)) {
                case 0 -> new Message.PreVoteRequest(term, near(term + 1), index, entryTerm);
                case 1 -> new Message.PreVoteReply(term, near(term + 1), yes);
                case 2 -> new Message.VoteRequest(term, index, entryTerm, yes);
                case 3 -> new Message.VoteReply(term, yes);
                case 4 -> new Message.AppendAccepted(term, index);
                case 5 -> new Message.AppendRejected(term, index, near(index - 1), entryTerm);
                case 6 -> new Message.Heartbeat(term, index, near(1));
                case 7 -> new Message.HeartbeatReply(term, near(1));
                case 8, 9 ->
                        new Message.InstallSnapshot(
                                term,
                                index,
                                entryTerm,
                                near(25),
                                near(10L * random.nextInt(3)),
                                Bytes.wrap(new byte[yes ? 10 : 5]));
                case 10 -> new Message.SnapshotReply(term, index, near(10));
                case 11 -> new Message.TimeoutNow(term);
                case 12 -> new Message.ReadIndexRequest(term, random.nextLong());
                case 13 -> new Message.ReadIndexReply(term, random.nextLong(), index);
                default ->
                        new Message.AppendEntries(
                                term, index, entryTerm, entries(index, entryTerm, term), index());
            };
        }
    }
}
