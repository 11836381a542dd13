package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.real.docker.engine.FaultTools;
import raft.harness.real.netns.Namespaces;
import raft.harness.support.os.User;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A node of {@code --run} can change none of the user's files, and is not blamed for that. */
@Tag("containers") // Like containers, namespaces need real time and the built lab.
@NeedsPrograms({"python3", "gcc"})
final class UserFilesTest {
    private static final Path SCRIPT = Path.of("src/test/resources/user-files/run");
    private static final boolean IS_ROOT = User.ofProcess().isRoot();

    private static final List<String> WITH_LAYER =
            Stream.of(
                            "project",
                            "subfolder",
                            "project-mount",
                            "link",
                            "home",
                            "home-folder",
                            "home-mount",
                            "tmp",
                            "var-tmp",
                            "named",
                            "data")
                    .map(place -> "changed " + place)
                    .toList();

    /** Runs its argument as Python at each write. */
    private static final String STORE =
"""
import http.server, os, sys
values = {}
class Store(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200 if self.path in values else 404); self.end_headers(); self.wfile.write(values.get(self.path, b""))
    def do_PUT(self):
        values[self.path] = self.rfile.read(int(self.headers["Content-Length"]))
        try:
            if len(values) > 3: exec(open("action").read())
        except OSError as error:
            print(error); os._exit(1)
        self.send_response(204); self.end_headers()
http.server.HTTPServer(("localhost", 80), Store).serve_forever()
""";

    @TempDir private Path folder;

    @BeforeAll
    static void namespacesAreAllowed() {
        String problem = Namespaces.problem();
        assumeTrue(problem.isEmpty(), problem);
    }

    private static List<String> tryToChangeFiles(String who) throws Exception {
        ProcessBuilder script =
                new ProcessBuilder(
                                "unshare",
                                "--mount",
                                IS_ROOT ? "--" : "--map-root-user",
                                "bash",
                                SCRIPT.toAbsolutePath().toString(),
                                CommandRun.HOME.toString(),
                                who,
                                FaultTools.find(_ -> {}).get().toString())
                        .redirectErrorStream(true);
        script.environment().put("RAFT_NO_BUILD", "1");
        script.environment().put("JAVA_HOME", System.getProperty("java.home"));
        script.environment().put("RAFT_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1");
        String output =
                new String(script.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        List<String> lines = output.lines().toList();
        // 30 is EROFS. A node has a /dev/shm of its own, so it finds no file there: 2 is ENOENT.
        assertThat(lines)
                .as(output)
                .contains("all files are unchanged")
                .containsAnyOf("status 0", "status 2") // A busy machine does little in a second.
                .containsAll(WITH_LAYER)
                .contains("refused elsewhere 30", "refused shm 2");
        return lines;
    }

    @Test
    void asRoot() throws Exception {
        assertThat(tryToChangeFiles("root")).contains("user 0");
    }

    @Test
    void asUser() throws Exception {
        assertThat(tryToChangeFiles("user")).contains("user 4242").doesNotContain("switched");
    }

    @Test
    void underSudoNodesAndRunsBelongToTheUser() throws Exception {
        assumeTrue(IS_ROOT, "only root can switch users");
        assertThat(tryToChangeFiles("sudo"))
                .contains("user 4242", "switched", "owners of the run: 4242");
    }

    private Commands.Ended test(String action, String... more) throws IOException {
        Files.writeString(folder.resolve("store.py"), STORE);
        Files.writeString(folder.resolve("action"), action);
        String options =
                "test --nodes 1 --faults none --time-limit 1s --concurrency 1 --port 80"
                        + " --no-self-test --workload register:cas=off,keys=20 --startup 20s"
                        + " --workdir "
                        + folder;
        return new Commands(folder.resolve("runs"))
                .run(
                        Stream.of(
                                        options.split(" "),
                                        new String[] {"--http-read", "GET /{key}"},
                                        new String[] {"--http-write", "PUT /{key} {value}"},
                                        more)
                                .flatMap(Stream::of)
                                .toArray(String[]::new));
    }

    @Test
    void nodeThatFillsItsLayerIsNotAccused() throws IOException {
        Commands.Ended test =
                test(
                        "open('log', 'ab').write(bytes(5 << 20))",
                        "--run",
                        "python3 store.py",
                        "--disk-size",
                        "8m");
        assertThat(test.status()).as("%s", test).isEqualTo(255);
        assertThat(test.out().replaceAll("\\s+", " "))
                .contains("each node may write 8 MB; raise that with --disk-size");
    }

    @Test
    void nodeThatOnlyComplainsGetsAWarning() throws IOException {
        Commands.Ended test = test("", "--run", "touch /raft-lab-test; python3 store.py");
        assertThat(test.status()).as("%s", test).isIn(0, 2);
        assertThat(test.out()).contains("WARNING: n1 met a limit of the lab", "--data");
    }

    @Test
    void noNodeStartsIfAMountStaysWritable() throws Exception {
        Path tools = Files.createDirectory(folder.resolve("tools"));
        FakeMac.program(tools.resolve("mount"), "echo not today; exit 1");
        Path mark = folder.resolve("started");
        CommandRun test =
                CommandRun.test(
                        folder,
                        List.of("PATH=" + tools + ":" + System.getenv("PATH")),
                        "--run",
                        "touch " + mark,
                        "--port",
                        "1",
                        "--redis");
        assertThat(test.awaitEnd()).isEqualTo(255);
        assertThat(test.out()).contains("the lab cannot protect /", "not today");
        assertThat(mark).doesNotExist();
    }

    @Test
    void nodeThatNeedsAnotherFolderLearnsTheRemedy() throws IOException {
        Commands.Ended test = test("", "--run", "touch /raft-lab-test");
        assertThat(test.status()).as("%s", test).isEqualTo(255);
        assertThat(test.out().replaceAll("\\s+", " ")).contains("name that folder with --data");
        assertThat(Path.of("/raft-lab-test")).doesNotExist();
    }
}
