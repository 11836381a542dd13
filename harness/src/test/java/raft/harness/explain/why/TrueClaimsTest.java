package raft.harness.explain.why;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import raft.checker.Budget;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryIndex;
import raft.harness.clients.program.Abilities;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Inspection;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.ScaledClock;
import raft.harness.explain.report.DiagnosedRun;
import raft.harness.explain.report.Results;
import raft.harness.explain.report.SavedRun;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultChoice;
import raft.harness.faults.Needs;
import raft.harness.judge.Rules;
import raft.harness.plan.SimOptions;
import raft.harness.run.Runs;
import raft.harness.traffic.messages.MessageLog;
import raft.harness.virtual.bin.ProgramSettings;
import raft.harness.virtual.bin.Python;
import raft.harness.virtual.bin.RealTimeCluster;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.NodeLogFiles;
import raft.harness.virtual.sim.Steppable;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A property of {@code why}: for any node at any moment of a run, every sentence about leaders and
 * faults agrees with what really happened.
 */
@Tag("slow")
final class TrueClaimsTest {
    /** How much a store tells the lab. */
    enum Openness {
        EVERY_CHANGE,
        ROLE_AND_TERM_IF_ASKED,
        ROLE_IF_ASKED
    }

    private static final int SEEDS = 6;

    /** Sentences round durations to a tenth of a second. */
    private static final double ROUNDING = 0.06;

    @TempDir private Path root;

    private long startNanos;

