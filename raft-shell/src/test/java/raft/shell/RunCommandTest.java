package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.real.netns.Namespaces;
import raft.testing.NeedsPrograms;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Tests {@code --run}. */
@Tag("containers") // Like containers, namespaces need real time and the built lab.
@NeedsPrograms({"python3", "gcc"})
final class RunCommandTest {
    private static final Path SOCKETS = CommandRun.HOME.resolve("examples/sockets");

    /**
     * Keeps its values in a file in its working folder. With an argument, it speaks Redis's
     * protocol.
     */
    private static final String STORE =
"""
import dbm.dumb, http.server, socketserver, sys
values = dbm.dumb.open("values")
class Http(http.server.BaseHTTPRequestHandler):
    def answer(self, status, text):
        self.send_response(status); self.end_headers(); self.wfile.write(text)
    def do_GET(self):
        self.answer(200, b'{"kv": {"v": "%s"}}' % values[self.path]) if self.path in values else self.answer(404, b"")
    def do_PUT(self):
        values[self.path] = self.rfile.read(int(self.headers["Content-Length"])); self.answer(204, b"")
class Redis(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            name, key, *rest = [self.rfile.readline() and self.rfile.readline().strip() for _ in range(int(line[1:]))]
            if name == b"SET": memory[key] = rest[0]
            found = memory.get(key)
            self.wfile.write(b"+OK\\r\\n" if name == b"SET" else b"-ERR unknown command\\r\\n" if name != b"GET" else b"$%d\\r\\n%s\\r\\n" % (len(found), found) if found else b"$-1\\r\\n")
memory = {}
(socketserver.ThreadingTCPServer(("localhost", 80), Redis) if sys.argv[1:] else socketserver.TCPServer(("localhost", 80), Http)).serve_forever()
""";

    private static final String LOGGING_STORE =
"""
import os, socketserver
log = open("log", "a+", buffering=1)
log.seek(0)
values = dict(line.split() for line in log if len(line.split()) == 2)
class Lines(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            key, *value = line.decode().split()
            if value:
                log.write(line.decode())
                SAVE
                values[key] = value[0]
            self.wfile.write(values.get(key, "").encode() + b"\\n")
socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer(("localhost", 80), Lines).serve_forever()
""";

    private static final String LINE_CLIENT =
"""
import raftlab
raftlab.serve(read=lambda node, key: node.ask(key), write=lambda node, key, value: node.ask(key + " " + value))
""";

    /** Hangs up on its node more often than its network has temporary ports. */
    private static final String RESTLESS_CLIENT =
"""
import raftlab, time
connections = iter(range(5000))  # After a timeout, the next attempt goes on.
def after_first_start(node):
    for _ in connections:
        node.ask("unused")
        node.close()
        time.sleep(0.0005)
raftlab.serve(read=lambda node, key: node.ask(key), write=lambda node, key, value: node.ask(key + " " + value),
              after_first_start=after_first_start)
""";

    /** In the first run, the writes that measure the cluster's pace are slow. */
    private static final String SLOW_AT_FIRST =
"""
import glob, raftlab, time
def write(node, key, value):
    if int(key) >= 2_000_000 and len(glob.glob("RUNS/register/2*")) == 1:
        time.sleep(0.8)
    node.ask(key + " " + value)
raftlab.serve(read=lambda node, key: node.ask(key), write=write)
""";

    @TempDir private Path folder;

    @BeforeAll
    static void namespacesAreAllowed() {
        String problem = Namespaces.problem();
        assumeTrue(problem.isEmpty(), problem);
    }

    private Commands.Ended test(String options, String... more) {
        return new Commands(folder.resolve("runs"))
                .run(
                        Stream.concat(
                                        Stream.of(("test --output json " + options).split(" ")),
                                        Stream.of(more))
                                .toArray(String[]::new));
    }

    private Commands.Ended example(String flags, String options) {
        return test(
                "--nodes 3 --rate 30 --workdir "
                        + SOCKETS
                        + " --port {8000+index} --client "
                        + SOCKETS.resolve("client.py")
                        + " "
                        + options,
                "--run",
                "python3 node.py {index} {count}" + flags);
    }

