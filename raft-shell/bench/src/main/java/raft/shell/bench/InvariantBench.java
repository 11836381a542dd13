package raft.shell.bench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import raft.checker.model.Invariant;
import raft.harness.support.files.FileTools;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;

/**
 * {@code ./raft dev bench invariants}: time and memory of {@code ./raft check} for each {@link
 * Invariant}.
 */
@Command(
        name = "invariants",
        header = "Measure the checks of sets, counters, banks, IDs and etcd",
        mixinStandardHelpOptions = true,
        description =
                "Check valid histories of 25, 50 and 100 MB. Each round checks all sizes in turn.",
        footer = {"Example: raft dev bench invariants --quick"})
final class InvariantBench implements Callable<Integer> {
    @Option(names = "--quick", description = "1, 2 and 4 MB, and one round instead of three")
    boolean quick;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    private final Map<String, List<Double>> seconds = new LinkedHashMap<>();
    private final Map<String, List<Double>> megabytes = new LinkedHashMap<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        for (Invariant invariant : EnumSet.complementOf(EnumSet.of(Invariant.BANK_OVERDRAFT))) {
            Path folder = Files.createTempDirectory("raft-bench");
            try {
                measure(invariant, folder, out);
            } finally {
                FileTools.deleteTree(folder);
            }
        }
        out.println(
                JsonMapper.shared()
                        .writeValueAsString(
                                Map.of(
                                        "seconds",
                                        Medians.of(seconds),
                                        "megabytes",
                                        Medians.of(megabytes))));
        out.flush();
        return 0;
    }

    private void measure(Invariant invariant, Path folder, PrintWriter out)
            throws IOException, InterruptedException {
        List<String> names = new ArrayList<>();
        for (int size : quick ? List.of(1, 2, 4) : List.of(25, 50, 100)) {
            names.add(invariant.label() + " " + size + " MB");
            new InvariantHistory(invariant)
                    .write(folder.resolve(names.getLast()), size * 1_000_000L);
        }
        for (int round = 0; round < (quick ? 1 : 3); round++) {
            for (String name : names) {
                CheckProcess check =
                        CheckProcess.run(folder.resolve(name), false, "--model", invariant.label());
                seconds.computeIfAbsent(name, _ -> new ArrayList<>()).add(check.seconds());
                megabytes.computeIfAbsent(name, _ -> new ArrayList<>()).add(check.megabytes());
            }
        }
        Map<String, Double> time = Medians.of(seconds);
        for (String name : names) {
            out.printf(
                    Locale.ROOT,
                    "%-24s %5.1f s (%.1f times the smallest) %,6.0f MB%n",
                    name,
                    time.get(name),
                    time.getOrDefault(name, 0.0) / time.getOrDefault(names.getFirst(), 0.0),
                    Medians.of(megabytes).get(name));
        }
        out.flush();
    }
}
