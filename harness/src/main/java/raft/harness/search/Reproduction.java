package raft.harness.search;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.ProgramFiles;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Gate;
import raft.harness.judge.Outcome;
import raft.harness.judge.RunRecord;
import raft.harness.plan.NodeChoice;
import raft.harness.plan.Scenario;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.Showed;
import raft.harness.virtual.sim.SimRun;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Finds a saved failure again. Another version of the simulation gives other events for the same
 * scenario, so a replay can miss a bug that is still there.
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

    public static Reproduction of(Original original, NodeCode code) {
        Scenario saved = original.scenario();
        Showed showed = original.showed();
        SimRun.Result replay = showed.isFailureElsewhere() ? SimRun.run(saved, code, null) : null;
        if (replay == null || replay.failed()) {
            return new Reproduction(saved, "", Pass.PLAIN, showed);
        }
        String change = change(original, code);
        boolean isFixed = !change.isEmpty() && faultsRan(saved, replay);
        // A program's work is in other processes, so only the wall clock can measure it.
        LongSupplier clock = code.program() == null ? Score::cpuNanos : System::nanoTime;
        long endNanos = clock.getAsLong() + (isFixed ? SEARCH_AFTER_CHANGE : SEARCH).toNanos();
        int tried = 0;
        do {
            long seed = saved.options().seed() + ++tried;
            Scenario near = saved.with(saved.options().withSeed(seed));
            if (SimRun.run(near, code, null).failed()) {
                return new Reproduction(
                        near,
                        showed.notReproduced()
                                + " The same scenario fails with the nearby seed "
                                + seed
                                + ", so that run is used.",
                        Pass.PLAIN,
                        showed);
            }
        } while (tried < SEEDS_MAX && clock.getAsLong() - endNanos < 0);
        if (failedGate(showed, replay) != null) {
            return new Reproduction(saved, showed.notReproduced(), Pass.DOUBTFUL, showed);
        }
        if (isFixed) {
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
     * Returns whether the replay injected every fault that came due. A plan may have more faults
     * than fit into its run, above all after shrinking.
     */
    private static boolean faultsRan(Scenario saved, SimRun.Result replay) {
        return replay.faults().isEmpty()
                ? saved.plan().faults().stream()
                        .allMatch(fault -> fault.startMillis() * 1_000_000 >= saved.runNanos())
                : replay.faults().stream().noneMatch(RunRecord.FaultRecord::wasSkipped);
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
        Gate gate = failedGate(original, replay);
        if (gate != null) {
            return "This pass shows no fix: " + gate.words() + ".";
        }
        FindingSignature finding = original.finding();
        return finding == null || replay.failed() ? "" : finding.caveat(replay.messages());
    }

    /** Returns null unless the replay passed while the saved failure's rule was off. */
    private static @Nullable Gate failedGate(Showed saved, SimRun.Result replay) {
        FindingSignature finding = saved.finding();
        return finding == null || replay.judgment().outcome() != Outcome.VALID
                ? null
                : finding.failedGate(replay.messages(), Set.of());
    }

    /**
     * Returns the verdict for the user on a run of {@link #scenario}.
     *
     * @param usual the verdict if nothing puts the replay in doubt
     */
    public Outcome outcome(SimRun.Result replay, Outcome usual) {
        if (failedGate(original, replay) != null) {
            return Outcome.INSUFFICIENT_EVIDENCE;
        }
        return pass == Pass.DOUBTFUL ? Outcome.UNKNOWN : usual;
    }
}
