package raft.harness.clients.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.Value;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.virtual.bin.Python;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

final class ClientProgramsTest {
    /** A client that keeps registers in memory. Tests replace PLACEHOLDER with their own code. */
    private static final String CLIENT =
            """
            import json, sys, time
            values = {}
            for line in sys.stdin:
                message = json.loads(line)
                body = message["body"]
                kind, key = body["type"], body.get("key")
                answer = {"type": kind + "_ok", "in_reply_to": body["msg_id"], "more": 1}
                if kind == "init":
                    print(body["address"], file=sys.stderr, flush=True)
                elif kind == "read":
                    answer["value"] = values.get(key)
                elif kind == "write":
                    values[key] = body["value"]
                PLACEHOLDER
                print(json.dumps({"dest": message["src"], "body": answer}), flush=True)
            """;

    @TempDir private Path folder;
    private final Map<String, InetSocketAddress> nodes =
            new TreeMap<>(
                    Map.of("db1", new InetSocketAddress(InetAddress.getLoopbackAddress(), 8000)));
    private final BlockingQueue<Completion> completions = new LinkedBlockingQueue<>();
    private final List<String> remarks = new CopyOnWriteArrayList<>();

    private ClientPrograms clients(String special) throws IOException {
        Path script = folder.resolve("client.py");
        Files.writeString(script, CLIENT.replace("PLACEHOLDER", special));
        return new ClientPrograms(
                new ClientLauncher(Python.program(script), nodes),
                folder,
                List.of("read", "write", "cas"),
                completions::add,
                remarks::add);
    }

    private Completion.Operation run(ClientPrograms clients, String f, long key, int value)
            throws InterruptedException {
        clients.invoke(
                new Invocation(
                        0,
                        "db1",
                        f,
                        Value.of(key),
                        f.equals("read") ? Value.NIL : Value.of(value),
                        f.equals("write") && value == 99 ? 300_000_000L : 20_000_000_000L));
        return (Completion.Operation) completions.poll(30, TimeUnit.SECONDS);
    }

    @Test
    void programGetsItsAddressAndForwardsOperations() throws Exception {
        try (ClientPrograms clients = clients("pass")) {
            clients.awaitAnswers(20_000);
            assertThat(run(clients, "write", 1, 5).type()).isEqualTo(Type.OK);
            assertThat(run(clients, "read", 1, 0).value()).isEqualTo(Value.of(5));
        }
        assertThat(folder.resolve("db1.log")).content().startsWith("127.0.0.1:8000\n");
        assertThat(remarks).isEmpty();
    }

    @Test
    void clientThatDeclaresItsOperationsGetsNoOthers() throws Exception {
        String declaration = "answer['operations'] = ['read', 'write']; assert kind != 'cas'";
        try (ClientPrograms clients = clients(declaration)) {
            clients.awaitAnswers(20_000);
            assertThat(clients.probes().offer().operations()).containsOnly("read", "write");
            assertThat(clients.probes().mayHave("status")).isFalse();
        }
    }

    @Test
    void clientThatDeclaresNothingIsProbed() throws Exception {
        try (ClientPrograms clients = clients("pass")) {
            clients.awaitAnswers(20_000);
            assertThat(clients.probes().offer().operations()).containsOnly("read", "write", "cas");
        }
        try (ClientPrograms clients =
                clients("if kind == 'cas': answer.update(type='error', code=10)")) {
            clients.awaitAnswers(20_000);
            assertThat(clients.probes().offer().operations()).containsOnly("read", "write");
        }
    }

    @Test
    void uncertainRedirectSendsTheNextWriteToAnotherNode() throws Exception {
        nodes.put("db2", new InetSocketAddress(InetAddress.getLoopbackAddress(), 8001));
        String redirect =
                "if kind == 'write' and message['dest'] == 'db1': answer.update(type='error',"
                        + " code=13, try_another=True)";
        try (ClientPrograms clients = clients(redirect)) {
            clients.awaitAnswers(20_000);
            assertThat(run(clients, "write", 1, 5).node()).isEqualTo("db2");
        }
    }

    @Test
    void startOfTheClientDoesNotCountAsAnElection() throws Exception {
        try (ClientPrograms clients = clients("if kind == 'init': time.sleep(1)")) {
            long begin = System.nanoTime();
            clients.awaitAnswers(20_000);
            assertThat(clients.probes().firstWriteMillis())
                    .isBetween(0L, (System.nanoTime() - begin) / 1_000_000 - 1_000);
        }
    }

