package raft.harness.plan.episodes;

import com.google.common.collect.Sets;

import raft.harness.faults.FaultChoice;
import raft.harness.faults.FaultKind;

import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** The list of all episodes. */
public final class Episodes {
    /**
     * @param weight how often a short run draws it. A busy episode also gets whole runs
     */
    private record Row(Episode episode, int weight) {}

    private static final List<Row> ROWS =
            List.of(
                    new Row(new LeaderChase(), 8),
                    new Row(new MinorityEntry(), 2),
                    new Row(new Handover(), 1),
                    new Row(new Comeback(), 1),
                    new Row(new Reelection(), 8),
                    new Row(new Backlog(), 0),
                    new Row(new DeafLeader(), 1),
                    new Row(new Ambush(), 2),
                    new Row(new SecondVote(), 1),
                    new Row(new SlowSync(), 1),
                    new Row(new LateVotes(), 1),
                    new Row(new LateRival(), 3),
                    new Row(new LateAnswers(), 1),
                    new Row(new LateRequests(), 3),
                    new Row(new Straggler(), 3),
                    new Row(new Usurper(), 3),
                    new Row(new SplitVote(), 2),
                    new Row(new Blackout(), 3),
                    new Row(new RandomFaults(), 4),
                    new Row(new BareMajority(), 1),
                    new Row(new DivergedMajority(), 2),
                    new Row(new SnapshotCatchUp(), 3),
                    new Row(new SlowSuccession(), 0),
                    new Row(new CopiedAnswers(), 0),
                    new Row(new MemberRemoval(), 2));

    public static final List<Episode> ALL = ROWS.stream().map(Row::episode).toList();

    private Episodes() {}

    static List<Episode> possibleOn(ClusterCapabilities cluster) {
        return ALL.stream().filter(one -> one.needs().areMetBy(cluster)).toList();
    }

    /** Returns each possible episode as often as its weight says. */
    static List<Episode> weightedFor(ClusterCapabilities cluster) {
        return ROWS.stream()
                .filter(row -> row.episode.needs().areMetBy(cluster))
                .flatMap(row -> Collections.nCopies(row.weight, row.episode).stream())
                .toList();
    }

    /** Returns the kinds that a search in real time may use, in episodes or in outlines. */
    public static Set<FaultKind> faultsInRealTime() {
        return EnumSet.copyOf(Sets.union(ownFaultsInRealTime(), OutlinePlanner.KINDS));
    }

    /** Episodes make clocks jump and race, which fast clocks cannot do. */
    static Set<FaultKind> ownFaultsInRealTime() {
        Set<FaultKind> kinds = EnumSet.of(FaultKind.DISK_SLOW);
        kinds.addAll(FaultChoice.STORM_KINDS);
        ALL.forEach(episode -> kinds.addAll(episode.needs().faults()));
        kinds.removeIf(kind -> kind.family() == FaultKind.Family.CLOCK);
        return kinds;
    }
}
