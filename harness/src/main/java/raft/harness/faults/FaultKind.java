package raft.harness.faults;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.FaultAction.AdminRequest.Change;
import raft.harness.faults.Parameter.Unit;

import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Every kind of fault. A kind is a pure function that turns the members, the leader, the voters and
 * the value of its {@link Parameter} into a {@link FaultAction}.
 *
 * <p>The fault plan stores a random order of the members. So a kind that picks random nodes picks
 * the same ones whenever the plan is replayed. Kinds that target the leader wait until a leader is
 * elected. If a program under test does not report its leader, these kinds use the first node of
 * the order. Minorities and majorities refer to the voters of the committed configuration, if it is
 * known.
 */
// Error Prone wants immutable fields in an enum, and cannot see that the functions here are pure.
@SuppressWarnings("ImmutableEnumChecker")
public enum FaultKind {
    // ---- Partitions. Sides are cut from each other both ways unless the kind says otherwise. ----

    PARTITION_ONE(
            "One node is cut off from all others.",
            Family.PARTITION,
            Target.ANY,
            faultTargets -> faultTargets.split(1)),
    PARTITION_MINORITY(
            "The largest possible minority is cut off from the majority.",
            Family.PARTITION,
            Target.ANY,
            faultTargets -> faultTargets.split(faultTargets.minority())),
    PARTITION_MAJORITY(
            "Each node of a majority is cut off from all others, so no quorum is left.",
            Family.PARTITION,
            Target.ANY,
            FaultTargets::majorityEachAlone),
    PARTITION_HALVES(
            "The cluster is split into two sides of equal size, or as equal as possible.",
            Family.PARTITION,
            Target.ANY,
            faultTargets -> faultTargets.split(faultTargets.voterCount() / 2)),
    PARTITION_MINORITY_THIRD(
            "Fewer than a third of the voters, but at least one, are cut off from the" + " others.",
            Family.PARTITION,
            Target.ANY,
            faultTargets -> faultTargets.split(Math.max(1, (faultTargets.voterCount() - 1) / 3))),
    PARTITION_MAJORITIES_RING(
            "Each node hears a majority, but no two nodes hear the same majority.",
            Family.PARTITION,
            Target.ANY,
            FaultTargets::ring),
    PARTITION_BRIDGE(
            "Two halves are cut off from each other, but one node reaches both.",
            Family.PARTITION,
            Target.ANY,
            FaultTargets::bridge),
    /** This fault has found the most real bugs. */
    PARTITION_LEADER_ALONE(
            "The leader is cut off from all others.",
            Family.PARTITION,
            Target.LEADER,
            faultTargets -> faultTargets.split(1)),
    PARTITION_LEADER_MINORITY(
            "The leader is cut off as part of a minority, so the others can elect a new"
                    + " leader.",
            Family.PARTITION,
            Target.LEADER,
            faultTargets -> faultTargets.split(faultTargets.minority())),
    PARTITION_LEADER_MAJORITY(
            "The leader keeps the smallest possible majority, and the other nodes are cut"
                    + " off.",
            Family.PARTITION,
            Target.LEADER,
            faultTargets -> faultTargets.split(faultTargets.majority())),
    PARTITION_ONE_WAY(
            "One half of the nodes can receive from the other half, but cannot send to it.",
            Family.PARTITION,
            Target.ANY,
            FaultTargets::oneWay),
    PARTITION_LEADER_MUTE(
            "The leader can receive but not send.",
            Family.PARTITION,
            Target.LEADER,
            faultTargets -> faultTargets.cut(faultTargets.first(), faultTargets.rest())),
    PARTITION_LEADER_DEAF(
            "The leader can send but not receive.",
            Family.PARTITION,
            Target.LEADER,
            faultTargets -> faultTargets.cut(faultTargets.rest(), faultTargets.first())),
    PARTITION_LINK(
            "The link between two nodes is cut in both directions.",
            Family.PARTITION,
            Target.ANY,
            FaultTargets::oneLink),
    PARTITION_FLAPPING(
            "The leader is cut off and reconnected repeatedly.",
            Family.PARTITION,
            Target.LEADER,
            Parameter.of(
                    "periodMillis",
                    "Time from one cut to the next. The leader is cut off for half of this"
                            + " time.",
                    Unit.MILLISECONDS,
                    100,
                    60_000,
                    1_000,
                    400,
                    2_000),
            FaultTargets::flapping),

    // ---- Processes. ----

