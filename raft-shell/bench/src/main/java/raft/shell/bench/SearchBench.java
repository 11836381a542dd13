package raft.shell.bench;

import raft.harness.clients.program.Abilities;
import raft.harness.clients.program.Contact;
import raft.harness.clients.program.Program;
import raft.harness.faults.FaultPlan;
import raft.harness.plan.Chapter;
import raft.harness.plan.Scenario;
import raft.harness.plan.SimOptions;
import raft.harness.virtual.bin.ProgramRuns;
import raft.harness.virtual.sim.SimRun;
import raft.shell.command.Home;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

/**
 * Measures runs of three virtual seconds of examples/raft.py, on one thread. A step keeps only one
 * process busy.
 */
final class SearchBench {
    private static final long RUN_MILLIS = 3_000;
    private static final int SEED_COUNT = 16;

    private SearchBench() {}

    /** Returns the median runs per second of each way. */
    static Map<String, Double> measure(int rounds, Consumer<String> out)
            throws IOException, InterruptedException {
        Program program =
                Program.find(Home.folder().resolve("examples/raft.py").toString(), List.of());
        ProgramRuns fresh = new ProgramRuns(program, new Abilities(true, true, true, false));
        ProgramRuns reused = new ProgramRuns(program, Contact.with(program, List.of("n1")));
        Map<String, LongConsumer> ways = new LinkedHashMap<>();
        ways.put(
                "random faults at 60 requests/s, new processes",
                seed -> SimRun.run(withRandomFaults(fresh, seed), fresh.code(), null));
        ways.put(
                "search, new processes",
                seed ->
                        SimRun.run(
                                fresh.scenario(seed, 0, RUN_MILLIS, Scenario.REGISTER),
                                fresh.code(),
                                null));
        ways.put(
                "search, reused processes",
                seed ->
                        SimRun.run(
                                reused.scenario(seed, 0, RUN_MILLIS, Scenario.REGISTER),
                                reused.code(),
                                null));
        Map<String, List<Double>> rates = new LinkedHashMap<>();
        // Round 0 warms Java up.
        for (int round = 0; round <= rounds; round++) {
            for (Map.Entry<String, LongConsumer> way : ways.entrySet()) {
                long start = System.nanoTime();
                LongStream.rangeClosed(1, round == 0 ? SEED_COUNT / 4 : SEED_COUNT)
                        .forEach(way.getValue());
                if (round > 0) {
                    rates.computeIfAbsent(way.getKey(), _ -> new ArrayList<>())
                            .add(SEED_COUNT * 1e9 / (System.nanoTime() - start));
                }
            }
        }
        Map<String, Double> medians = Medians.of(rates);
        double first = medians.values().iterator().next();
        medians.forEach((way, median) ->
                out.accept(
                        String.format(
                                Locale.ROOT,
                                "%-46s %5.1f runs/s (x %.1f)",
                                way,
                                median,
                                median / first)));
        return medians;
    }

    private static Scenario withRandomFaults(ProgramRuns runs, long seed) {
        Scenario course = runs.scenario(seed, Chapter.CRASHES, RUN_MILLIS);
        SimOptions options = SimOptions.swarm(seed);
        List<String> members = Scenario.members(options);
        return course.with(options)
                .with(
                        new FaultPlan(
                                course.plan().faults().stream()
                                        .map(fault -> fault.among(members))
                                        .toList()));
    }
}
