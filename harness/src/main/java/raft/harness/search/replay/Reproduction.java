package raft.harness.search.replay;

import raft.harness.clients.program.ProgramFiles;
import raft.harness.explain.report.ShortPath;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Gate;
import raft.harness.judge.Outcome;
import raft.harness.plan.FailureRate;
import raft.harness.plan.NodeChoice;
import raft.harness.plan.Scenario;
import raft.harness.search.Deadline;
import raft.harness.search.RunPool;
import raft.harness.search.SearchListener;
import raft.harness.subject.Programs;
import raft.harness.subject.Subject;
import raft.harness.support.files.ShellWords;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.Showed;
import raft.harness.virtual.sim.SimRun;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;

/**
 * Finds a saved failure again, for the commands that show one simulated run. Another version of the
 * simulation gives other events for the same scenario, so a replay can miss a bug that is still
 * there.
 *
 * @param scenario the run to show: the saved one, or a similar one that fails
 * @param note what the user must know about it, or ""
 * @param pass what it means if the run passes
 * @param original what the saved run showed
 */
public record Reproduction(Scenario scenario, String note, Pass pass, Showed original) {
    /** The meaning of a run that passes. */
    public enum Pass {
        /** No failure of another simulation is in question, or the run fails. */
        PLAIN,
        /** The program has changed, and the saved failure is gone. */
        FIXED,
        /** The pass says nothing about the saved failure. */
        DOUBTFUL
    }

    private static final int SEEDS_MAX = 300;
    private static final Duration SEARCH = Duration.ofSeconds(10);

    /** After a change to the program, a pass is expected, and regression tests must stay fast. */
    private static final Duration SEARCH_AFTER_CHANGE = Duration.ofSeconds(3);

    public static Reproduction of(Original original, NodeCode code)
            throws IOException, InterruptedException {
        Scenario saved = original.scenario();
        Showed showed = original.showed();
        if (!showed.isFailureElsewhere()) {
            return new Reproduction(saved, "", Pass.PLAIN, showed);
        }
        String change = change(original, code);
        var player = new MemoryPlayer(saved, showed, code);
        ReplayResult result = replay(player, !change.isEmpty());
        ReplayRun failed = result.shown();
        if (failed != null) {
            Scenario near = player.scenario(failed.variation());
            String note =
                    failed.variation().isExact()
                            ? ""
                            : showed.notReproduced()
                                    + " The same scenario fails with the nearby seed "
                                    + near.options().seed()
                                    + ", so that run is used.";
            return new Reproduction(near, note, Pass.PLAIN, showed);
        }
        int tried = result.runs().size() - 1;
        if (result.outcome() == Outcome.VALID) {
            return new Reproduction(
                    saved,
                    "The program has changed since the failure was saved: "
                            + change
                            + ". The scenario and "
                            + tried
                            + " nearby seeds pass.",
                    Pass.FIXED,
                    showed);
        }
        return new Reproduction(
                saved,
                showed.notReproduced()
                        + " "
                        + tried
                        + " nearby seeds pass too, but the bug may still be there; 'raft search'"
                        + " searches further."
                        + obstacle(original, code, change),
                Pass.DOUBTFUL,
                showed);
    }

    /**
     * Any violation counts as the saved one, because the other simulation may have judged it
     * otherwise.
     */
    private static ReplayResult replay(MemoryPlayer player, boolean hasChanged)
            throws IOException, InterruptedException {
        Duration time = hasChanged ? SEARCH_AFTER_CHANGE : SEARCH;
        var baseline =
                new ReplayBaseline(
                        null,
                        true,
                        FailureRate.UNKNOWN,
                        hasChanged ? ProgramChange.SOME : ProgramChange.UNKNOWN,
                        true,
                        null,
                        null);
        ReplayQuota quota =
                ReplayQuota.brief(1 + SEEDS_MAX, 1 + SEEDS_MAX)
                        .atMost(() -> player.runCount() < 2 || player.spent().compareTo(time) < 0);
        SearchListener silent = new SearchListener() {};
        try (RunPool pool = new RunPool(silent)) {
            return Objects.requireNonNull(
                    new Replay(player, baseline, quota, pool, silent).play(1, Deadline.NEVER));
        }
    }

    /** Returns the evidence that the program has changed since the scenario was saved, or "". */
    private static String change(Original original, NodeCode code) {
        Path file = original.file();
        ProgramFiles program = code.program();
        // A program that has gained virtual time has changed, but it need not be fixed.
        return file == null
                        || program == null
                        || Showed.REAL_TIME.equals(original.showed().simulation())
                ? ""
                : ProgramChange.evidence(file, original.showed(), program);
    }

    /**
     * Returns what the user must know about a valid test that was meant to repeat a saved scenario.
     */
    public static Reproduction ofTest(Path file, Subject subject)
            throws IOException, InterruptedException {
        Original original = Original.ofFile(file);
        Showed showed = original.showed();
        if (!showed.isFailureElsewhere()) {
            return new Reproduction(original.scenario(), "", Pass.PLAIN, showed);
        }
        Reproduction found =
                subject instanceof Programs programs ? of(original, programs.runs().code()) : null;
        if (found != null && found.pass == Pass.FIXED) {
            return found;
        }
        String doubt =
                found != null && found.pass == Pass.DOUBTFUL
                        ? found.note
                        : "Another version of the simulation saved a failure of this test, and this"
                                + " run does not show that it is fixed.";
        return new Reproduction(
                original.scenario(),
                doubt
                        + " To repeat the saved run: "
                        + ShellWords.lab("sim replay ")
                        + ShortPath.argument(file)
                        + subject.choice().simulatedNodes().words(),
                Pass.DOUBTFUL,
                showed);
    }

    /** Says why a pass does not count as a fix. */
    private static String obstacle(Original original, NodeCode code, String change) {
        if (original.file() == null) {
            return " The run's scenario was not found, and its seed may give other faults today.";
        }
        if (!change.isEmpty()) {
            return " Some of the scenario's faults could not be injected.";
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
    public String note(SimRun.Result replay, NodeChoice nodes) {
        String difference = note.isEmpty() ? original.difference(replay, nodes) : note;
        FindingSignature finding = original.finding();
        String other =
                finding == null || difference.isEmpty()
                        ? ""
                        : finding.otherFinding(replay.signatures());
        return (difference + " " + other + caveat(replay)).strip();
    }

    /** Says that a passing replay did not test the saved failure's rule, or returns "". */
    private String caveat(SimRun.Result replay) {
        Gate gate = MemoryPlayer.failedGate(original, replay);
        if (gate != null) {
            return "This pass shows no fix: " + gate.words() + ".";
        }
        FindingSignature finding = original.finding();
        return finding == null || replay.failed() ? "" : finding.caveat(replay.messages());
    }

    /**
     * Returns the verdict for the user on a run of {@link #scenario}.
     *
     * @param usual the verdict if nothing puts the replay in doubt
     */
    public Outcome outcome(SimRun.Result replay, Outcome usual) {
        if (MemoryPlayer.failedGate(original, replay) != null) {
            return Outcome.INSUFFICIENT_EVIDENCE;
        }
        return pass == Pass.DOUBTFUL ? Outcome.UNKNOWN : usual;
    }
}
