package raft.shell.bench;

import raft.harness.clients.program.Abilities;
import raft.harness.clients.program.Program;
import raft.harness.cluster.ScaledClock;
import raft.harness.faults.Needs;
import raft.harness.plan.SimOptions;
import raft.harness.support.files.FileTools;
import raft.harness.virtual.bin.ProgramSettings;
import raft.harness.virtual.bin.RealTimeCluster;
import raft.harness.virtual.bin.StepCluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Measures how fast the lab runs five copies of a small program: messages per second in real time,
 * and steps per second in virtual time. In a step, one program handles one input.
 */
public final class ProgramBench {
    private static final List<String> NODES = List.of("n1", "n2", "n3", "n4", "n5");
    private static final long WARM_UP_NANOS = 2_000_000_000L;
    private static final long STEPS_AT_ONCE = 500;

    /**
     * A Python program that sends a message to the next node for each line that it reads. At the
     * start, each node sends IN_FLIGHT messages, or one in virtual time.
     */
    private static final String RELAY =
            """
            import json, sys
            init = json.loads(sys.stdin.readline())["body"]
            me, nodes, steps = init["node_id"], init["node_ids"], "lab" in init
            def line(dest, **body):
                return json.dumps({"src": me, "dest": dest, "body": body}) + "\\n"
            answer = line(nodes[(nodes.index(me) + 1) % len(nodes)], type="relay")
            if steps:
                answer += line("lab", type="step")
            begin = line("c0", type="init_ok", in_reply_to=1, lab={"steps": steps})
            sys.stdout.write(begin + (answer if steps else answer * IN_FLIGHT))
            sys.stdout.flush()
            for _ in sys.stdin:
                sys.stdout.write(answer)
                sys.stdout.flush()
            """;

    private ProgramBench() {}

    /**
     * Measures messages in real time and steps in virtual time. Returns the best round of each.
     *
     * @param rounds the number of rounds for each measurement
     * @param seconds the length of a round
     */
    public static Map<String, Object> measure(int rounds, int seconds, Consumer<String> progress)
            throws IOException, InterruptedException {
        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("benchmark", "program");
        for (int inFlight : List.of(1, 10, 40)) {
            double best = 0;
            for (int round = 0; round < rounds; round++) {
                best = Math.max(best, messagesPerSecond(inFlight, seconds));
            }
            int all = inFlight * NODES.size();
            progress.accept(
                    String.format("real time, %d in flight: %.0f messages a second", all, best));
            figures.put("messagesPerSecondWith" + all + "InFlight", Math.round(best));
        }
        double best = 0;
        for (int round = 0; round < rounds; round++) {
            best = Math.max(best, stepsPerSecond(seconds));
        }
        progress.accept(String.format("simulator: %.0f steps a second", best));
        figures.put("stepsPerSecond", Math.round(best));
        return figures;
    }

    private static ProgramSettings settings(
            Path folder, int inFlight, boolean steps, SimOptions.Network network)
            throws IOException {
        Path script =
                Files.writeString(
                        folder.resolve("relay.py"),
                        RELAY.replace("IN_FLIGHT", Integer.toString(inFlight)));
        return new ProgramSettings(
                Program.find("python3", List.of(script.toString())),
                new Abilities(steps, steps, false),
                NODES,
                1,
                false,
                network,
                folder);
    }

    private static double messagesPerSecond(int inFlight, int seconds)
            throws IOException, InterruptedException {
        Path folder = Files.createTempDirectory("raftlab-bench");
        try (RealTimeCluster cluster =
                RealTimeCluster.start(
                        settings(folder, inFlight, false, SimOptions.Network.PERFECT),
                        Needs.NONE,
                        ScaledClock.TRUE,
                        _ -> {})) {
            run(cluster, WARM_UP_NANOS);
            long count = cluster.messageCount();
            long startNanos = cluster.nowNanos();
            run(cluster, startNanos + seconds * 1_000_000_000L);
            return (cluster.messageCount() - count) * 1e9 / (cluster.nowNanos() - startNanos);
        } finally {
            FileTools.deleteTree(folder);
        }
    }

    private static void run(RealTimeCluster cluster, long untilNanos) throws InterruptedException {
        while (cluster.nowNanos() < untilNanos) {
            if (cluster.poll(untilNanos) != null || !cluster.brokenRules().isEmpty()) {
                throw new IllegalStateException("the relay failed: " + cluster.brokenRules());
            }
        }
    }

    private static double stepsPerSecond(int seconds) throws IOException {
        Path folder = Files.createTempDirectory("raftlab-bench");
        SimOptions.Network network = SimOptions.defaults(1, NODES.size()).calm().network();
        try (StepCluster cluster = StepCluster.start(settings(folder, 1, true, network), _ -> {})) {
            run(cluster, WARM_UP_NANOS);
            long count = cluster.eventCount();
            long startNanos = System.nanoTime();
            run(cluster, seconds * 1_000_000_000L);
            return (cluster.eventCount() - count) * 1e9 / (System.nanoTime() - startNanos);
        } finally {
            FileTools.deleteTree(folder);
        }
    }

    private static void run(StepCluster cluster, long realNanos) {
        long endNanos = System.nanoTime() + realNanos;
        while (System.nanoTime() < endNanos) {
            if (!cluster.runTo(cluster.eventCount() + STEPS_AT_ONCE)) {
                throw new IllegalStateException("the relay failed: " + cluster.brokenRules());
            }
        }
    }
}
