package raft.shell.drive;

import com.google.common.collect.EvictingQueue;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import raft.checker.history.RunTime;
import raft.harness.cluster.Guest;
import raft.harness.cluster.LogLine;
import raft.harness.cluster.LogWindow;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.Transition;
import raft.harness.faults.FaultEffect;
import raft.harness.subject.follow.FollowedCluster;
import raft.harness.support.files.OutputLines;
import raft.harness.support.files.OutputWatch;
import raft.shell.command.DurationOption;
import raft.shell.command.Verb;
import raft.shell.live.LiveCluster;
import raft.shell.live.RecordedFault;
import raft.shell.live.UsageException;
import raft.shell.view.LogView;
import raft.shell.view.StatusView;
import raft.shell.view.TextLines;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Shell commands that show the cluster, and {@code wait}. */
public final class LookCommands {
    private LookCommands() {}

    /** Shows the time of a {@link Transition} on the run's clock. */
    public static String time(LiveCluster up, long millis) {
        return "%11s".formatted(RunTime.millis(up.nanosOf(millis)));
    }

    @Command(
            name = "status",
            description = "Show one row per node: role, term, vote, leader, log, commit, …",
            footer = {
                "",
                "A node that does not answer shows as killed, stopped, paused or 'no power' if a"
                    + " fault explains that, and otherwise as 'no answer'. The active faults follow"
                    + " the table.",
                "",
                "Examples:",
                "  status",
                "  status --output json"
            })
    public static final class Status extends Verb {
        @Override
        public Integer call() throws InterruptedException {
            List<NodeStatus> nodes = cluster().statuses();
            List<FaultEffect> effects = cluster().faultEffects();
            if (isJson()) {
                json(StatusView.objects(nodes, effects));
                return 0;
            }
            say(StatusView.lines(nodes, effects, width(), paint()));
            for (RecordedFault fault : cluster().activeFaults()) {
                say(TextLines.wrap("", fault.line(), width()));
            }
            return 0;
        }
    }

    @Command(
            name = "log",
            description = "Show the nodes' Raft logs side by side, or one log in detail.",
            footer = {
                "",
                "Each cell is an entry's term; * marks entries that the node knows to be committed;"
                        + " > marks the"
                        + " first index where two logs differ.",
                "",
                "Examples:",
                "  log                     the newest 15 entries of all nodes",
                "  log --since 1 --count 40",
                "  log n1 n3               compare two nodes",
                "  log n1                  one log in detail"
            })
    public static final class Log extends Verb {
        /** Number of entries to read before the lowest commit index, as context. */
        private static final int CONTEXT = 50;

        @Parameters(
                arity = "0..*",
                paramLabel = "NODE",
                description = "nodes to show (default: all)")
        List<String> wanted = List.of();

        @Option(
                names = "--since",
                paramLabel = "INDEX",
                description = "first index to show (default: show the newest entries)")
        @Nullable Long since;

        @Option(
                names = "--count",
                paramLabel = "N",
                defaultValue = "15",
                description = "number of entries (default: 15)")
        int count;

        @Override
        public Integer call() throws InterruptedException {
            if (count < 1 || count > 10_000) {
                throw new UsageException("--count must be 1 to 10000, not " + count);
            }
            if (since != null) {
                requireAtLeast("--since", since, 1);
            }
            List<String> nodes = wanted.isEmpty() ? cluster().nodes() : nodes(wanted);
            List<LogWindow> logs =
                    (since != null ? cluster().logs(since, count) : newest(nodes))
                            .stream().filter(log -> nodes.contains(log.node())).toList();
            if (isJson()) {
                json(logs);
            } else if (wanted.size() == 1) {
                whole(logs.getFirst());
            } else {
                say(LogView.lines(logs, count, width(), paint()));
            }
            return logs.stream().allMatch(log -> log.problem().isEmpty()) ? 0 : 2;
        }