    KILL_ONE(
            "One node is killed with SIGKILL.",
            Family.KILL,
            Target.ANY,
            faultTargets -> new FaultAction.Kill(faultTargets.first())),
    KILL_LEADER(
            "The leader is killed with SIGKILL.",
            Family.KILL,
            Target.LEADER,
            faultTargets -> new FaultAction.Kill(faultTargets.first())),
    KILL_MINORITY(
            "A minority is killed with SIGKILL.",
            Family.KILL,
            Target.ANY,
            faultTargets -> new FaultAction.Kill(faultTargets.some(faultTargets.minority()))),
    KILL_MAJORITY(
            "A majority is killed with SIGKILL.",
            Family.KILL,
            Target.ANY,
            faultTargets -> new FaultAction.Kill(faultTargets.some(faultTargets.majority()))),
    KILL_ALL(
            "All nodes are killed with SIGKILL.",
            Family.KILL,
            Target.ANY,
            faultTargets -> new FaultAction.Kill(faultTargets.order())),
    STOP_ONE(
            "One node is stopped with SIGTERM.",
            Family.KILL,
            Target.ANY,
            faultTargets -> new FaultAction.Stop(faultTargets.first())),
    STOP_LEADER(
            "The leader is stopped with SIGTERM.",
            Family.KILL,
            Target.LEADER,
            faultTargets -> new FaultAction.Stop(faultTargets.first())),
    RESTART_ALL(
            "All nodes are stopped with SIGTERM, and then started together.",
            Family.KILL,
            Target.ANY,
            faultTargets -> new FaultAction.Stop(faultTargets.order())),
    RESTART_ROLLING(
            "The nodes restart one by one, as in an upgrade, the leader first. If a node"
                    + " does not return, the remaining nodes are not restarted.",
            Family.KILL,
            Target.LEADER,
            faultTargets -> new FaultAction.RollingRestart(faultTargets.order())),

    PAUSE_ONE(
            "One node is frozen.",
            Family.PAUSE,
            Target.ANY,
            faultTargets -> new FaultAction.Pause(faultTargets.first())),
    PAUSE_LEADER(
            "The leader is frozen.",
            Family.PAUSE,
            Target.LEADER,
            faultTargets -> new FaultAction.Pause(faultTargets.first())),
    PAUSE_MINORITY(
            "A minority is frozen.",
            Family.PAUSE,
            Target.ANY,
            faultTargets -> new FaultAction.Pause(faultTargets.some(faultTargets.minority()))),
    PAUSE_MAJORITY(
            "A majority is frozen.",
            Family.PAUSE,
            Target.ANY,
            faultTargets -> new FaultAction.Pause(faultTargets.some(faultTargets.majority()))),
    PAUSE_ALL(
            "All nodes are frozen.",
            Family.PAUSE,
            Target.ANY,
            faultTargets -> new FaultAction.Pause(faultTargets.order())),

    // ---- Clocks. By default, jumps range in size from milliseconds to minutes. ----

    CLOCK_JUMP(
            "The wall clocks of a minority jump. Their monotonic clocks stay correct.",
            Family.CLOCK,
            Target.ANY,
            FaultTargets.JUMP,
            (faultTargets, number) ->
                    new FaultAction.ClockJump(faultTargets.some(faultTargets.minority()), number)),
    CLOCK_JUMP_LEADER(
            "The leader's wall clock jumps. Its monotonic clock stays correct.",
            Family.CLOCK,
            Target.LEADER,
            FaultTargets.JUMP,
            (faultTargets, number) -> new FaultAction.ClockJump(faultTargets.first(), number)),
    CLOCK_STROBE(
            "The leader's wall clock jumps back and forth.",
            Family.CLOCK,
            Target.LEADER,
            FaultTargets.STROBE,
            FaultTargets::strobe),
    CLOCK_DRIFT(
            "The leader's wall clock and monotonic clock run too fast or too slow.",
            Family.CLOCK,
            Target.LEADER,
            Parameter.of(
                    "ratePercent",
                    "Speed of the clocks; 100 is the true speed.",
                    Unit.PERCENT,
                    5,
                    200,
                    50,
                    80,
                    120,
                    150,
                    200),
            (faultTargets, number) ->
                    new FaultAction.ClockDrift(faultTargets.first(), Math.toIntExact(number))),
    CLOCK_RESET(
            "The jumps of all wall clocks are undone at once.",
            Family.CLOCK,
            Target.ANY,
            true,
            faultTargets -> new FaultAction.ClockReset(faultTargets.order())),

    // ---- Packets: on all links, on the leader's links, or on one link. ----

