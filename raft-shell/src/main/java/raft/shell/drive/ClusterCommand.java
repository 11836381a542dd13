package raft.shell.drive;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import raft.checker.history.History;
import raft.checker.history.HistoryIndex;
import raft.checker.history.HistoryReader;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.ClusterKind;
import raft.harness.cluster.Guest;
import raft.harness.cluster.NodeStatus;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.why.FaultSpan;
import raft.harness.real.docker.engine.Engine;
import raft.harness.real.docker.engine.EngineException;
import raft.harness.real.docker.engine.RunningCluster;
import raft.harness.run.PlantedBug;
import raft.harness.subject.Subject;
import raft.harness.subject.follow.FollowedCluster;
import raft.harness.subject.follow.RunningRun;
import raft.shell.command.Consent;
import raft.shell.command.Home;
import raft.shell.command.Verb;
import raft.shell.live.LiveCluster;
import raft.shell.live.UsageException;
import raft.shell.subject.SubjectOptions;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Verbs that join and stop the shell's cluster. */
public final class ClusterCommand {
    private ClusterCommand() {}

    static String leaderWords(@Nullable NodeStatus leader) {
        return leader == null
                ? "there is no leader yet"
                : leader.node()
                        + (leader.termIsCounted()
                                ? " is leader"
                                : " is leader in term " + leader.term());
    }

