package raft.harness.storms;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Looks for few faults that show a finding again on a new cluster, within a time limit. It tries
 * the last episodes, then removes episodes and single faults as in delta debugging. The last third
 * of its time counts how often the result fails.
 */
final class Shrinker {
    private static final int COUNTED_RUNS = 5;

    /** A run of the candidate with this index, and the finding if the run has shown it. */
    private record Attempt(int index, @Nullable Finding shown) {}

    private final RunPool pool;
    private final int width;
    private final StormSearch.Observer observer;
    private final Finding original;
    private final Deadline end;
    private final Deadline reducingEnd;

    /** The smallest part of the original plan that has shown the finding. */
    private List<List<PlannedFault>> units;

    private @Nullable Finding reproduced;
    private int runCount;

    /**
     * @param width how many fast clusters the machine can run at a time
     */
    Shrinker(Finding finding, RunPool pool, int width, Duration time, StormSearch.Observer observer)
            throws IOException {
        this.original = finding;
        this.pool = pool;
        this.width = width;
        this.observer = observer;
        this.units = finding.episodes();
        this.end = Deadline.after(time);
        this.reducingEnd = Deadline.after(time.multipliedBy(2).dividedBy(3));
    }

    /** Returns the finding with its smallest plan, and with how often that plan fails. */
    Finding smallest() throws IOException, InterruptedException {
        var _ = adopt(Stream.of(1, 2, 3, 5, 8).map(count -> PlanParts.last(units, count)).toList());
        removeChunks();
        units = units.stream().flatMap(List::stream).map(List::of).toList();
        removeChunks();
        Finding once = counted(1);
        int rounds = PlanParts.rounds(plan(units));
        Finding more =
                2 * once.failedCount() > once.runCount() || rounds == 1 ? once : counted(rounds);
        Finding best = more.failedCount() > once.failedCount() ? more : once;
        if (best.failedCount() > 0) {
            return best;
        }
        return reproduced == null
                ? original.seenIn(0, runCount, 1)
                : reproduced.seenIn(1, 1 + more.runCount(), rounds);
    }

    private Finding counted(int rounds) throws IOException, InterruptedException {
        List<Attempt> all =
                attempt(
                        Collections.nCopies(COUNTED_RUNS, PlanParts.repeated(plan(units), rounds)),
                        end,
                        false);
        List<Finding> failed = all.stream().map(Attempt::shown).filter(Objects::nonNull).toList();
        return (failed.isEmpty() ? original : failed.getFirst())
                .seenIn(failed.size(), all.size(), rounds);
    }

    private void removeChunks() throws IOException, InterruptedException {
        int size = units.size() / 2;
        while (size >= 1 && hasTime(reducingEnd)) {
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
        List<FaultPlan> plans =
                smaller.stream()
                        .map(this::plan)
                        .map(plan -> PlanParts.repeated(plan, PlanParts.rounds(plan)))
                        .toList();
        for (Attempt one : attempt(plans, reducingEnd, true)) {
            if (one.shown != null) {
                units = smaller.get(one.index);
                reproduced = one.shown;
                return true;
            }
        }
        return false;
    }

    /** Runs plans side by side. Returns the runs that came to their end in time. */
    private List<Attempt> attempt(List<FaultPlan> plans, Deadline deadline, boolean oneIsEnough)
            throws IOException, InterruptedException {
        List<Attempt> ended = new ArrayList<>();
        int startedCount = 0;
        while (ended.size() < plans.size()
                && hasTime(deadline)
                && !(oneIsEnough && ended.stream().anyMatch(one -> one.shown != null))) {
            if (startedCount < plans.size() && startedCount - ended.size() < width) {
                int index = startedCount++;
                var _ =
                        pool.replay(
                                original.run().scenario().with(plans.get(index)),
                                original,
                                false,
                                run -> {
                                    Finding shown = Finding.of(run);
                                    ended.add(
                                            new Attempt(
                                                    index, original.isSame(shown) ? shown : null));
                                });
            }
            observer.progress(
                    "shrinking: %d faults after %d runs, at most %d s left"
                            .formatted(
                                    units.stream().mapToInt(List::size).sum(),
                                    runCount + ended.size(),
                                    Math.round(end.secondsLeft())));
            pool.poll();
        }
        List<Attempt> inTime = List.copyOf(ended);
        runCount += inTime.size();
        pool.abortAll();
        return inTime;
    }

    private boolean hasTime(Deadline deadline) {
        return !deadline.hasPassed() && !observer.isStopped();
    }

    private FaultPlan plan(List<List<PlannedFault>> part) {
        return PlanParts.joined(original.run().scenario().plan(), part);
    }
}