    PACKETS_LOSS(
            "Packets are lost on all links.",
            Family.PACKETS,
            Target.ANY,
            FaultTargets.LOSS,
            FaultTargets.lossOn(FaultTargets::allLinks)),
    PACKETS_LOSS_LEADER(
            "Packets to and from the leader are lost.",
            Family.PACKETS,
            Target.LEADER,
            FaultTargets.LOSS,
            FaultTargets.lossOn(FaultTargets::linksOfFirst)),
    PACKETS_LOSS_LINK(
            "Packets between the leader and one follower are lost.",
            Family.PACKETS,
            Target.LEADER,
            FaultTargets.LOSS,
            FaultTargets.lossOn(FaultTargets::firstLink)),
    PACKETS_RATE(
            "The bandwidth of all links is limited.",
            Family.PACKETS,
            Target.ANY,
            FaultTargets.RATE,
            FaultTargets.rateOn(FaultTargets::allLinks)),
    PACKETS_RATE_LEADER(
            "The bandwidth to and from the leader is limited.",
            Family.PACKETS,
            Target.LEADER,
            FaultTargets.RATE,
            FaultTargets.rateOn(FaultTargets::linksOfFirst)),
    PACKETS_RATE_LINK(
            "The bandwidth between the leader and one follower is limited.",
            Family.PACKETS,
            Target.LEADER,
            FaultTargets.RATE,
            FaultTargets.rateOn(FaultTargets::firstLink)),
    PACKETS_DELAY(
            "Packets are delayed on all links.",
            Family.PACKETS,
            Target.ANY,
            FaultTargets.DELAY,
            FaultTargets.delayOn(FaultTargets::allLinks)),
    PACKETS_DELAY_LEADER(
            "Packets to and from the leader are delayed.",
            Family.PACKETS,
            Target.LEADER,
            FaultTargets.DELAY,
            FaultTargets.delayOn(FaultTargets::linksOfFirst)),
    PACKETS_DELAY_LINK(
            "Packets between the leader and one follower are delayed.",
            Family.PACKETS,
            Target.LEADER,
            FaultTargets.DELAY,
            FaultTargets.delayOn(FaultTargets::firstLink)),
    PACKETS_DUPLICATE(
            "Packets arrive twice.",
            Family.PACKETS,
            Target.ANY,
            FaultTargets.DUPLICATED,
            (faultTargets, number) ->
                    new FaultAction.PacketDuplication(
                            faultTargets.allLinks(), Math.toIntExact(number))),
    PACKETS_REORDER(
            "Some packets are delayed, so that later packets overtake them.",
            Family.PACKETS,
            Target.ANY,
            FaultTargets.REORDERED,
            (faultTargets, number) ->
                    new FaultAction.PacketReordering(
                            faultTargets.allLinks(), Math.toIntExact(number), 20)),
    PACKETS_CORRUPT(
            "One bit of a packet is flipped. The checksum is then wrong, so the receiver"
                    + " drops the packet.",
            Family.PACKETS,
            Target.ANY,
            Parameter.of(
                    "percent",
                    "Share of the packets that are corrupted.",
                    Unit.PERCENT,
                    1,
                    100,
                    2,
                    5,
                    10),
            (faultTargets, number) ->
                    new FaultAction.PacketCorruption(
                            faultTargets.allLinks(), Math.toIntExact(number))),

    // ---- Disks. The class DamagedLogs keeps a majority of the logs intact. ----

