package raft.shell.bench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import raft.harness.clients.program.ProcessGuard;
import raft.harness.cluster.ClusterKind;
import raft.harness.faults.FaultPlan;
import raft.harness.plan.Scenario;
import raft.harness.plan.SimOptions;
import raft.harness.plan.SimulatedFaults;
import raft.harness.search.SearchListener;
import raft.harness.search.SearchOptions;
import raft.harness.search.SearchTotals;
import raft.harness.search.engine.Search;
import raft.harness.subject.Subject;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.SimRun;
import raft.shell.subject.RunOptions;
import raft.shell.subject.SubjectOptions;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;

/** {@code ./raft dev bench sim}: measures the speed of the simulation. */
@Command(
        name = "sim",
        header = "Measure the speed of the simulator",
        mixinStandardHelpOptions = true,
        description =
                "Measure how many seconds the lab simulates per real second on one core (five"
                        + " nodes, 100 operations per second, default faults), and how many random"
                        + " tests it runs per second.",
        footer = {"Example: raft dev bench sim --quick"})
public final class SimBench implements Callable<Integer> {
    @Option(names = "--quick", description = "fewer runs; takes one or two minutes")
    boolean quick;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        NodeCode code = NodeCode.right();
        int rounds = quick ? 5 : 15;
        int runs = quick ? 30 : 100;
        double best = 0;
        double worst = Double.MAX_VALUE;
        double[] speeds = new double[rounds];
        // The first round is warm-up and not counted.
        for (int round = -1; round < rounds; round++) {
            double speed = simulatedSecondsPerSecond(code, runs);
            out.printf(
                    Locale.ROOT,
                    "%s %.0f simulated seconds per second%n",
                    round < 0 ? "warm-up:" : "round " + (round + 1) + ":",
                    speed);
            out.flush();
            if (round >= 0) {
                speeds[round] = speed;
                best = Math.max(best, speed);
                worst = Math.min(worst, speed);
            }
        }
        java.util.Arrays.sort(speeds);
        SearchTotals one = search(1, quick ? 300 : 2_000);
        SearchTotals two = search(2, quick ? 600 : 4_000);
        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("benchmark", "sim");
        figures.put("simulatedSecondsPerSecondMedian", Math.round(speeds[rounds / 2]));
        figures.put("simulatedSecondsPerSecondMin", Math.round(worst));
        figures.put("simulatedSecondsPerSecondMax", Math.round(best));
        figures.put(
                "seedsPerSecondOneThread", Math.round(10 * one.seedCount() / one.seconds()) / 10.0);
        figures.put(
                "seedsPerSecondTwoThreads",
                Math.round(10 * two.seedCount() / two.seconds()) / 10.0);
        figures.put("java", Runtime.version().toString());
        out.println(JsonMapper.shared().writeValueAsString(figures));
        out.flush();
        return 0;
    }

    private static SearchTotals search(int jobs, int count)
            throws IOException, InterruptedException {
        var options = new SearchOptions.Builder(ProcessGuard.LAB.temporaryFolder());
        options.jobs = jobs;
        options.count = count;

        Subject own =
                SubjectOptions.subject(
                        new RunOptions().choice(null, null).withCluster(ClusterKind.SIM));
        return Search.run(own, options.build(own), new SearchListener() {}).totals();
    }

    private static double simulatedSecondsPerSecond(NodeCode code, int runs) {
        long start = System.nanoTime();
        double simulated = 0;
        for (int seed = 1; seed <= runs; seed++) {
            SimOptions options = SimOptions.defaults(seed, 5);
            FaultPlan plan =
                    FaultPlan.generate(
                            seed, Scenario.members(options), SimulatedFaults.USUAL, 60_000);
            Scenario scenario = new Scenario(options, plan, 60_000_000_000L, 100, 10);
            SimRun.Result result = SimRun.run(scenario, code, null);
            if (result.failed()) {
                throw new IllegalStateException("seed " + seed + ": " + result.judgment().words());
            }
            simulated += result.simulatedNanos() / 1e9;
        }
        return simulated / ((System.nanoTime() - start) / 1e9);
    }
}
