package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.real.netns.Namespaces;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Runs a store that needs what production stores need: a file, a name, a token and unsealing. */
@Tag("containers")
@NeedsPrograms({"python3", "gcc"})
final class StoreSetUpTest {
    private static final String TOKEN = "t0ken-of-the-user";
    private static final String KEY = "key-of-the-cluster";

    private static final String STORE =
"""
import http.server, json, os, socket, sys
settings = json.load(open(sys.argv[1]))
print("settings", settings, socket.gethostname(), socket.gethostbyname("node1"), socket.gethostbyname("db-0"))
log = open(settings["data"] + "/log", "a+")
log.seek(0)
values, sealed = dict(line.split() for line in log), True
class Http(http.server.BaseHTTPRequestHandler):
    def answer(self, status, text):
        self.send_response(status); self.send_header("Content-Length", len(text)); self.end_headers(); self.wfile.write(text.encode())
    def do_GET(self):
        global sealed
        key, _, value = self.path[1:].partition("=")
        print("token", self.headers["X-Token"])
        if self.headers["X-Token"] != "t0ken-" + "of-the-user": return self.answer(403, "denied")
        if key == "state": return self.answer(200, "role: leader")
        if key == "init": return self.answer(200, "key-of-" + "the-cluster")
        if key == "unseal": sealed = value != "key-of-" + "the-cluster"
        elif value and not sealed:
            values[key] = value; log.write(f"{key} {value}\\n"); log.flush(); os.fsync(log.fileno())
        self.answer(503 if sealed else 200, values.get(key, ""))
http.server.HTTPServer(("localhost", settings["port"]), Http).serve_forever()
""";

    private static final String CLIENT =
"""
import raftlab
def get(node, path):
    status, text = node.http("GET", "/" + path)
    if status != 200: raise raftlab.NotLeader(status)
    return text
raftlab.serve(read=get, write=lambda node, key, value: get(node, f"{key}={value}"),
              after_first_start=lambda node: get(node, "init"), after_each_start=lambda node: get(node, "unseal=" + node.secret))
""";

    private static final String OPTIONS =
"""
--run 'python3 store.py {file:node.json}' --port '{7000+index}' --nodes 1 --env 'HOSTNAME=db-{index}'
--client 'python3 client.py' --leader 'http://{address}/state role: leader'
""";

    private static final String KILL_ALL =
            "test --faults kill-all --time-limit 6s --rate 40 --concurrency 1 --seed 1 --store"
                    + " runs";

    @TempDir private Path folder;

    @BeforeAll
    static void namespacesAreAllowed() {
        String problem = Namespaces.problem();
        assumeTrue(problem.isEmpty(), problem);
    }

    private CommandRun start(String name, Path project, String words) throws IOException {
        return CommandRun.start(
                folder.resolve(name),
                project,
                List.of("RAFT_HTTP_HEADERS=X-Token: " + TOKEN),
                List.of(words.split(" ")));
    }

    private Path projectWith(String store) throws IOException {
        Path project = Files.createDirectory(folder.resolve("project"));
        Files.writeString(project.resolve("store.py"), store);
        Files.writeString(project.resolve("client.py"), CLIENT);
        Files.writeString(project.resolve("raft.options"), OPTIONS);
        Files.writeString(
                project.resolve("node.json"),
                "{\"data\": \"{data}\", \"port\": {port}, \"format\": \"it's %d{ISO8601}"
                        + " $HOME\"}\n");

        return project;
    }

    @Test
    void storeIsUnsealedAfterEachStartAndItsSecretsStayOutOfTheRun() throws Exception {
        Path project = projectWith(STORE);
        CommandRun test = start("test", project, KILL_ALL);

        assertThat(test.awaitEnd()).as("%s", test.out()).isZero();
        assertThat(test.out()).doesNotContain(TOKEN, KEY);
        assertThat(project.resolve("runs/latest/nodes/n1/node.log"))
                .content()
                .contains(
                        "'port': 7000, 'format': \"it's %d{ISO8601} $HOME\"} db-0 10.9.0.11"
                                + " 10.9.0.11",
                        "token ***", "unseal=***");
        try (Stream<Path> files = Files.walk(project.resolve("runs"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
                        .as("%s", file)
                        .doesNotContain(TOKEN, KEY);
            }
        }
    }

    @Test
    void secretVariableIsJudgedInClearButNeitherSavedNorPrinted() throws Exception {
        String store =
                STORE.replace(
                        "log = open", "print('login', os.environ['DB_PASSWORD'])\nlog = open");
        Path project = projectWith(store.replace("\"db-0\"", "'n1'"));
        CommandRun test =
                start(
                        "test",
                        project,
                        "test --faults none --time-limit 1s --no-self-test --store runs --env"
                                + " DB_PASSWORD=swordfish --log-failure login.[a-z]");

        assertThat(test.awaitEnd()).as("%s", test.out()).isEqualTo(1);
        assertThat(test.out()).contains("login ***").doesNotContain("swordfish");
        assertThat(project.resolve("runs/latest/test.json"))
                .content()
                .contains("--env DB_PASSWORD ");
        for (String file :
                List.of("test.json", "results.json", "report.html", "nodes/n1/node.log")) {
            assertThat(project.resolve("runs/latest/" + file))
                    .content()
                    .doesNotContain("swordfish");
        }
    }

    @Test
    @Tag("nightly")
    void nodeThatEndsAtItsSecondStartIsNamedWithItsLastWords() throws Exception {
        String locks =
                "if os.path.exists(settings['data'] + '/log'): sys.exit('the folder is locked')\n";
        CommandRun test =
                start(
                        "test",
                        projectWith(STORE.replace("log = open", locks + "log = open")),
                        KILL_ALL);

        assertThat(test.awaitEnd()).as("%s", test.out()).isEqualTo(2);
        assertThat(test.out())
                .containsPattern(
                        "n1 ended by itself when the lab started it again.*the folder is locked");
    }

    @Test
    void missingTemplateIsNamed() {
        assertThat(
                        new Commands(folder)
                                .run(
                                        "test",
                                        "--run",
                                        "x {file:none.conf}",
                                        "--port",
                                        "1",
                                        "--redis")
                                .err())
                .contains("{file:none.conf}", "no readable file");
    }

    @Test
    void initWritesAClientInJavaThatCompilesAndSaysWhatIsMissing() throws Exception {
        Path project = Files.createDirectory(folder.resolve("project"));
        assertThat(Commands.inFolder(project, "init --java --run ./serve --port 80").status())
                .isZero();
        Path serve =
                Files.writeString(
                        project.resolve("serve"), "#!/bin/sh\nexec python3 -m http.server 80\n");
        assertThat(serve.toFile().setExecutable(true)).isTrue();

        Commands.Ended test =
                Commands.inFolder(
                        Files.createDirectory(project.resolve("below")), "test --nodes 1");
        assertThat(test.status()).isEqualTo(255);
        assertThat(test.out()).contains("fill in the function 'read'");
    }

    @Test
    @Tag("nightly")
    void aSearchReportsANodeThatCannotStartAgain() throws Exception {
        String locks =
                "if os.path.exists(settings['data'] + '/log'): sys.exit('the folder is locked')\n";
        CommandRun search =
                start(
                        "search",
                        projectWith(STORE.replace("log = open", locks + "log = open")),
                        "search --faults kill --fail-fast --no-shrink");

        assertThat(search.awaitEnd()).as("%s", search.out()).isEqualTo(1);
        assertThat(search.out())
                .contains("Finding: a crash")
                .containsIgnoringWhitespaces("the folder is locked");
    }
}
