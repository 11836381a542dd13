package raft.harness.search;

import com.google.common.collect.Lists;

import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.harness.faults.PlannedFault;
import raft.harness.plan.Scenario;
import raft.harness.plan.SimOptions;
import raft.harness.support.text.Plural;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.SimRun;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Makes a failing scenario smaller by delta debugging (Zeller, Hildebrandt 2002). It keeps a change
 * only if its {@link Oracle} says that the run still fails in the same way.
 *
 * <p>It tries the last episodes alone, and then removes episodes and single faults. If runs are
 * deterministic, it also removes random disturbances, operations and nodes, and shortens the faults
 * and the run.
 */
public final class Shrinker {
    private static final long SHORTEST_NANOS = 200_000_000L;

    /** Runs candidates, perhaps side by side and several times. */
    public interface Oracle {
        /** Returns the index of a candidate that fails, or -1. */
        int failing(List<Scenario> candidates);

        boolean hasTime();
    }

    private final Oracle oracle;

    public Shrinker(Oracle oracle) {
        this.oracle = oracle;
    }

    /** Describes the size of a scenario in words. */
    public static String size(Scenario scenario) {
        List<Scenario.Step> script = scenario.script();
        return String.join(
                ", ",
                Plural.of(scenario.options().nodeCount(), "node"),
                Plural.of(scenario.plan().faults().size(), "fault"),
                script == null ? "random operations" : Plural.of(script.size(), "operation"),
                scenario.runNanos() / 1_000_000 + " ms");
    }

    /**
     * Shrinks a run in virtual time. It must go on showing the same finding, and not later than the
     * shell can follow.
     *
     * @param progress receives each smaller scenario that still fails, and its result
     * @param others the same for each one that fails in another way
     */
    public static Scenario smallest(
            Scenario scenario,
            NodeCode code,
            int seconds,
            BooleanSupplier stopped,
            BiConsumer<Scenario, SimRun.Result> progress,
            BiConsumer<Scenario, SimRun.Result> others) {
        SimRun.Result failure = SimRun.run(scenario, code, null);
        var oracle =
                new ReplayOracle(
                        code,
                        failure,
                        Deadline.after(Duration.ofSeconds(seconds)),
                        stopped,
                        progress,
                        others);
        return new Shrinker(oracle).lessOfEverything(scenario, failure);
    }

    private record ReplayOracle(
            NodeCode code,
            SimRun.Result failure,
            Deadline end,
            BooleanSupplier stopped,
            BiConsumer<Scenario, SimRun.Result> progress,
            BiConsumer<Scenario, SimRun.Result> others)
            implements Oracle {
        @Override
        public int failing(List<Scenario> candidates) {
            for (int i = 0; i < candidates.size() && hasTime(); i++) {
                if (fails(candidates.get(i))) {
                    return i;
                }
            }
            return -1;
        }

        private boolean fails(Scenario scenario) {
            SimRun.Result result;
            try {
                result = SimRun.run(scenario, code, null);
            } catch (RuntimeException e) {
                return false;
            }
            boolean fails =
                    result.failed()
                            && result.signatures().equals(failure.signatures())
                            && (failure.afterRun() || !result.afterRun());
            if (fails) {
                progress.accept(scenario, result);
            } else if (result.failed()) {
                others.accept(scenario, result);
            }
            return fails;
        }

        @Override
        public boolean hasTime() {
            return !end.hasPassed() && !stopped.getAsBoolean();
        }
    }

    private Scenario lessOfEverything(Scenario scenario, SimRun.Result failure) {
        Scenario small = shorterRun(cutBehind(scripted(scenario, failure), failure));
        small = attempt(small, small.with(small.options().calm()));
        for (UnaryOperator<SimOptions> calming : SimOptions.calmings()) {
            small = attempt(small, small.with(calming.apply(small.options())));
        }
        small = fewerKeysAndProcesses(small);
        String before;
        do {
            before = size(small);
            small = fewerFaults(small);
            small = fewerOperations(small);
            small = shorterFaults(small);
            small = fewerNodes(small);
            small = shorterRun(small);
        } while (!size(small).equals(before) && oracle.hasTime());
        return small;
    }

    public Scenario fewerFaults(Scenario now) {
        List<List<PlannedFault>> episodes = PlanParts.episodes(now.plan());
        Function<List<List<PlannedFault>>, Scenario> joined =
                some -> withOnly(now, some.stream().flatMap(List::stream).toList());
        var tails =
                Stream.of(1, 2, 3, 5, 8)
                        .filter(count -> count < episodes.size())
                        .map(count -> PlanParts.last(episodes, count))
                        .toList();
        int tail = oracle.failing(tails.stream().map(joined).toList());
        Scenario small = joined.apply(reduce(tail < 0 ? episodes : tails.get(tail), joined));
        return withOnly(small, reduce(small.plan().faults(), some -> withOnly(small, some)));
    }

    private static Scenario withOnly(Scenario all, List<PlannedFault> kept) {
        return all.with(
                all.plan().isStorm() ? PlanParts.bridged(all.plan(), kept) : all.plan().only(kept));
    }

    private boolean fails(Scenario candidate) {
        return oracle.failing(List.of(candidate)) == 0;
    }

    private Scenario attempt(Scenario now, Scenario smaller) {
        return fails(smaller) ? smaller : now;
    }

