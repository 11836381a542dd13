package raft.shell.bench;

import raft.checker.Budget;
import raft.checker.Checker;
import raft.checker.Verdict;
import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryFormat;
import raft.checker.history.HistoryHeader;
import raft.checker.history.HistoryWriter;
import raft.checker.history.Value;
import raft.checker.model.Models;
import raft.checker.samples.RandomHistories;
import raft.harness.support.files.FileTools;
import raft.shell.command.ExitStatus;
import raft.shell.command.Home;
import raft.shell.live.UsageException;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks the same histories with our checker and with Porcupine. Both get the same timeout. The
 * user provides the program that calls Porcupine; docs/porcupine-program.md says what it reads and
 * prints.
 */
final class PorcupineBench {
    private static final List<String> MODELS =
            List.of(
                    "register",
                    "cas-register",
                    "key-value",
                    "list-append",
                    "counter",
                    "set",
                    "queue",
                    "unordered-queue",
                    "lock",
                    "versioned-register");
    private static final int OPERATIONS = 200;
    private static final String ROW = "%-34s %17s %17s %8s%n";
    private static final String THEIRS = "porcupineMillis";
    private static final String OURS = "millis";
    private static final long MEMORY_BYTES = 2L << 30;

    /** Our checker should need at most twice Porcupine's time plus 50 ms. */
    private static final double FACTOR = 2;

    private static final double EXTRA_MILLIS = 50;

    /** A line of the program's output: file name, verdict and milliseconds. */
    private static final Pattern ANSWER =
            Pattern.compile("(\\S+) (Ok|Illegal|Unknown) (\\d+(?:\\.\\d+)?)");

    private record Result(String verdict, double millis) {
        boolean decided() {
            return !verdict.equals("Unknown");
        }
    }

    /** What one run of Porcupine's program has answered, and its time from start to exit. */
    private record Answers(Map<String, Result> results, double millis) {
        boolean decided() {
            return results.values().stream().allMatch(Result::decided);
        }
    }

    private record Pair(Result theirs, Result ours) {
        boolean tooSlow() {
            return theirs.decided()
                    && (!ours.decided() || ours.millis > FACTOR * theirs.millis + EXTRA_MILLIS);
        }

        boolean differ() {
            return theirs.decided() && ours.decided() && !ours.verdict.equals(theirs.verdict);
        }
    }

    private final Path program;
    private final int count;
    private final int rounds;
    private final Duration timeout;
    private final PrintWriter out;

    /**
     * @param program executable that checks a folder of histories with Porcupine
     * @param count number of histories of each model
     * @param rounds how often each program is timed; the result has their medians
     */
    PorcupineBench(Path program, int count, int rounds, Duration timeout, PrintWriter out) {
        this.program = program;
        this.count = count;
        this.rounds = rounds;
        this.timeout = timeout;
        this.out = out;
    }

    /**
     * @param recorded files with histories; those of one folder are measured together
     */
    List<Object> run(List<Path> recorded) throws IOException, InterruptedException {
        Map<String, History> hard = new LinkedHashMap<>();
        hard.put("several keys, one with a violation", keys(4, 40));
        hard.put("the same, but smaller", keys(1, 3));
        hard.put("add and remove, 5 % timeouts", one("set", "read", "add", "remove"));
        hard.put("put and get, 5 % timeouts", one("key-value", "get", "put"));
        List<Object> figures = new ArrayList<>();
        out.printf(ROW, "from start to exit", "Porcupine", "ours", "ratio");
        Path folder = Files.createTempDirectory("hard-histories");
        try {
            for (Map.Entry<String, History> one : hard.entrySet()) {
                Path file = folder.resolve("history.jsonl");
                HistoryWriter.write(file, one.getValue());
                figures.add(fromStartToExit(one.getKey(), List.of(file)));
            }
        } finally {
            FileTools.deleteTree(folder);
        }
        for (Path parent : recorded.stream().map(Path::getParent).distinct().toList()) {
            List<Path> files =
                    recorded.stream().filter(file -> parent.equals(file.getParent())).toList();
            figures.add(fromStartToExit(files.size() + " in " + parent.getFileName(), files));
        }
        out.printf(
                "%nThe next table shows how many histories each checker decided.%nToo slow: only"
                    + " Porcupine decided, or ours took over twice as long + 50 ms.%nDiffer: the"
                    + " two checkers reached different verdicts.%n%-20s %10s %10s %10s %10s%n",
                "model", "Porcupine", "ours", "too slow", "differ");
        for (String model : MODELS) {
            figures.add(compared(model));
        }
        return figures;
    }

