package raft.shell.test;

import raft.harness.explain.report.RunDifference;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.report.ShortPath;
import raft.harness.judge.Outcome;
import raft.harness.plan.Seed;
import raft.harness.search.Original;
import raft.harness.search.Reproduction;
import raft.harness.subject.Programs;
import raft.harness.subject.Subject;
import raft.harness.support.files.ShellWords;
import raft.harness.virtual.sim.Divergence;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Decides whether a valid simulated test says anything about the run that it should repeat. */
final class RepeatedRun {
    /**
     * @param note what the user must know, or ""
     * @param doubtful whether a failure of the original run may still be there
     */
    record Finding(String note, boolean doubtful) {
        static final Finding NONE = new Finding("", false);
    }

    private RepeatedRun() {}

    /** Judges a valid test that was meant to repeat this scenario. */
    static Finding ofScenario(Path file, Subject subject) throws IOException {
        Original original = Original.ofFile(file);
        if (!original.showed().isFailureElsewhere()) {
            return Finding.NONE;
        }
        Reproduction found =
                subject instanceof Programs programs
                        ? Reproduction.of(original, programs.runs().code())
                        : null;
        if (found != null && found.pass() == Reproduction.Pass.FIXED) {
            return new Finding(found.note(), false);
        }
        return new Finding(
                (found != null && found.pass() == Reproduction.Pass.DOUBTFUL
                                ? found.note()
                                : "Another version of the simulation saved a failure of this test,"
                                        + " and this run does not show that it is fixed.")
                        + " To repeat the saved run: "
                        + ShellWords.lab("sim replay ")
                        + ShortPath.argument(file)
                        + subject.choice().simulatedNodes().words(),
                true);
    }

    /**
     * Judges a valid test with {@code --seed}.
     *
     * @param run the test's folder
     * @param looksPrinted whether the command may be one that the lab printed
     */
    static Finding ofSeed(Seed seed, Path run, Subject subject, boolean looksPrinted)
            throws IOException {
        Path saved = SeedOrigin.scenario(run, seed);
        if (saved != null) {
            return ofScenario(saved, subject);
        }
        return seed.isOfOtherSimulation()
                ? new Finding(
                        "The seed "
                                + seed
                                + " is from another version of the simulation, so this was another"
                                + " run. To repeat the original, give its scenario.json to 'sim"
                                + " replay'. For this version's run, write --seed "
                                + Seed.here(seed.number())
                                + ".",
                        true)
                : new Finding(looksPrinted ? seed.caveat() : "", false);
    }

    /** Compares a replay under the scheduler with its original, whatever their verdicts. */
    static Finding ofScheduled(SavedRun original, SavedRun replay) throws IOException {
        if (!isWhole(original) || !isWhole(replay)) {
            return Finding.NONE;
        }
        RunDifference difference = RunDifference.of(original, replay);
        String note = Divergence.ofScheduled(difference);
        if (difference == null) {
            return new Finding(note, false);
        }
        return difference.isUnintended()
                ? new Finding(note, Outcome.of(original.results().verdict()) == Outcome.VIOLATION)
                : new Finding(
                        note
                                + " So one pass proves little; try more seeds with 'test"
                                + " --virtual-time --test-count 20'.",
                        false);
    }

    private static boolean isWhole(SavedRun run) {
        return run.isFinished()
                && Files.exists(run.history())
                && Outcome.of(run.results().verdict()) != Outcome.ERROR;
    }
}
