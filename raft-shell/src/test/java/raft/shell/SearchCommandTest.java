package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.faults.FaultPlan;
import raft.harness.plan.PlanFile;
import raft.harness.real.netns.Namespaces;
import raft.harness.search.CampaignFolder;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/** Tests the search on nodes with sockets. */
@Tag("containers") // Like containers, namespaces need real time and the built lab.
@NeedsPrograms({"python3", "gcc"})
final class SearchCommandTest {
    private static final Path SOCKETS = CommandRun.HOME.resolve("examples/sockets");

    /** Followers answer from an old copy, and nothing is on disk. */
    private static final String TWO_BUGS =
"""
import json, sys, threading, time, urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
me, data = int(sys.argv[1]), {}
def follow():
    global data
    while True:
        try:
            data = json.load(urllib.request.urlopen("http://127.0.0.1:8000/all", timeout=1))
        except OSError:
            pass
        time.sleep(0.1)
class Handler(BaseHTTPRequestHandler):
    def answer(self, code, text=""):
        self.send_response(code)
        self.send_header("Content-Length", len(text))
        self.end_headers()
        self.wfile.write(text.encode())
    def do_GET(self):
        self.answer(200, json.dumps(dict(data)) if self.path == "/all" else data.get(self.path, ""))
    def do_PUT(self):
        value = self.rfile.read(int(self.headers["Content-Length"])).decode()
        if me == 0:
            data[self.path] = value
        self.answer(200 if me == 0 else 307)
    def log_message(self, *words):
        pass
if me:
    threading.Thread(target=follow, daemon=True).start()
ThreadingHTTPServer.request_queue_size = 64
ThreadingHTTPServer(("127.0.0.1", 8000 + me), Handler).serve_forever()
""";

    @TempDir private Path folder;

    @BeforeAll
    static void namespacesAreAllowed() {
        String problem = Namespaces.problem();
        assumeTrue(problem.isEmpty(), problem);
    }

    private Commands.Ended search(String node, String options, String... more) throws IOException {
        Path project = Files.createDirectories(folder.resolve("project"));
        Files.writeString(project.resolve("node.py"), node);
        Files.copy(
                SOCKETS.resolve("raft.names"),
                project.resolve("raft.names"),
                StandardCopyOption.REPLACE_EXISTING);
        return new Commands(folder.resolve("runs"))
                .run(
                        Stream.of(
                                        ("search --port {8000+index} " + options).split(" "),
                                        new String[] {"--workdir", project.toString()},
                                        new String[] {"--run", "python3 node.py {index} {count}"},
                                        more)
                                .flatMap(Stream::of)
                                .toArray(String[]::new));
    }

    private Commands.Ended searchExample(String find, String replace, String options)
            throws IOException {
        String node = Files.readString(SOCKETS.resolve("node.py"));
        assertThat(node).contains(find);
        return search(
                node.replace(find, replace),
                options,
                "--client",
                "python3 " + SOCKETS.resolve("client.py"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " --no-virtual-time"})
    void aShortSearchReadsTheMessagesOfAWarmClusterAndLeavesAPlan(String time) throws IOException {
        Commands.Ended search =
                searchExample("", "", "--count 2 --nodes 3 --time-limit 5s --jobs 1" + time);
        assertThat(search.status()).as("%s", search).isZero();
        assertThat(search.out())
                .containsIgnoringWhitespaces(
                        "checked one leader per term",
                        "in 2 fault schedules",
                        "Needs remove_member in the client");
        FaultPlan played =
                PlanFile.read(folder.resolve("runs/latest/plan.json"), List.of("n1", "n2", "n3"));
        assertThat(folder.resolve("runs/latest/results.json")).content().contains("new-leader");
        assertThat(played.faults()).hasSizeGreaterThan(2);
        assertThat(folder.resolve("runs/latest/results.json"))
                .content()
                .contains("all packets pass through the lab");
    }

    @Test
    @Tag("nightly")
    void theCorrectExampleIsNotAccused() throws IOException {
        Commands.Ended search = searchExample("", "", "--count 6");

        assertThat(search.status()).as("%s", search).isZero();
    }

    @Test
    @Tag("nightly")
    void nodesThatNeedMuchOfTheProcessorAreNotAccused() throws IOException {
        Commands.Ended search =
                searchExample(
                        "raft.tick()",
                        "raft.tick(), sum(range(600_000))",
                        "--count 2 --nodes 5 --jobs 1 --no-virtual-time");

        assertThat(search.status()).as("%s", search).isZero();
    }

    @Test
    @Tag("nightly")
    void aVoteThatIsForgottenInARestartIsFound() throws IOException {
        Commands.Ended search =
                searchExample(
                        "self.term, self.vote, start, entries =",
                        "self.term, _, start, entries =",
                        "--budget 10m --fail-fast");

        assertThat(search.status()).as("%s", search).isOne();
        assertThat(search.out())
                .contains("voted for", "durability (Figure 2)", "To repeat: ./raft replay ");
    }

    @Test
    @Tag("nightly")
    void aMergedSearchLeadsToTheRunOfItsFinding() throws IOException {
        Commands.Ended search =
                searchExample(
                        "self.term, self.vote, start, entries =",
                        "self.term, _, start, entries =",
                        "--budget 10m --fail-fast --no-shrink --shard 1/1");
        String explain =
                search.out()
                        .lines()
                        .filter(line -> line.contains("To explain"))
                        .findFirst()
                        .orElseThrow();

        Commands.Ended merged =
                new Commands(folder.resolve("merged"))
                        .run("search", "--merge", folder.resolve("runs").toString());

        assertThat(merged.status()).as("%s", merged).isOne();
        Path original = Path.of(explain.substring(explain.lastIndexOf(' ') + 1));
        Path copy = folder.resolve("merged").resolve(folder.resolve("runs").relativize(original));
        assertThat(merged.out()).contains("To explain: ./raft why " + copy + "\n");
        assertThat(copy.resolve("history.jsonl"))
                .hasSameBinaryContentAs(original.resolve("history.jsonl"));
    }

    @Test
    @Tag("nightly")
    void aStaleReadDoesNotHideALostWrite() throws IOException {
        Commands.Ended search =
                search(
                        TWO_BUGS,
                        "--nodes 3 --count 6 --no-shrink",
                        "--http-read",
                        "GET /{key}",
                        "--http-write",
                        "PUT /{key} {value}");

        // Only a restart makes n1 itself forget a write.
        assertThat(search.out())
                .as("%s", search)
                .contains("Finding 1: a lost write")
                .containsIgnoringWhitespaces("later n1 returned", "Waived: fresh-reads");
    }

    @Test
    @Timeout(300)
    void aDeadlineEndsALongerSearchWithoutAnAccusation() throws IOException {
        Commands.Ended search = searchExample("", "", "--budget 5h --deadline 15s");

        // A busy machine leaves too little evidence.
        assertThat(search.status()).as("%s", search).isIn(0, 2);
        assertThat(
                        CampaignFolder.newestFirst(folder.resolve("runs"))
                                .getFirst()
                                .path()
                                .resolve("campaign.json"))
                .content()
                .contains("\"verdict\"");
    }
}