    @Test
    void exampleSurvivesRealFaultsAndLeavesItsFolderAlone() {
        Commands.Ended test =
                example("", "--faults partition-one,kill-one,pause-one --time-limit 12s --seed 1");
        assertThat(test.status()).as("%s", test).isZero();
        assertThat(test.err()).contains("on this machine, in real time");
        JsonNode results = JsonMapper.shared().readTree(test.out());
        CommandRun.assertEachFaultIsProven(results);
        assertThat(SOCKETS.resolve("state-0.jsonl")).doesNotExist();
        assertThat(Path.of(results.get("run").asString(), "nodes/n1/files/work/state-0.jsonl"))
                .isNotEmptyFile();
    }

    /**
     * A lost write shows only if no later write covers it. With this seed, four keys are written in
     * the first half second and never again.
     */
    private Commands.Ended losePower(String store) throws IOException {
        assumeTrue(
                System.getProperty("user.name").equals("root"),
                "a power loss without containers needs root");
        Path project = Files.createDirectory(folder.resolve("project"));
        Files.writeString(project.resolve("store.py"), LOGGING_STORE.replace("SAVE", store));
        Files.writeString(project.resolve("client.py"), LINE_CLIENT);
        return test(
                "--nodes 1 --faults disk-lost-writes --time-limit 4s --rate 20 --concurrency 1"
                        + " --workload register:cas=off,keys=100 --seed 3 --port 80 --workdir "
                        + project,
                "--run",
                "python3 store.py",
                "--client",
                "python3 " + project.resolve("client.py"));
    }

    @Test
    void powerLossFindsAMissingSync() throws IOException {
        Commands.Ended test = losePower("pass");
        assertThat(test.out()).as("%s", test).contains("\"linearizability\":\"violation\"");
    }

    @Test
    void storeThatSyncsSurvivesAPowerLoss() throws IOException {
        Commands.Ended test = losePower("os.fsync(log.fileno())");
        assertThat(test.status()).as("%s", test).isZero();
    }

    @Test
    void aClientThatOftenReconnectsDoesNotRunOutOfPorts() throws IOException {
        Path project = Files.createDirectory(folder.resolve("project"));
        Files.writeString(project.resolve("store.py"), LOGGING_STORE.replace("SAVE", "pass"));
        Files.writeString(project.resolve("client.py"), RESTLESS_CLIENT);

        Commands.Ended test =
                test(
                        "--nodes 1 --faults none --time-limit 2s --concurrency 4 --startup 5m"
                                + " --workload register:cas=off --port 80 --workdir "
                                + project,
                        "--run",
                        "python3 store.py",
                        "--client",
                        "python3 " + project.resolve("client.py"));

        assertThat(test.err()).doesNotContain("Cannot assign requested address");
        assertThat(test.status()).as("%s", test).isZero();
    }

    @Test
    void secondTestDoesNotInheritWhatTheFirstAdapted() throws IOException {
        Path project = Files.createDirectory(folder.resolve("project"));
        Files.writeString(project.resolve("store.py"), LOGGING_STORE.replace("SAVE", "pass"));
        Files.writeString(
                project.resolve("client.py"),
                SLOW_AT_FIRST.replace("RUNS", folder.resolve("runs").toString()));

        Commands.Ended test =
                test(
                        "--nodes 1 --faults none --time-limit 2s --rate 20 --concurrency 1 --seed 1"
                            + " --test-count 2 --no-self-test --workload register:cas=off --port 80"
                            + " --workdir "
                                + project,
                        "--run",
                        "python3 store.py",
                        "--client",
                        "python3 " + project.resolve("client.py"));

        List<Long> timeouts = new ArrayList<>();
        for (String results : test.out().lines().toList()) {
            Path run = Path.of(JsonMapper.shared().readTree(results).get("run").asString());
            timeouts.add(
                    JsonMapper.shared()
                            .readTree(run.resolve("test.json"))
                            .get("operationTimeoutMillis")
                            .asLong());
        }
        assertThat(timeouts).as("%s", test).hasSize(2);
        assertThat(timeouts.getFirst()).isGreaterThan(3_000).isGreaterThan(timeouts.getLast());
    }