    DISK_BIT_FLIP(
            "One node is killed, and restarts with one flipped bit in an old part of its" + " log.",
            Family.DISK,
            Target.ANY,
            faultTargets -> new FaultAction.BitFlip(faultTargets.first())),
    DISK_LOG_END(
            "One node is killed, and restarts with damage at the end of its log.",
            Family.DISK,
            Target.ANY,
            Parameter.of(
                    "zeroedBytes",
                    "Length of the end of the log that is overwritten with zeros. With 0,"
                            + " one bit of the last record is flipped instead.",
                    Unit.BYTES,
                    0,
                    1 << 30,
                    0,
                    300,
                    4_096),
            (faultTargets, number) ->
                    new FaultAction.DamagedLogEnd(faultTargets.first(), Math.toIntExact(number))),
    DISK_LOG_MISSING(
            "One node is killed, and restarts without its log. Its other files stay.",
            Family.DISK,
            Target.ANY,
            faultTargets -> new FaultAction.MissingLog(faultTargets.first())),
    DISK_LOST_WRITES(
            "One node loses power, and with it the data that it has not synced.",
            Family.DISK,
            Target.ANY,
            faultTargets -> new FaultAction.LostWrites(faultTargets.first(), 0)),
    DISK_LOST_WRITES_LEADER(
            "The leader loses power, and with it the data that it has not synced.",
            Family.DISK,
            Target.LEADER,
            faultTargets -> new FaultAction.LostWrites(faultTargets.first(), 0)),
    DISK_LOST_WRITES_ALL(
            "All nodes lose power at the same time. Acknowledged writes must survive.",
            Family.DISK,
            Target.ANY,
            faultTargets -> new FaultAction.LostWrites(faultTargets.order(), 0)),
    DISK_TORN_WRITE(
            "The leader loses power, and only a part of its unsynced data reaches the disk.",
            Family.DISK,
            Target.LEADER,
            Parameter.of(
                    "keptPercent",
                    "Share of the unsynced bytes that reach the disk.",
                    Unit.PERCENT,
                    1,
                    99,
                    50,
                    10,
                    90),
            (faultTargets, number) ->
                    new FaultAction.LostWrites(faultTargets.first(), Math.toIntExact(number))),
    DISK_FULL(
            "One node's disk is full.",
            Family.DISK,
            Target.ANY,
            faultTargets -> new FaultAction.FullDisk(faultTargets.first())),
    DISK_FULL_LEADER(
            "The leader's disk is full.",
            Family.DISK,
            Target.LEADER,
            faultTargets -> new FaultAction.FullDisk(faultTargets.first())),
    DISK_FULL_ALL(
            "All disks are full at the same time.",
            Family.DISK,
            Target.ANY,
            faultTargets -> new FaultAction.FullDisk(faultTargets.order())),
    DISK_SLOW(
            "Each sync of a minority takes longer.",
            Family.DISK,
            Target.ANY,
            FaultTargets.SYNC,
            (faultTargets, number) ->
                    new FaultAction.SlowDisk(
                            faultTargets.some(faultTargets.minority()), Math.toIntExact(number))),
    DISK_SLOW_LEADER(
            "Each sync of the leader takes longer.",
            Family.DISK,
            Target.LEADER,
            FaultTargets.SYNC,
            (faultTargets, number) ->
                    new FaultAction.SlowDisk(faultTargets.first(), Math.toIntExact(number))),
    DISK_ERROR(
            "Each sync of one node fails with EIO. On the lab's own node, each write fails"
                    + " too.",
            Family.DISK,
            Target.ANY,
            faultTargets -> new FaultAction.DiskErrors(faultTargets.first())),
    DISK_ERROR_LEADER(
            "Each sync of the leader fails with EIO. On the lab's own node, each write"
                    + " fails too.",
            Family.DISK,
            Target.LEADER,
            faultTargets -> new FaultAction.DiskErrors(faultTargets.first())),
    DISK_SYNC_FAILS_ONCE(
            "One sync of one node fails, and later syncs succeed. Only the lab's own node loses the"
                    + " data of the failed sync, so this fault does not expose another store that"
                    + " wrongly retries the sync.",
            Family.DISK,
            Target.ANY,
            faultTargets -> new FaultAction.FailedSync(faultTargets.first())),

    // ---- Resources. ----

    RESOURCES_CPU(
            "Each node of a minority gets only a part of one CPU core.",
            Family.RESOURCES,
            Target.ANY,
            FaultTargets.CPU,
            (faultTargets, number) ->
                    new FaultAction.CpuQuota(
                            faultTargets.some(faultTargets.minority()), Math.toIntExact(number))),
    RESOURCES_CPU_LEADER(
            "The leader gets only a part of one CPU core.",
            Family.RESOURCES,
            Target.LEADER,
            FaultTargets.CPU,
            (faultTargets, number) ->
                    new FaultAction.CpuQuota(faultTargets.first(), Math.toIntExact(number))),
    RESOURCES_MEMORY(
            "The leader's memory is limited to slightly more than it uses.",
            Family.RESOURCES,
            Target.LEADER,
            Parameter.of(
                    "headroomMegabytes",
                    "Memory that the node may use in addition to what it uses when the"
                            + " fault starts.",
                    Unit.MEBIBYTES,
                    0,
                    4_096,
                    8,
                    2,
                    32),
            (faultTargets, number) ->
                    new FaultAction.MemoryLimit(faultTargets.first(), number << 20)),

    // ---- Membership. Voters are added or removed one at a time, to keep a quorum. ----

    MEMBERSHIP_GROW(
            "A spare node becomes a voter.", Family.MEMBERSHIP, Target.ANY, FaultTargets::grow),
    MEMBERSHIP_SHRINK(
            "One voter is removed from the cluster. Its process keeps running.",
            Family.MEMBERSHIP,
            Target.ANY,
            faultTargets -> new FaultAction.RemoveVoter(faultTargets.one())),
    MEMBERSHIP_REMOVE_LEADER(
            "The leader is removed from the cluster. Its process keeps running.",
            Family.MEMBERSHIP,
            Target.LEADER,
            faultTargets -> new FaultAction.RemoveVoter(faultTargets.one())),
    MEMBERSHIP_REPLACE(
            "One voter is removed, loses its data, and is added again.",
            Family.MEMBERSHIP,
            Target.ANY,
            faultTargets -> new FaultAction.ReplaceVoter(faultTargets.one())),

