package raft.harness.search;

import com.fasterxml.jackson.annotation.JsonProperty;

import org.jspecify.annotations.Nullable;

import raft.harness.judge.Rule;
import raft.harness.judge.Rules;
import raft.harness.plan.Scenario;
import raft.harness.run.PlantedBug;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.SimRun;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Measures the detection score: how many planted bugs the simulator finds.
 *
 * <p>Each planted bug runs with one seed after another until it is detected or a limit is reached.
 * Benign edits, which keep the node correct, also run with many seeds; detecting one of them is a
 * false alarm. "Edit" means a planted bug or a benign edit.
 */
public final class PlantedBugScore {
    private static final long RUN_MILLIS = 60_000;

    /** Number of seeds between two comparisons of waiting times, see {@link Service}. */
    private static final int COMPARED_EVERY_SEEDS = 100;

    /** If the edited class is not loaded after this many seeds, the simulator does not use it. */
    private static final int LOADED_AFTER_SEEDS = 20;

    /**
     * The result for one edit.
     *
     * @param rule name of the rule that the edit broke, or "" if nothing was found
     * @param words what happened, or why the edit was not tried
     * @param seed a seed that detected the edit, or 0
     * @param seedCount number of seeds that were run; 0 if the edit was not tried
     * @param seconds processor time, without the time for minimising the run
     * @param operationCount operations in the minimised failing run; -1 if there is none, or if its
     *     operations could not be listed
     * @param faultCount faults in the minimised failing run; -1 if there is none
     */
    public record Line(
            String bug,
            String title,
            boolean benign,
            String rule,
            String words,
            long seed,
            int seedCount,
            double simulatedSeconds,
            double seconds,
            int operationCount,
            int faultCount) {
        /** See {@link Rule#finder}. */
        @JsonProperty(access = JsonProperty.Access.READ_ONLY)
        public String finder() {
            return Rules.named(rule).finder();
        }

        /** Returns whether the simulator could try the edit. */
        public boolean tried() {
            return seedCount > 0;
        }

        /** Returns false if a bug was missed or a benign edit was reported. */
        public boolean right() {
            return !tried() || benign == (seed == 0);
        }
    }

    private PlantedBugScore() {}

    /**
     * Measures the score.
     *
     * @param ids the ids of the edits
     * @param seedsMax maximum number of seeds for each bug; benign edits get a quarter of it, but
     *     at least 20
     * @param secondsMax maximum processor time for each edit
     * @param minimiseSeconds maximum real time for minimising the failing run of each edit; 0 to
     *     skip this
     * @param budgetSeconds real time after which no more edits are started; 0 for no limit. The
     *     first edit always runs
     * @param progress receives each result when it is ready
     * @return a result for each edit that was started
     */
    public static List<Line> run(
            List<String> ids,
            Path sourceRoot,
            int seedsMax,
            double secondsMax,
            int minimiseSeconds,
            int budgetSeconds,
            int jobs,
            Consumer<Line> progress)
            throws InterruptedException {
        List<Line> lines = new ArrayList<>();
        Map<Long, List<Service.Wait>> rightWaits = new ConcurrentHashMap<>();
        long begunNanos = System.nanoTime();
        AtomicInteger begunCount = new AtomicInteger();
        try (ExecutorService workers = Executors.newFixedThreadPool(jobs)) {
            List<Future<@Nullable Line>> futures = new ArrayList<>();
            for (String id : ids) {
                futures.add(
                        workers.submit(() -> {
                            double spent = (System.nanoTime() - begunNanos) / 1e9;
                            boolean first = begunCount.getAndIncrement() == 0;
                            if (budgetSeconds > 0 && spent >= budgetSeconds && !first) {
                                return null;
                            }
                            Line line =
                                    score(
                                            PlantedBug.named(id),
                                            rightWaits,
                                            sourceRoot,
                                            seedsMax,
                                            secondsMax,
                                            minimiseSeconds);
                            progress.accept(line);
                            return line;
                        }));
            }
            for (Future<@Nullable Line> future : futures) {
                try {
                    Line line = future.get();
                    if (line != null) {
                        lines.add(line);
                    }
                } catch (InterruptedException e) {
                    // The workers stop too, and edits that have not started are skipped.
                    List<Runnable> left = workers.shutdownNow();
                    assert left != null;
                    throw e;
                } catch (ExecutionException e) {
                    workers.shutdownNow();
                    throw new IllegalStateException(e.getCause());
                }
            }
        }
        return lines;
    }