    @Test
    void rawAnswerIsTheStoresOrElseThePrograms() throws Exception {
        try (ClientPrograms clients = clients("if kind == 'read': answer['raw'] = '404 gone'")) {
            clients.awaitAnswers(20_000);
            run(clients, "read", 1, 0);
            assertThat(clients.takeRawAnswer(0)).isEqualTo("404 gone");
            run(clients, "write", 1, 5);
            assertThat(clients.takeRawAnswer(0)).isEqualTo("{\"type\":\"write_ok\",\"more\":1}");
        }
    }

    @Test
    void writeWithoutAnswerMayHaveHappened() throws Exception {
        try (ClientPrograms clients = clients("if body.get('value') == 99: time.sleep(1)")) {
            clients.awaitAnswers(20_000);
            Completion.Operation late = run(clients, "write", 1, 99);
            assertThat(late.type()).isEqualTo(Type.INFO);
            assertThat(late.error()).isEqualTo("timeout");
            assertThat(run(clients, "read", 2, 0).type()).isEqualTo(Type.OK);
        }
    }

    @Test
    void crashDuringTheRunIsReportedOnceAndTheWriteMayHaveHappened() throws Exception {
        try (ClientPrograms clients = clients("if body.get('value') == 98: sys.exit('no idea')")) {
            clients.awaitAnswers(20_000);
            assertThat(run(clients, "write", 1, 98).type()).isEqualTo(Type.INFO);
            assertThat(remarks).singleElement().asString().contains("exit status 1: no idea");
        }
    }

    @Test
    void debugTextOnStandardOutputIsExplainedBeforeTheRun() throws Exception {
        try (ClientPrograms clients = clients("print('debug')")) {
            assertThatThrownBy(() -> clients.awaitAnswers(20_000))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("debug; print log text to standard error");
        }
    }

    @Test
    void whatALibraryPrintsBeforeTheFirstAnswerGoesToTheLog() throws Exception {
        try (ClientPrograms clients =
                clients("if kind == 'init': print('library', 'started', sep='\\n', end='')")) {
            clients.awaitAnswers(20_000);
        }
        assertThat(folder.resolve("db1.log")).content().contains("library\n", "started\n");
    }

    @Test
    void whatALibraryPrintsBesideAKitGoesToTheLog() throws Exception {
        try (ClientPrograms clients =
                clients("answer['kit'] = True; print('{\"saw\": \"%s\"}' % kind)")) {
            clients.awaitAnswers(20_000);
            assertThat(run(clients, "write", 1, 5).type()).isEqualTo(Type.OK);
        }
        assertThat(folder.resolve("db1.log")).content().contains("{\"saw\": \"write\"}");
    }

    @Test
    @Tag("slow")
    @Timeout(120)
    void startEndsEarlyIfOnlyReadsFail() throws Exception {
        try (ClientPrograms clients =
                clients(
                        "if kind == 'read': answer.update(type='error', code=13, text='code:"
                                + " 2')")) {
            assertThatThrownBy(() -> clients.awaitAnswers(3_600_000))
                    .hasMessageContainingAll("code: 2", "writes succeed");
        }
    }

    @Test
    void answerWithoutValueIsExplainedBeforeTheRun() throws Exception {
        try (ClientPrograms clients = clients("answer.pop('value', 0)")) {
            assertThatThrownBy(() -> clients.awaitAnswers(20_000))
                    .hasMessageContaining("broke the protocol: read_ok has no \"value\"");
        }
    }

    @Test
    void storeWithOldDataIsRefused() throws Exception {
        try (ClientPrograms clients = clients("if kind == 'read': answer['value'] = 7")) {
            assertThatThrownBy(() -> clients.awaitAnswers(20_000))
                    .hasMessageContaining("db1 returned 7 for a key that was never written");
        }
    }

    @Test
    @Tag("slow")
    void followerThatRefusesWritesWithTheWrongCodeIsExplainedBeforeTheRun() throws Exception {
        nodes.put("db2", new InetSocketAddress(InetAddress.getLoopbackAddress(), 8001));
        String refusal =
                "if kind == 'write' and message['dest'] == 'db2': answer = {'type': 'error',"
                        + " 'code': 13, 'text': 'not primary', 'in_reply_to': body['msg_id']}";
        try (ClientPrograms clients = clients(refusal)) {
            assertThatThrownBy(() -> clients.awaitAnswers(3_000))
                    .hasMessageStartingWith("db2 refuses writes; if it is a follower, the client")
                    .hasMessageContaining("should answer code 11")
                    .hasMessageEndingWith("not primary");
        }
    }
}
