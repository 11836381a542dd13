package raft.harness.virtual.bin;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.Value;
import raft.harness.clients.program.Abilities;
import raft.harness.clients.program.Message;
import raft.harness.clients.program.ProcessGuard;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.ScaledClock;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.Link;
import raft.harness.faults.Needs;
import raft.harness.judge.Judgment;
import raft.harness.judge.Rules;
import raft.harness.plan.SimOptions;
import raft.harness.traffic.messages.MessageLog;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Runs programs in real time. No test depends on how fast they are. */
@Timeout(300)
@Tag("slow")
class RealTimeClusterTest {
    private static final long PATIENCE_NANOS = 60_000_000_000L;

    @TempDir Path folder;
    private final List<String> remarks = new ArrayList<>();
    private @Nullable RealTimeCluster started;
    private long process;

    private RealTimeCluster start(String program, String... nodes) throws IOException {
        RealTimeCluster cluster =
                RealTimeCluster.start(
                        new ProgramSettings(
                                Python.program(program),
                                Abilities.NONE,
                                List.of(nodes),
                                1,
                                true,
                                SimOptions.Network.PERFECT,
                                folder),
                        Needs.NONE,
                        ScaledClock.TRUE,
                        remarks::add);
        started = cluster;
        return cluster;
    }

    @AfterEach
    void end() {
        if (started != null) {
            started.close();
        }
    }

    private Completion.Operation ask(RealTimeCluster cluster, String node, String f, Value value)
            throws InterruptedException {
        cluster.invoke(new Invocation(process++, node, f, Value.of("x"), value, PATIENCE_NANOS));
        return (Completion.Operation) next(cluster);
    }

    private static Completion next(RealTimeCluster cluster) throws InterruptedException {
        Completion completion = cluster.poll(cluster.nowNanos() + PATIENCE_NANOS);
        assertThat(completion).isNotNull();
        return completion;
    }

    /** Sends requests until the program makes its mistake. */
    private void provoke(RealTimeCluster cluster) throws InterruptedException {
        long end = cluster.nowNanos() + PATIENCE_NANOS;
        while (cluster.brokenRules().isEmpty() && cluster.nowNanos() < end) {
            cluster.invoke(
                    new Invocation(
                            process++, "n1", "write", Value.of(1), Value.of(2), PATIENCE_NANOS));
            Completion answer = cluster.poll(cluster.nowNanos() + 50_000_000);
            assertThat(answer == null || answer instanceof Completion.Operation).isTrue();
        }
    }

    @Test
    void aClientSendsItsNextWriteToAnotherNodeAfterATimeout() throws Exception {
        RealTimeCluster cluster = start("store", "n1", "n2");
        cluster.freeze(cluster.named("n1"));
        cluster.invoke(
                new Invocation(process++, "n1", "write", Value.of("x"), Value.of(1), 1_000_000));
        assertThat(((Completion.Operation) next(cluster)).type()).isEqualTo(Type.INFO);

        assertThat(ask(cluster, "n1", "write", Value.of(2)).node()).isEqualTo("n2");
    }

    @Test
    void aRuleThatBreaksDuringTheStartIsAViolation() throws Exception {
        assertThat(start("leads_at_start", "n1", "n2").brokenRules())
                .extracting("rule")
                .containsExactly(Rules.ONE_LEADER);
    }

