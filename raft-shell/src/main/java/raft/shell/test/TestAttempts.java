package raft.shell.test;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.Results;
import raft.harness.explain.report.ShortPath;
import raft.harness.judge.CommandRecord;
import raft.harness.judge.CommandRecord.Dismissal;
import raft.harness.judge.FindingKind;
import raft.harness.judge.Outcome;
import raft.harness.search.kept.AcceptedFinding;
import raft.harness.search.kept.KeptFindings;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Runs one test until it has a verdict. Usually its first run has that. A stall on a busy machine
 * needs the same schedule once more. If an accepted finding has cut a run short, new clusters test
 * the rest of the time.
 */
final class TestAttempts {

    /** If accepted findings spoil so many runs, more would not help. */
    private static final int RUNS_MAX = 5;

    /**
     * The seeds of {@code --test-count} follow each other, so those of further runs lie far away.
     */
    private static final long SEED_STEP = 1_000_000_000;

    /** Plays and prints one run. */
    interface Runner {

        /**
         * @param seen gets the results at once, before anything else can fail
         */
        Results run(OneTest test, Consumer<Results> seen) throws IOException, InterruptedException;

        void tell(String line);

        boolean isStopped();
    }

    private final Runner runner;
    private final KeptFindings kept;
    private final CommandRecord record;
    private final List<AcceptedFinding> accepted = new ArrayList<>();
    private CommandRecord.@Nullable Sighting sighting;

    TestAttempts(Runner runner, KeptFindings kept, CommandRecord record) {
        this.runner = runner;
        this.kept = kept;
        this.record = record;
    }

    /** Returns the results of the last run. The record then has the verdict. */
    Results run(OneTest first) throws IOException, InterruptedException {
        OneTest test = kept.acceptsWrongAnswers() ? first.playingOn() : first;
        double secondsLeft = test.owedSeconds();
        boolean hasEvidence = false;
        for (int count = 1; ; count++) {
            Results results = settled(test);
            AcceptedFinding covering =
                    results.signatures().isEmpty() ? null : kept.covering(Path.of(results.run()));
            if (covering == null) {
                return end(
                        results,
                        Outcome.of(results.verdict()) == Outcome.VIOLATION
                                ? Outcome.VALID
                                : Outcome.of(results.verdict()));
            }
            Objects.requireNonNull(sighting).dismiss(Dismissal.ACCEPTED);
            accepted.add(covering);
            Outcome rest = results.withoutViolations();
            secondsLeft -= results.seconds();
            hasEvidence |= rest == Outcome.VALID;
            if (rest == Outcome.ERROR || rest == Outcome.UNKNOWN) {
                return end(results, rest);
            }
            boolean isDone = hasEvidence && secondsLeft <= 0;
            if (isDone || count == RUNS_MAX || runner.isStopped()) {
                return end(results, isDone ? Outcome.VALID : Outcome.INSUFFICIENT_EVIDENCE);
            }
            runner.tell(
                    "the accepted finding "
                            + covering.name()
                            + " has cut this run short, so a new cluster follows");
            test = test.withLaterSeed(SEED_STEP);
        }
    }

    /**
     * @param rest what the test is worth apart from its violations, which the record has already
     */
    private Results end(Results last, Outcome rest) {
        record.add(rest, "");
        record.end();
        return last;
    }

    /** Runs a test, and repeats it if a busy machine could explain its stall. */
    private Results settled(OneTest test) throws IOException, InterruptedException {
        Results results = runner.run(test, seen -> note(seen, !isOnlyDoubtful(seen)));
        if (!isOnlyDoubtful(results) || runner.isStopped()) {
            return results;
        }
        runner.tell("this machine may have been too busy, so the same schedule runs again");
        CommandRecord.Sighting first = sighting;
        Results again = runner.run(test.withLaterSeed(0), seen -> note(seen, true));
        // If it has failed again, the entry of the repetition stands for both.
        if (first != null && (!again.signatures().isEmpty() || again.hasFinalPhase())) {
            first.dismiss(Dismissal.REFUTED);
        }
        return again;
    }

    private static boolean isOnlyDoubtful(Results results) {
        return results.hasDoubtfulStall()
                && results.signatures().stream().allMatch(one -> one.kind() == FindingKind.STALL);
    }

    private void note(Results results, boolean isCertain) {
        sighting = null;
        if (!results.signatures().isEmpty()) {
            sighting =
                    record.suspect(
                            results.signatures().getFirst().words()
                                    + " in "
                                    + ShortPath.of(Path.of(results.run())));
            if (isCertain) {
                sighting.confirm();
            }
        }
    }

    /** Returns the accepted findings that have shown. */
    List<AcceptedFinding> accepted() {
        return accepted.stream().distinct().toList();
    }
}
