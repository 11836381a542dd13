package raft.harness.search.replay;

import raft.harness.clients.program.ProgramFiles;
import raft.harness.explain.report.ShortPath;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Gate;
import raft.harness.judge.Outcome;
import raft.harness.plan.FailureRate;
import raft.harness.plan.NodeImplementation;
import raft.harness.plan.Scenario;
import raft.harness.plan.Seed;
import raft.harness.search.SavedFailure;
import raft.harness.subject.Programs;
import raft.harness.subject.Subject;
import raft.harness.support.files.ShellWords;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.Showed;
import raft.harness.virtual.sim.SimRun;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Finds a saved failure again, for the commands that show one simulated run. Another version of the
 * simulation gives other events for the same scenario, so a replay can miss a bug that is still
 * there.
 *
 * <p>A {@link Replay} decides. This class puts its result into the sentences of those commands.
 *
 * @param scenario the run to show: the saved one, or a similar one that fails
 * @param note what the user must know about it, or ""
 * @param isDoubtful whether a pass of that run says nothing about the saved failure
 */
public record OlderSimulationReplay(
        SavedFailure saved, Scenario scenario, String note, boolean isDoubtful) {
    private static final int SEEDS_MAX = 300;
    private static final Duration SEARCH = Duration.ofSeconds(10);

    /** After a change to the program, a pass is expected, and regression tests must stay fast. */
    private static final Duration SEARCH_AFTER_CHANGE = Duration.ofSeconds(3);

    /** Returns the saved run itself, which needs no note. */
    private static OlderSimulationReplay plain(SavedFailure saved) {
        return new OlderSimulationReplay(saved, saved.scenario(), "", false);
    }

    public static OlderSimulationReplay of(SavedFailure saved, NodeCode code)
            throws IOException, InterruptedException {
        if (!saved.showed().isFailureElsewhere()) {
            return plain(saved);
        }
        var player =
                new InMemoryPlayer(
                        ScenarioVariations.ofSeeds(saved.scenario()), saved.showed(), code);
        String change = change(saved, code);
        ReplayResult result = replay(saved, player, change);
        ReplayRun failed = result.shown();
        if (failed == null) {
            return new OlderSimulationReplay(
                    saved,
                    saved.scenario(),
                    passes(result, code, change),
                    result.outcome() != Outcome.VALID);
        }
        if (failed.variation().isExact()) {
            return plain(saved);
        }
        Scenario near = player.scenario(failed.variation());
        String note =
                saved.showed().notReproduced()
                        + " The same test case fails with the nearby seed "
                        + near.options().seed()
                        + ", so that run is used.";
        return new OlderSimulationReplay(saved, near, note, false);
    }

    /**
     * Any violation counts as the saved one, because the other simulation may have judged it
     * otherwise.
     */
    private static ReplayResult replay(SavedFailure saved, InMemoryPlayer player, String change)
            throws IOException, InterruptedException {
        Duration time = change.isEmpty() ? SEARCH : SEARCH_AFTER_CHANGE;
        var baseline =
                new ReplayBaseline(
                        saved,
                        null,
                        FailureRate.UNKNOWN,
                        change.isEmpty() ? ProgramChange.UNKNOWN : ProgramChange.SOME,
                        player.mode(),
                        null);
        FixConfirmationQuota quota =
                FixConfirmationQuota.brief(1 + SEEDS_MAX, 1 + SEEDS_MAX)
                        .atMost(() -> player.runCount() < 2 || player.spent().compareTo(time) < 0);
        return Replay.inMemory(player, baseline, quota);
    }

    /** Says what it means that no run of a replay has failed. */
    private static String passes(ReplayResult result, NodeCode code, String change) {
        SavedFailure saved = result.baseline.source();
        int tried = result.runs().size() - 1;
        return result.outcome() == Outcome.VALID
                ? "The program has changed since the failure was saved: "
                        + change
                        + ". The test case and "
                        + tried
                        + " nearby seeds pass."
                : saved.showed().notReproduced()
                        + " "
                        + tried
                        + " nearby seeds pass too, but the bug may still be there; 'raft search'"
                        + " searches further."
                        + obstacle(saved, code, change);
    }

    /** Returns the evidence that the program has changed since the scenario was saved, or "". */
    private static String change(SavedFailure saved, NodeCode code) {
        Path file = saved.scenarioFile();
        ProgramFiles program = code.program();
        // A program that has gained virtual time has changed, but it need not be fixed.
        return file == null
                        || program == null
                        || Showed.REAL_TIME.equals(saved.showed().simulation())
                ? ""
                : ProgramChange.evidence(file, saved.showed(), program);
    }

    /**
     * Returns what the user must know about a valid test that was meant to repeat a saved scenario.
     */
    public static OlderSimulationReplay ofTest(Path file, Subject subject)
            throws IOException, InterruptedException {
        SavedFailure saved = SavedFailure.ofScenario(file);
        if (!saved.showed().isFailureElsewhere()) {
            return plain(saved);
        }
        String doubt =
                "Another version of the simulator saved a failure of this test, and this run does"
                        + " not show that it is fixed.";
        if (subject instanceof Programs programs) {
            NodeCode code = programs.runs().code();
            String change = change(saved, code);
            ReplayResult result =
                    replay(
                            saved,
                            new InMemoryPlayer(
                                    ScenarioVariations.ofSeeds(saved.scenario()),
                                    saved.showed(),
                                    code),
                            change);
            if (result.outcome() == Outcome.VALID) {
                return new OlderSimulationReplay(
                        saved, saved.scenario(), passes(result, code, change), false);
            }
            doubt = result.shown() == null ? passes(result, code, change) : doubt;
        }
        String command =
                ShellWords.lab("sim replay ")
                        + ShortPath.argument(file)
                        + subject.choice().simulatedNodes().words();
        return new OlderSimulationReplay(
                saved, saved.scenario(), doubt + " To repeat the saved run: " + command, true);
    }

    /** Says why a pass does not count as a fix. */
    private static String obstacle(SavedFailure saved, NodeCode code, String change) {
        if (saved.scenarioFile() == null) {
            return " The run's test case was not found, and its seed may give other faults today.";
        }
        if (!change.isEmpty()) {
            return " Some of the test case's faults could not be injected.";
        }
        return code.program() == null
                ? ""
                : " Nothing shows that the program has changed; to accept the pass, see"
                        + " docs/compatibility.md.";
    }

    /**
     * Returns what the user must know about a run of {@link #scenario}, or "" if it is the saved
     * run or a first one.
     */
    public String note(SimRun.Result replay, NodeImplementation nodes) {
        String difference = note.isEmpty() ? saved.showed().difference(replay, nodes) : note;
        FindingSignature finding = saved.showed().finding();
        String other =
                finding == null || difference.isEmpty()
                        ? ""
                        : finding.otherFinding(replay.signatures());
        return (difference + " " + other + caveat(replay)).strip();
    }

    /** Says that a passing replay did not test the saved failure's rule, or returns "". */
    private String caveat(SimRun.Result replay) {
        Gate gate = InMemoryPlayer.failedGate(saved.showed(), replay);
        if (gate != null) {
            return "This pass shows no fix: " + gate.words() + ".";
        }
        FindingSignature finding = saved.showed().finding();
        return finding == null || replay.failed() ? "" : finding.caveat(replay.messages());
    }

    /** Tells the user that a file stands in for a seed; "" if it does not. */
    public static String substitution(SavedFailure saved) {
        Seed seed = saved.seed();
        return saved.scenarioFile() == null || seed == null
                ? ""
                : "Seed %d failed in another version of the simulator, so its saved test case is used: %s (for this version's run, write %s)"
                        .formatted(seed.number(), saved.scenarioFile(), Seed.here(seed.number()));
    }

    /**
     * Returns the warning for a run that passes although nothing is known about its seed, or "".
     */
    public String seedCaveat() {
        Seed seed = saved.seed();
        return seed != null && saved.showed().equals(Showed.NOTHING) ? seed.caveat() : "";
    }

    /**
     * Returns the verdict for the user on a run of {@link #scenario}.
     *
     * @param usual the verdict if nothing puts the replay in doubt
     */
    public Outcome outcome(SimRun.Result replay, Outcome usual) {
        if (InMemoryPlayer.failedGate(saved.showed(), replay) != null) {
            return Outcome.INSUFFICIENT_EVIDENCE;
        }
        return isDoubtful ? Outcome.UNKNOWN : usual;
    }
}