    @Test
    void clientsReadWriteAndCompare() throws Exception {
        RealTimeCluster cluster = start("store", "n1");

        assertThat(ask(cluster, "n1", "read", Value.NIL).value()).isEqualTo(Value.NIL);
        assertThat(ask(cluster, "n1", "write", Value.of(7)).type()).isEqualTo(Type.OK);
        assertThat(ask(cluster, "n1", "read", Value.NIL).value()).isEqualTo(Value.of(7));
        Completion.Operation wrong = ask(cluster, "n1", "cas", Value.of(Value.of(8), Value.of(9)));
        assertThat(wrong.type()).isEqualTo(Type.FAIL);
        assertThat(wrong.error()).isEqualTo("compare-failed");
        assertThat(ask(cluster, "n1", "cas", Value.of(Value.of(7), Value.of(9))).type())
                .isEqualTo(Type.OK);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "crashes_later | n1 ended by itself with exit status 1: KeyError: 'n4'",
                "prints_garbage | n1 printed a line that is not a message (not JSON): received"
                        + " init",
                "floods | n1 floods the network",
                "never_ends_line | n1 printed a line that is not a message (longer than 16 MB)",
                "closes_stdout | n1 closed its output",
                "unknown_destination | n1 sent a message to n99, which does not exist"
            })
    void mistakeOfAProgramIsReportedInOneSentence(String program, String sentence)
            throws Exception {
        String said;
        try {
            RealTimeCluster cluster = start(program, "n1");
            provoke(cluster);
            said =
                    cluster.brokenRules().stream()
                            .map(Judgment::words)
                            .collect(Collectors.joining("\n"));
        } catch (IOException e) {
            said = String.valueOf(e.getMessage()); // The program failed before it answered init.
        }
        assertThat(said).startsWith(sentence).hasLineCount(1);
    }

    @ParameterizedTest
    @CsvSource({
        "ignores_sigterm, ignored SIGTERM",
        "leaves_child, left a process running",
        "hides_child, left a process running"
    })
    void nothingOutlivesTheCluster(String program, String remark) throws Exception {
        RealTimeCluster cluster = start(program, "n1");
        assertThat(ask(cluster, "n1", "write", Value.of(1)).type()).isEqualTo(Type.OK);

        cluster.close();

        assertThat(remarks).singleElement().asString().startsWith("n1 " + remark);
        assertThat(ProcessGuard.LAB.endLeftBehind(folder)).isEmpty();
    }

    @Test
    void aKilledNodeStartsAgain() throws Exception {
        RealTimeCluster cluster = start("store", "n1", "n2");
        ActiveFault kill = new ActiveFault(1, "kill-one", new FaultAction.Kill(List.of("n1")));
        assertThat(ask(cluster, "n1", "write", Value.of(1)).type()).isEqualTo(Type.OK);

        cluster.inject(kill);
        assertThat(((Completion.FaultChange) next(cluster)).outcome().evidence())
                .containsExactly("n1 has no process");
        assertThat(ask(cluster, "n1", "read", Value.NIL).error()).startsWith("not-connected");
        assertThat(ask(cluster, "n2", "read", Value.NIL).type()).isEqualTo(Type.OK);
        cluster.heal(kill);
        assertThat(((Completion.FaultChange) next(cluster)).outcome().evidence())
                .containsExactly("n1's process is running");

        // This program keeps everything in memory.
        assertThat(ask(cluster, "n1", "read", Value.NIL).value()).isEqualTo(Value.NIL);
        assertThat(cluster.brokenRules()).isEmpty();
    }

    @Test
    void aNodeThatTheLabStopsHasNotCrashed() throws Exception {
        RealTimeCluster cluster = start("store", "n1");

        cluster.inject(new ActiveFault(1, "stop-one", new FaultAction.Stop(List.of("n1"))));

        assertThat(((Completion.FaultChange) next(cluster)).outcome().evidence())
                .containsExactly("n1 has no process");
        assertThat(cluster.brokenRules()).isEmpty();
    }

    private static void pass(RealTimeCluster cluster, String from, String to, String type) {
        ObjectNode body = Message.JSON.createObjectNode().put("type", type).put("term", 3);
        if (type.endsWith("_res")) {
            body.put("vote_granted", true);
        }
        Message message = Message.of(from, to, body);
        cluster.network.sent(cluster.named(from), message);
        cluster.observer.received(message);
    }

    @Test
    void aRuleOfRaftThatMessagesBreakKeepsItsName() throws Exception {
        RealTimeCluster cluster = start("store", "n1", "n2", "n3");
        for (String candidate : List.of("n2", "n3")) {
            pass(cluster, candidate, "n1", "request_vote");
            pass(cluster, "n1", candidate, "request_vote_res");
        }
        pass(cluster, "n2", "n1", "append_entries");

        assertThat(cluster.brokenRules())
                .extracting(Judgment::rule)
                .containsExactly(Rules.ONE_VOTE);
    }

    @Test
    void aFrozenNodeAnswersLater() throws Exception {
        RealTimeCluster cluster = start("store", "n1");
        ActiveFault pause = new ActiveFault(1, "pause-one", new FaultAction.Pause(List.of("n1")));
        cluster.inject(pause);
        assertThat(((Completion.FaultChange) next(cluster)).outcome())
                .isEqualTo(
                        new FaultOutcome(
                                FaultOutcome.Status.INSTALLED, List.of("n1's process is frozen")));

        cluster.invoke(new Invocation(9, "n1", "write", Value.of(1), Value.of(1), PATIENCE_NANOS));
        assertThat(cluster.poll(cluster.nowNanos() + 50_000_000)).isNull();
        cluster.heal(pause);

        assertThat(List.of(next(cluster), next(cluster)))
                .anySatisfy(each ->
                        assertThat(each)
                                .isInstanceOfSatisfying(
                                        Completion.Operation.class,
                                        ended -> assertThat(ended.type()).isEqualTo(Type.OK)));
    }

    @Test
    void theStateOfAProcessIsAskedOfTheSystem() throws Exception {
        RealTimeCluster cluster = start("store", "n1");
        ProgramNode node = cluster.named("n1");
        assertThat(cluster.states(node).stopped()).isZero();

        cluster.freeze(node);
        while (cluster.states(node).stopped() == 0) {
            Thread.sleep(5);
        }
        assertThat(node.pauseCount).isZero();
    }

    @Test
    void aCutIsProvenByTheLabThatDeliversAllMessages() throws Exception {
        RealTimeCluster cluster = start("store", "n1", "n2");
        cluster.inject(
                new ActiveFault(
                        1,
                        "partition-one",
                        new FaultAction.Cut(List.of(new Link("n1", "n2"), new Link("n2", "n1")))));

        assertThat(((Completion.FaultChange) next(cluster)).outcome().status())
                .isEqualTo(FaultOutcome.Status.INSTALLED);
        assertThat(cluster.impossible())
                .containsKeys(FaultKind.CLOCK_JUMP, FaultKind.DISK_FULL)
                .doesNotContainKeys(FaultKind.PARTITION_ONE, FaultKind.KILL_ONE);
    }

    @Test
    void everyMessageIsRecorded() throws Exception {
        RealTimeCluster cluster = start("store", "n1");
        assertThat(ask(cluster, "n1", "write", Value.of(5)).type()).isEqualTo(Type.OK);
        cluster.close();

        assertThat(Files.readAllLines(folder.resolve(MessageLog.FILE)))
                .hasSize(2)
                .allSatisfy(
                        line -> assertThat(Message.JSON.readTree(line).path("arrives")).hasSize(1));
    }
}
