package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.explain.report.SavedRun;
import raft.harness.faults.FaultPlan;
import raft.harness.plan.Scenario;
import raft.harness.plan.SimOptions;
import raft.harness.search.CampaignFolder;
import raft.harness.virtual.sim.ScenarioFile;
import raft.harness.virtual.sim.Showed;
import raft.shell.live.Session;
import raft.shell.repl.Engine;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** {@code ./raft test --bin}, with the examples of docs/programs.md. */
@Timeout(300)
@NeedsPrograms("python3")
@Tag("slow")
final class ProgramTestTest {
    private static final String STORE = "../examples/store.py";
    private static final String RAFT = "../examples/raft.py";

    private static final String ENDS_WHEN_WOKEN =
            """
            read line
            id=$(echo "$line" | sed 's/.*"node_id":"\\([^"]*\\)".*/\\1/')
            echo '{"src":"'$id'","dest":"c0","body":{"type":"init_ok","in_reply_to":1,"lab":{"steps":true}}}'
            echo '{"src":"'$id'","dest":"lab","body":{"type":"step","wake":1}}'
            read line
            """;

    private static final String NEVER_ANSWERS =
            """
            read line
            echo '{"src":"n1","dest":"c0","body":{"type":"init_ok","in_reply_to":1,"lab":{"steps":true}}}'
            while echo '{"src":"n1","dest":"lab","body":{"type":"step"}}'; read line; do :; done
            """;

    /**
     * Changes the example into a correct Raft whose leader takes the vote from a lagging node, one
     * at a time. The change is an ordinary command, and the node reports nothing about itself.
     */
    private static final String DEMOTES_VOTERS =
"""
class Raft(Raft):
    @property
    def voters(self):
        # The newest configuration in the log counts, committed or not (thesis, section 4.1).
        gone = [e["op"]["node"] for e in self.log if e["op"] and e["op"]["type"] == "remove_voter"]
        return [node for node in [self.me, *self.others] if node not in gone]

    def wake(self, now):
        if now < self.deadline:
            return
        if self.role == "leader":
            self.replicate(now)
            self.demote_laggard()
        elif self.me in self.voters:
            super().wake(now)
        else:
            self.reset_timer(now)

    def demote_laggard(self):
        late = [node for node in self.voters if node != self.me and self.match[node] < self.commit - 10]
        if late and len(self.voters) > 3 and self.commit == len(self.log):
            self.save(len(self.log) + 1, [{"term": self.term, "op": {"type": "remove_voter", "node": late[0]}}])

    def send(self, to, **body):
        if body["type"] != "request_vote" or to in self.voters:
            super().send(to, **body)

    def count_votes(self, now):
        self.votes &= set(self.voters)
        self.majority = len(self.voters) // 2 + 1
        super().count_votes(now)

    def advance(self):
        ends = [self.match.get(node, len(self.log)) for node in self.voters]
        stored = sorted(ends, reverse=True)[len(ends) // 2]
        if stored > self.commit and self.term_at(stored) == self.term:
            self.commit = stored
            self.apply()

    def step(self):
        self.send("lab", type="step", wake=self.deadline)

""";

    /** Becomes leader of term 1 at its first wake-up, and saves nothing. */
    private static final String FORGETS =
            """
            say() { echo '{"src":"n1","dest":"'$1'","body":{'$2'}}'; }
            read line
            echo started >&2
            say c0 '"type":"init_ok","in_reply_to":1,"lab":{"steps":true,"disk":true}'
            say lab '"type":"step","wake":1,"role":"follower","term":0,"log":{"from":1,"entries":[]}'
            while read line; do
              echo leading >&2
              say lab '"type":"step","role":"leader","term":1'
            done
            """;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    @TempDir private Path folder;

    private int test(String... words) {
        List<String> all = new ArrayList<>(List.of("test", "--store", folder.toString()));
        all.addAll(List.of(words));
        return Commands.execute(out, err, all.toArray(String[]::new));
    }

