package raft.harness.clients.program;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.cluster.NodeStatus;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

@NeedsPrograms("python3")
final class ClientStatusTest {
    @TempDir private Path folder;

    private ClientStatus client(String answer) throws IOException {
        Path script =
                Files.writeString(
                        folder.resolve("client.py"),
"""
import json, sys
for line in sys.stdin:
    body = json.loads(line)["body"]
    answer = {"type": "init_ok"} if body["type"] == "init" else %s
    print(json.dumps({"dest": "c0", "body": {**answer, "in_reply_to": body["msg_id"]}}), flush=True)
"""
                                .formatted(answer));
        return new ClientStatus(
                new ClientLauncher(
                        Program.find("python3", List.of(script.toString())),
                        Map.of("a", new InetSocketAddress(InetAddress.getLoopbackAddress(), 1))),
                folder);
    }

    @Test
    void stateIsRead() throws Exception {
        try (ClientStatus status =
                client(
                        "dict(type='status_ok', role='Leader', term=4, vote='a', commit=8,"
                                + " log={'from': 8, 'entries': [{'term': 3}, {'term': 4}]})")) {
            assertThat(status.isAnswered()).isTrue();
            NodeStatus node = status.ask("a", 60_000).join();
            assertThat(
                            List.of(
                                    node.role(),
                                    node.term(),
                                    node.commitIndex(),
                                    node.lastIndex(),
                                    node.termIsCounted()))
                    .isEqualTo(List.of("leader", 4L, 8L, 9L, false));
        }
    }

    @Test
    void snapshotAndPreCandidateAreRead() throws Exception {
        try (ClientStatus status =
                client(
                        "dict(type='status_ok', role='PreCandidate', term=4, commit=8,"
                                + " snapshot={'index': 8, 'term': 3}, log={'from': 1, 'entries':"
                                + " []})")) {
            NodeStatus node = status.ask("a", 60_000).join();
            assertThat(node.role()).isEqualTo("pre-candidate");
            assertThat(node.lastIndex()).isEqualTo(8);
            assertThat(node.json()).contains("\"snapshotIndex\":8");
        }
    }

    @Test
    void entriesOfALogThatStartsLaterAreNotCountedFromOne() throws Exception {
        try (ClientStatus status =
                client(
                        "dict(type='status_ok', role='leader', term=4, commit=8, log=[{'term':"
                                + " 4}])")) {
            assertThat(status.ask("a", 60_000).join().json()).doesNotContain("entries");
        }
    }

    @Test
    void roleAloneIsEnough() throws Exception {
        try (ClientStatus status = client("dict(type='status_ok', role='leader')")) {
            assertThat(status.isAnswered()).isTrue();
            assertThat(status.ask("a", 60_000).join().termIsCounted()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "body['key']",
                "dict(type='error', code=10)",
                "dict(type='status_ok')",
                "print('what?') or {}"
            })
    void clientThatDoesNotKnowTheRequestHasNoStatus(String answer) throws Exception {
        try (ClientStatus status = client(answer)) {
            assertThat(status.isAnswered()).isFalse();
        }
    }
}
