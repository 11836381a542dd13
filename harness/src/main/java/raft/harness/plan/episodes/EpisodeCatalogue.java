package raft.harness.plan.episodes;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;

import raft.harness.faults.FaultChoice;
import raft.harness.faults.FaultKind;

import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The catalogue of all fault sequences ({@link Episode}). Some are picked at random, because each
 * of these varies widely. The others form series of variants, which a search works through in turn.
 */
public final class EpisodeCatalogue {
    /**
     * @param weight how often a short run draws it. A busy episode also gets whole runs
     */
    private record Row(Episode episode, int weight) {}

    /**
     * Variants of one idea.
     *
     * @param name its key in a saved {@link OutlinePosition}
     * @param length one that takes twice as long gets half the turns
     * @param realLength the same in real time, where waits and restarts cost more
     */
    record Series(String name, int length, int realLength, List<Episode> episodes) {
        Series(String name, int length, List<Episode> episodes) {
            this(name, length, length, episodes);
        }

        Series inRealTime(int longer) {
            return new Series(name, length, longer, episodes);
        }
    }

    /** It is in a series too, because a cluster that changes its members draws no episodes. */
    private static final Episode MEMBER_REMOVAL = new MemberRemoval();

    private static final List<Row> ROWS =
            List.of(
                    new Row(new ShortLivedLeaders(), 8),
                    new Row(new MinorityEntry(), 2),
                    new Row(new FailoverAfterCommit(), 1),
                    new Row(new ReelectionAfterOverwrite(), 1),
                    new Row(new LeaderReturnByClockJump(), 8),
                    new Row(new UncommittedBacklog(), 0),
                    new Row(new DeafLeader(), 1),
                    new Row(new FaultAfterMessage(), 2),
                    new Row(new DoubleVoteAfterRestart(), 1),
                    new Row(new PowerLossAfterAck(), 1),
                    new Row(new LateVotes(), 1),
                    new Row(new LateRival(), 3),
                    new Row(new LateAnswers(), 1),
                    new Row(new LateRequests(), 3),
                    new Row(new StaleNodeElection(), 3),
                    new Row(new StaleLeader(), 3),
                    new Row(new SplitVote(), 2),
                    new Row(new SimultaneousCrash(), 3),
                    new Row(new RandomFaults(), 4),
                    new Row(new BareMajority(), 1),
                    new Row(new LongestVsNewestLogElection(), 2),
                    new Row(new SnapshotCatchUp(), 3),
                    new Row(new WriteRetriesAcrossFailover(), 0),
                    new Row(new DuplicatedOldAcks(), 0),
                    new Row(MEMBER_REMOVAL, 2),
                    new Row(new LongAbsence(), 0),
                    new Row(new ReelectionWithOpenWrites(), 0),
                    new Row(new IsolatedRestart(), 0));

    private static final List<OperationInterruption> INTERRUPTIONS =
            List.of(
                    new PartitionInterruption(),
                    new ShiftingPartitionInterruption(),
                    new IsolationInterruption(),
                    new MuteLeaderInterruption(),
                    new CrashInterruption(),
                    new FailedSyncInterruption(FaultKind.DISK_SYNC_FAILS_ONCE),
                    new PauseInterruption(),
                    new MessageLossInterruption());

    static final List<Series> SERIES =
            List.of(
                    outlines("read", 1, new ReadOperation()),
                    outlines("repair", 1, new LogRepairOperation()),
                    outlines("election", 1, new ElectionOperation()),
                    outlines("write", 1, new WriteOperation()),
                    outlines("snapshot", 1, new SnapshotOperation()).inRealTime(2),
                    outlines("snapshot_over_tail", 2, new SnapshotOverStaleLogOperation())
                            .inRealTime(3),
                    new Series(
                            "catch_up",
                            1,
                            List.of(
                                    new UnequalLogsElection(),
                                    new RelayedCatchUp(false),
                                    new RelayedCatchUp(true))),
                    outlines("transfer", 1, new LeaderTransferOperation()),
                    outlines("remove_leader", 1, new LeaderRemovalOperation()),
                    outlines("remove_follower", 1, new FollowerRemovalOperation()),
                    outlines("remove_two", 2, new DoubleRemovalOperation()),
                    outlines("add", 2, new AddMemberOperation()),
                    new Series(
                                    "crash_in_snapshot",
                                    1,
                                    CrashPointInterruption.in(new SnapshotOperation(), 12))
                            .inRealTime(4),
                    new Series(
                                    "crash_in_log",
                                    1,
                                    Stream.of(
                                                    new ElectionOperation(),
                                                    new WriteOperation(),
                                                    new LogRepairOperation())
                                            .flatMap(operation ->
                                                    CrashPointInterruption.in(operation, 5)
                                                            .stream())
                                            .toList())
                            .inRealTime(3),
                    new Series("plain_removal", 2, List.of(MEMBER_REMOVAL)));

