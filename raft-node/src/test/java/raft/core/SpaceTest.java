package raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import raft.base.Bytes;
import raft.base.Refusal;
import raft.core.Effect.RoleName;

import java.util.ArrayList;
import java.util.List;

/** What a node does when its disk, the disks of others, the store or its memory are full. */
final class SpaceTest {
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");
    private static final long ENOUGH_ROOM = 1 << 20;

    private long nowNanos;
    private long ticket;
    private long lastRequestId;
    private Raft raft = new Raft(config(), Recovered.EMPTY, 0);

    private static RaftConfig config() {
        return RaftConfig.defaults(N1, List.of(N1, N2, N3), 7);
    }

    private List<Effect> step(Event event) {
        List<Effect> effects = raft.step(nowNanos, event);
        for (Effect effect : effects) {
            if (effect instanceof Effect.Persist persist) {
                ticket = persist.ticket();
            }
        }
        return effects;
    }

    private List<Effect> receive(NodeId from, Message message) {
        return step(new Event.Receive(from, message));
    }

    private List<Effect> synced() {
        return step(new Event.Persisted(ticket));
    }

    private List<Effect> timeout() {
        nowNanos = Math.max(nowNanos, raft.deadlineNanos());
        return step(new Event.Timer());
    }

    /** Makes the node a leader whose no-op is committed. */
    private void lead() {
        long term = raft.term();
        timeout();
        receive(N2, new Message.PreVoteReply(term, term + 1, true));
        synced();
        receive(N2, new Message.VoteReply(term + 1, true));
        synced();
        acknowledge();
        assertThat(raft.role()).isEqualTo(RoleName.LEADER);
        assertThat(raft.appliedIndex()).isEqualTo(raft.lastIndex());
    }

    private void acknowledge() {
        synced();
        receive(N2, new Message.AppendAccepted(raft.term(), raft.lastIndex()));
    }

    /** Proposes a command and returns why it is refused, or null if it is accepted. */
    private @Nullable Refusal propose(int sizeBytes, long roomBytes) {
        long id = ++lastRequestId;
        return step(new Event.Propose(id, Bytes.wrap(new byte[sizeBytes]), roomBytes)).stream()
                .filter(effect ->
                        effect instanceof Effect.Refuse refuse && refuse.requestId() == id)
                .map(effect -> ((Effect.Refuse) effect).reason())
                .findAny()
                .orElse(null);
    }

    private void heartbeat(boolean n2Full, boolean n3Full) {
        timeout();
        receive(N2, new Message.HeartbeatReply(raft.term(), 0, n2Full));
        receive(N3, new Message.HeartbeatReply(raft.term(), 0, n3Full));
    }

    /**
     * The follower is about to take its own snapshot, but the leader's snapshot arrives first and
     * covers all applied entries. So the follower must accept more entries without waiting for its
     * own snapshot.
     */
    @Test
    void aLargeLogDoesNotWaitForASnapshotThatCameFromTheLeader() {
        raft =
                new Raft(
                        config().withLimits(RaftConfig.Limits.DEFAULT.withSnapshots(600, 100)),
                        Recovered.EMPTY,
                        0);
        receive(N2, new Message.InstallSnapshot(1, 1, 1, 100, 0, Bytes.wrap(new byte[100])));
        append(1, 700);
        step(new Event.SnapshotReceived(new Snapshot(1, 1, 100, 0, config().initial())));
        synced();
        append(2, 3_000);
        synced();
        append(3, 10);
        assertThat(raft.lastIndex()).isEqualTo(3);
    }

    /** Receives one entry of term 1, with commit index 1. */
    private void append(long index, int sizeBytes) {
        Entry entry = new Entry(index, 1, Entry.Kind.COMMAND, Bytes.wrap(new byte[sizeBytes]));
        long previous = index - 1;
        receive(
                N2,
                new Message.AppendEntries(1, previous, Math.min(previous, 1), List.of(entry), 1));
    }

    @Test
    void aFullStoreRefusesWhatMakesItLargerAndNothingElse() {
        lead();
        assertThat(propose(100, 99)).isEqualTo(Refusal.NO_SPACE);
        assertThat(propose(100, 100)).isNull();
        assertThat(propose(100, Event.Propose.NEEDS_NO_ROOM)).isNull();
    }

    @Test
    void unappliedEntriesNeedRoomIncludingThoseOfEarlierTerms() {
        List<Entry> left = new ArrayList<>();
        for (int index = 1; index <= 3; index++) {
            left.add(new Entry(index, 1, Entry.Kind.COMMAND, Bytes.wrap(new byte[1000])));
        }
        raft = new Raft(config(), new Recovered(new LogWrite.HardState(1, null), left), 0);
        timeout();
        receive(N2, new Message.PreVoteReply(1, 2, true));
        synced();
        receive(N2, new Message.VoteReply(2, true));
        assertThat(propose(500, 3500)).isEqualTo(Refusal.NO_SPACE);
        acknowledge();
        assertThat(propose(500, 3500)).isNull();
        assertThat(propose(3000, 3500)).isEqualTo(Refusal.NO_SPACE);
    }