    // ---- Raft. ----

    RAFT_TRANSFER(
            "The leader transfers leadership to a follower.",
            Family.RAFT,
            Target.LEADER,
            faultTargets -> new FaultAction.TransferLeadership(faultTargets.second())),
    RAFT_SNAPSHOT(
            "All voters take a snapshot.",
            Family.RAFT,
            Target.ANY,
            faultTargets -> new FaultAction.TakeSnapshot(faultTargets.voters())),
    RAFT_ELECTION(
            "A follower starts an election, although it hears from the leader.",
            Family.RAFT,
            Target.LEADER,
            faultTargets -> new FaultAction.StartElection(faultTargets.second())),

    // ---- Files of other stores. These come last, because a seed picks a kind by its position.
    // ----
    DISK_FILE_CUT(
            "One node is killed, and restarts with one of its files truncated.",
            Family.DISK,
            Target.ANY,
            Parameter.of(
                    "cutBytes",
                    "Length that the file loses at its end.",
                    Unit.BYTES,
                    1,
                    1 << 30,
                    300,
                    7,
                    4_096),
            (faultTargets, number) ->
                    new FaultAction.CutFile(faultTargets.first(), Math.toIntExact(number))),
    DISK_FILE_OLD(
            "One node is killed, and restarts with a slightly older copy of one of its files. The"
                + " node cannot tell from its own files that data is missing, so few stores promise"
                + " to survive this fault.",
            Family.DISK,
            Target.ANY,
            true,
            faultTargets -> new FaultAction.OldFile(faultTargets.first())),

    // ---- For storms. ----
    PARTITION_BARE_MAJORITY(
            "The largest possible minority is cut off. The fault ends when the remaining majority"
                    + " has accepted a write.",
            Family.PARTITION,
            Target.ANY,
            true,
            faultTargets -> faultTargets.split(faultTargets.minority())),
    PACKETS_HOLD(
            "Messages on all links are held back until the fault ends.",
            Family.PACKETS,
            Target.ANY,
            true,
            FaultTargets.SELECTION,
            (faultTargets, number) ->
                    new FaultAction.PacketHold(faultTargets.allLinks(), Math.toIntExact(number))),
    PACKETS_HOLD_LEADER(
            "Messages to and from the leader are held back until the fault ends.",
            Family.PACKETS,
            Target.LEADER,
            true,
            FaultTargets.SELECTION,
            (faultTargets, number) ->
                    new FaultAction.PacketHold(
                            faultTargets.linksOfFirst(), Math.toIntExact(number))),
    PACKETS_LATE_IN(
            "The first messages to the leader are held back until the fault ends, and later"
                    + " messages overtake them.",
            Family.PACKETS,
            Target.LEADER,
            true,
            FaultTargets.CATCH,
            (faultTargets, number) ->
                    faultTargets.late(faultTargets.rest(), faultTargets.first(), number)),
    PACKETS_LATE_OUT(
            "The first messages from the leader are held back until the fault ends, and"
                    + " later messages overtake them.",
            Family.PACKETS,
            Target.LEADER,
            true,
            FaultTargets.CATCH,
            (faultTargets, number) ->
                    faultTargets.late(faultTargets.first(), faultTargets.rest(), number)),
    DISK_SLOW_FOLLOWERS(
            "Each sync of every follower takes longer.",
            Family.DISK,
            Target.LEADER,
            true,
            FaultTargets.SYNC,
            (faultTargets, number) ->
                    new FaultAction.SlowDisk(faultTargets.rest(), Math.toIntExact(number))),

    // ---- Requests whose result the plan does not wait for. ----

    MEMBERSHIP_ASK_REMOVE(
            "The lab requests the removal of a follower. It does not wait for the result,"
                    + " so the next fault can interrupt the change.",
            Family.MEMBERSHIP,
            Target.NOT_LEADER,
            true,
            faultTargets -> faultTargets.ask(Change.REMOVE)),
    MEMBERSHIP_ASK_ADD(
            "The lab requests that a removed node is added again, and does not wait for the"
                    + " result. Use it in a fault schedule, after `membership-shrink`.",
            Family.MEMBERSHIP,
            Target.AWAY_LAST,
            true,
            faultTargets -> faultTargets.ask(Change.ADD)),
    RAFT_ASK_TRANSFER(
            "The lab requests a transfer of leadership. It does not wait for the result, so"
                    + " the next fault can interrupt the transfer.",
            Family.RAFT,
            Target.NOT_LEADER,
            true,
            faultTargets -> faultTargets.ask(Change.TRANSFER)),

