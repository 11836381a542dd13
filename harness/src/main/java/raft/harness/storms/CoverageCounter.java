package raft.harness.storms;

import raft.checker.history.HistoryEvent;
import raft.harness.judge.CoverageTotals;
import raft.harness.judge.Overheard;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Runs trials on any thread, and sums up what their messages have shown. */
final class CoverageCounter implements Trials.Runner {
    private final Trials.Runner runner;
    private final List<Trial> storms = new ArrayList<>();
    private CoverageTotals totals = CoverageTotals.NONE;

    CoverageCounter(Trials.Runner runner) {
        this.runner = runner;
    }

    /** Marks a trial as a storm before it starts. All other trials are auxiliary. */
    synchronized void expectStorm(Trial trial) {
        storms.add(trial);
    }

    @Override
    public Tried run(Trial trial, Consumer<HistoryEvent> events, BooleanSupplier isOver)
            throws IOException, InterruptedException {
        Tried tried = runner.run(trial, events, isOver);
        count(tried);
        return tried;
    }

    private synchronized void count(Tried tried) {
        boolean isStorm = storms.remove(tried.trial()) && tried.results().operations() > 0;
        Overheard.Reading reading = tried.results().messages();
        totals =
                totals.plus(
                        isStorm ? CoverageTotals.of(reading) : CoverageTotals.ofAuxiliary(reading));
    }

    synchronized CoverageTotals totals() {
        return totals;
    }
}