    /**
     * At a rate of 100, the run makes about 35 compare-and-sets. At a much lower rate, all of them
     * might fail, and the verdict would be "not enough evidence".
     */
    @Test
    void aCommandLineOfMaelstromWorksAsItIs() throws IOException {
        String[] words =
                ("-w lin-kv --bin "
                                + STORE
                                + " --node-count 1 --time-limit 2 --concurrency 4n --rate 100"
                                + " --nemesis partition --nemesis-interval 10 --log-stderr")
                        .split(" ");

        assertThat(test(words)).as(out + "\n" + err).isZero();
        assertThat(err.toString())
                .startsWith("1 process of store.py, in real time:")
                .contains("need several nodes and are left out: partition");
        assertThat(out.toString()).contains("VALID:").doesNotContain("raft search");
        // Maelstrom numbers its nodes from 0.
        assertThat(folder.resolve("latest/nodes/n0/node.log")).exists();
    }

    @Test
    void threeStoresWithoutRaftAreNotOneStore() {
        String[] words = ("--bin " + STORE + " --nodes 3 --faults none --time-limit 3s").split(" ");

        assertThat(test(words)).as(out + "\n" + err).isEqualTo(1);
        assertThat(out.toString()).contains("VIOLATION: the history is not linearizable");
        assertThat(out.toString()).contains("raft replay " + folder).contains("To explain: ");
        assertThat(folder.resolve("latest/scenario.json")).exists();
    }

    @Test
    void savedScenarioRepeatsAFailureUntilTheProgramIsFixed() throws IOException {
        Path wrong = folder.resolve("raft.py");
        // Each node answers reads from its own registers.
        Files.writeString(
                wrong,
                Files.readString(Path.of(RAFT))
                        .replace(
                                "            if self.role != \"leader\":",
                                "            if kind == \"read\":\n"
                                        + "                value ="
                                        + " self.values.get(json.dumps(body[\"key\"]))\n"
                                        + "                self.send(source, type=\"read_ok\","
                                        + " value=value, in_reply_to=body[\"msg_id\"])\n"
                                        + "                return\n"
                                        + "            if self.role != \"leader\":"));
        String bin = "--bin 'python3 " + wrong + "'";
        List<String> run =
                List.of(
                        "--bin",
                        "python3 " + wrong,
                        "--nodes",
                        "3",
                        "--time-limit",
                        "4s",
                        "--seed",
                        "3",
                        "--timeout",
                        "500ms");

        assertThat(test(run.toArray(String[]::new))).as(out + "\n" + err).isEqualTo(1);
        assertThat(err.toString()).contains("in the simulator");
        Path failure = folder.resolve("latest/scenario.json").toRealPath();
        assertThat(failure.resolveSibling("test.json")).content().contains(bin);
        assertThat(failure).content().contains("\"operationTimeoutNanos\" : 500000000");

        assertThat(replay(failure, "python3 " + wrong)).isEqualTo(1);
        assertThat(history())
                .isEqualTo(
                        Files.readAllLines(failure.resolveSibling("history.jsonl")).stream()
                                .skip(1)
                                .toList());
        assertThat(replay(failure, RAFT)).as(out + "\n" + err).isZero();
        assertThat(out.toString()).contains("FIXED: ");
    }

    /** Node n3 never takes an entry. Clients notice nothing, so only the course's rules fail. */
    @Test
    void savedScenarioKeepsTheRulesOfItsChapter() throws IOException {
        String handler = "    def append_entries(self, now, source, body):\n";
        Path deaf = folder.resolve("deaf.py");
        Files.writeString(
                deaf,
                Files.readString(Path.of(RAFT))
                        .replace(
                                handler,
                                handler + "        if self.me == 'n3': body['entries'] = []\n"));
        String bin = "python3 " + deaf;
        Path file = folder.resolve("chapter.json");
        SimOptions options = SimOptions.defaults(1, 3).withChapter(3);
        ScenarioFile.write(
                file,
                new Scenario(options, new FaultPlan(List.of()), 1_500_000_000L, 20, 6),
                Showed.NOTHING);

        assertThat(replay(file, bin)).as(out + "\n" + err).isEqualTo(1);
        assertThat(out.toString()).contains("n3 still lacks");
        Path saved = folder.resolve("latest/scenario.json").toRealPath();
        out.getBuffer().setLength(0);
        assertThat(replay(saved, bin)).isEqualTo(1);
        assertThat(out.toString()).contains("n3 still lacks");
    }

