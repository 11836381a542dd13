package raft.harness.search;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.faults.FaultChoice;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Trigger;
import raft.harness.plan.PlanFile;
import raft.harness.plan.episodes.ClusterCapabilities;
import raft.harness.plan.episodes.EpisodeChainPlanner;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** Tests that aimed storms, and all that shrinking makes of them, can run to their end. */
final class PlanPartsTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3", "n4", "n5");

    private static FaultPlan storm(long seed, Set<FaultKind> possible) {
        return EpisodeChainPlanner.test(
                seed, new ClusterCapabilities(NODES, possible, 450, true, true), 18_000);
    }

    /** Plays a plan in which every event but the stages of faults happens at once. */
    private static void assertEnds(FaultPlan plan) {
        Set<Long> started = new HashSet<>();
        Set<Long> ended = new HashSet<>();
        for (int reached = -1; reached < started.size() + ended.size(); ) {
            reached = started.size() + ended.size();
            for (PlannedFault fault : plan.faults()) {
                if (holds(fault.trigger(), started, ended)) {
                    started.add(fault.id());
                }
                if (started.contains(fault.id()) && holds(fault.until(), started, ended)) {
                    ended.add(fault.id());
                }
            }
        }
        assertThat(ended).as("%s", plan).hasSameSizeAs(plan.faults());
    }

    private static boolean holds(Trigger trigger, Set<Long> started, Set<Long> ended) {
        Trigger.OfFault other = Trigger.awaited(trigger);
        return other == null
                || (other.stage() == Trigger.Stage.STARTED ? started : ended).contains(other.id());
    }

    @Test
    void noPartWaitsForItself() {
        for (int seed = 0; seed < 100; seed++) {
            Random random = new Random(seed);
            Set<FaultKind> possible = EnumSet.copyOf(FaultChoice.STORM_KINDS);
            possible.removeIf(_ -> random.nextInt(6) == 0);
            FaultPlan whole = storm(seed, possible);
            assertThat(whole.faults()).allMatch(fault -> possible.contains(fault.kind()));
            assertEnds(whole);
            List<PlannedFault> some =
                    whole.faults().stream().filter(_ -> random.nextInt(3) > 0).toList();

            assertEnds(PlanParts.repeated(PlanParts.only(whole, some), 2));
        }
    }

    @Test
    void aStormIsTheSameAfterItWasSaved(@TempDir Path folder) throws IOException {
        FaultPlan plan = storm(1, FaultChoice.STORM_KINDS);
        Path file = folder.resolve("plan.json");

        JsonMapper.shared().writeValue(file, PlanFile.document(plan, null));

        assertThat(PlanFile.read(file, NODES)).isEqualTo(plan);
        assertThat(PlanParts.episodes(plan)).hasSize(20);
    }
}
