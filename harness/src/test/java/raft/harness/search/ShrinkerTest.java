package raft.harness.search;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Trigger;
import raft.harness.plan.Load;
import raft.harness.plan.Scenario;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.SimRun;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Plans with a known smallest result. */
final class ShrinkerTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    /** Fails if a plan has all faults of one of some sets. */
    private static final class Bug implements Shrinker.Oracle {
        final List<List<Long>> causes;
        int runCount;
        int runsMax = Integer.MAX_VALUE;

        /**
         * @param causes IDs of faults, such as "1 2 or 7"
         */
        Bug(String causes) {
            this.causes = Stream.of(causes.split(" or ", -1)).map(ShrinkerTest::ids).toList();
        }

        boolean showsIn(Scenario scenario) {
            return causes.stream().anyMatch(ids(scenario)::containsAll);
        }

        @Override
        public int failing(List<Scenario> candidates) {
            for (int i = 0; i < candidates.size() && hasTime(); i++) {
                runCount++;
                if (showsIn(candidates.get(i))) {
                    return i;
                }
            }
            return -1;
        }

        @Override
        public boolean hasTime() {
            return runCount < runsMax;
        }
    }

    private static List<Long> ids(String words) {
        return Stream.of(words.split(" ", -1))
                .filter(word -> !word.isEmpty())
                .map(Long::valueOf)
                .toList();
    }

    private static List<Long> ids(Scenario scenario) {
        return scenario.plan().faults().stream().map(PlannedFault::id).toList();
    }

    /** Returns episodes of equal length. Each fault waits for the one before it. */
    private static Scenario storm(int episodeCount, int length) {
        List<PlannedFault> faults = new ArrayList<>();
        for (long id = 1; id <= (long) episodeCount * length; id++) {
            Trigger.Stage stage =
                    (id - 1) % length == 0 ? Trigger.Stage.RECOVERED : Trigger.Stage.ENDED;
            faults.add(
                    new PlannedFault(id, FaultKind.PARTITION_ONE, 100, 200, NODES)
                            .on(
                                    id == 1 ? Trigger.TIME : new Trigger.OfFault(id - 1, stage),
                                    Trigger.TIME));
        }
        return Scenario.ofRealNodes(1, NODES, new FaultPlan(faults, true, 500), Load.USUAL);
    }

    @ParameterizedTest
    @CsvSource({
        // episodes, faults in each, what the bug needs, smallest plan, most runs
        " 1,  1, '',            '',       1",
        " 1,  1, 1,             1,        2",
        "20,  3, '',            '',       2",
        "20,  3, 60,            60,       6",
        "20,  3, 58 60,         58 60,    10",
        "20,  3, 1,             1,        25",
        "20,  3, 2 59,          2 59,     45",
        "20,  3, 29 30 31,      29 30 31, 45",
        "20,  3, 1 2 3 or 57,   57,       12",
        " 1, 32, 7 23,          7 23,     30",
        " 4,  1, 1 2 3 4,       1 2 3 4,  15"
    })
    void onlyTheFaultsThatTheBugNeedsStay(
            int episodeCount, int length, String causes, String smallest, int runsMax) {
        var bug = new Bug(causes);

        Scenario small = new Shrinker(bug).fewerFaults(storm(episodeCount, length));

        assertThat(ids(small)).isEqualTo(ids(smallest));
        assertThat(bug.runCount).isLessThanOrEqualTo(runsMax);
        assertThat(small.plan().faults())
                .as("no fault waits for one that is gone")
                .map(fault -> Trigger.awaited(fault.trigger()))
                .allMatch(awaited -> awaited == null || ids(small).contains(awaited.id()));
    }

    @Test
    void thePlanStillFailsWheneverTheTimeEnds() {
        for (int runs = 0; runs < 40; runs++) {
            var bug = new Bug("2 59");
            bug.runsMax = runs;

            assertThat(bug.showsIn(new Shrinker(bug).fewerFaults(storm(20, 3)))).isTrue();
        }
    }

    @Test
    @Tag("slow")
    void aBugThatNeedsNoFaultLosesAllFaultsAndMostNodes() throws IOException {
        // This node answers a write before it is committed.
        NodeCode code = TestSubjects.ownNode("C6").code();
        Scenario whole = Scenario.ofSeed(1, 5_000);

        Scenario small =
                Shrinker.smallest(whole, code, 3_600, () -> false, (_, _) -> {}, (_, _) -> {});

        assertThat(SimRun.run(small, code, null).signatures())
                .isNotEmpty()
                .isEqualTo(SimRun.run(whole, code, null).signatures());
        assertThat(small.plan().faults()).isEmpty();
        assertThat(small.options().nodeCount()).isEqualTo(3);
        assertThat(small.script()).hasSizeLessThanOrEqualTo(1);
    }
}
