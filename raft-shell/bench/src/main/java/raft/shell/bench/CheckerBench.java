package raft.shell.bench;

import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import raft.checker.Budget;
import raft.checker.Checker;
import raft.checker.LiveChecker;
import raft.checker.Verdict;
import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.model.Models;
import raft.checker.samples.HistoryGenerator;
import raft.shell.live.UsageException;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;

/**
 * {@code ./raft dev bench checker}: measures how long the checker needs for a history.
 *
 * <p>Each generated history is checked once, without warm-up. The result is the median time of the
 * check over several seeds; generating the history does not count. JMH measures recorded histories
 * in a warm JVM.
 */
@Command(
        name = "checker",
        mixinStandardHelpOptions = true,
        description = "Measure the linearizability checker.",
        footer = {"Example: raft dev bench checker --quick"})
public final class CheckerBench implements Callable<Integer> {
    private static final long MEMORY_BYTES = 2L << 30;
    private static final List<String> PARTS =
            List.of("recorded", "porcupine", "unique", "repeated", "live");
    private static final int LIVE_RATE = 5_000;

    /** A kind of history to generate. Checking one should take at most {@code aimSeconds}. */
    private record Case(
            int concurrency,
            int operationCount,
            int valueCount,
            double crashShare,
            boolean stale,
            double aimSeconds) {
        History history(int seed, boolean withStaleRead) {
            return HistoryGenerator.generate(
                    new HistoryGenerator.Shape(
                            seed,
                            operationCount,
                            concurrency,
                            1,
                            valueCount,
                            crashShare,
                            withStaleRead ? 0.5 : -1));
        }

        String name() {
            return String.format(
                    Locale.ROOT,
                    "%d clients, %d operations, %s, %.0f %% crashed, %s",
                    concurrency,
                    operationCount,
                    valueCount == 0 ? "unique values" : valueCount + " different values",
                    crashShare * 100,
                    stale ? "one stale read" : "valid");
        }
    }

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Option(names = "--quick", description = "fewer histories, one seed; takes less than a minute")
    private boolean quick;

    @Option(
            names = "--part",
            paramLabel = "PART",
            split = ",",
            description =
                    "what to measure: recorded (histories from --data), unique (histories in which"
                        + " no value is written twice), repeated (histories in which values"
                        + " repeat), live (checking during a test), porcupine (see --porcupine);"
                        + " default: all")
    private List<String> parts = PARTS;

    @Option(
            names = "--concurrency",
            paramLabel = "N",
            split = ",",
            description = "numbers of clients for '--part unique' (default: 5,10,20,50,100)")
    private List<Integer> concurrencies = List.of(5, 10, 20, 50, 100);

    @Option(
            names = "--operations",
            paramLabel = "N",
            split = ",",
            description =
                    "history sizes for '--part unique' (default: 1000,10000,100000,1000000;"
                            + " with --quick: 100000)")
    private List<Integer> counts = List.of();

    @Option(
            names = "--seeds",
            paramLabel = "N",
            description = "histories to generate of each kind (default: 5; with --quick: 1)")
    private int seeds;

    @Option(
            names = "--data",
            paramLabel = "FOLDER",
            description =
                    "folder with recorded histories (.log, .txt, .edn, .json, .jsonl),"
                            + " for the parts recorded (JMH in a warm JVM) and porcupine")
    private @Nullable Path data;

    @Option(
            names = "--porcupine",
            paramLabel = "PROGRAM",
            description =
                    "program that checks histories with Porcupine, to compare it with our checker;"
                            + " see docs/porcupine-program.md (default: $PORCUPINE)",
            defaultValue = "${env:PORCUPINE}")
    private @Nullable Path porcupine;

    @Option(
            names = "--count",
            paramLabel = "N",
            description =
                    "with --porcupine: histories to compare for each model (default: 1000; with"
                            + " --quick: 20)")
    private int count;