    private static final List<RaftOperation> LONG_OPERATIONS =
            List.of(
                    new WriteOperation(),
                    new LogRepairOperation(),
                    new SnapshotOperation(),
                    new LeaderTransferOperation(),
                    new LeaderRemovalOperation(),
                    new FollowerRemovalOperation(),
                    new AddMemberOperation());

    /**
     * The groups from which a {@link SwarmTestingConfig} draws. Only searches of real processes
     * play them.
     */
    static final List<List<Episode>> OF_SWARMS =
            List.of(
                    List.of(new RandomOverlappingFaults()),
                    List.of(new StaleLeaderWithSlowFollower()),
                    List.of(new IdleCatchUp(), new IdleRestart()),
                    List.of(new CrashInBackgroundWrite()),
                    List.of(
                            new UntimelyAdminRequests(FaultKind.RAFT_ASK_TRANSFER),
                            new UntimelyAdminRequests(FaultKind.MEMBERSHIP_ASK_REMOVE)),
                    Stream.of(TransferToAbsentNode.Fate.values())
                            .<Episode>map(TransferToAbsentNode::new)
                            .toList(),
                    interrupted(
                            LONG_OPERATIONS,
                            new AdminRequestInterruption(FaultKind.RAFT_ASK_TRANSFER),
                            new AdminRequestInterruption(FaultKind.MEMBERSHIP_ASK_REMOVE),
                            new AdminRequestInterruption(FaultKind.RAFT_MAINTENANCE)),
                    interrupted(
                            Lists.newArrayList(
                                    Iterables.concat(
                                            LONG_OPERATIONS, List.of(new ElectionOperation()))),
                            new ShutdownInterruption(),
                            new FailedSyncInterruption(FaultKind.DISK_WRITES_FAIL)));

    private static final List<Episode> DRAWN = ROWS.stream().map(Row::episode).toList();

    public static final List<Episode> ALL =
            Streams.concat(
                            DRAWN.stream(),
                            SERIES.stream().flatMap(one -> one.episodes.stream()),
                            SimpleEpisode.ALL.stream())
                    .distinct()
                    .toList();

    /** The kinds that only a search of nodes with sockets uses. */
    public static final Set<FaultKind> FAULTS_OF_SOCKETS =
            Sets.immutableEnumSet(
                    FaultKind.PARTITION_RESET,
                    FaultKind.PACKETS_RESET,
                    FaultKind.PACKETS_DEAF,
                    FaultKind.DISK_HANG,
                    FaultKind.PAUSE_THREADS);

    /** A search of real processes has these only if the user names them. */
    public static final Set<FaultKind> DAMAGE = DamagedFile.KINDS;

    private EpisodeCatalogue() {}

    private static Series outlines(String name, int length, RaftOperation operation) {
        return new Series(name, length, InterruptedOperation.allOf(operation, INTERRUPTIONS));
    }

    private static List<Episode> interrupted(
            List<RaftOperation> operations, OperationInterruption... interruptions) {
        return operations.stream()
                .flatMap(operation ->
                        InterruptedOperation.allOf(operation, List.of(interruptions)).stream())
                .toList();
    }

    public static List<Episode> possibleOn(ClusterCapabilities cluster) {
        return ALL.stream().filter(one -> one.isPossibleOn(cluster)).toList();
    }

    static List<Episode> drawnOn(ClusterCapabilities cluster) {
        return DRAWN.stream().filter(one -> one.isPossibleOn(cluster)).toList();
    }

    /** Returns each possible episode as often as its weight says. */
    public static List<Episode> weightedFor(ClusterCapabilities cluster) {
        return ROWS.stream()
                .filter(row -> row.episode.isPossibleOn(cluster))
                .flatMap(row -> Collections.nCopies(row.weight, row.episode).stream())
                .toList();
    }

    /** Returns the kinds that a search of real processes may use. */
    public static Set<FaultKind> faultsInRealTime() {
        Set<FaultKind> kinds = faultsOfScripts();
        kinds.addAll(RandomOverlappingFaults.KINDS);
        kinds.add(FaultKind.DISK_HANG_BACKGROUND);
        return kinds;
    }

    /** Returns the kinds of {@link #ALL}. */
    public static Set<FaultKind> faultsOfScripts() {
        return EnumSet.copyOf(Sets.union(faultsWithFastClocks(), InterruptedOperation.KINDS));
    }

    /** Drawn episodes make clocks race, which fast clocks cannot do. */
    static Set<FaultKind> faultsWithFastClocks() {
        // The transfer shows that a store without readable messages may have a bare majority.
        Set<FaultKind> kinds = EnumSet.of(FaultKind.DISK_SLOW, FaultKind.RAFT_ASK_TRANSFER);
        kinds.addAll(FaultChoice.STORM_KINDS);
        kinds.addAll(FAULTS_OF_SOCKETS);
        DRAWN.forEach(episode -> kinds.addAll(episode.needs().faults()));
        kinds.removeIf(kind -> kind.family() == FaultKind.Family.CLOCK);
        return kinds;
    }
}
