package raft.shell.bench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import raft.harness.support.files.FileTools;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;

/**
 * {@code ./raft dev bench transactions}: time and memory of {@code ./raft check}, from its start to
 * its exit.
 */
@Command(
        name = "transactions",
        header = "Measure the check of transactions",
        mixinStandardHelpOptions = true,
        description =
                "Check EDN files with 100,000 and 1,000,000 transactions for strict"
                        + " serializability. Each round checks all files in turn.",
        footer = {"Example: raft dev bench transactions --quick"})
final class TransactionBench implements Callable<Integer> {

    @Option(
            names = "--quick",
            description = "a tenth of the transactions, and one round instead of five")
    boolean quick;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    private record Input(String name, int count, boolean stale, boolean hasRegisters) {}

    private final Map<String, List<Double>> seconds = new LinkedHashMap<>();
    private final Map<String, List<Double>> megabytes = new LinkedHashMap<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        int count = quick ? 100_000 : 1_000_000;
        List<Input> inputs =
                List.of(
                        new Input("tenth", count / 10, false, false),
                        new Input("valid", count, false, false),
                        new Input("stale", count, true, false),
                        new Input("registers", count, false, true),
                        new Input("stale-registers", count, true, true));
        Path folder = Files.createTempDirectory("raft-bench");
        try {
            for (Input input : inputs) {
                TransactionHistory.write(
                        folder.resolve(input.name), input.count, input.stale, input.hasRegisters);
            }
            for (int round = 0; round < (quick ? 1 : 5); round++) {
                for (Input input : inputs) {
                    check(folder.resolve(input.name), input);
                }
            }
        } finally {
            FileTools.deleteTree(folder);
        }
        PrintWriter out = spec.commandLine().getOut();
        Map<String, Double> time = Medians.of(seconds);
        Map<String, Double> memory = Medians.of(megabytes);
        for (Input input : inputs) {
            out.printf(
                    Locale.ROOT,
                    "%,9d transactions on %-10s %-14s %5.1f s %,6.0f MB%n",
                    input.count,
                    input.hasRegisters ? "registers," : "lists,",
                    input.stale ? "one stale read" : "valid",
                    time.get(input.name),
                    memory.get(input.name));
        }
        out.printf(
                Locale.ROOT,
                "ten times the history: %.1f times the time, %.1f times the memory%n",
                ratio(time, "valid", "tenth"),
                ratio(memory, "valid", "tenth"));
        out.printf(
                Locale.ROOT,
                "registers: %.2f times the time of lists, %.2f times the memory%n",
                ratio(time, "registers", "valid"),
                ratio(memory, "registers", "valid"));
        out.println(
                JsonMapper.shared()
                        .writeValueAsString(Map.of("seconds", time, "megabytes", memory)));
        out.flush();
        return 0;
    }

    private static double ratio(Map<String, Double> medians, String one, String other) {
        return medians.getOrDefault(one, 0.0) / medians.getOrDefault(other, 0.0);
    }

    private void check(Path file, Input input) throws IOException, InterruptedException {
        CheckProcess check = CheckProcess.run(file, input.stale);
        seconds.computeIfAbsent(input.name, _ -> new ArrayList<>()).add(check.seconds());
        megabytes.computeIfAbsent(input.name, _ -> new ArrayList<>()).add(check.megabytes());
    }
}
