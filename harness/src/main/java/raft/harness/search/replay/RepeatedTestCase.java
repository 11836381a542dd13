package raft.harness.search.replay;

import raft.harness.judge.FindingSignature;
import raft.harness.plan.FailureRate;
import raft.harness.plan.NodeImplementation;
import raft.harness.plan.Scenario;
import raft.harness.search.SavedFailure;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.Showed;
import raft.harness.virtual.sim.SimRun;

import java.io.IOException;
import java.time.Duration;

/**
 * The one run of the simulator that stands for a saved failure, for commands that show or shrink
 * it. Another version of the simulator gives other events for the same test case. So a {@link
 * Replay} then looks for a nearby seed that fails. This class never says that a failure is fixed.
 *
 * @param isMissed whether another version has saved a failure, and none of these runs fails
 */
public record RepeatedTestCase(SavedFailure saved, Scenario scenario, boolean isMissed) {
    private static final int SEEDS_MAX = 300;
    private static final Duration SEARCH_TIME = Duration.ofSeconds(10);

    public static RepeatedTestCase of(SavedFailure saved, NodeCode code)
            throws IOException, InterruptedException {
        if (!saved.showed().isFailureElsewhere()) {
            return new RepeatedTestCase(saved, saved.scenario(), /* isMissed= */ false);
        }
        var player =
                new InMemoryPlayer(
                        ScenarioVariations.ofSeeds(saved.scenario()), saved.showed(), code);
        // Any violation counts, because the other version may have judged it in another way.
        var baseline =
                new ReplayBaseline(
                        saved,
                        null,
                        FailureRate.UNKNOWN,
                        ProgramChange.UNKNOWN,
                        player.mode(),
                        null);
        FixConfirmationQuota quota =
                FixConfirmationQuota.brief(1 + SEEDS_MAX, 1 + SEEDS_MAX)
                        .atMost(() ->
                                player.runCount() < 2 || player.spent().compareTo(SEARCH_TIME) < 0);
        ReplayRun failed = Replay.inMemory(player, baseline, quota).shown();
        return new RepeatedTestCase(
                saved,
                failed == null ? saved.scenario() : player.scenario(failed.variation()),
                failed == null);
    }

    /** Says how a run of {@link #scenario} differs from the saved one; "" if it is the same. */
    public String difference(SimRun.Result run, NodeImplementation nodes) {
        Showed showed = saved.showed();
        if (isMissed) {
            return showed.notReproduced()
                    + " Nearby seeds pass too, but the bug may still be there.";
        }
        String difference =
                scenario.equals(saved.scenario())
                        ? showed.difference(run, nodes)
                        : "%s The same test case fails with the nearby seed %d, so that run is used."
                                .formatted(showed.notReproduced(), scenario.options().seed());
        FindingSignature finding = showed.finding();
        return finding == null || difference.isEmpty()
                ? difference
                : (difference + " " + finding.otherFinding(run.signatures())).strip();
    }
}
