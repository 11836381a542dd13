package raft.harness.storms;

import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.report.Results;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/**
 * Looks for few faults that show a finding again. A run in real time may pass by chance, so each
 * candidate is played several times on its cluster.
 */
final class Shrinker {
    private static final int COUNTED_RUNS = 5;

    /** A candidate is repeated until it has about this many faults. */
    private static final int FAULTS_PER_RUN = 20;

    private static final int ROUNDS_MAX = 6;

    private final Trials trials;
    private final int width;
    private final Trial original;
    private final BooleanSupplier stopped;
    private Finding finding;

    /** The smallest part of the original plan that has shown the finding. */
    private List<List<PlannedFault>> units;

    private final boolean knowsTime;
    private long endNanos;

    /**
     * @param width how many fast clusters the machine can run at a time
     */
    Shrinker(Finding finding, Trials trials, int width, BooleanSupplier stopped)
            throws IOException {
        this.finding = finding;
        this.trials = trials;
        this.width = width;
        this.stopped = stopped;
        this.original = finding.run().trial();
        LongSummaryStatistics times = finding.millis();
        List<List<PlannedFault>> episodes = PlanParts.episodes(original.plan());
        this.knowsTime = times.getCount() > 0;
        // A write is lost soon after its answer, although only the final reads may show that.
        int count = begunBy(knowsTime ? times.getMax() : Long.MAX_VALUE, episodes);
        if (knowsTime && finding.kind() == Finding.Kind.LOST_WRITE && count == episodes.size()) {
            count = Math.min(count, begunBy(times.getMin(), episodes) + 1);
        }
        this.units = episodes.subList(0, Math.max(1, count));
    }

    private int begunBy(long millis, List<List<PlannedFault>> episodes) {
        long lastId =
                finding.run().results().faults().stream()
                        .filter(fault -> fault.askedMillis() <= millis)
                        .mapToLong(Results.FaultResult::id)
                        .max()
                        .orElse(0);
        return (int) episodes.stream().filter(one -> one.getFirst().id() <= lastId).count();
    }

    /**
     * Returns the trial of the last episodes before the finding, or of all if its time is unknown.
     */
    Trial suspects(int episodeCount) {
        return repeated(knowsTime ? last(episodeCount) : units);
    }

    /** Returns the finding with its smallest plan, and with how often that plan fails. */
    Finding smallest(Duration time) throws IOException, InterruptedException {
        reduce(time);
        Finding once = counted(1);
        int rounds = rounds(plan(units));
        Finding more =
                2 * once.failedCount() > COUNTED_RUNS || rounds == 1 ? once : counted(rounds);
        Finding best = more.failedCount() > once.failedCount() ? more : once;
        if (best.failedCount() > 0) {
            return best;
        }
        // Only the run that was found, or adopted last, has failed.
        return finding.run().trial().equals(repeated(units))
                ? finding.seenIn(1, 1 + more.runCount(), rounds)
                : finding;
    }

    private Finding counted(int rounds) throws IOException, InterruptedException {
        Trial trial = original.with(PlanParts.repeated(plan(units), rounds));
        List<Tried> all =
                trials.all(
                        Collections.nCopies(stopped.getAsBoolean() ? 0 : COUNTED_RUNS, trial),
                        width,
                        _ -> stopped.getAsBoolean());
        List<Tried> failed = all.stream().filter(this::shows).toList();
        Finding shown = failed.isEmpty() ? null : Finding.of(failed.getFirst());
        return Objects.requireNonNullElse(shown, finding).seenIn(failed.size(), all.size(), rounds);
    }

    private void reduce(Duration time) throws IOException, InterruptedException {

        endNanos = System.nanoTime() + time.toNanos();
        if (knowsTime) {
            var _ = adopt(List.of(last(1), last(2), last(3), last(5), last(8)));
        }
        removeChunks();
        units = units.stream().flatMap(List::stream).map(List::of).toList();
        removeChunks();
    }

    private void removeChunks() throws IOException, InterruptedException {
        int size = units.size() / 2;
        while (size >= 1 && hasTime()) {
            List<List<List<PlannedFault>>> candidates = new ArrayList<>();
            for (int from = 0; from < units.size(); from += size) {
                List<List<PlannedFault>> rest = new ArrayList<>(units);
                rest.subList(from, Math.min(units.size(), from + size)).clear();
                candidates.add(rest);
            }
            size = adopt(candidates) ? Math.min(size, units.size() / 2) : size / 2;
        }
    }

    /** Takes the first candidate that shows the finding. Returns whether there was one. */
    private boolean adopt(List<List<List<PlannedFault>>> all)
            throws IOException, InterruptedException {
        List<List<List<PlannedFault>>> smaller =
                all.stream().distinct().filter(part -> part.size() < units.size()).toList();
        List<Trial> candidates = smaller.stream().map(this::repeated).toList();
        if (!hasTime()) {
            return false;
        }
        for (Tried tried : trials.all(candidates, width, one -> shows(one) || !hasTime())) {
            Finding shown = Finding.of(tried);
            if (shown != null && finding.isSame(shown)) {
                units = smaller.get(candidates.indexOf(tried.trial()));
                finding = shown;
                return true;
            }
        }
        return false;
    }

    private boolean hasTime() {
        return System.nanoTime() - endNanos < 0 && !stopped.getAsBoolean();
    }

    private boolean shows(Tried tried) {
        return finding.isSame(Finding.of(tried));
    }

    private List<List<PlannedFault>> last(int count) {
        return units.subList(Math.max(0, units.size() - count), units.size());
    }

    private FaultPlan plan(List<List<PlannedFault>> part) {
        return PlanParts.only(original.plan(), part.stream().flatMap(List::stream).toList());
    }

    private Trial repeated(List<List<PlannedFault>> part) {
        FaultPlan plan = plan(part);
        return original.with(PlanParts.repeated(plan, rounds(plan)));
    }

    private static int rounds(FaultPlan plan) {
        return Math.clamp(FAULTS_PER_RUN / plan.faults().size(), 1, ROUNDS_MAX);
    }
}
