package raft.shell.bench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryHeader;
import raft.checker.history.HistoryWriter;
import raft.checker.samples.HistoryGenerator;
import raft.harness.explain.report.SavedRun;
import raft.harness.support.files.FileTools;
import raft.shell.command.Home;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;

/**
 * {@code ./raft dev bench history}: measures how long the {@code history} commands take when there
 * are thousands of recorded runs and one of them is large.
 *
 * <p>Each command runs in its own {@code ./raft} process. Java's startup time is measured
 * separately and subtracted.
 */
@Command(
        name = "history",
        header = "Measure how fast the 'history' commands are",
        mixinStandardHelpOptions = true,
        description =
                "Measure how long 'history list' takes with 5,000 runs, and 'history show' with a"
                        + " history of a million operations.",
        footer = {"Example: raft dev bench history --quick"})
public final class HistoryBench implements Callable<Integer> {
    private static final DateTimeFormatter NAME = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss");
    private static final int LIST_RUNS = 5_000;

    @Option(names = "--quick", description = "use 100,000 operations and fewer rounds; takes 30 s")
    private boolean quick;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        int rounds = quick ? 3 : 7;
        int operations = quick ? 100_000 : 1_000_000;
        Path root = Files.createTempDirectory("raft-bench-history");
        try {
            makeRuns(root);
            Path large = makeLargeRun(root, operations);
            String middle = String.format(Locale.ROOT, "%ds", largeSeconds(large) / 2);
            String end = String.format(Locale.ROOT, "%ds", largeSeconds(large) / 2 + 1);
            Map<String, List<String>> commands = new LinkedHashMap<>();
            commands.put("javaStart", List.of("--version"));
            commands.put("list", List.of("history", "list"));
            commands.put("listSearch", List.of("history", "list", "--search", "queue"));
            commands.put("show", List.of("history", "show", "large"));
            commands.put(
                    "showKeyInAStretch",
                    List.of(
                            "history", "show", "large", "--since", middle, "--until", end, "--key",
                            "3", "--count", "50"));
            commands.put("showValue", List.of("history", "show", "large", "--value", "1234"));
            commands.put("filterClient", filter("client:3 key:5 time:" + middle + ".." + end));
            commands.put("filterUnknown", filter("op:write outcome:unknown not client:3"));
            commands.put("filterSlow", filter("op:read took:5ms"));
            commands.put("filterValue", filter("value:1234 or 4321"));
            commands.put("stats", List.of("history", "show", "large", "--stats"));
            commands.put(
                    "timeline",
                    List.of(
                            "history",
                            "show",
                            "large",
                            "--timeline",
                            "--since",
                            middle,
                            "--until",
                            end));
            Map<String, Object> figures = new LinkedHashMap<>();
            figures.put("benchmark", "history");
            figures.put("runs", LIST_RUNS);
            figures.put("operations", operations);
            double start = 0;
            for (Map.Entry<String, List<String>> command : commands.entrySet()) {
                boolean version = command.getKey().equals("javaStart");
                // Time the first call separately, because it may have to create an index.
                double first = version ? 0 : run(root, command.getValue());
                double median = median(root, command.getValue(), rounds, version);
                start = version ? median : start;
                if (version) {
                    out.printf(Locale.ROOT, "%-18s %7.0f ms%n", command.getKey(), median);
                } else {
                    out.printf(
                            Locale.ROOT,
                            "%-18s %7.0f ms without Java's startup (first call: %.0f ms)%n",
                            command.getKey(),
                            median - start,
                            first - start);
                }
                out.flush();
                figures.put(
                        command.getKey() + "Millis", Math.round(version ? median : median - start));
                if (!version) {
                    figures.put(command.getKey() + "FirstMillis", Math.round(first - start));
                }
            }
            figures.put("java", Runtime.version().toString());
            out.println(JsonMapper.shared().writeValueAsString(figures));
            return 0;
        } finally {
            FileTools.deleteTree(root);
        }
    }

    private static List<String> filter(String terms) {
        return List.of("history", "show", "large", "--filter", terms);
    }

    private double median(Path root, List<String> words, int rounds, boolean bare)
            throws IOException, InterruptedException {
        double[] millis = new double[rounds];
        for (int i = 0; i < rounds; i++) {
            millis[i] = run(bare ? null : root, words);
        }
        Arrays.sort(millis);
        return millis[rounds / 2];
    }

    /** Returns the run time of a command's process in milliseconds. */
    private static double run(@org.jspecify.annotations.Nullable Path root, List<String> words)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Home.folder().toAbsolutePath().resolve("raft").toString());
        command.addAll(words);
        if (root != null) {
            command.addAll(List.of("--store", root.toString()));
        }
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().put("RAFT_NO_BUILD", "1");
        long begun = System.nanoTime();
        Process process = builder.start();
        int status = process.waitFor();
        if (status != 0) {
            throw new IOException(String.join(" ", words) + " ended with status " + status);
        }
        return (System.nanoTime() - begun) / 1e6;
    }

    // ---- Test data ----

    private static void makeRuns(Path root) throws IOException {
        LocalDateTime begun = LocalDateTime.of(2026, 1, 1, 0, 0);
        List<String> workloads = List.of("register", "queue", "lock", "list-append", "counter");
        List<String> verdicts = List.of("valid", "valid", "valid", "insufficient-evidence");
        for (int i = 0; i < LIST_RUNS; i++) {
            String workload = workloads.get(i % workloads.size());
            Path run =
                    Files.createDirectories(
                            root.resolve(workload)
                                    .resolve(NAME.format(begun.plusMinutes(i)) + "-" + i));
            Map<String, Object> test = new LinkedHashMap<>();
            test.put("cluster", i % 3 == 0 ? "docker" : "sim");
            test.put("workload", workload);
            test.put("nodes", 5);
            test.put("seed", i);
            test.put("faults", List.of("partition", "kill"));
            Map<String, Object> results = new LinkedHashMap<>();
            results.put("verdict", verdicts.get(i % verdicts.size()));
            results.put("operations", 1_000 + i);
            results.put("seconds", 60.0);
            results.put("reasons", List.of());
            Files.writeString(
                    run.resolve(SavedRun.TEST), JsonMapper.shared().writeValueAsString(test));
            Files.writeString(
                    run.resolve(SavedRun.RESULTS), JsonMapper.shared().writeValueAsString(results));
            Files.writeString(run.resolve(SavedRun.HISTORY), "{}");
        }
    }

    /** Creates a run with ten clients and 5,000 operations per second. */
    private static Path makeLargeRun(Path root, int operations) throws IOException {
        History generated =
                HistoryGenerator.generate(
                        new HistoryGenerator.Shape(1, operations, 10, 20, 0, 0.001, -1));
        List<HistoryEvent> events = generated.events();
        long last = Math.max(1, events.getLast().timeNanos());
        double scale = operations / 5_000.0 * 1e9 / last;
        List<HistoryEvent> timed =
                events.stream()
                        .map(e ->
                                new HistoryEvent(
                                        e.index(),
                                        (long) (e.timeNanos() * scale),
                                        e.process(),
                                        e.type(),
                                        e.f(),
                                        e.key(),
                                        e.value(),
                                        e.node(),
                                        e.error(),
                                        e.term(),
                                        e.logIndex()))
                        .toList();
        HistoryHeader header = generated.header();
        Path run = Files.createDirectories(root.resolve("large/20260601T000000-1"));
        HistoryWriter.write(run.resolve(SavedRun.HISTORY), new History(header, timed));
        Files.writeString(
                run.resolve(SavedRun.TEST),
                "{\"cluster\":\"sim\",\"workload\":\"large\",\"seed\":1}");
        Files.writeString(
                run.resolve(SavedRun.RESULTS),
                "{\"verdict\":\"valid\",\"operations\":" + operations + ",\"reasons\":[]}");
        return run;
    }

    private static long largeSeconds(Path run) throws IOException {
        try (var history = raft.checker.history.HistoryIndex.open(run.resolve(SavedRun.HISTORY))) {
            long seconds = history.timeNanos(history.size() - 1) / 1_000_000_000;
            // Delete the index, because creating it is part of the measurement.
            Files.deleteIfExists(run.resolve("history.jsonl.index"));
            return seconds;
        }
    }
}