    @Test
    void recordedSessionIsLoadedWithItsProgram() throws IOException {
        Path program = Files.writeString(folder.resolve("forgets.sh"), FORGETS);
        try (Session session = new Session(folder, line -> {})) {
            PrintWriter writer = new PrintWriter(out, true);
            Engine shell = Verbs.engine(session, writer, writer);
            shell.line("up --nodes 1 --bin 'sh " + program + "'; down");
            out.getBuffer().setLength(0);
            shell.line("load latest; output n1");
            assertThat(out.toString())
                    .containsIgnoringWhitespaces("where it was saved")
                    .contains("started\n");
        }
    }

    @Test
    void shrunkScenarioWithoutOperationsPassesWithACorrectProgram() throws IOException {
        Path small = folder.resolve("small.json");
        ScenarioFile.write(
                small,
                new Scenario(
                        SimOptions.defaults(1, 3),
                        new FaultPlan(List.of()),
                        500_000_000L,
                        60,
                        6,
                        500_000_000L,
                        "register",
                        List.of()),
                Showed.NOTHING);

        assertThat(replay(small, RAFT)).as(out + "\n" + err).isZero();
    }

    @Test
    void aClusterThatStaysStuckIsAViolation() throws IOException {
        Path program = Files.writeString(folder.resolve("silent.sh"), NEVER_ANSWERS);

        assertThat(
                        test(
                                "--bin",
                                "sh " + program,
                                "--nodes",
                                "1",
                                "--faults",
                                "none",
                                "--time-limit",
                                "1s"))
                .as(out + "\n" + err)
                .isEqualTo(1);
        assertThat(out.toString())
                .contains(
                        "VIOLATION: liveness: The cluster has stalled. In 30 s without faults, it"
                                + " served 0 of");
    }

    @Test
    void aWaivedStallIsNeitherAViolationNorValid() throws IOException {
        Path program = Files.writeString(folder.resolve("silent.sh"), NEVER_ANSWERS);
        int status =
                test("--bin", "sh " + program, "--nodes=1", "--time-limit=1s", "--waive=progress");
        assertThat(status).as(out + "\n" + err).isEqualTo(2);
    }

    @Test
    void aMajorityOfTheNodesNeedNotTakeWritesIfSomeMayHaveLostTheirVote() throws IOException {
        Path program = folder.resolve("demotes_voters.py");
        String raft = Files.readString(Path.of(RAFT));
        String start = "first = read_message()";
        String applies = "if entry[\"op\"]";
        assertThat(raft).containsOnlyOnce(start).containsOnlyOnce(applies);
        Files.writeString(
                program,
                raft.replace(applies, applies + " and 'client' in entry['op']")
                        .replace(start, DEMOTES_VOTERS + start));
        int status =
                test(
                        "--bin",
                        "python3 " + program,
                        "--seed=1",
                        "--faults=storm",
                        "--time-limit=20s",
                        "--rate=30");
        assertThat(status).as(out + "\n" + err).isIn(0, 2);
    }

    @Test
    void whyShowsTheLastMessagesOfAProgramInRealTime() throws IOException {
        Path program = folder.resolve("tells.py");
        Files.writeString(
                program,
                Files.readString(Path.of(STORE))
                        .replace(
                                "    key = ",
                                """
                                    if request["type"] == "hello":
                                        continue
                                    if request["type"] != "init":
                                        print(json.dumps({"src": message["dest"], "dest": "n1", "body": {"type": "hello", "x": 1}}))
                                    key =\s\
                                """));
        assertThat(
                        test(
                                "--bin",
                                "python3 " + program,
                                "--nodes",
                                "3",
                                "--faults",
                                "none",
                                "--time-limit",
                                "3s"))
                .as(out + "\n" + err)
                .isEqualTo(1);

        assertThat(new Commands(folder).run("why").out()).contains(" → n1 hello x: 1");
    }

    @Test
    void savedSessionIsReplayedWithItsProgram() throws IOException {
        Path program = Files.writeString(folder.resolve("forgets.sh"), FORGETS);
        Path saved = folder.resolve("saved.json");
        try (Session session = new Session(folder, line -> {})) {
            PrintWriter writer = new PrintWriter(out, true);
            Verbs.engine(session, writer, writer)
                    .line("up --nodes 1 --bin 'sh " + program + "'; save " + saved);
        }
        assertThat(out.toString()).contains("replay " + saved + " --bin 'sh ");

        Commands.execute(out, err, "replay", saved.toString(), "--bin", "sh " + program);
        assertThat(out.toString())
                .as(err.toString())
                .contains("the replay matches the recording", "the session has no violation")
                .doesNotContain("does NOT");
    }