    // ---- For nodes with sockets. ----

    PACKETS_RESET(
            "Some TCP connections are reset, and lose their data in flight.",
            Family.PACKETS,
            Target.ANY,
            true,
            Parameter.of(
                    "percent",
                    "Share of the TCP segments at which the connection is reset.",
                    Unit.PERCENT,
                    1,
                    100,
                    5,
                    1,
                    20),
            (faultTargets, number) ->
                    new FaultAction.ConnectionReset(
                            faultTargets.allLinks(), Math.toIntExact(number))),
    /** The relay also loses the message that has started this fault. */
    PARTITION_RESET(
            "One node is cut off from all others. In virtual time, or if the fault schedule"
                    + " has `electionMillis`, its TCP connections are reset when the fault ends, so"
                    + " their waiting messages are lost.",
            Family.PARTITION,
            Target.ANY,
            true,
            faultTargets -> faultTargets.split(1)),
    DISK_HANG(
            "One sync of one node blocks until the fault ends, as do all its later syncs."
                    + " Kill the node during this fault to crash it at an exact point. The fault"
                    + " counts as started when the sync blocks, or after 4 s.",
            Family.DISK,
            Target.ANY,
            true,
            Parameter.of(
                    "step",
                    "Which sync blocks: 1 is the first after the fault is injected. In"
                            + " virtual time, each change of a file counts as a step too.",
                    Unit.NONE,
                    1,
                    10_000,
                    1,
                    2,
                    3,
                    4),
            (faultTargets, number) ->
                    new FaultAction.HangingDisk(faultTargets.first(), Math.toIntExact(number))),
    PAUSE_THREADS(
            "On all nodes, single threads are held back when they wake, wake another"
                    + " thread, send or sync. This exposes races inside a node.",
            Family.PAUSE,
            Target.ANY,
            true,
            Parameter.of(
                    "holdMillis",
                    "Longest time for which a thread is held back.",
                    Unit.MILLISECONDS,
                    1,
                    600_000,
                    100,
                    20,
                    1_000),
            (faultTargets, number) ->
                    new FaultAction.HeldThreads(faultTargets.order(), Math.toIntExact(number))),
    DISK_HANG_BACKGROUND(
            "Like `disk-hang`, but aimed at a snapshot or a compaction: nothing blocks until the"
                    + " node next creates, renames or deletes a file.",
            Family.DISK,
            Target.ANY,
            true,
            Parameter.of(
                    "step",
                    "Which sync or change of a file blocks, counted from the next time that"
                            + " the node creates, renames or deletes a file.",
                    Unit.NONE,
                    1,
                    10_000,
                    1,
                    2,
                    3,
                    4,
                    5,
                    6,
                    8,
                    12),
            (faultTargets, number) ->
                    new FaultAction.HangingDisk(
                            faultTargets.first(), Math.toIntExact(number), true)),
    DISK_WRITES_FAIL(
            "On one node, every write to a file fails with EIO, while syncs succeed. If the node"
                    + " then exits, that is not a violation.",
            Family.DISK,
            Target.ANY,
            true,
            faultTargets -> new FaultAction.FailedWrites(faultTargets.first())),
    RAFT_MAINTENANCE(
            "The client asks one node to run the store's own maintenance, such as a"
                    + " compaction.",
            Family.RAFT,
            Target.ANY,
            true,
            faultTargets -> new FaultAction.Maintenance(faultTargets.one())),
    PACKETS_DEAF(
            "One node accepts connections, but the messages to it are held back until the"
                    + " fault ends.",
            Family.PACKETS,
            Target.ANY,
            true,
            FaultTargets::deaf);

    /** Groups of faults that users name on the command line. */
    public enum Family {
        PARTITION(3),
        KILL(2),
        PAUSE(3),
        CLOCK(1),
        PACKETS(1),
        DISK(1),
        RESOURCES(1),
        MEMBERSHIP(1),
        RAFT(1);

        /** The default families: nearly all systems support them, and they found the most bugs. */
        public static final List<Family> USUAL = List.of(PARTITION, KILL, PAUSE);

        /**
         * A plan contains each requested family at least once. Further faults are chosen by this
         * weight.
         */
        final int weight;

        Family(int weight) {
            this.weight = weight;
        }