    /** Runs both programs in turn. Ours reads the original files, and explains each violation. */
    private Map<String, Object> fromStartToExit(String name, List<Path> files)
            throws IOException, InterruptedException {
        Map<String, History> histories = new LinkedHashMap<>();
        for (Path file : files) {
            histories.put(file.toString(), HistoryFormat.read(file, _ -> {}));
        }
        Map<String, List<Double>> times = new LinkedHashMap<>();
        Answers theirs;
        int round = 0;
        do {
            theirs = theirs(histories);
            times.computeIfAbsent(THEIRS, _ -> new ArrayList<>()).add(theirs.millis);
            times.computeIfAbsent(OURS, _ -> new ArrayList<>()).add(ourMillis(files));
        } while (++round < rounds && theirs.decided());
        Map<String, Double> medians = Medians.of(times);
        double their = medians.getOrDefault(THEIRS, 0.0);
        double our = medians.getOrDefault(OURS, 0.0);
        List<Pair> pairs = paired(theirs, histories);
        boolean decided = pairs.stream().allMatch(pair -> pair.ours.decided());
        long differ = pairs.stream().filter(Pair::differ).count();
        String ratio =
                decided && theirs.decided() ? String.format(Locale.ROOT, "%.2f", our / their) : "";
        out.printf(
                ROW,
                name,
                shown(their, theirs.decided()),
                shown(our, decided),
                differ == 0 ? ratio : differ + " differ");
        out.flush();
        return Map.of("history", name, THEIRS, their, OURS, our, "differ", differ);
    }

    private static String shown(double millis, boolean decided) {
        return String.format(Locale.ROOT, decided ? "%.0f ms" : "unknown, %.0f ms", millis);
    }

