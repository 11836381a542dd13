package raft.shell.earlier;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import raft.harness.cluster.LogLine;
import raft.harness.cluster.LogWindow;
import raft.harness.real.docker.engine.RunningCluster;
import raft.shell.TourCommand;
import raft.shell.command.DurationOption;
import raft.shell.command.Verb;
import raft.shell.drive.ClusterCommand;
import raft.shell.drive.LookCommands;
import raft.shell.drive.WorkloadCommand;
import raft.shell.live.LiveCluster;
import raft.shell.live.UsageException;
import raft.shell.view.TextLines;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** Verbs of version 0.1.0 that show something in another way than today's. */
final class LookVerbs {
    private LookVerbs() {}

    /** Also lists the shell's own cluster. */
    @Command(name = "attach")
    static final class ListClusters extends ClusterCommand.Attach {
        @Override
        protected int list(List<Map<String, Object>> objects, List<String> lines) {
            LiveCluster up = session().clusterOrNull();
            if (up != null) {
                objects.add(
                        Map.of(
                                "cluster", up.kind(),
                                "nodes", up.nodes(),
                                "run", up.folder().toString(),
                                "holder", "here"));
                lines.add("here: " + up.kind() + ", " + String.join(",", up.nodes()));
                lines.add("  recorded in " + up.folder());
            }
            return super.list(objects, lines);
        }
    }

    /** Without an id, joins the only cluster. */
    @Command(name = "attach")
    static final class AttachToOne extends ClusterCommand.Attach {
        @Override
        public Integer call() throws IOException, InterruptedException {
            if (id == null) {
                List<RunningCluster> all = joinable();
                if (all.size() != 1) {
                    throw new UsageException(
                            all.size() + " other clusters run in Docker; 'attach' lists their ids");
                }
                id = all.getFirst().run();
            }
            return super.call();
        }
    }

    @Command(name = "tour", description = "Print the script of a tour.")
    static final class ShowTour extends Verb {
        @Parameters(paramLabel = "TOUR")
        String name = "";

        @Override
        public Integer call() {
            if (isJson()) {
                json(TourCommand.lines(name));
            } else {
                say(TourCommand.lines(name));
            }
            return 0;
        }
    }

    @Command(name = "status")
    static final class RepeatedStatus extends LookCommands.Status {
        @Option(names = "--watch", hidden = true)
        boolean watch;

        @Option(names = "--every", hidden = true, converter = DurationOption.class)
        Duration every = Duration.ofMillis(500);

        @Override
        public Integer call() throws InterruptedException {
            int status = super.call();
            try {
                while (watch) {
                    session().showAtOnce();
                    Thread.sleep(every);
                    status = super.call();
                }
            } catch (InterruptedException e) {
                return status; // Ctrl-C is the normal end.
            }
            return status;
        }
    }

    @Command(name = "workload")
    static final class Workload extends WorkloadCommand {
        @Override
        protected String state(boolean running) {
            return running ? "runs" : "has ended";
        }
    }

    @Command(name = "diff", description = "List the entries in which two logs differ.")
    static final class Diff extends Verb {
        private static final int READ_MAX = 10_000;
        private static final int SHOWN_MAX = 40;

        @Parameters(index = "0", paramLabel = "NODE")
        String one = "";

        @Parameters(index = "1", paramLabel = "NODE")
        String other = "";

        @Parameters(index = "2", arity = "0..1", paramLabel = "log")
        String what = "log";

        @Override
        public Integer call() throws InterruptedException {
            if (!what.equals("log")) {
                throw new UsageException("only logs can be compared");
            }
            String left = node(one);
            String right = node(other);
            List<LogWindow> logs = cluster().logs(1, READ_MAX);
            Map<Long, LogLine> mine = entries(logs, left);
            Map<Long, LogLine> theirs = entries(logs, right);
            var indexes = new TreeSet<>(mine.keySet());
            indexes.addAll(theirs.keySet());
            List<Map<String, @Nullable Object>> objects = new ArrayList<>();
            for (long index : indexes) {
                LogLine a = mine.get(index);
                LogLine b = theirs.get(index);
                if (objects.size() < SHOWN_MAX
                        && (a == null || b == null || a.term() != b.term())) {
                    Map<String, @Nullable Object> object = new LinkedHashMap<>();
                    object.put("index", index);
                    object.put(left, a);
                    object.put(right, b);
                    objects.add(object);
                    if (!isJson()) {
                        say(
                                "%6d  %s %s"
                                        .formatted(index, half(left, a), half(right, b))
                                        .stripTrailing());
                    }
                }
            }
            if (isJson()) {
                json(objects);
            } else if (objects.isEmpty()) {
                say("the logs of " + left + " and " + right + " are the same");
            }
            return 0;
        }

        private static Map<Long, LogLine> entries(List<LogWindow> logs, String node) {
            Map<Long, LogLine> entries = new TreeMap<>();
            logs.stream()
                    .filter(log -> log.node().equals(node))
                    .forEach(log -> log.entries().forEach(line -> entries.put(line.index(), line)));
            return entries;
        }

        private String half(String node, @Nullable LogLine line) {
            int half = Math.max(20, (width() - 9) / 2);
            String entry = line == null ? "nothing" : "term " + line.term() + " " + line.words();
            String fitted = TextLines.fit(node + ": " + entry, half);
            return fitted + " ".repeat(Math.max(0, half - fitted.length()));
        }
    }
}
