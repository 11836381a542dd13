package raft.shell.bench;

import raft.checker.Budget;
import raft.checker.Checker;
import raft.checker.Verdict;
import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryHeader;
import raft.checker.history.HistoryWriter;
import raft.checker.history.Value;
import raft.checker.model.Models;
import raft.checker.samples.RandomHistories;
import raft.harness.support.files.FileTools;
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
 * Checks the same generated histories with our checker and with Porcupine. Both get the same
 * timeout. The user provides the program that calls Porcupine; docs/porcupine-program.md says what
 * it reads and prints.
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

        @Override
        public String toString() {
            return decided()
                    ? String.format(Locale.ROOT, "%.1f ms", millis)
                    : String.format(Locale.ROOT, "unknown after %.0f ms", millis);
        }
    }

    private record Pair(String name, Result theirs, Result ours) {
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
    private final Duration timeout;
    private final PrintWriter out;

    /**
     * @param program executable that checks a folder of histories with Porcupine
     * @param count number of histories of each model
     */
    PorcupineBench(Path program, int count, Duration timeout, PrintWriter out) {
        this.program = program;
        this.count = count;
        this.timeout = timeout;
        this.out = out;
    }

    List<Object> run() throws IOException {
        Map<String, History> hard = new LinkedHashMap<>();
        hard.put("several keys, one with a violation", keys(4, 40));
        hard.put("the same, but smaller", keys(1, 3));
        hard.put("add and remove, 5 % timeouts", one("set", "read", "add", "remove"));
        hard.put("put and get, 5 % timeouts", one("key-value", "get", "put"));
        List<Object> figures = new ArrayList<>();
        out.printf("%-34s %24s %24s%n", "history", "Porcupine", "ours");
        for (Pair pair : checked(hard)) {
            out.printf("%-34s %24s %24s%n", pair.name, pair.theirs, pair.ours);
            figures.add(
                    Map.of(
                            "history", pair.name,
                            "porcupineMillis", pair.theirs.millis,
                            "millis", pair.ours.millis,
                            "verdict", pair.ours.verdict));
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
        for (Pair pair : checked(histories)) {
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

    private List<Pair> checked(Map<String, History> histories) throws IOException {
        Map<String, Result> theirs = theirs(histories);
        List<Pair> pairs = new ArrayList<>();
        ours(histories)
                .forEach(
                        (name, our) ->
                                pairs.add(
                                        new Pair(
                                                name,
                                                Objects.requireNonNull(theirs.get(name), name),
                                                our)));
        return pairs;
    }

    private Map<String, Result> ours(Map<String, History> histories) {
        Map<String, Result> results = new LinkedHashMap<>();
        // The first round only warms up the JVM.
        for (Duration time : List.of(Duration.ofMillis(100), timeout)) {
            histories.forEach(
                    (name, history) -> {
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

    private Map<String, Result> theirs(Map<String, History> histories) throws IOException {
        Path folder = Files.createTempDirectory("porcupine");
        try {
            Map<String, String> names = new LinkedHashMap<>();
            for (Map.Entry<String, History> one : histories.entrySet()) {
                String file = String.format(Locale.ROOT, "%06d.jsonl", names.size());
                HistoryWriter.write(folder.resolve(file), one.getValue());
                names.put(file, one.getKey());
            }
            Map<String, Result> results = new LinkedHashMap<>();
            for (String line : output(folder)) {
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
            return results;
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