    @Test
    void httpAndRedisNeedNoClient() throws IOException {
        Path project = Files.createDirectory(folder.resolve("project"));
        Files.writeString(project.resolve("store.py"), STORE);
        String options =
                "--nodes 1 --faults none --time-limit 2s --rate 20 --concurrency 1 --port 80"
                        + " --workdir "
                        + project;
        for (Commands.Ended test :
                List.of(
                        test(options + " --redis", "--run", "python3 store.py redis"),
                        test(
                                options + " --http-field kv.v",
                                "--run",
                                "python3 store.py",
                                "--http-read",
                                "GET /{key}",
                                "--http-write",
                                "PUT /{key} {value}"))) {
            assertThat(
                            JsonMapper.shared()
                                    .readTree(test.out())
                                    .path("counts")
                                    .path("write")
                                    .path("ok")
                                    .asInt(0))
                    .as("%s", test)
                    .isPositive();
            assertThat(test.out()).contains("\"linearizability\":\"valid\"");
        }
        assertThat(project.toFile().list()).containsExactly("store.py");
    }

    /** Restarts three nodes of the example one by one. */
    private JsonNode restartRolling(String command, String options) throws IOException {
        Path plan =
                Files.writeString(
                        folder.resolve("plan.json"),
                        """
                        {"schema": 3, "faults": [{"id": 1, "kind": "restart-rolling", "target": "any", "startMillis": 500, "endMillis": 1500}]}
                        """);
        Commands.Ended test =
                test(
                        "--nodes 3 --time-limit 3s --workdir %s --port {8000+index} --client %s --plan %s %s"
                                .formatted(SOCKETS, SOCKETS.resolve("client.py"), plan, options),
                        "--run",
                        command);
        assertThat(test.out()).as("%s", test).startsWith("{");
        return JsonMapper.shared().readTree(test.out());
    }

    @Test
    void nodeThatIgnoresSigtermIsKilledAndReturns() throws IOException {
        JsonNode results =
                restartRolling(
                        "trap '' TERM; exec python3 node.py {index} {count}", "--shutdown 1s");
        CommandRun.assertEachFaultIsProven(results);
        assertThat(results.get("linearizability").asString()).isEqualTo("valid");
        assertThat(results.get("warnings").toString())
                .contains("the lab killed n3, because it had not ended 1 s after SIGTERM");
        assertThat(CommandRun.savedOptions(results)).contains("--shutdown 1000ms");
    }

    @Test
    void rollingRestartEndsAtANodeThatDoesNotReturn() throws IOException {
        JsonNode results =
                restartRolling(
                        "[ {index} = 0 ] && [ -e {data}/ran ] && exit 3; touch {data}/ran; exec"
                                + " python3 node.py {index} {count}",
                        "--shutdown 5s");
        assertThat(results.get("verdict").asString()).isNotEqualTo("valid");
        assertThat(results.get("faults").get(0).get("injectEvidence").toString())
                .contains("n1")
                .doesNotContain("n2", "n3");
    }