        /** Name on the command line and in results. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final List<String> ANY_NODES = List.of("n1", "n2", "n3", "n4", "n5");

    private final String description;
    private final Family family;
    private final Target target;
    private final boolean byNameOnly;
    private final @Nullable Parameter parameter;
    private final BiFunction<FaultTargets, Long, FaultAction> decision;

    FaultKind(
            String description,
            Family family,
            Target target,
            Function<FaultTargets, FaultAction> decision) {
        this(description, family, target, false, decision);
    }

    FaultKind(
            String description,
            Family family,
            Target target,
            boolean byNameOnly,
            Function<FaultTargets, FaultAction> decision) {
        this(
                description,
                family,
                target,
                byNameOnly,
                null,
                (faultTargets, number) -> decision.apply(faultTargets));
    }

    FaultKind(
            String description,
            Family family,
            Target target,
            Parameter parameter,
            BiFunction<FaultTargets, Long, FaultAction> decision) {
        this(description, family, target, false, parameter, decision);
    }

    FaultKind(
            String description,
            Family family,
            Target target,
            boolean byNameOnly,
            @Nullable Parameter parameter,
            BiFunction<FaultTargets, Long, FaultAction> decision) {
        this.description = description;
        this.family = family;
        this.target = target;
        this.byNameOnly = byNameOnly;
        this.parameter = parameter;
        this.decision = decision;
    }

    /**
     * Returns the action for the current state of the cluster.
     *
     * @param chosen the target, which decides the first node to select
     * @param order all members, in the order that the plan contains
     * @param view what is known about the cluster
     * @param parameters values from {@link #complete}
     */
    FaultAction resolve(
            Target chosen, List<String> order, View view, Map<String, Long> parameters) {
        return resolve(FaultTargets.of(order, view, chosen), parameters);
    }

    FaultAction resolve(FaultTargets faultTargets, Map<String, Long> parameters) {
        if (parameter == null) {
            return decision.apply(faultTargets, 0L);
        }
        Long number = parameters.get(parameter.name());
        return decision.apply(faultTargets, number == null ? parameter.usual() : number);
    }

    /** Returns what this kind does to a cluster of five nodes. */
    FaultAction example() {
        return resolve(ANY_NODES, null);
    }

    /** Whether this kind affects links, changes the voters or transfers leadership. */
    public boolean needsSeveralNodes() {
        return family == Family.PARTITION
                || family == Family.PACKETS
                || family == Family.MEMBERSHIP
                || this == RAFT_TRANSFER
                || this == RAFT_ASK_TRANSFER
                || this == DISK_SLOW_FOLLOWERS;
    }

    /**
     * Whether one of the two faults prevents the other: a paused process cannot shut down after
     * SIGTERM.
     */
    boolean defeats(FaultKind other) {
        return (isGentleEnd() && other.family == Family.PAUSE)
                || (other.isGentleEnd() && family == Family.PAUSE);
    }

    /** Whether it ends nodes with SIGTERM. */
    public boolean isGentleEnd() {
        return this == STOP_ONE
                || this == STOP_LEADER
                || this == RESTART_ALL
                || this == RESTART_ROLLING;
    }

    /**
     * Returns the action for the current state of the cluster, using this kind's default {@link
     * #target()}.
     */
    public FaultAction resolve(List<String> order, View view, Map<String, Long> parameters) {
        return resolve(target, order, view, parameters);
    }

    /** Like {@link #resolve(List, View, Map)}, with default parameters. */
    public FaultAction resolve(List<String> order, @Nullable String leader) {
        return resolve(order, View.ledBy(leader), Map.of());
    }

    /**
     * Adds the default values of missing parameters.
     *
     * @throws IllegalArgumentException if a parameter is unknown to this kind or out of range
     */
    public SortedMap<String, Long> complete(SortedMap<String, Long> given) {
        SortedMap<String, Long> all = new TreeMap<>();
        if (parameter != null) {
            all.put(parameter.name(), parameter.usual());
        }
        given.forEach((name, value) -> {
            if (parameter == null || !parameter.name().equals(name)) {
                throw new IllegalArgumentException(
                        label()
                                + " has no parameter '"
                                + name
                                + "'"
                                + (parameter == null ? "" : "; it has " + parameter.name()));
            }
            if (value < parameter.min() || value > parameter.max()) {
                throw new IllegalArgumentException(
                        name
                                + " must be "
                                + parameter.min()
                                + " to "
                                + parameter.max()
                                + ", got "
                                + value);
            }
            all.put(name, value);
        });
        return all;
    }

