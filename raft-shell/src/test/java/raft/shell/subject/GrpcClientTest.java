package raft.shell.subject;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The drafts for the usual forms of a service. */
@Tag("slow")
final class GrpcClientTest {
    private static final String KEYS =
            """
            package kv;
            service S { rpc GetLeader(K) returns (R); rpc Put(K) returns (R); rpc Get(K) returns (R); }
            message K { bytes key = 1; int64 value = 2; }
            message R { Status result = 1; string value = 2; }
            enum Status { OK = 0; NOT_LEADER = 1; KEY_NOT_FOUND = 2; }
            """;

    /** Serves KEYS, and sends the drafted client a request for each key. */
    private static final String SERVER =
            """
            import concurrent.futures, grpc, json, subprocess, sys
            def answer(request, context):
                key = request[2:3]
                if key == b"4":
                    context.abort(grpc.StatusCode.NOT_FOUND, "leader not found")
                return {b"1": b"\\x12\\x017", b"2": b"\\x08\\x02", b"3": b"\\x08\\x01"}[key]
            server = grpc.server(concurrent.futures.ThreadPoolExecutor(1))
            methods = dict.fromkeys(("Get", "Put"), grpc.unary_unary_rpc_method_handler(answer))
            server.add_generic_rpc_handlers([grpc.method_handlers_generic_handler("kv.S", methods)])
            bodies = [dict(type="init", node_id="a", node_ids=["a"], address="127.0.0.1:%d" % server.add_insecure_port("127.0.0.1:0"))]
            server.start()
            bodies += [dict(type="read", key=key) for key in (1, 2, 3, 4)] + [dict(type="write", key=key, value=5) for key in (1, 3)]
            lines = "".join(json.dumps(dict(src="c", dest="a", body=dict(body, msg_id=1, timeout=60000))) + "\\n" for body in bodies)
            for line in subprocess.check_output([sys.executable, "-B", "client.py"], input=lines, text=True).splitlines():
                body = json.loads(line)["body"]
                print(body["type"], body.get("value", body.get("code", "")), end=";")
            """;

    @TempDir private Path project;

    private String draft(String proto) throws IOException {
        Files.writeString(project.resolve("kv.proto"), "syntax = \"proto3\";" + proto);
        GrpcClient client = GrpcClient.find(project);
        return client == null ? "" : client.text();
    }

    /** Runs Python in the project, with the kit. Returns what it printed. */
    private String python(String... arguments) throws Exception {
        String python = Files.exists(Path.of("/usr/bin/python3")) ? "/usr/bin/python3" : "python3";
        Assumptions.assumeTrue(
                new ProcessBuilder(python, "-c", "import grpc, grpc_tools.protoc").start().waitFor()
                        == 0,
                "Python's package grpcio-tools is missing");
        ProcessBuilder builder =
                new ProcessBuilder(python, "-B")
                        .directory(project.toFile())
                        .redirectErrorStream(true);
        builder.command().addAll(List.of(arguments));
        builder.environment().put("PYTHONPATH", Path.of("../kit").toAbsolutePath().toString());
        return new String(builder.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    @Test
    @NeedsPrograms("python3")
    void aRefusalIsNeitherASuccessNorAMissingKey() throws Exception {
        Files.writeString(project.resolve("client.py"), draft(KEYS));
        assertThat(python("-c", SERVER))
                .contains("read_ok 7;read_ok None;error 13;error 13;write_ok ;error 13;");
    }

    @Test
    @NeedsPrograms("python3")
    void anAnswerIsASuccessOnlyIfAllOfItIsUnderstood() throws Exception {
        Path script = Path.of("src/test/resources/raft/shell/subject/grpc_answers.py");
        assertThat(python(script.toAbsolutePath().toString())).isEqualTo("all as expected\n");
    }

    @Test
    void fillsACommandWithItsOperationAndSession() throws IOException {
        assertThat(
                        draft(
                                """
                                service S { rpc Execute(Q) returns (R); }
                                message Q { C command = 1; string client_id = 2; int64 seq = 3; }
                                message C { Op op = 1; string key = 2; string value = 3; enum Op { OP_GET = 0; OP_PUT = 1; } }
                                message R { bool success = 1; bool found = 2; string value = 3; }
                                """))
                .contains(
                        "command=dict(op=\"OP_GET\", key=key), client_id=raftlab_grpc.CLIENT_ID,"
                                + " seq=raftlab_grpc.next_number()",
                        "op=\"OP_PUT\", key=key, value=value");
    }

    @Test
    void writesACommandAsText() throws IOException {
        assertThat(
                        draft(
                                "service S { rpc ServeClient(Q) returns (R); } message Q { string"
                                    + " Request = 1; } message R { string Data = 1; bool Success ="
                                    + " 2; }"))
                .contains("Request=f\"SET {key} {value}\"");
    }

    @Test
    void theCallsOfRaftAreNoClient() throws IOException {
        assertThat(
                        draft(
                                "service S { rpc AppendEntries(Q) returns (Q); } message Q { string"
                                        + " command = 1; }"))
                .isEmpty();
    }
}