        /**
         * Reads the entries around the lowest commit index, where logs may begin to differ. If the
         * newest entries of {@code nodes} are far ahead, it reads them too.
         */
        private List<LogWindow> newest(List<String> nodes) throws InterruptedException {
            int size = count + 4 * CONTEXT;
            long from = beforeLowestCommit();
            List<LogWindow> logs = cluster().logs(from, size);
            long last =
                    cluster().latest().stream()
                            .filter(status -> nodes.contains(status.node()))
                            .mapToLong(NodeStatus::lastIndex)
                            .max()
                            .orElse(0);
            // The statuses may be a little old, so leave room for newer entries.
            if (last + CONTEXT < from + size) {
                return logs;
            }
            return cluster().logs(last - count + 1, size).stream()
                    .map(log -> withOlder(log, logs))
                    .toList();
        }

        /** Returns {@code log} plus the same node's earlier entries from {@code older}. */
        private static LogWindow withOlder(LogWindow log, List<LogWindow> older) {
            long first =
                    log.entries().isEmpty() ? Long.MAX_VALUE : log.entries().getFirst().index();
            Stream<LogLine> earlier =
                    older.stream()
                            .filter(one -> one.node().equals(log.node()))
                            .flatMap(one -> one.entries().stream())
                            .filter(entry -> entry.index() < first);
            return new LogWindow(
                    log.node(),
                    log.problem(),
                    log.firstIndex(),
                    log.commitIndex(),
                    Stream.concat(earlier, log.entries().stream()).toList());
        }

        private long beforeLowestCommit() {
            long commit =
                    cluster().latest().stream()
                            .mapToLong(NodeStatus::commitIndex)
                            .filter(index -> index > 0)
                            .min()
                            .orElse(1);
            return Math.max(1, commit - CONTEXT);
        }

        private void whole(LogWindow log) {
            List<LogLine> entries = log.entries();
            say(paint().strong(" index  term  kind           bytes  what"));
            for (LogLine entry :
                    entries.subList(Math.max(0, entries.size() - count), entries.size())) {
                boolean committed = entry.index() <= log.commitIndex();
                String line =
                        String.format(
                                "%6d%s %5d  %-13s %6d  %s",
                                entry.index(),
                                committed ? "*" : " ",
                                entry.term(),
                                entry.kind(),
                                entry.sizeBytes(),
                                entry.summary());
                say(committed ? line : paint().unsure(line));
            }
            say(log.problem().isEmpty() ? "commit index " + log.commitIndex() : log.problem());
        }
    }

    @Command(
            name = "output",
            description = "Print a node's text output (not its Raft log).",
            footer = {
                "",
                "Examples:",
                "  output n2             the last 20 lines",
                "  output n2 -f          also new lines, until Ctrl-C"
            })
    public static final class Output extends Verb {
        @Parameters(index = "0", paramLabel = "NODE", description = "a node's name, or 'leader'")
        String node = "";

        @Option(names = "-f", description = "keep printing new lines, until Ctrl-C")
        boolean follow;

        @Option(
                names = "--count",
                paramLabel = "N",
                defaultValue = "20",
                description = "number of lines (default: 20)")
        int count;

        @Override
        public Integer call() throws IOException, InterruptedException {
            requireAtLeast("--count", count, 0);
            String name = node(node);
            if (cluster().isSimulated()) {
                return simulated(name);
            }
            FollowedCluster played = cluster().played();
            if (played != null) {
                List<String> printed = played.cursor().output(name);
                if (printed.isEmpty()) {
                    throw new UsageException(name + " has not written anything yet");
                }
                sayLast(printed);
                return 0;
            }
            Guest.Host host = cluster().host();
            if (host != null && host.record().isEmpty()) {
                throw new UsageException(
                        "the folder of this cluster's run is unknown; use 'output' in the shell"
                                + " that started it");
            }
            Path run = host == null ? cluster().folder() : Path.of(host.record());
            Path file = OutputWatch.log(run, name);
            if (!Files.exists(file)) {
                throw new UsageException(name + " has not written anything yet");
            }
            Queue<String> lines = EvictingQueue.create(count);
            OutputLines.read(file, (line, _) -> lines.add(line));
            long at = Files.size(file);
            sayLast(lines.stream().map(session().secrets()::mask).toList());
            try {
                while (follow) {
                    at = copy(file, at);
                    Thread.sleep(200);
                }
            } catch (InterruptedException e) {
                return 0;
            }
            return 0;
        }