    @Test
    void commandsThatRepeatASeedKeepTheNumberOfNodes() throws IOException {
        // This program ends at its first wake-up, so that each run is short.
        Path program = folder.resolve("ends.sh");
        Files.writeString(program, ENDS_WHEN_WOKEN);
        Commands commands = new Commands(folder);
        Commands.Ended search =
                commands.run(
                        "search",
                        "--bin",
                        "sh " + program,
                        "--nodes",
                        "2",
                        "--count",
                        "1",
                        "--time-limit",
                        "1s",
                        "--no-shrink");
        assertThat(search.out()).as(search.err()).contains("on 2 nodes");
        assertThat(commands.run("replay").status()).isOne();
        assertThat(new SavedRun(folder.resolve("latest")).test().path("nodes").asInt())
                .isEqualTo(2);

        String load =
                CampaignFolder.newestFailure(folder)
                        .failure()
                        .explain()
                        .replaceFirst("(?s).* -c \"(load [^;]*);.*", "$1");
        try (Session session = new Session(folder, line -> {})) {
            PrintWriter writer = new PrintWriter(out, true);
            assertThat(Verbs.engine(session, writer, writer).line(load + "; save")).isZero();
            assertThat(session.cluster().nodes()).hasSize(2);
            assertThat(out.toString()).contains(" --nodes 2");
        }
    }

    @Test
    void shellExplainsAForgottenTermAndShowsStderrUpToTheCurrentEvent() throws IOException {
        Path program = Files.writeString(folder.resolve("forgets.sh"), FORGETS);
        List<String> announced = new CopyOnWriteArrayList<>();
        try (Session session = new Session(folder, news -> announced.add(news.words()))) {
            PrintWriter writer = new PrintWriter(out, true);
            Engine shell = Verbs.engine(session, writer, writer);
            shell.line("up --nodes 1 --bin 'sh " + program + "'; kill n1");
            shell.line("start n1");
            shell.line("why");
            assertThat(out.toString())
                    .containsSubsequence(
                            "was killed, and restarted in term 0",
                            "must save its term",
                            "n1 restarted",
                            "n1 is down",
                            "of term 1");
            assertThat(announced)
                    .contains("n1 restarted")
                    .noneMatch(line -> line.contains("stepped down"));

            out.getBuffer().setLength(0);
            shell.line("output n1; goto #0; output n1");
            assertThat(out.toString())
                    .isEqualTo("started\nleading\nstarted\nat #0, 0.000 s\nstarted\n");
        }
    }

    /** Returns the history of the newest run without its header, which names the run. */
    private int replay(Path file, String bin) {
        return Commands.execute(
                out, err, "replay", file.toString(), "--bin", bin, "--store", folder.toString());
    }

    private List<String> history() throws IOException {
        return Files.readAllLines(folder.resolve("latest/history.jsonl")).stream().skip(1).toList();
    }

    @Test
    void searchRefusesOptionsThatAProgramCannotUse() {
        Commands commands = new Commands(folder);
        assertThat(commands.run("search", "--bin", RAFT, "-w", "queue").err())
                .contains("does not support the workload 'queue'");
        assertThat(commands.run("search", "--bin", RAFT, "-w", "lin-kv", "--bug", "L1").err())
                .contains("--bin starts your own program", "cannot use it with", "--bug");
    }

    @Test
    void mistakesAreSaidInOneSentence() {
        assertThat(test("--bin", "./nothing")).isEqualTo(254);
        assertThat(err.toString())
                .isEqualTo(
                        "raft: ./nothing does not exist; --bin takes the path of your program\n");
        assertThat(test("--bin", STORE, "--workload", "queue")).isEqualTo(254);
        assertThat(err.toString()).contains("does not support the workload 'queue'");
        assertThat(test("--bin", STORE, "--cluster", "sim")).isEqualTo(254);
        assertThat(test("--chapter", "1")).isEqualTo(254);
    }
}
