package raft.harness.clients.program;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.testing.NeedsPrograms;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;

/** The kit must never say "did not happen" about a request that may have arrived. */
@NeedsPrograms("python3")
@Tag("slow")
final class PythonKitTest {
    @TempDir private Path folder;

    /**
     * Returns the answer to one request. The node is a server that accepts connections and answers
     * nothing; {@code dead} refuses them.
     */
    private JsonNode answer(String type, String body) throws Exception {
        Path script =
                Files.writeString(
                        folder.resolve("client.py"),
"""
import os, socket, subprocess, threading, time, urllib.request, raftlab
unused = socket.socket(); unused.bind(("127.0.0.1", 0)); dead = unused.getsockname()
def act(node, *arguments):
    %s
if "early" in act.__code__.co_names: early = socket.create_connection(("127.0.0.1", int(os.environ["PORT"])))
raftlab.serve(read=act, write=act, txn=act)
"""
                                .formatted(body.replace("; ", "\n    ")));
        ProcessBuilder builder =
                new ProcessBuilder("python3", "-B", script.toString())
                        .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().put("PYTHONPATH", Path.of("../kit").toAbsolutePath().toString());
        builder.environment().put("no_proxy", "*");
        try (ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            builder.environment().put("PORT", String.valueOf(server.getLocalPort()));
            Process client = builder.start();
            try (var input = client.outputWriter()) {
                input.write(
"""
{"src":"c","dest":"a","body":{"type":"init","msg_id":1,"node_id":"a","node_ids":["a"],"address":"127.0.0.1:%d"}}
{"src":"c","dest":"a","body":{"type":"%s","msg_id":2,"key":0,"value":5,"txn":[["append",1,2],["r",1,null]],"timeout":%d}}
"""
                                .formatted(
                                        server.getLocalPort(),
                                        type,
                                        body.contains("sleep") ? 100 : 60_000));
            }
            return JsonMapper.shared()
                    .readTree(client.inputReader().lines().toList().getLast())
                    .get("body");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "11 | raise raftlab.NotLeader",
                "11 | socket.create_connection(dead)",
                "11 | urllib.request.urlopen(f\"http://{dead[0]}:{dead[1]}\")",
                "13 | node.send(b\"x\"); socket.create_connection(dead)",
                "13 | socket.create_connection(node.address).sendall(b\"x\");"
                        + " socket.create_connection(dead)",
                "13 | os.write(early.fileno(), b\"as TLS does\"); socket.create_connection(dead)",
                "13 | subprocess.run(\"true\"); socket.create_connection(dead)",
                "13 | import ctypes; socket.create_connection(dead)",
                "13 | threading.Thread(target=threading.Event().wait, daemon=True).start();"
                        + " socket.create_connection(dead)",
                "13 | raise raftlab.LeadershipLost",
                "13 | raise ConnectionResetError",
                "13 | raise ValueError",
                "13 | time.sleep(600)",
                "13 | return False"
            })
    void onlyARefusalIsCertain(int code, String body) throws Exception {
        assertThat(answer("write", body).path("code").asInt()).isEqualTo(code);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "7 | print(\"noise\"); return b\"7\"",
                "null | return \"\"",
                "null | return None",
                "0 | return arguments[0]"
            })
    void readsReturnWhatTheLabWrote(String value, String body) throws Exception {
        assertThat(answer("read", body).get("value").toString()).isEqualTo(value);
    }

    @Test
    void missingFunctionIsNotSupported() throws Exception {
        assertThat(answer("cas", "pass").path("code").asInt()).isEqualTo(10);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "[[\"append\",1,2],[\"r\",1,[2]]] | return [[arguments[0][0][2].encode()]]",
                "[[\"append\",1,2],[\"r\",1,[]]]  | return [None]",
                "30                                   | raise raftlab.Aborted"
            })
    void transactionReturnsOneListForEachRead(String expected, String body) throws Exception {
        JsonNode answer = answer("txn", body);
        assertThat(answer.has("txn") ? answer.get("txn") : answer.get("code"))
                .hasToString(expected);
    }
}