    @Test
    void aLeaderWithAFullDiskRefusesDataAndAcceptsDeletes() {
        lead();
        step(new Event.DiskFull(true));
        assertThat(raft.isDiskFull()).isTrue();
        assertThat(propose(1, ENOUGH_ROOM)).isEqualTo(Refusal.NO_SPACE);
        assertThat(propose(1, Event.Propose.NEEDS_NO_ROOM)).isNull();
        step(new Event.DiskFull(false));
        assertThat(propose(1, ENOUGH_ROOM)).isNull();
    }

    @Test
    void dataIsRefusedIfTheDisksOfAMajorityAreFull() {
        lead();
        heartbeat(true, false);
        assertThat(propose(1, ENOUGH_ROOM)).isNull();
        heartbeat(true, true);
        assertThat(propose(1, ENOUGH_ROOM)).isEqualTo(Refusal.NO_SPACE);
        assertThat(propose(1, Event.Propose.NEEDS_NO_ROOM)).isNull();
        heartbeat(false, true);
        assertThat(propose(1, ENOUGH_ROOM)).isNull();
    }

    @Test
    void aFollowerWithAFullDiskSaysSo() {
        step(new Event.DiskFull(true));
        receive(N2, new Message.Heartbeat(1, 0, 1));
        assertThat(synced()).contains(new Effect.Send(N2, new Message.HeartbeatReply(1, 1, true)));
    }

    @Test
    void aLeaderWithAFullDiskHandsOverToANodeWithSpace() {
        lead();
        // N2's disk is full. Once the leader's disk is full too, only N3 has space.
        heartbeat(true, false);
        step(new Event.DiskFull(true));
        heartbeat(true, false);
        assertThat(raft.role()).as("too few nodes have space").isEqualTo(RoleName.LEADER);
        heartbeat(false, false);
        List<Effect> effects = timeout();
        assertThat(raft.role()).isEqualTo(RoleName.FOLLOWER);
        assertThat(effects).contains(new Effect.Send(N2, new Message.TimeoutNow(1)));
        assertThat(raft.tally().of(Tally.Kind.STEP_DOWN_DISK_FULL)).isEqualTo(1);
    }

    @Test
    void aSnapshotThatDidNotFitIsTriedAgainLaterAndDataIsRefusedUntilThen() {
        lead();
        step(new Event.TakeSnapshot(77));
        assertThat(step(new Event.SnapshotFailed()))
                .contains(
                        new Effect.Refuse(
                                77, Refusal.NO_SPACE, N1, "The disk has no space for a snapshot."));
        assertThat(propose(1, ENOUGH_ROOM)).isEqualTo(Refusal.NO_SPACE);
        List<Effect> effects = List.of();
        long begun = nowNanos;
        while (effects.stream().noneMatch(Effect.CaptureState.class::isInstance)) {
            assertThat(nowNanos - begun).isLessThan(6_000_000_000L);
            effects = timeout();
            receive(N2, new Message.HeartbeatReply(1, 0, true));
            receive(N3, new Message.HeartbeatReply(1, 0, true));
        }
        assertThat(nowNanos - begun).isGreaterThan(4_000_000_000L);
        step(new Event.SnapshotSaved(new Snapshot(1, 1, 10, 0, raft.configuration())));
        assertThat(raft.isDiskFull()).isFalse();
    }

    /**
     * Entries may arrive faster than snapshots can remove them. Without a bound, the log would fill
     * the memory.
     */
    @Test
    void theLogDoesNotGrowWithoutBoundWhileASnapshotIsWritten() {
        raft =
                new Raft(
                        config().withLimits(RaftConfig.Limits.DEFAULT.withSnapshots(1000, 100)),
                        Recovered.EMPTY,
                        0);
        lead();
        int accepted = 0;
        while (propose(100, ENOUGH_ROOM) == null) {
            accepted++;
            acknowledge();
        }
        assertThat(propose(100, ENOUGH_ROOM)).isEqualTo(Refusal.BUSY);
        assertThat(accepted).isBetween(20, 40);
        assertThat(raft.logBytes()).isBetween(4000L, 4200L);
        long index = raft.appliedIndex();
        step(new Event.SnapshotSaved(new Snapshot(index, 1, 10, 0, raft.configuration())));
        assertThat(propose(100, ENOUGH_ROOM)).isNull();
    }
}