    @Test
    void nodeCanSwitchUsersAndSeesClientsComeFromLoopback() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can switch users");
        Path project = Files.createDirectory(folder.resolve("project"));
        Files.writeString(
                project.resolve("store.py"),
                """
                import os, socketserver, sys
                os.chown(sys.argv[1], 70, 70); os.chdir(sys.argv[1])
                os.setgroups([]); os.setgid(70); os.setuid(70)
                socketserver.TCPServer.verify_request = lambda self, request, peer: peer[0] == "127.0.0.1"
                """
                        + LOGGING_STORE.replace("SAVE", "pass"));
        Files.writeString(project.resolve("client.py"), LINE_CLIENT);
        Commands.Ended test =
                test(
                        "--nodes 1 --faults kill-one --time-limit 3s --concurrency 1 --port 80"
                                + " --workdir "
                                + project,
                        "--run",
                        "python3 store.py {data}",
                        "--client",
                        "python3 " + project.resolve("client.py"));
        assertThat(test.status()).as("%s", test).isZero();
    }

    @Test
    void nightUsesOnlyWhatTheClientCanDo() throws IOException {
        Path project = Files.createDirectory(folder.resolve("project"));
        Files.writeString(project.resolve("store.py"), STORE.replace("if sys.argv[1:]", "if True"));
        Files.writeString(project.resolve("start"), "python3 store.py");
        assertThat(project.resolve("start").toFile().setExecutable(true)).isTrue();
        // The client has a compare-and-set, but this store has none.
        String store = " --run ./start --redis --nodes 1 --port 80 --workdir " + project;
        String night = "nightly --rounds 1 --canary none --faults none --time-limit 1s" + store;
        var commands = new Commands(folder.resolve("runs"));

        Commands.Ended all = commands.run(night.split(" "));
        assertThat(all.out()).as("%s", all).contains("1 of 1 combinations tested; 0 new failures");
        assertThat(all.err()).containsPattern("Left out, .*cas-register.*versioned-register");

        for (String command : List.of(night, "test" + store)) {
            Commands.Ended named = commands.run((command + " --workload cas-register").split(" "));
            assertThat(named.status()).as("%s", named).isEqualTo(command.equals(night) ? 254 : 2);
            assertThat(named.out() + named.err()).contains("the client has no operation 'cas'");
        }
    }

    @Test
    void mistakesGetOneSentence() {
        assertThat(test("--run x --redis").err()).contains("--run needs --port");
        assertThat(test("--run x --port 1 --redis --workload versioned-register").err())
                .contains("no versions of keys");
        assertThat(test("--system etcd --workload versioned-register").err())
                .contains("no versions of keys");
        assertThat(test("--run x --port 1").err()).contains("needs --client");
        assertThat(test("--run x{idx} --port 1 --redis").err())
                .contains("unknown placeholder {idx}");
        assertThat(test("--run no-such-program --port 1 --redis").out())
                .contains("ended during startup", "no-such-program: command not found");
    }

    @Test
    void nodesThatNeverTalkToEachOtherHaveNoElectionsYet() {
        Commands.Ended test =
                test(
                        "--nodes 2 --port 80 --startup 2s --not-leader 404 --http-missing 410",
                        "--run",
                        "python3 -m http.server 80",
                        "--http-read",
                        "GET /{key}",
                        "--http-write",
                        "GET /{key}/{value}");

        assertThat(test.status()).isEqualTo(255);
        assertThat(test.out())
                .contains("no node has sent a message, so there are no elections yet")
                .doesNotContain("--startup if");
    }

    @Test
    void noProcessOutlivesAKilledLab() throws Exception {
        String mark = "86399." + ProcessHandle.current().pid();
        CommandRun test =
                CommandRun.test(
                        folder,
                        List.of(),
                        "--run",
                        "setsid sleep " + mark + " & sleep " + mark,
                        "--port",
                        "1",
                        "--redis",
                        "--nodes",
                        "2");
        LongSupplier sleepers =
                () ->
                        ProcessHandle.allProcesses()
                                .filter(one ->
                                        one.info()
                                                .commandLine()
                                                .orElse("")
                                                .endsWith("/sleep " + mark))
                                .count();
        while (sleepers.getAsLong() < 4) {
            assertThat(test.isAlive()).isTrue();
            Thread.sleep(50);
        }
        ProcessHandle.of(test.pid()).orElseThrow().destroyForcibly();
        Instant deadline = Instant.now().plusSeconds(60);
        while (sleepers.getAsLong() > 0) {
            assertThat(Instant.now()).isBefore(deadline);
            Thread.sleep(50);
        }
    }

    @Test
    void initWritesAProjectThatSaysWhatIsMissing() throws Exception {
        Path project = Files.createDirectory(folder.resolve("project"));
        Files.writeString(project.resolve("client.py"), "mine");
        Files.writeString(project.resolve("store.py"), STORE);
        assertThat(
                        Commands.inFolder(
                                        project,
                                        List.of(
                                                "init",
                                                "--run",
                                                "python3 store.py",
                                                "--port",
                                                "80"))
                                .status())
                .isZero();
        assertThat(project.resolve("client.py")).hasContent("mine");
        Commands.Ended test =
                Commands.inFolder(
                        Files.createDirectory(project.resolve("below")), "test --nodes 1");
        assertThat(test.status()).isEqualTo(255);
        assertThat(test.out()).contains("fill in the function 'read'");
        assertThat(Commands.inFolder(project, "init").status()).isEqualTo(254);
    }
}