    /**
     * @param rightWaits for each seed, how long clients and operators waited in the run with the
     *     correct node
     */
    private static Line score(
            PlantedBug bug,
            Map<Long, List<Service.Wait>> rightWaits,
            Path sourceRoot,
            int seedsMax,
            double secondsMax,
            int minimiseSeconds) {
        long start = cpuNanos();
        NodeCode code;
        try {
            code = NodeCode.planted(bug, sourceRoot);
        } catch (IOException e) {
            // Keep only the first line of the compiler's output.
            String why = String.valueOf(e.getMessage());
            return notTried(
                    bug, "cannot build the edited node: " + why.lines().findFirst().orElse(why));
        }
        int most = bug.isBenign() ? Math.max(20, seedsMax / 4) : seedsMax;
        double simulated = 0;
        int count = 0;
        Service service = new Service();
        while (count < most
                && (cpuNanos() - start) / 1e9 < secondsMax
                && !Thread.currentThread().isInterrupted()) {
            count++;
            Scenario scenario = Scenario.ofSeed(count, RUN_MILLIS);
            SimRun.Result result = SimRun.run(scenario, code, null);
            simulated += result.simulatedNanos() / 1e9;
            if (count == LOADED_AFTER_SEEDS && !code.isSimulated()) {
                return notTried(bug, "not simulated: " + bug.file() + " runs only on containers");
            }
            // A failure counts only if the correct node passes the same run.
            if (result.failed() && !SimRun.run(scenario, NodeCode.right(), null).failed()) {
                double seconds = (cpuNanos() - start) / 1e9;
                Scenario small =
                        minimiseSeconds == 0
                                ? null
                                : Shrinker.smallest(
                                        scenario,
                                        code,
                                        minimiseSeconds,
                                        () -> false,
                                        (_, _) -> {},
                                        (_, _) -> {});
                return line(bug, result, count, simulated, seconds, small);
            }
            long before = cpuNanos();
            service.add(
                    Service.waits(count, result.faults()),
                    rightWaits.computeIfAbsent((long) count, PlantedBugScore::rightWaits));
            // Do not count the time of the correct node's run, because all edits share that run.
            start += cpuNanos() - before;
            Service.Worse worse = count % COMPARED_EVERY_SEEDS == 0 ? service.worse() : null;
            if (worse != null) {
                return new Line(
                        bug.id(),
                        bug.title(),
                        bug.isBenign(),
                        "service",
                        worse.words(),
                        worse.seed(),
                        count,
                        simulated,
                        (cpuNanos() - start) / 1e9,
                        -1,
                        -1);
            }
        }
        return new Line(
                bug.id(),
                bug.title(),
                bug.isBenign(),
                "",
                "",
                0,
                count,
                simulated,
                (cpuNanos() - start) / 1e9,
                -1,
                -1);
    }

    private static List<Service.Wait> rightWaits(long seed) {
        Scenario scenario = Scenario.ofSeed(seed, RUN_MILLIS);
        return Service.waits(seed, SimRun.run(scenario, NodeCode.right(), null).faults());
    }

    private static Line notTried(PlantedBug bug, String why) {
        return new Line(bug.id(), bug.title(), bug.isBenign(), "", why, 0, 0, 0, 0, -1, -1);
    }

    /**
     * Returns the processor time of this thread alone, so that a busy machine does not shorten the
     * search.
     */
    public static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    private static Line line(
            PlantedBug bug,
            SimRun.Result result,
            int seed,
            double simulated,
            double seconds,
            @Nullable Scenario small) {
        List<Scenario.Step> script = small == null ? null : small.script();
        return new Line(
                bug.id(),
                bug.title(),
                bug.isBenign(),
                result.judgment().rule().name(),
                result.judgment().words(),
                seed,
                seed,
                simulated,
                seconds,
                script == null ? -1 : script.size(),
                small == null ? -1 : small.plan().faults().size());
    }
}
