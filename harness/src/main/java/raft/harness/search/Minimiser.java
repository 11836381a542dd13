package raft.harness.search;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.harness.faults.PlannedFault;
import raft.harness.judge.Rule;
import raft.harness.plan.Scenario;
import raft.harness.plan.SimOptions;
import raft.harness.sim.NodeCode;
import raft.harness.sim.SimRun;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Minimises a failing scenario by delta debugging (Zeller, Hildebrandt 2002).
 *
 * <p>It removes faults, random disturbances (such as lost messages), operations and nodes. It also
 * shortens the remaining faults and the run. It keeps a change only if the run still fails in the
 * same way.
 */
public final class Minimiser {
    private static final long SHORTEST_NANOS = 200_000_000L;

    private final NodeCode code;
    private final Rule rule;
    private final boolean afterRun;
    private final long deadlineNanos;
    private final BiConsumer<Scenario, SimRun.Result> progress;

    /**
     * @param failure the original failure. The minimised run must break the same rule. If the
     *     original broke a safety rule before the final liveness check, the minimised run must too,
     *     because the shell cannot step through that check.
     * @param seconds maximum real time to spend
     * @param progress receives each smaller scenario that still fails, and its result
     */
    public Minimiser(
            NodeCode code,
            SimRun.Result failure,
            int seconds,
            BiConsumer<Scenario, SimRun.Result> progress) {
        this.code = code;
        this.rule = failure.judgment().rule();
        this.afterRun = failure.afterRun();
        this.deadlineNanos = System.nanoTime() + seconds * 1_000_000_000L;
        this.progress = progress;
    }

    /** Describes the size of a scenario in words. */
    public static String size(Scenario scenario) {
        List<Scenario.Step> script = scenario.script();
        return String.join(
                ", ",
                count(scenario.options().nodeCount(), "node"),
                count(scenario.plan().faults().size(), "fault"),
                script == null ? "random operations" : count(script.size(), "operation"),
                scenario.runNanos() / 1_000_000 + " ms");
    }

    private static String count(int count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    /** Returns the smallest scenario found that still fails in the same way. */
    public Scenario minimise(Scenario scenario) {
        Scenario small = shorterRun(cutBehind(scripted(scenario)));
        small = attempt(small, small.with(small.options().calm()));
        for (UnaryOperator<SimOptions> calming : SimOptions.calmings()) {
            // Try to remove each kind of disturbance on its own.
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

        } while (!size(small).equals(before) && inTime());
        return small;
    }

    private boolean inTime() {
        return System.nanoTime() < deadlineNanos;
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
                        && result.judgment().rule().equals(rule)
                        && (afterRun || !result.afterRun());
        if (fails) {
            progress.accept(scenario, result);
        }
        return fails;
    }

    private Scenario attempt(Scenario now, @Nullable Scenario smaller) {
        return smaller != null && inTime() && fails(smaller) ? smaller : now;
    }

    /**
     * Replaces the generated workload with a list of its operations, if the scenario then still
     * fails.
     */
    private Scenario scripted(Scenario scenario) {
        SimRun.Result result = SimRun.run(scenario, code, null);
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
        Scenario written = scenario.with(script);
        return fails(written) ? written : scenario;
    }

    /** If a broken rule ended the run early, removes everything that would start later. */
    private Scenario cutBehind(Scenario now) {
        SimRun.Result result = SimRun.run(now, code, null);
        long end = Math.min(now.runNanos(), result.simulatedNanos() + 1);
        List<PlannedFault> begun =
                now.plan().faults().stream()
                        .filter(fault -> fault.startMillis() * 1_000_000 <= end)
                        .toList();
        return attempt(now, now.lasting(end).with(now.plan().only(begun)));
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

    private Scenario fewerFaults(Scenario now) {
        List<PlannedFault> kept =
                reduce(now.plan().faults(), faults -> now.with(now.plan().only(faults)));
        return now.with(now.plan().only(kept));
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
                            .map(
                                    fault ->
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
        while (small.runNanos() - fine > SHORTEST_NANOS && inTime()) {
            Scenario shorter = small.lasting((fine + small.runNanos()) / 2);
            if (fails(shorter)) {
                small = shorter;
            } else {
                fine = shorter.runNanos();
            }
        }
        return small;
    }

    /** Implements ddmin: removes smaller and smaller parts as long as the rest still fails. */
    private <T> List<T> reduce(List<T> items, Function<List<T>, Scenario> scenario) {
        List<T> kept = items;
        int parts = 2;
        while (!kept.isEmpty() && inTime()) {
            int chunk = Math.max(1, (kept.size() + parts - 1) / parts);
            boolean smaller = false;
            for (int from = 0; from < kept.size() && inTime(); from += chunk) {
                List<T> rest = new ArrayList<>(kept.subList(0, from));
                rest.addAll(kept.subList(Math.min(kept.size(), from + chunk), kept.size()));
                if (fails(scenario.apply(rest))) {
                    kept = rest;
                    smaller = true;
                    from -= chunk;
                }
            }
            if (chunk == 1 && !smaller) {
                break;
            }
            parts = smaller ? Math.max(2, parts - 1) : parts * 2;
        }
        return kept;
    }
}