        private void sayLast(List<String> lines) {
            say(lines.subList(Math.max(0, lines.size() - count), lines.size()));
            if (follow) {
                session().showAtOnce();
            }
        }

        /** Prints what the user's program has written to stderr so far in a simulation. */
        private int simulated(String name) throws InterruptedException {
            String shown = stderr(name);
            if (shown.isEmpty() && !follow) {
                throw new UsageException(name + " has not printed anything on stderr yet");
            }
            sayLast(shown.lines().toList());
            try {
                while (follow) {
                    Thread.sleep(200);
                    String all = stderr(name);
                    out().print(all.substring(shown.length()));
                    out().flush();
                    shown = all;
                }
            } catch (InterruptedException e) {
                return 0;
            }
            return 0;
        }

        private String stderr(String name) throws InterruptedException {
            return cluster()
                    .travel(travel -> Optional.ofNullable(travel.world().stderr(name)))
                    .orElseThrow(() ->
                            new UsageException(
                                    "the lab's own simulated nodes print nothing; 'trace'"
                                            + " shows what they did"));
        }

        private long copy(Path file, long from) throws IOException {
            try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
                long size = in.length();
                // The file shrinks if it loses its middle.
                if (size <= from) {
                    return size;
                }
                byte[] fresh = new byte[(int) Math.min(1 << 20, size - from)];
                in.seek(from);
                in.readFully(fresh);
                out().print(session().secrets().mask(new String(fresh, StandardCharsets.UTF_8)));
                out().flush();
                return from + fresh.length;
            }
        }
    }

    @Command(
            name = "wait",
            description = "Let time pass, or wait until a condition holds.",
            footer = {
                "",
                "Examples:",
                "  wait 2s",
                "  wait leader",
                "  wait term>=3         until any node reaches term 3",
                "  wait n2.commit>=10 --timeout 30s"
            })
    public static final class Wait extends Verb {
        @Parameters(
                index = "0",
                paramLabel = "WHAT",
                description =
                        "a duration, or a condition such as leader, no-leader, term>=3,"
                                + " n2.commit>=10, n1.role==leader")
        String what = "";

        @Option(
                names = "--timeout",
                paramLabel = "DURATION",
                defaultValue = "10s",
                converter = DurationOption.class,
                description = "longest wait for a condition (default: 10s)")
        Duration timeout = Duration.ofSeconds(10);

        @Override
        public Integer call() throws InterruptedException {
            if (!what.isEmpty() && Character.isDigit(what.charAt(0))) {
                cluster().pass(new DurationOption().convert(what));
                return 0;
            }
            Predicate<List<NodeStatus>> holds = Conditions.parse(what, cluster().nodes());
            boolean held = cluster().await(holds, timeout);
            List<NodeStatus> seen = cluster().latest();
            NodeStatus leader = LiveCluster.leaderOf(seen);
            if (isJson()) {
                Map<String, Object> object = new LinkedHashMap<>();
                object.put("held", held);
                object.put("leader", leader == null ? null : leader.node());
                json(object);
                return held ? 0 : 2;
            }
            long newest = seen.stream().mapToLong(NodeStatus::term).max().orElse(0);
            say(
                    (held
                                    ? what + " holds"
                                    : what + " did not hold within " + timeout.toMillis() + " ms")
                            + (leader == null
                                    ? "; there is no leader"
                                    : "; " + leader.node() + " is leader in term " + leader.term())
                            + (leader != null && leader.term() < newest
                                    ? "; term " + newest + " has no leader yet"
                                    : ""));
            return held ? 0 : 2;
        }
    }

    @Command(
            name = "trace",
            description = "Show what changed in the nodes: roles, terms, votes, commits, …",
            footer = {
                "",
                "Topics: role, term, vote, commit, config, truncate, snapshot; for simulated nodes"
                        + " also log,"
                        + " leader and state (up, down or paused).",
                "",
                "Examples:",
                "  trace                               the last 20 changes",
                "  trace -f                            also new changes, until Ctrl-C",
                "  trace --topics vote,term,commit --node n2"
            })
    public static final class Trace extends Verb {
        private static final List<String> TOPICS =
                List.of(
                        "role",
                        "term",
                        "vote",
                        "commit",
                        "config",
                        "truncate",
                        "snapshot",
                        "log",
                        "leader",
                        "state");

        @Option(names = "-f", description = "keep showing new changes, until Ctrl-C")
        boolean follow;

        @Option(
                names = "--topics",
                paramLabel = "TOPIC",
                split = ",",
                description =
                        "only these topics, separated by commas (default: all but log and leader)")
        List<String> topics = List.of();

        @Option(
                names = "--node",
                paramLabel = "NODE",
                description = "only these nodes, separated by commas")
        String node = "";

        @Option(
                names = "--count",
                paramLabel = "N",
                defaultValue = "20",
                description = "number of past changes (default: 20)")
        int count;

        public static List<String> topics() {
            return TOPICS;
        }

        @Override
        public Integer call() throws InterruptedException {
            requireAtLeast("--count", count, 0);
            for (String topic : topics) {
                if (!TOPICS.contains(topic)) {
                    throw new UsageException(
                            "unknown topic '"
                                    + topic
                                    + "'; choose from "
                                    + String.join(", ", TOPICS));
                }
            }
            List<String> wanted = node.isEmpty() ? cluster().nodes() : nodes(node);
            Map<String, Transition> last = new HashMap<>();
            List<Transition> before = fresh(last, wanted);
            before.subList(Math.max(0, before.size() - count), before.size()).forEach(this::show);
            if (before.isEmpty() && !follow) {
                say("no matching changes yet, or these nodes do not report changes");
            }
            if (follow) {
                session().showAtOnce();
            }
            try {
                while (follow) {
                    Thread.sleep(150);
                    fresh(last, wanted).forEach(this::show);
                }
            } catch (InterruptedException e) {
                return 0;
            }
            return 0;
        }

        /** Returns the new changes. Updates {@code last}, which holds each node's latest change. */
        private List<Transition> fresh(Map<String, Transition> last, List<String> wanted)
                throws InterruptedException {
            List<Transition> all = cluster().transitions(last);
            all.forEach(one -> last.put(one.node(), one));
            return all.stream()
                    .filter(one -> wanted.contains(one.node()) && isWanted(one.topic()))
                    .sorted(Comparator.comparingLong(Transition::millis))
                    .toList();
        }

        private boolean isWanted(String topic) {
            return topics.isEmpty()
                    ? !topic.equals("log") && !topic.equals("leader")
                    : topics.contains(topic);
        }

        private void show(Transition one) {
            if (isJson()) {
                json(one);
                return;
            }
            String when = time(cluster(), one.millis());
            String line =
                    String.format(
                            "%s  %s  %-8s %s%s",
                            when,
                            one.node(),
                            one.topic(),
                            one.topic().equals("role") && one.term() > 0
                                    ? "term " + one.term() + ": "
                                    : "",
                            one.words());
            String fitted = TextLines.fit(line, width());
            say(one.topic().equals("role") ? paint().role(one.after(), fitted) : fitted);
        }
    }
}
