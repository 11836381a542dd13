package raft.shell.bench;

import org.jspecify.annotations.Nullable;

import raft.checker.Budget;
import raft.checker.Checker;
import raft.checker.Verdict;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.HistoryHeader;
import raft.checker.history.HistoryReader;
import raft.checker.history.HistoryWriter;
import raft.checker.model.Models;
import raft.harness.clients.protocol.ProtocolClients;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.ClusterKind;
import raft.harness.cluster.ClusterTraits;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.NodeStatus;
import raft.harness.explain.report.SavedRun;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultPlan;
import raft.harness.judge.RunRecord;
import raft.harness.run.Interpreter;
import raft.harness.support.files.FileTools;
import raft.harness.workload.RegisterWorkload;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Measures how many operations per second the harness itself can handle.
 *
 * <p>It runs the whole path (workload, interpreter, history on disk, protocol over loopback)
 * against a server that answers immediately. If a real cluster is much slower than this server, the
 * cluster is the limit, not the harness.
 */
public final class HarnessBench {
    private HarnessBench() {}

    /**
     * Runs the benchmark.
     *
     * @param concurrency numbers of client processes to try
     * @param rounds repetitions for each number; the median is reported
     * @param roundMillis length of one round
     * @param lines receives a line of text for each result
     * @return the median operations per second for each number of processes, under keys such as
     *     "operationsPerSecond10"
     */
    public static Map<String, Object> measure(
            List<Integer> concurrency, int rounds, long roundMillis, Consumer<String> lines)
            throws IOException, InterruptedException {
        Map<String, Object> figures = new LinkedHashMap<>();
        round(10, roundMillis); // Warms up the JVM.
        for (int processes : concurrency) {
            List<Double> rates = new ArrayList<>();
            for (int i = 0; i < rounds; i++) {
                rates.add(round(processes, roundMillis));
            }
            double[] ascending = rates.stream().mapToDouble(Double::doubleValue).sorted().toArray();
            double median = ascending[ascending.length / 2];
            lines.accept(
                    String.format(
                            "%4d processes: %,9.0f operations/s (median of %d rounds of %d ms; %s)",
                            processes,
                            median,
                            rounds,
                            roundMillis,
                            Arrays.toString(
                                    Arrays.stream(ascending).mapToLong(Math::round).toArray())));
            figures.put("operationsPerSecond" + processes, Math.round(median));
        }
        return figures;
    }

    private static double round(int concurrency, long millis)
            throws IOException, InterruptedException {
        Path folder = Files.createTempDirectory("raft-bench");
        Path file = folder.resolve(SavedRun.HISTORY);
        HistoryHeader header =
                new HistoryHeader(1, "bench", "register", "cas-register", List.of("n1"), 1);
        try (InstantCluster cluster = new InstantCluster();
                HistoryWriter history = new HistoryWriter(file, header)) {
            Interpreter interpreter =
                    new Interpreter(
                            cluster,
                            new RegisterWorkload(
                                    1, concurrency, RegisterWorkload.Options.atRate(10_000_000)),
                            FaultPlan.NONE,
                            new Interpreter.Options(
                                    millis * 1_000_000, concurrency, 2_000_000_000L, 1),
                            history::append,
                            (timeNanos, nodes) -> {},
                            line -> {},
                            () -> false);
            RunRecord record = interpreter.run();
            long completed = record.count(Type.OK) + record.count(Type.FAIL);
            if (record.count(Type.INFO) > 0 || completed == 0) {
                throw new IllegalStateException(
                        "the server did not answer every request: " + record.errors());
            }
            return completed / (record.workloadNanos() / 1e9);
        } finally {
            // The speed counts only if the recorded history is correct.
            verify(file);
            FileTools.deleteTree(folder);
        }
    }

    private static void verify(Path file) throws IOException {
        Verdict verdict =
                Checker.check(
                        HistoryReader.read(file), Models.named("cas-register"), Budget.DEFAULT);
        if (!(verdict instanceof Verdict.Valid)) {
            throw new IllegalStateException(
                    "the recorded history should be linearizable, but: " + verdict);
        }
    }

    /** A cluster of one server that answers immediately and does not support faults. */
    private static final class InstantCluster implements Cluster {
        private final InstantServer server;
        private final ProtocolClients clients;
        private final LinkedBlockingQueue<Completion> completions = new LinkedBlockingQueue<>();
        private final long originNanos = System.nanoTime();

        InstantCluster() throws IOException {
            server = InstantServer.start("n1");
            Map<String, InetSocketAddress> nodes = Map.of("n1", server.address());
            clients = new ProtocolClients(nodes, this::nowNanos, completions::add);
        }

        @Override
        public ClusterTraits traits() {
            return ClusterTraits.of(ClusterKind.UNKNOWN);
        }

        @Override
        public List<String> nodes() {
            return List.of("n1");
        }

        @Override
        public long nowNanos() {
            return System.nanoTime() - originNanos;
        }

        @Override
        public void invoke(Invocation invocation) {
            clients.invoke(invocation);
        }

        @Override
        public void inject(ActiveFault fault) {
            throw new IllegalStateException("an instant server has no faults: " + fault);
        }

        @Override
        public void heal(ActiveFault fault) {
            throw new IllegalStateException("an instant server has no faults: " + fault);
        }

        @Override
        public void observe() {
            completions.add(
                    new Completion.Observation(
                            List.of(new NodeStatus("n1", true, "leader", 1, "n1", 0, 0, 0, "{}"))));
        }

        @Override
        public @Nullable Completion poll(long deadlineNanos) throws InterruptedException {
            Completion ready = completions.poll();
            return ready != null
                    ? ready
                    : completions.poll(
                            Math.max(0, deadlineNanos - nowNanos()), TimeUnit.NANOSECONDS);
        }

        @Override
        public void healAll() {}

        @Override
        public void close() {
            clients.close();
            server.close();
        }
    }
}