    /** Returns the planted bug with this id, or null if the id is null. */
    public static @Nullable PlantedBug bug(@Nullable String id) {
        if (id == null) {
            return null;
        }
        try {
            return PlantedBug.named(id);
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    @Command(
            name = "down",
            description =
                    "Stop the cluster and check its history. If you attached to it, only leave it.",
            footer = {"", "Example:  down"})
    public static final class Down extends Verb {
        @Override
        public Integer call() {
            LiveCluster up = cluster();
            List<String> verdict = session().down();
            if (isJson()) {
                json(Map.of("run", up.folder().toString()));
            } else {
                say(verdict);
            }
            return 0;
        }
    }

    @Command(
            name = "attach",
            description = "List the clusters of other shells and tests, or join one.",
            footer = {
                "",
                "You can read, write and inspect the nodes. Only the shell or test that started the"
                        + " cluster can inject faults, or change its leader or members.",
                "",
                "Examples:",
                "  attach               list the other clusters on this machine",
                "  attach rmiab3k1"
            })
    public static final class Attach extends Verb {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "CLUSTER",
                description = "the cluster's id, or the folder of its run (default: list all)")
        @Nullable String id;

        @Mixin Consent consent = new Consent();

        @Override
        public Integer call() throws IOException, InterruptedException {
            String wanted = id;
            return wanted == null ? list() : join(wanted);
        }

        private static List<RunningCluster> joinable() {
            return others().stream()
                    .filter(one -> !one.isLeftBehind() && !one.nodes().isEmpty())
                    .toList();
        }

        private int list() {
            List<Map<String, Object>> objects = new ArrayList<>();
            List<String> lines = new ArrayList<>();
            for (RunningCluster cluster : others()) {
                List<String> faults = activeFaults(cluster.record());
                Map<String, Object> object = new LinkedHashMap<>();
                object.put("cluster", "docker");
                object.put("id", cluster.run());
                object.put("nodes", cluster.nodes());
                object.put("pid", cluster.pid());
                object.put("holder", cluster.holder());
                object.put("run", cluster.record());
                object.put("faults", faults);
                objects.add(object);
                lines.add(
                        cluster.run()
                                + "  "
                                + String.join(",", cluster.nodes())
                                + "  "
                                + (cluster.isLeftBehind()
                                        ? leftBehind(cluster)
                                        : "started by process " + cluster.pid()));
                faults.forEach(fault -> lines.add("  active fault: " + fault));
            }
            for (RunningRun run : withoutDocker(session().histories())) {
                Guest.Host host = run.host();
                List<String> faults = activeFaults(host.record());
                Map<String, Object> object = new LinkedHashMap<>();
                object.put("cluster", run.kind());
                object.put("id", host.run());
                object.put("nodes", run.nodes());
                object.put("pid", host.pid());
                object.put("holder", "lives");
                object.put("run", host.record());
                object.put("faults", faults);
                objects.add(object);
                lines.add(
                        host.run()
                                + "  "
                                + String.join(",", run.nodes())
                                + "  started by process "
                                + host.pid());
                faults.forEach(fault -> lines.add("  active fault: " + fault));
            }
            if (isJson()) {
                json(objects);
            } else if (lines.isEmpty()) {
                say("no other cluster runs in Docker on this machine");
            } else {
                say(lines);
            }
            return 0;
        }

        private LiveCluster take(String wanted) throws IOException {
            for (RunningCluster other : joinable()) {
                if (other.run().equals(wanted)) {
                    return session()
                            .follow(
                                    Home.version(),
                                    wanted,
                                    "docker",
                                    other.nodes(),
                                    folder -> guestOf(other, folder));
                }
            }
            RunningRun run =
                    Files.isDirectory(Path.of(wanted))
                            ? RunningRun.at(Path.of(wanted))
                            : withoutDocker(session().histories()).stream()
                                    .filter(one -> one.host().run().equals(wanted))
                                    .findFirst()
                                    .orElse(null);
            if (run == null) {
                throw new UsageException(
                        "no running cluster has the id '" + wanted + "'; 'attach' lists all ids");
            }
            return session()
                    .follow(
                            Home.version(),
                            wanted,
                            run.kind(),
                            run.nodes(),
                            _ ->
                                    FollowedCluster.live(
                                            run.host(),
                                            ClusterKind.ofLabel(run.kind()),
                                            run.nodes()));
        }

        private Cluster guestOf(RunningCluster other, Path folder) {
            try {
                Path record = Path.of(other.record());
                Subject subject =
                        SubjectOptions.read(
                                new SavedRun(record).parameters(),
                                options ->
                                        consent.requireToJoin(
                                                options, record.resolve(SavedRun.TEST)));
                return subject == null
                        ? FollowedCluster.guest(other)
                        : subject.attach(other, folder);
            } catch (UsageException e) {
                err().println("you can only look at this cluster: " + e.getMessage());
                err().flush();
                return FollowedCluster.live(other.asHost(), ClusterKind.DOCKER, other.nodes());
            }
        }

        private int join(String wanted) throws IOException, InterruptedException {
            LiveCluster up = take(wanted);
            Guest.Host host = Objects.requireNonNull(up.host());
            boolean seen =
                    up.await(
                            nodes -> nodes.stream().anyMatch(NodeStatus::reachable),
                            Duration.ofSeconds(5));
            if (seen) {
                // The first answers may lack the leader, because connecting to it takes time.
                up.await(nodes -> LiveCluster.leaderOf(nodes) != null, Duration.ofSeconds(1));
            }
            NodeStatus leader = up.leader();
            if (isJson()) {
                Map<String, Object> object = new LinkedHashMap<>();
                object.put("attached", host.run());
                object.put("nodes", up.nodes());
                object.put("leader", leader == null ? null : leader.node());
                json(object);
            } else {
                say(
                        "attached to "
                                + host.run()
                                + ", started by process "
                                + host.pid()
                                + "; "
                                + (seen ? leaderWords(leader) : "no node answers"));
            }
            return seen ? 0 : 2;
        }
    }

    private static String leftBehind(RunningCluster cluster) {
        return "left behind by process "
                + cluster.pid()
                + ", which has ended; 'clean' or the next 'up' removes it";
    }

    /** Returns one line per cluster and fault that a killed shell or test left on this machine. */
    public static List<String> leftBehind() {
        List<String> lines = new ArrayList<>();
        for (RunningCluster cluster : others()) {
            if (cluster.isLeftBehind()) {
                lines.add("cluster " + cluster.run() + " was " + leftBehind(cluster));
                activeFaults(cluster.record())
                        .forEach(fault -> lines.add("  active fault: " + fault));
            }
        }
        return lines;
    }

    /** Returns the faults that the cluster's history does not show as healed. */
    private static List<String> activeFaults(String folder) {
        Path record = Path.of(folder, SavedRun.HISTORY);
        if (folder.isEmpty() || !Files.exists(record)) {
            return List.of();
        }
        try {
            // Ignore warnings: a killed process may have left half a line at the end.
            History history = HistoryReader.read(record, warning -> {});
            return FaultSpan.of(HistoryIndex.of(history, List.of())).stream()
                    .filter(fault -> !fault.healed() && !fault.status().equals("skipped"))
                    .map(fault -> fault.name() + ": " + fault.action())
                    .toList();
        } catch (IOException e) {
            return List.of("unknown, because " + record + " cannot be read");
        }
    }

    /** Returns the clusters of other processes; none if Docker is not running. */
    public static List<RunningCluster> others() {
        try (Engine engine = Engine.connect()) {
            return RunningCluster.ofOthers(engine);
        } catch (EngineException | RuntimeException e) {
            return List.of();
        }
    }

    /** Returns the runs of other processes that Docker does not know, below a folder of runs. */
    public static List<RunningRun> withoutDocker(Path root) {
        try {
            return RunningRun.below(root).stream()
                    .filter(run -> !ClusterKind.ofLabel(run.kind()).isInContainers())
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }
}