    private double ourMillis(List<Path> files) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(Home.folder().resolve("raft").toString()));
        command.addAll(List.of("check", "--timeout=" + timeout.toMillis() + "ms"));
        files.forEach(file -> command.add(file.toString()));
        long start = System.nanoTime();
        int status =
                new ProcessBuilder(command)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start()
                        .waitFor();
        if (status > ExitStatus.UNKNOWN) {
            throw new IOException("'raft check' has exited with status " + status);
        }
        return (System.nanoTime() - start) / 1e6;
    }

    private Map<String, Object> compared(String model) throws IOException {
        Map<String, History> histories = new LinkedHashMap<>();
        for (int seed = 1; seed <= count; seed++) {
            var random = new SplittableRandom(seed);
            var shape =
                    new RandomHistories.Shape(
                            model,
                            List.of(),
                            seed,
                            OPERATIONS,
                            10 + random.nextInt(41),
                            1,
                            random.nextInt(6) / 100.0,
                            seed % 2 == 1);
            histories.put(model + " " + seed, RandomHistories.generate(shape));
        }
        long theirCount = 0;
        long ourCount = 0;
        int slow = 0;
        int differ = 0;
        for (Pair pair : paired(theirs(histories), histories)) {
            theirCount += pair.theirs.decided() ? 1 : 0;
            ourCount += pair.ours.decided() ? 1 : 0;
            slow += pair.tooSlow() ? 1 : 0;
            differ += pair.differ() ? 1 : 0;
        }
        out.printf("%-20s %10d %10d %10d %10d%n", model, theirCount, ourCount, slow, differ);
        out.flush();
        return Map.of(
                "model", model,
                "histories", count,
                "decidedByPorcupine", theirCount,
                "decided", ourCount,
                "tooSlow", slow,
                "differ", differ);
    }

    private List<Pair> paired(Answers answers, Map<String, History> histories) {
        Map<String, Result> theirs = answers.results;
        List<Pair> pairs = new ArrayList<>();
        ours(histories)
                .forEach((name, our) ->
                        pairs.add(new Pair(Objects.requireNonNull(theirs.get(name), name), our)));
        return pairs;
    }

    private Map<String, Result> ours(Map<String, History> histories) {
        Map<String, Result> results = new LinkedHashMap<>();
        // The first round only warms up the JVM.
        for (Duration time : List.of(Duration.ofMillis(100), timeout)) {
            histories.forEach((name, history) -> {
                long start = System.nanoTime();
                Verdict verdict =
                        Checker.verdict(
                                history,
                                Models.named(history.header().model()),
                                new Budget(time, MEMORY_BYTES));
                double millis = (System.nanoTime() - start) / 1e6;
                results.put(name, new Result(named(verdict), millis));
            });
        }
        return results;
    }

    /** Returns Porcupine's name of a verdict. */
    private static String named(Verdict verdict) {
        return switch (verdict) {
            case Verdict.Valid ignored -> "Ok";
            case Verdict.Violation ignored -> "Illegal";
            case Verdict.Unknown ignored -> "Unknown";
        };
    }

    private Answers theirs(Map<String, History> histories) throws IOException {
        Path folder = Files.createTempDirectory("porcupine");
        try {
            Map<String, String> names = new LinkedHashMap<>();
            for (Map.Entry<String, History> one : histories.entrySet()) {
                String file = String.format(Locale.ROOT, "%06d.jsonl", names.size());
                HistoryWriter.write(folder.resolve(file), one.getValue());
                names.put(file, one.getKey());
            }
            Map<String, Result> results = new LinkedHashMap<>();
            long start = System.nanoTime();
            List<String> lines = output(folder);
            double millis = (System.nanoTime() - start) / 1e6;
            for (String line : lines) {
                Matcher answer = ANSWER.matcher(line);
                String name = answer.matches() ? names.remove(answer.group(1)) : null;
                if (name == null) {
                    throw misbehaved("printed the unexpected line '" + line + "'");
                }
                results.put(name, new Result(answer.group(2), Double.parseDouble(answer.group(3))));
            }
            if (!names.isEmpty()) {
                throw misbehaved("printed no line for " + names.keySet().iterator().next());
            }
            return new Answers(results, millis);
        } finally {
            FileTools.deleteTree(folder);
        }
    }

    private List<String> output(Path folder) throws IOException {
        Process process =
                new ProcessBuilder(
                                program.toAbsolutePath().toString(),
                                folder.toString(),
                                timeout.toMillis() + "ms")
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int status = process.onExit().join().exitValue();
        if (status != 0) {
            throw misbehaved("exited with status " + status);
        }
        return output.lines().toList();
    }

    private UsageException misbehaved(String how) {
        return new UsageException(
                "'" + program + "' " + how + "; docs/porcupine-program.md says what it must do");
    }

    private static History one(String model, String... functions) {
        return RandomHistories.generate(
                new RandomHistories.Shape(model, List.of(functions), 1, 2_000, 10, 1, 0.05, false));
    }

    /**
     * Returns a history with keys that are hard to check, and one more key with an obvious stale
     * read. On each hard key, 14 clients append concurrently in each round, and the appends take
     * effect in the reverse order of their invocations.
     */
    private static History keys(int wideCount, int rounds) {
        List<HistoryEvent> events = new ArrayList<>();
        var shown = new StringBuilder();
        for (int round = 0; round < rounds; round++) {
            for (int client = 13; client >= 0; client--) {
                shown.append(round).append('.').append(client).append(';');
            }
            for (HistoryEvent.Type type : List.of(HistoryEvent.Type.INVOKE, HistoryEvent.Type.OK)) {
                for (int client = 0; client < 14 * wideCount; client++) {
                    Value value = Value.of(round + "." + client / wideCount + ";");
                    add(events, client, type, "append", "wide" + client % wideCount, value);
                }
            }
        }
        for (int i = 0; i < wideCount; i++) {
            call(events, "get", "wide" + i, Value.of(shown.toString()));
        }
        call(events, "put", "plain", Value.of("1"));
        call(events, "put", "plain", Value.of("2"));
        call(events, "get", "plain", Value.of("1"));
        var header =
                new HistoryHeader(HistoryHeader.SCHEMA, "keys", "keys", "key-value", List.of(), 0);
        return new History(header, events);
    }

    private static void call(List<HistoryEvent> events, String f, String key, Value value) {
        Value argument = f.equals("get") ? Value.NIL : value;
        add(events, 0, HistoryEvent.Type.INVOKE, f, key, argument);
        add(events, 0, HistoryEvent.Type.OK, f, key, value);
    }

    private static void add(
            List<HistoryEvent> events,
            long process,
            HistoryEvent.Type type,
            String f,
            String key,
            Value value) {
        long index = events.size();
        events.add(
                new HistoryEvent(
                        index,
                        index * 1_000,
                        process,
                        type,
                        f,
                        Value.of(key),
                        value,
                        null,
                        null,
                        0,
                        0));
    }
}