    @Override
    public Integer call() throws IOException, InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("bench", "checker");
        figures.put("quick", quick);
        figures.put("heapMaxBytes", Runtime.getRuntime().maxMemory());
        if (!PARTS.containsAll(parts)) {
            throw new ParameterException(
                    spec.commandLine(), "--part takes " + String.join(", ", PARTS));
        }
        requireInput("recorded", "--data FOLDER", data);
        requireInput("porcupine", "--porcupine PROGRAM", porcupine);
        if (porcupine != null && parts.contains("porcupine")) {
            requireProgram(porcupine);
        }
        if (data != null && !Files.isDirectory(data)) {
            throw new ParameterException(
                    spec.commandLine(), "--data must be a folder, not " + data);
        }
        if (data != null && parts.contains("recorded")) {
            figures.put("recorded", recorded(data, out));
        }
        if (porcupine != null && parts.contains("porcupine")) {
            int histories = count > 0 ? count : quick ? 20 : 1_000;
            Duration timeout = Duration.ofSeconds(quick ? 1 : 10);
            var bench = new PorcupineBench(porcupine, histories, quick ? 1 : 7, timeout, out);
            figures.put(
                    "porcupine",
                    bench.run(data == null ? List.of() : WarmChecks.files(data.toAbsolutePath())));
        }
        List<Object> generated = new ArrayList<>();
        for (Case one : cases()) {
            generated.add(generated(one, out));
        }
        figures.put("generated", generated);
        if (parts.contains("live")) {
            figures.put("live", List.of(live(0, out), live(0.01, out)));
        }
        out.println(JsonMapper.shared().writeValueAsString(figures));
        out.flush();
        return 0;
    }

    /** Fails if the user asked for a part but did not give its input. */
    private void requireInput(String part, String option, @Nullable Path input) {
        boolean chosen = spec.commandLine().getParseResult().hasMatchedOption("--part");
        if (chosen && parts.contains(part) && input == null) {
            throw new ParameterException(spec.commandLine(), "--part " + part + " needs " + option);
        }
    }

    private static void requireProgram(Path program) {
        if (Files.isDirectory(program) || !Files.isExecutable(program)) {
            throw new UsageException(
                    "'"
                            + program
                            + (Files.isDirectory(program)
                                    ? "' is a folder"
                                    : "' is not an executable file")
                            + "; build the program that docs/porcupine-program.md describes, and"
                            + " name it in --porcupine or $PORCUPINE");
        }
    }

    private List<Case> cases() {
        List<Case> cases = new ArrayList<>();
        List<Integer> sizes =
                !counts.isEmpty()
                        ? counts
                        : quick ? List.of(100_000) : List.of(1_000, 10_000, 100_000, 1_000_000);
        for (int concurrency : parts.contains("unique") ? concurrencies : List.<Integer>of()) {
            double aim = concurrency <= 20 ? 2 : concurrency <= 50 ? 5 : 15;
            for (int count : sizes) {
                for (double crash : new double[] {0, 0.01}) {
                    cases.add(new Case(concurrency, count, 0, crash, false, aim));
                    cases.add(new Case(concurrency, count, 0, crash, true, aim));
                }
            }
        }
        if (parts.contains("repeated")) {
            cases.add(new Case(100, 10_000, 0, 0, true, 2));
            cases.add(new Case(100, 10_000, 0, 0.01, true, 2));
            cases.add(new Case(10, quick ? 10_000 : 100_000, 5, 0.05, false, 5));
            cases.add(new Case(100, quick ? 1_000 : 10_000, 5, 0.01, false, 10));
        }
        return cases;
    }

    private Map<String, Object> generated(Case one, PrintWriter out) {
        int seedCount = seeds > 0 ? seeds : quick ? 1 : 5;
        long peakBytes = 0;
        double worst = 0;
        double[] seconds = new double[seedCount];
        double[] processor = new double[seedCount];
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        boolean decided = true;
        for (int seed = 1; seed <= seedCount; seed++) {
            History history = one.history(seed, one.stale());
            var budget =
                    new Budget(
                            Duration.ofMillis((long) (one.aimSeconds() * (quick ? 1000 : 2000))),
                            MEMORY_BYTES);
            List<MemoryPoolMXBean> pools = heap();
            pools.forEach(MemoryPoolMXBean::resetPeakUsage);
            long start = System.nanoTime();
            // With a single key, the checker works in this thread.
            long processorStart = threads.getCurrentThreadCpuTime();
            Verdict verdict = Checker.check(history, Models.CAS_REGISTER, budget);
            seconds[seed - 1] = (System.nanoTime() - start) / 1e9;
            worst = Math.max(worst, seconds[seed - 1]);
            peakBytes =
                    Math.max(
                            peakBytes,
                            pools.stream().mapToLong(p -> p.getPeakUsage().getUsed()).sum());
            processor[seed - 1] = (threads.getCurrentThreadCpuTime() - processorStart) / 1e9;
            if (verdict instanceof Verdict.Unknown) {
                decided = false;
            } else if (one.stale() != (verdict instanceof Verdict.Violation)) {
                throw unexpected(one, seed, history);
            }
        }
        double median = median(seconds);
        out.printf(
                Locale.ROOT,
                "%-76s median %8.4f s, CPU time %.4f, worst %.4f (aim %.0f s), heap %d MiB%s%n",
                one.name(),
                median,
                median(processor),
                worst,
                one.aimSeconds(),
                peakBytes >> 20,
                decided ? "" : "  NOT DECIDED IN TIME");
        out.flush();
        Map<String, Object> figure = new LinkedHashMap<>();
        figure.put("case", one.name());
        figure.put("medianSeconds", median);
        figure.put("medianProcessorSeconds", median(processor));
        figure.put("worstSeconds", worst);
        figure.put("heapPeakBytes", peakBytes);
        figure.put("aimSeconds", one.aimSeconds());
        figure.put("decided", decided);
        return figure;
    }

    /** Returns the exception to throw if a history gets an unexpected verdict. */
    private RuntimeException unexpected(Case one, int seed, History history) {
        if (one.stale() && history.equals(one.history(seed, false))) {
            return new ParameterException(
                    spec.commandLine(),
                    "too few operations for a stale read in '"
                            + one.name()
                            + "'; raise --operations");
        }
        return new IllegalStateException(
                "the checker gave a wrong verdict for '" + one.name() + "', seed " + seed);
    }

    /** Returns the memory pools of the heap. Their peak includes the history and garbage. */
    private static List<MemoryPoolMXBean> heap() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .toList();
    }

    /**
     * Measures the CPU time of checking a history while it is recorded. Computes the CPU load at
     * {@link #LIVE_RATE} operations per second.
     */
    private Map<String, Object> live(double crashShare, PrintWriter out) {
        int count = quick ? 100_000 : 1_000_000;
        History history =
                HistoryGenerator.generate(
                        new HistoryGenerator.Shape(1, count, 10, 1, 0, crashShare, -1));
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        var live = new LiveChecker(Models.CAS_REGISTER, MEMORY_BYTES / 8);
        long start = threads.getCurrentThreadCpuTime();
        long completed = 0;
        long behindMost = 0;
        for (HistoryEvent event : HistoryGenerator.withTimeouts(history.events())) {
            live.add(event);
            completed += event.type() == HistoryEvent.Type.INVOKE ? 0 : 1;
            behindMost = Math.max(behindMost, completed - live.judgedCount());
        }
        double micros = (threads.getCurrentThreadCpuTime() - start) / 1e3 / count;
        double share = micros * LIVE_RATE / 1e6;
        out.printf(
                Locale.ROOT,
                "live, 10 clients, %d operations, %.0f %% crashed: %.2f us per operation, %.2f %%"
                    + " of a core at %d ops/s (aim 20 %%), largest backlog %d operations = %.3f s"
                    + " (aim 1 s)%n",
                count,
                crashShare * 100,
                micros,
                share * 100,
                LIVE_RATE,
                behindMost,
                (double) behindMost / LIVE_RATE);
        out.flush();
        Map<String, Object> figure = new LinkedHashMap<>();
        figure.put("crashShare", crashShare);
        figure.put("microsPerOperation", micros);
        figure.put("coreShare", share);
        figure.put("behindMostOperations", behindMost);
        figure.put("verdict", live.finish().getClass().getSimpleName());
        return figure;
    }

    private static double median(double[] numbers) {
        double[] sorted = numbers.clone();
        Arrays.sort(sorted);
        return sorted[sorted.length / 2];
    }

    /**
     * Measures all files together, in a separate JVM. Without {@code --quick}, also measures each
     * file alone.
     */
    private Map<String, Object> recorded(Path folder, PrintWriter out) throws IOException {
        List<Path> files = WarmChecks.files(folder);
        Map<String, Object> figure = new LinkedHashMap<>();
        figure.put("files", files.size());
        double verdicts = microseconds("verdicts", folder, "");
        double explained = microseconds("explained", folder, "");
        figure.put("allMillis", verdicts / 1e3);
        figure.put("allExplainedMillis", explained / 1e3);
        out.printf(
                Locale.ROOT,
                "checked %d recorded histories in %.2f ms, with explanations in %.2f ms%n",
                files.size(),
                verdicts / 1e3,
                explained / 1e3);
        if (!quick) {
            Map<String, Double> each = new LinkedHashMap<>();
            for (Path file : files) {
                String name = file.getFileName().toString();
                double micros = microseconds("verdicts", folder, name);
                each.put(name, micros / 1e3);
                out.printf(Locale.ROOT, "%-58s %9.4f ms%n", name, micros / 1e3);
                out.flush();
            }
            figure.put("eachMillis", each);
        }
        return figure;
    }

    private double microseconds(String benchmark, Path folder, String file) {
        boolean all = file.isEmpty();
        var options =
                new OptionsBuilder()
                        .include(WarmChecks.class.getName() + "." + benchmark + "$")
                        .param("folder", folder.toAbsolutePath().toString())
                        .param("file", file)
                        // One file takes too little time to justify a new JVM.
                        .forks(all ? 1 : 0)
                        .warmupIterations(all ? (quick ? 2 : 5) : 1)
                        .warmupTime(TimeValue.milliseconds(all ? 1000 : 50))
                        .measurementIterations(quick ? 3 : 5)
                        .measurementTime(TimeValue.milliseconds(all ? 1000 : 50))
                        .verbosity(VerboseMode.SILENT)
                        .shouldFailOnError(true)
                        .build();
        // JMH starts its JVM with the class path in this property, which lacks the benchmarks.
        String lab = System.setProperty("java.class.path", Processes.classPath());
        try {
            return new Runner(options).runSingle().getPrimaryResult().getScore();
        } catch (RunnerException e) {
            throw new IllegalStateException("JMH could not measure " + benchmark, e);
        } finally {
            System.setProperty("java.class.path", lab);
        }
    }
}