    /**
     * Replaces the generated workload with a list of its operations, if the scenario then still
     * fails.
     */
    private Scenario scripted(Scenario scenario, SimRun.Result result) {
        if (scenario.script() != null) {
            return scenario;
        }
        List<Scenario.Step> script = new ArrayList<>();
        for (HistoryEvent event : result.history()) {
            if (event.type() == HistoryEvent.Type.INVOKE
                    && event.process() != HistoryEvent.NEMESIS
                    && event.timeNanos() < scenario.runNanos()) {
                script.add(
                        new Scenario.Step(
                                event.timeNanos(),
                                event.process() % scenario.concurrency(),
                                event.f(),
                                event.key(),
                                event.value()));
            }
        }
        return attempt(scenario, scenario.with(script));
    }

    /**
     * Removes the faults that never started, and the time after a broken rule has ended the run.
     */
    private Scenario cutBehind(Scenario now, SimRun.Result result) {
        long end = Math.min(now.runNanos(), result.simulatedNanos() + 1);
        List<PlannedFault> begun = result.faults().stream().map(fault -> fault.planned).toList();
        return attempt(now, withOnly(now.lasting(end), begun));
    }

    /**
     * Removes all operations of a key or of a client at once. This is faster than removing single
     * operations.
     */
    private Scenario fewerKeysAndProcesses(Scenario now) {
        List<Scenario.Step> script = now.script();
        if (script == null) {
            return now;
        }
        Scenario small = attempt(now, now.with(List.<Scenario.Step>of()));
        if (!small.equals(now)) {
            return small;
        }
        List<Value> keys = script.stream().map(Scenario.Step::key).distinct().toList();
        List<Value> keptKeys =
                reduce(keys, some -> now.with(only(script, Scenario.Step::key, some)));
        List<Scenario.Step> ofKeys = only(script, Scenario.Step::key, keptKeys);
        List<Long> processes = ofKeys.stream().map(Scenario.Step::process).distinct().toList();
        List<Long> kept =
                reduce(processes, some -> now.with(only(ofKeys, Scenario.Step::process, some)));
        return now.with(only(ofKeys, Scenario.Step::process, kept));
    }

    private static <T> List<Scenario.Step> only(
            List<Scenario.Step> script, Function<Scenario.Step, T> of, List<T> kept) {
        return script.stream().filter(step -> kept.contains(of.apply(step))).toList();
    }

    private Scenario shorterFaults(Scenario now) {
        Scenario small = now;
        for (int i = 0; i < small.plan().faults().size(); i++) {
            List<PlannedFault> faults = new ArrayList<>(small.plan().faults());
            PlannedFault fault = faults.get(i);
            long half = (fault.endMillis() - fault.startMillis()) / 2;
            if (half < 10) {
                continue;
            }
            faults.set(i, fault.at(fault.startMillis(), fault.startMillis() + half));
            small = attempt(small, small.with(small.plan().with(faults)));
        }
        return small;
    }

    private Scenario fewerOperations(Scenario now) {
        List<Scenario.Step> script = now.script();
        return script == null ? now : now.with(reduce(script, steps -> now.with(steps)));
    }

    private Scenario fewerNodes(Scenario now) {
        Scenario small = now;
        for (int count = small.options().nodeCount() - 1; count >= 3; count--) {
            SimOptions options = small.options().withNodes(count);
            List<String> members = Scenario.members(options);
            List<PlannedFault> faults =
                    small.plan().faults().stream()
                            .map(fault ->
                                    fault.among(
                                            fault.order().stream()
                                                    .filter(members::contains)
                                                    .toList()))
                            .toList();
            small = attempt(small, small.with(options).with(small.plan().with(faults)));
        }
        return small;
    }

    private Scenario shorterRun(Scenario now) {
        Scenario small = now;
        long fine = 0;
        // A run may fail although a longer one passes, so this search may miss the shortest run.
        // But the scenario that it returns always fails.
        while (small.runNanos() - fine > SHORTEST_NANOS && oracle.hasTime()) {
            Scenario shorter = small.lasting((fine + small.runNanos()) / 2);
            if (fails(shorter)) {
                small = shorter;
            } else {
                fine = shorter.runNanos();
            }
        }
        return small;
    }

    /** Removes smaller and smaller chunks, as long as the rest still fails. */
    private <T> List<T> reduce(List<T> items, Function<List<T>, Scenario> scenario) {
        List<T> kept = items;
        int size = Math.ceilDiv(items.size(), 2);
        int from = 0;
        while (size > 0 && oracle.hasTime()) {
            List<List<T>> rests = withoutOneChunk(kept, from, size);
            int failing = oracle.failing(Lists.transform(rests, scenario::apply));
            if (failing >= 0) {
                kept = rests.get(failing);
                from += failing * size;
            } else {
                size = size == 1 ? 0 : Math.ceilDiv(Math.min(size, kept.size()), 2);
                from = 0;
            }
        }
        return kept;
    }

    /** Builds each list only when it is asked for. */
    private static <T> List<List<T>> withoutOneChunk(List<T> all, int from, int size) {
        List<Integer> starts =
                Stream.iterate(from, start -> start < all.size(), start -> start + size).toList();
        return Lists.transform(
                starts,
                start ->
                        Stream.concat(all.stream().limit(start), all.stream().skip(start + size))
                                .toList());
    }
}