    /** Picks random values for a generated plan. */
    public SortedMap<String, Long> drawParameters(Random random) {
        SortedMap<String, Long> all = new TreeMap<>();
        if (parameter != null) {
            all.put(parameter.name(), parameter.draw(random));
        }
        return all;
    }

    /**
     * Picks random values whose times fit nodes with such elections.
     *
     * @param mustDepose whether a fault that holds messages back must hold all types
     */
    public SortedMap<String, Long> drawParameters(
            Random random, long electionMillis, boolean mustDepose) {
        SortedMap<String, Long> all = drawParameters(random);
        if (!mustDepose) {
            all.computeIfPresent(
                    FaultTargets.SELECTION.name(), (_, _) -> random.nextLong(2, 1_000_000));
        }
        all.computeIfPresent(
                FaultTargets.SYNC.name(),
                (_, _) -> Math.min(FaultTargets.SYNC.max(), electionMillis));
        for (Parameter time : List.of(FaultTargets.CATCH, FaultTargets.DELAY)) {
            all.computeIfPresent(
                    time.name(),
                    (_, usual) ->
                            Math.clamp(
                                    usual * electionMillis / FaultPlan.USUAL_ELECTION_MILLIS,
                                    time.min(),
                                    time.max()));
        }
        return all;
    }

    /** Parameters that a plan may set for this kind. Most kinds have none. */
    public List<Parameter> parameters() {
        return parameter == null ? List.of() : List.of(parameter);
    }

    /** What this kind does, in Markdown, for docs/reference/faults.md. */
    public String description() {
        return description;
    }

    public Family family() {
        return family;
    }

    /** The node that this kind selects first, unless the plan names another target. */
    public Target target() {
        return target;
    }

    /** Whether plans use this kind only if the user names it. Naming its family is not enough. */
    public boolean byNameOnly() {
        return byNameOnly;
    }

    /** Name in plans and histories, for example "partition-leader-alone". */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the kinds that a plan may use if the user names this family. */
    public static List<FaultKind> drawnOf(Family family) {
        return Stream.of(values())
                .filter(kind -> kind.family == family && !kind.byNameOnly)
                .toList();
    }

    /** Whether this kind selects the leader first, but is the same fault on any other node. */
    public boolean onlyPrefersLeader() {
        return Set.of(
                        PARTITION_FLAPPING,
                        RESTART_ROLLING,
                        PACKETS_LOSS_LINK,
                        PACKETS_DELAY_LINK,
                        RESOURCES_MEMORY)
                .contains(this);
    }

    /** Returns whether a member may get a new process, which must remember the old one's state. */
    public boolean restarts() {
        return family != Family.MEMBERSHIP && example().mayRestart();
    }

    public boolean cutsPower() {
        return example() instanceof FaultAction.LostWrites;
    }

    /** Returns the first kind that resolves to an action of this type. */
    public static FaultKind firstWith(FaultAction action) {
        return Stream.of(values())
                .filter(kind -> kind.example().getClass() == action.getClass())
                .findFirst()
                .orElseThrow();
    }

    /** Returns all kinds that select the leader first. */
    public static Set<FaultKind> forLeader() {
        return Stream.of(values())
                .filter(kind -> kind.target == Target.LEADER)
                .collect(Collectors.toSet());
    }

    /**
     * Returns the kinds that a cluster does not support, with the reason.
     *
     * @param reason returns why an action is impossible, or "" if it is possible
     */
    public static Map<FaultKind, String> impossible(Function<FaultAction, String> reason) {
        Map<FaultKind, String> impossible = new EnumMap<>(FaultKind.class);
        for (FaultKind kind : values()) {
            String why = reason.apply(kind.example());
            if (!why.isEmpty()) {
                impossible.put(kind, why);
            }
        }
        return impossible;
    }

    /** Returns the kinds that so few members would have to skip, with the reason. */
    public static Map<FaultKind, String> impossibleAmong(int memberCount) {
        return impossible(action ->
                switch (action) {
                    case FaultAction.LogDamage _ when memberCount < 3 ->
                            DamagedLogs.TOO_MANY + ", which takes three nodes";
                    case FaultAction.RemoveVoter _, FaultAction.ReplaceVoter _
                            when memberCount < 3 ->
                            "at least two members must stay";
                    case FaultAction.StartElection _ when memberCount < 2 -> "there is no follower";
                    default -> "";
                });
    }

    /**
     * @throws IllegalArgumentException if the label is unknown; the message lists all kinds
     */
    public static FaultKind ofLabel(String label) {
        return Stream.of(values())
                .filter(kind -> kind.label().equals(label))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "unknown fault '"
                                        + label
                                        + "'; choose from "
                                        + Stream.of(values()).map(FaultKind::label).toList()));
    }
}
