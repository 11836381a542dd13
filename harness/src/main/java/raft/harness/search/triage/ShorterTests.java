package raft.harness.search.triage;

import com.google.common.collect.Comparators;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;

import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.search.Finding;
import raft.harness.search.RunPool;
import raft.harness.search.replay.SavedTestPlayer;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Plays a failed test again with a part of its faults, and only for as long as these need. A plan
 * gets the test's own seed first, and another seed each further time.
 */
final class ShorterTests {
    /** Clients need this long to see the harm that the last fault has done. */
    private static final long TAIL_MILLIS_MIN = 3_000;

    private final SavedTestPlayer player;
    private final List<PlannedFault> original;
    private final Duration originalTime;
    private final long tailMillis;
    private final Multiset<FaultPlan> played = HashMultiset.create();

    ShorterTests(SavedTestPlayer player, Finding finding) throws IOException {
        this.player = player;
        this.original = finding.scenario().plan().faults();
        this.originalTime = Duration.ofNanos(finding.run().scenario().runNanos());

        this.tailMillis =
                TAIL_MILLIS_MIN + Math.max(0, finding.shownMillis() - endMillis(original));
    }

    RunPool.Work work(FaultPlan part) {
        int seedOffset = played.add(part, 1);
        if (part.isPaced() || part.isStorm()) {
            // Its faults wait for each other, so their times say nothing about its length.
            return handle -> player.playPart(part, originalTime, seedOffset, handle);
        }
        FaultPlan early = withoutGaps(part, original);
        Duration time =
                Comparators.min(
                        originalTime, Duration.ofMillis(endMillis(early.faults()) + tailMillis));
        return handle -> player.playPart(early, time, seedOffset, handle);
    }

    /** Shortens each pause between the faults to the longest pause of the whole plan. */
    static FaultPlan withoutGaps(FaultPlan part, List<PlannedFault> whole) {
        long longest = starts(whole).map(start -> pauseBefore(start, whole)).max().orElse(0);
        List<PlannedFault> kept = part.faults();
        List<PlannedFault> moved = new ArrayList<>();
        for (PlannedFault fault : kept) {
            long saved =
                    starts(kept)
                            .filter(start -> start <= fault.startMillis())
                            .map(start -> Math.max(0, pauseBefore(start, kept) - longest))
                            .sum();
            moved.add(fault.at(fault.startMillis() - saved, fault.endMillis() - saved));
        }
        return part.with(moved);
    }

    private static LongStream starts(List<PlannedFault> faults) {
        return faults.stream().mapToLong(PlannedFault::startMillis).distinct();
    }

    private static long pauseBefore(long startMillis, List<PlannedFault> faults) {
        var earlier = faults.stream().filter(one -> one.startMillis() < startMillis).toList();
        return Math.max(0, startMillis - endMillis(earlier));
    }

    private static long endMillis(List<PlannedFault> faults) {
        return faults.stream().mapToLong(PlannedFault::endMillis).max().orElse(0);
    }
}
