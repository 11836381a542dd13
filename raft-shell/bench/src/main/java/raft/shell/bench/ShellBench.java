package raft.shell.bench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import raft.harness.support.files.FileTools;
import raft.shell.Verbs;
import raft.shell.command.Verb;
import raft.shell.live.Session;
import raft.shell.live.UsageException;
import raft.shell.view.Table;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * {@code ./raft dev bench shell}: measures how long the user waits for the first output of common
 * commands. It also measures {@code status} while two of the five nodes are paused.
 */
@Command(
        name = "shell",
        description = "Measure how quickly the shell's commands answer.",
        footer = {
            "",
            "Examples:",
            "  ./raft dev bench shell",
            "  ./raft dev bench shell --cluster docker"
        })
final class ShellBench extends Verb {
    private static final List<String> COMMANDS =
            List.of(
                    "help",
                    "help partition",
                    "status",
                    "members",
                    "log",
                    "log n1",
                    "trace",
                    "faults",
                    "put x 1",
                    "get x",
                    "cas x 1 1",
                    "get",
                    "workload",
                    "check",
                    "history show --stats",
                    "tour",
                    "nonsense");

    @Option(
            names = "--cluster",
            paramLabel = "docker|sim",
            defaultValue = "sim",
            description = "where the nodes run (default: sim)")
    String where = "sim";

    @Option(
            names = "--repeat",
            paramLabel = "N",
            defaultValue = "20",
            description = "how many times to run each command (default: 20)")
    int repeat;

    /** Remembers when the first output was written. */
    private static final class FirstWord extends Writer {
        private long atNanos;

        @Override
        public void write(char[] text, int from, int count) {
            if (atNanos == 0) {
                atNanos = System.nanoTime();
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (repeat < 1 || repeat > 10_000) {
            throw new UsageException("--repeat must be between 1 and 10000");
        }
        Path folder = Files.createTempDirectory("raft-bench-shell");
        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("cluster", where);
        figures.put("repeat", repeat);
        Table table =
                new Table()
                        .column("command", false, 100)
                        .column("median ms", true, 90)
                        .column("max ms", true, 80);
        try (Session session = new Session(folder, line -> {})) {
            int up = typed(session, "up " + where + " --nodes 5", new FirstWord());
            if (up != 0) {
                throw new UsageException(
                        "the cluster did not start; check --cluster, or run './raft doctor'");
            }
            for (String command : COMMANDS) {
                measure(session, command, table, figures);
            }
            int paused = typed(session, "pause n4; pause n5", new FirstWord());
            assert paused >= 0;
            measure(session, "status", table, figures, "status, 2 paused");
        } finally {
            FileTools.deleteTree(folder);
        }
        if (!isJson()) {
            say(table.lines(width(), paint()));
        }
        json(figures);
        return 0;
    }

    private void measure(
            Session session, String command, Table table, Map<String, Object> figures) {
        measure(session, command, table, figures, command);
    }

    private void measure(
            Session session,
            String command,
            Table table,
            Map<String, Object> figures,
            String name) {
        double[] millis = new double[repeat];
        for (int i = -2; i < repeat; i++) {
            FirstWord first = new FirstWord();
            long began = System.nanoTime();
            int status = typed(session, command, first);
            assert status >= 0;
            // Two warm-up rounds are not counted, because a user's session is already warm.
            if (i >= 0) {
                long seen = first.atNanos == 0 ? System.nanoTime() : first.atNanos;
                millis[i] = (seen - began) / 1e6;
            }
        }
        Arrays.sort(millis);
        double median = millis[repeat / 2];
        double most = millis[repeat - 1];
        table.cell(name).cell(words(median)).cell(words(most));
        figures.put(name, Map.of("medianMillis", median, "mostMillis", most));
    }

    private static String words(double millis) {
        return String.format(Locale.ROOT, "%.1f", millis);
    }

    private static int typed(Session session, String line, Writer to) {
        PrintWriter out = new PrintWriter(to);
        return Verbs.engine(session, out, out).line(line);
    }
}