    @ParameterizedTest
    @EnumSource
    void simulatedNodesAreDescribedTruly(Openness openness) throws Exception {
        Set<String> forms = new HashSet<>();
        for (int seed = 1; seed <= SEEDS; seed++) {
            var truth = new TrueRecord(ROUNDING);
            var cluster = (Steppable) NodeCode.right().start(SimOptions.defaults(seed, 5));
            Results results =
                    run(
                            "sim",
                            5,
                            seed,
                            20_000,
                            "partition,kill,pause",
                            folder -> {
                                if (openness == Openness.EVERY_CHANGE) {
                                    cluster.nodeLog(new NodeLogFiles(folder));
                                }
                                return watched(cluster, truth, openness);
                            });
            checkEveryMoment(results, truth);
            forms.addAll(truth.checked.keySet());
        }
        assertThat(forms).hasSizeGreaterThanOrEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void programsInRealTimeAreDescribedTruly(int seed) throws Exception {
        // The history and the messages have separate clocks, which a busy machine moves apart.
        var truth = new TrueRecord(0.3);
        var program = Python.program(Python.RAFT);
        Results results =
                run(
                        "bin",
                        3,
                        seed,
                        8_000,
                        "partition-leader-alone,pause",
                        folder -> {
                            var settings =
                                    new ProgramSettings(
                                            program,
                                            Abilities.NONE,
                                            List.of("n1", "n2", "n3"),
                                            seed,
                                            false,
                                            SimOptions.Network.PERFECT,
                                            folder);
                            return watched(
                                    RealTimeCluster.start(
                                            settings, Needs.NONE, ScaledClock.TRUE, _ -> {}),
                                    truth,
                                    Openness.EVERY_CHANGE);
                        });
        addLeadersFromMessages(Path.of(results.run()), truth);
        checkEveryMoment(results, truth);
        assertThat(truth.checked).hasSizeGreaterThanOrEqualTo(4);
    }

    private interface Starter {
        Cluster start(Path folder) throws IOException;
    }

    private Results run(
            String kind, int nodes, long seed, long millis, String faults, Starter starter)
            throws Exception {
        var parameters =
                new Runs.Given(
                        kind,
                        "raft",
                        false,
                        nodes,
                        Runs.load("register", 30, 5, 1_000),
                        millis,
                        seed);
        return Runs.run(
                parameters,
                FaultChoice.parse(faults),
                null,
                root,
                (folder, _) -> {
                    try {
                        return starter.start(folder);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                Budget.DEFAULT,
                _ -> {},
                () -> false);
    }

    /**
     * Returns the cluster behind a wrapper that fills the true record and hides what is not told.
     */
    private Cluster watched(Cluster cluster, TrueRecord truth, Openness openness) {
        startNanos = -1;
        Class<?>[] faces =
                cluster instanceof Inspection
                        ? new Class<?>[] {Cluster.class, Inspection.class}
                        : new Class<?>[] {Cluster.class};
        return (Cluster)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        faces,
                        (_, method, arguments) -> {
                            switch (method.getName()) {
                                // The run's time begins when the lab first reads the clock.
                                case "nowNanos" ->
                                        startNanos =
                                                startNanos < 0 ? cluster.nowNanos() : startNanos;
                                case "inject" ->
                                        truth.injected((ActiveFault) arguments[0], now(cluster));
                                case "heal" ->
                                        truth.healed((ActiveFault) arguments[0], now(cluster));
                                default -> {}
                            }
                            return method.getName().equals("poll")
                                            && cluster instanceof Steppable simulated
                                    ? told(poll(simulated, (long) arguments[0], truth), openness)
                                    : method.invoke(cluster, arguments);
                        });
    }

    private double now(Cluster cluster) {
        return (cluster.nowNanos() - startNanos) / 1e9;
    }

    /** Polls in small steps, and looks into every node after each. */
    private Completion poll(Steppable cluster, long deadlineNanos, TrueRecord truth)
            throws InterruptedException {
        Completion next;
        do {
            for (String node : cluster.nodes()) {
                Steppable.NodeView view = cluster.view(node);
                truth.leads(node, now(cluster), view.role().equals("leader") ? view.term() : 0);
            }
            next = cluster.poll(Math.min(deadlineNanos, cluster.nowNanos() + 2_000_000));
        } while (next == null && cluster.nowNanos() < deadlineNanos);
        return next;
    }

    private static Completion told(Completion completion, Openness openness) {
        if (openness != Openness.ROLE_IF_ASKED
                || !(completion instanceof Completion.Observation(List<NodeStatus> statuses))) {
            return completion;
        }
        return new Completion.Observation(
                statuses.stream()
                        .map(one ->
                                !one.reachable()
                                        ? one
                                        : new NodeStatus(
                                                one.node(),
                                                true,
                                                one.role(),
                                                one.term(),
                                                one.leader(),
                                                0,
                                                0,
                                                0,
                                                List.of(),
                                                null,
                                                "{\"role\":\"" + one.role() + "\"}",
                                                true))
                        .toList());
    }

    /** A node leads from its first append_entries until it mentions a newer term. */
    private static void addLeadersFromMessages(Path run, TrueRecord truth) throws IOException {
        HistoryIndex history = HistoryIndex.open(run.resolve("history.jsonl"));
        int first = 0;
        while (history.event(first).process() == HistoryEvent.NEMESIS) {
            first++;
        }
        List<JsonNode> lines =
                Files.readAllLines(run.resolve(MessageLog.FILE)).stream()
                        .map(JsonMapper.shared()::readTree)
                        .toList();
        double ahead =
                lines.stream()
                                        .filter(line ->
                                                line.at("/message/src").asString().startsWith("c"))
                                        .findFirst()
                                        .orElseThrow()
                                        .path("sent")
                                        .asDouble()
                                / 1e3
                        - history.timeNanos(first) / 1e9;
        Map<String, Long> terms = new HashMap<>();
        for (JsonNode line : lines) {
            String node = line.at("/message/src").asString();
            long term = line.at("/message/body/term").asLong(0);
            boolean leads = line.at("/message/body/type").asString().equals("append_entries");
            if (leads || term > terms.getOrDefault(node, 0L)) {
                terms.put(node, term);
                truth.leads(
                        node,
                        Math.max(0, line.path("sent").asDouble() / 1e3 - ahead),
                        leads ? term : 0);
            }
        }
    }

    private static void checkEveryMoment(Results results, TrueRecord truth) throws IOException {
        var run = new SavedRun(Path.of(results.run()));
        HistoryIndex history = HistoryIndex.open(run.history());
        RecordedFacts facts = DiagnosedRun.facts(run, history, history.header(), null, List.of());
        // A wrong answer can only come from a node that answers.
        for (int i = 0; i < history.size(); i += 3) {
            HistoryEvent answer = history.event(i);
            if (answer.type() == HistoryEvent.Type.INVOKE
                    || answer.node() == null
                    || answer.type() == HistoryEvent.Type.INFO) {
                continue;
            }
            long to = answer.timeNanos();
            long from = Math.max(0, to - 700_000_000);
            truth.check(
                    WrongAnswerContext.of(facts.roles(), facts.faults(), answer.node(), to),
                    from / 1e9,
                    to / 1e9);
            FaultSpan ending = facts.ending(answer.node(), from, to);
            truth.check(ending == null ? "" : ending.words() + ".", from / 1e9, to / 1e9);
            LeaderAndFaultSentences.of(
                            facts,
                            new DetectedFailure(Rules.NONE, "", answer.node(), from, to, List.of()),
                            null)
                    .forEach(words -> truth.check(words, from / 1e9, to / 1e9));
        }
    }
}
