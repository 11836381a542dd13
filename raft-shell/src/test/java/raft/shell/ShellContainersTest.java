package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.cluster.NodeStatus;
import raft.harness.real.docker.engine.RunningCluster;
import raft.shell.drive.ClusterCommand;
import raft.shell.live.Session;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The shell on real containers: typical commands, and failures of the shell, the terminal and the
 * Docker engine.
 */
@Tag("containers")
final class ShellContainersTest {
    @TempDir private Path folder;

    private final List<Session> sessions = new ArrayList<>();

    @BeforeAll
    static void anEngineAnswers() {
        CommandRun.requireContainers();
    }

    @AfterEach
    void close() {
        sessions.forEach(Session::close);
    }

    private Session session() {
        Session session = new Session(folder.resolve("histories"), line -> {});
        sessions.add(session);
        return session;
    }

    /** Runs lines and returns their output. Every line must succeed. */
    private static String typed(Session session, String... lines) {
        StringWriter said = new StringWriter();
        PrintWriter writer = new PrintWriter(said, true);
        int status = Verbs.engine(session, writer, writer).script(List.of(lines), false, true);
        assertThat(status).as(said.toString()).isZero();
        return said.toString();
    }

    /** Repeats a line until its output meets a condition. */
    private static void await(Session session, String line, Predicate<String> holds) {
        long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        for (String said = typed(session, line);
                !holds.test(said);
                said = typed(session, "wait 100ms", line)) {
            assertThat(System.nanoTime()).as(said).isLessThan(deadline);
        }
    }

    /** Repeats a request until it succeeds: an election can take longer than its timeout. */
    private static void awaitAnswer(Session session, String request, String answer) {
        await(session, "try " + request, said -> said.contains("ok  " + answer));
    }

    private static JsonNode object(Session session, String line) {
        String said = typed(session, line + " --output json");
        return JsonMapper.shared().readTree(said.substring(said.indexOf('\n') + 1));
    }

    @Test
    void aPersonBreaksAClusterWatchesItAndHasItJudged() throws Exception {
        Session person = session();
        assertThat(typed(person, "up docker --nodes 5")).contains("5 nodes in Docker");
        await(person, "status", Pattern.compile("n\\d +leader").asPredicate());
        awaitAnswer(person, "put x 1", "x = 1");
        awaitAnswer(person, "get x", "1");
        assertThat(typed(person, "workload register --rate 50")).contains("in the background");
        // On a busy machine, the leader may have missed the last status request.
        typed(person, "wait leader");
        String leader = Objects.requireNonNull(person.cluster().leader()).node();

        // The other nodes elect a new leader, and the old one is isolated.
        assertThat(typed(person, "partition leader")).contains("fault 1: ").contains("dropped");
        long term = person.cluster().statuses().stream().mapToLong(n -> n.term()).min().orElse(0);
        typed(person, "wait term>=" + (term + 1), "try put lost 1 --node " + leader);
        awaitAnswer(person, "put y 2", "y = 2");
        // A busy node may miss the request for its log, which makes the verb fail.
        typed(person, "try log");
        // The isolated node still names itself as leader, or knows no leader if it stepped down.
        assertThat(typed(person, "status", "faults"))
                .contains(" the leader: ")
                .contains("partition leader");

        assertThat(typed(person, "heal"))
                .contains("fault 1 healed")
                .contains("proven: test packets pass")
                .doesNotContain("IPv4");
        await(person, "try log", said -> said.contains("the logs agree"));
        assertThat(typed(person, "workload stop")).contains("register has stopped");
        awaitAnswer(person, "get y", "2");
        assertThat(typed(person, "faults")).contains("no active faults");
        assertThat(typed(person, "check")).contains("valid");
        assertThat(typed(person, "history show --stats", "history show --count 5"))
                .contains("partition")
                .contains("operations");
        assertHangingNodesAreNamedAndTheOthersAnswer(person);
        Path record = person.cluster().folder();
        assertThat(typed(person, "down")).contains("the cluster is down: VALID");
        assertThat(Files.readString(record.resolve("session.raft"))).contains("partition leader");
    }

    private static void assertHangingNodesAreNamedAndTheOthersAnswer(Session person) {
        typed(person, "pause n4; pause n5");
        JsonNode seen = object(person, "status");
        assertThat(rows(seen)).hasSize(5);
        String table = "(?s)n1 +(leader|follower|(pre-)?candidate).*n4 +paused.*n5 +paused";
        await(person, "status", Pattern.compile(table).asPredicate());
        // Three of five nodes are a majority.
        awaitAnswer(person, "put x 2", "x = 2");
        awaitAnswer(person, "get x", "2");
        typed(person, "start all");
        await(person, "status", said -> !said.contains("no answer"));
    }

    private static List<JsonNode> rows(JsonNode status) {
        List<JsonNode> rows = new ArrayList<>();
        (status.isArray() ? status : status.get("nodes")).forEach(rows::add);
        return rows;
    }

    /** Returns only the answer to a line. */
    private static String answer(Session session, String line) {
        String said = typed(session, line);
        return said.substring(said.indexOf('\n') + 1);
    }

    @Test
    void theShellShowsTheRecordOfItsRun() throws Exception {
        Session person = session();
        typed(person, "up docker --nodes 3", "wait leader");
        NodeStatus first = Objects.requireNonNull(person.cluster().leader());
        PrintedFaults printed = new PrintedFaults(line -> answer(person, line));

        assertThat(typed(person, "partition n1 --for 1h", "status"))
                .doesNotContainPattern("(?m) all$");
        printed.look(person.cluster());
        typed(person, "heal", "kill " + first.node());
        printed.look(person.cluster());
        assertThat(typed(person, "trace --topics role --count 1000 --node " + first.node()))
                .containsPattern(
                        "\\d\\.\\d{3} s .* term " + first.term() + ": candidate -> leader");

        typed(person, "heal", "pause n2 --for 100ms");
        await(person, "faults", said -> said.contains("no active faults"));
        await(person, "status", said -> !said.contains("no answer"));
        assertThat(Path.of(answer(person, "report").strip())).content().contains("UNFINISHED");
        Path run = person.cluster().folder();
        typed(person, "kill n3 --for 1h", "down");
        printed.assertSavedIn(run);
    }

    @Test
    void anAttachedShellShowsTheFaultsOfTheOwner() throws Exception {
        CommandRun owner = shell("owner", List.of());
        owner.type("up docker --nodes 3\npartition n1\nkill n1");
        owner.await("faults", () -> owner.said().contains("fault 2"));
        Session guest = session();
        RunningCluster running =
                ClusterCommand.others().stream()
                        .filter(one -> one.pid() == owner.pid())
                        .findFirst()
                        .orElseThrow();
        PrintedFaults printed = new PrintedFaults(line -> answer(guest, line));
        for (String name : List.of(running.run(), running.record())) {
            typed(guest, "attach " + name);
            await(guest, "status", Pattern.compile("n1 +killed").asPredicate());
            printed.look(guest.cluster());
            assertThat(typed(guest, "try heal")).contains("this shell cannot heal faults");
        }
        owner.type("heal");
        await(guest, "faults", said -> said.contains("no active faults"));
        owner.type("exit");
        assertThat(owner.awaitEnd()).as(owner.err()).isZero();
        printed.assertSavedIn(Path.of(running.record()));
    }

    @Test
    void aSecondShellCanUseTheClusterOfTheFirst() throws Exception {
        CommandRun first = shell("first", List.of());
        first.type("up docker --nodes 3");
        first.await("cluster", () -> first.said().contains("is leader in term"));
        Session second = session();
        String id =
                ClusterCommand.others().stream()
                        .filter(one -> one.pid() == first.pid())
                        .findFirst()
                        .orElseThrow()
                        .run();
        assertThat(typed(second, "attach")).contains(id);
        assertThat(typed(second, "attach " + id)).contains("started by process " + first.pid());
        awaitAnswer(second, "put x 7", "x = 7");
        assertThat(typed(second, "status")).contains("leader");
        first.type("get x --timeout 1m");
        first.await("answer", () -> first.said().contains("ok  7"));
        // Only the shell that started the cluster can inject faults, because it must heal them.
        StringWriter answer = new StringWriter();
        PrintWriter writer = new PrintWriter(answer, true);
        assertThat(Verbs.engine(second, writer, writer).line("kill n1"))
                .as(answer.toString())
                .isNotZero();
        assertThat(typed(second, "output n1 --count 1000")).contains("n1");
        assertThat(typed(second, "down")).contains("you left the cluster: NOT ENOUGH EVIDENCE");
        first.type("get x --timeout 1m\nexit");
        assertThat(first.awaitEnd()).as(first.err()).isZero();
        // The first shell has read a value that its own history cannot explain.
        assertThat(first.err()).contains("the cluster is down: NOT ENOUGH EVIDENCE");
    }

    /**
     * Runs apart from other tests. Starting a cluster removes leftovers, so another test could
     * remove the killed shell's containers too early.
     */
    @Tag("apart")
    @Test
    void nextShellReportsAndRemovesTheLeftoversOfAKilledOne() throws Exception {
        CommandRun killed = shell("killed", List.of());
        killed.type("up docker --nodes 2\npartition n1\npackets loss 10%");
        killed.await("faults", () -> killed.said().contains("fault 2"));
        killed.kill();
        Session next = session();
        assertThat(typed(next, "attach"))
                .contains("left behind by process " + killed.pid())
                .contains("active fault: partition")
                .contains("active fault: packets-loss");
        assertThat(String.join("\n", ClusterCommand.leftBehind()))
                .contains("left behind by process " + killed.pid())
                .contains("active fault: partition");
        typed(next, "up docker --nodes 1");
        assertThat(typed(next, "attach")).doesNotContain("process " + killed.pid());
        awaitAnswer(next, "put x 1", "x = 1");
    }

    @Test
    void aTerminalThatIsClosedTakesTheClusterAndItsFaultsDown() throws Exception {
        assumeTrue(
                hearsHangUps(), "these tests run under nohup, whose children do not hear SIGHUP");
        CommandRun closed = shell("closed", List.of());
        closed.type("up docker --nodes 2\npartition n1");
        closed.await("fault", () -> closed.said().contains("fault 1"));
        // A closed terminal sends this signal to its processes.
        Process hangUp = new ProcessBuilder("sh", "-c", "kill -HUP " + closed.pid()).start();
        assertThat(hangUp.waitFor()).isZero();
        closed.awaitEnd();
        assertThat(closed.err()).doesNotContain("\tat ");
        assertThat(typed(session(), "attach")).doesNotContain("process " + closed.pid());
    }

    /** Returns whether this process reacts to SIGHUP. Child processes inherit ignored signals. */
    private static boolean hearsHangUps() throws IOException {
        String ignored =
                Files.readAllLines(Path.of("/proc/self/status")).stream()
                        .filter(line -> line.startsWith("SigIgn:"))
                        .findFirst()
                        .orElseThrow();
        int hangUp = 1;
        return (Long.parseUnsignedLong(ignored.substring("SigIgn:".length()).strip(), 16)
                                >> (hangUp - 1)
                        & 1)
                == 0;
    }

    /**
     * The shell connects through a relay, so that the test can cut the connection without touching
     * the engine.
     */
    @Test
    void shellReportsADeadEngineAndContinues() throws Exception {
        CommandRun run;
        Path socket = folder.resolve("engine.sock");
        try (var relay = new EngineRelay(socket)) {
            run = shell("relayed", List.of(relay.variable()));
            run.type("up docker --nodes 1");
            run.await("cluster", () -> run.said().contains("is leader in term"));
        }
        run.await("warning", () -> run.said().contains("and run this again"));
        run.type("kill n1\nget x\nexit");
        run.awaitEnd();
        assertThat(run.out()).as("nodes need no engine to answer").contains("ok  no value");
        assertThat(run.said())
                .contains("the connection to the Docker daemon at unix://" + socket + " was lost")
                .doesNotContain("\tat ");
        CommandRun clean = CommandRun.start(folder.resolve("clean"), List.of(), List.of("clean"));
        assertThat(clean.awaitEnd()).as(clean.err()).isZero();
    }

    @Test
    void missingEngineIsReportedInOneSentence() throws Exception {
        CommandRun run =
                CommandRun.start(
                        folder.resolve("none"),
                        List.of("DOCKER_HOST=unix://" + folder.resolve("nobody.sock")),
                        List.of("shell", "-c", "up docker"));
        assertThat(run.awaitEnd()).isEqualTo(255);
        assertThat(run.err().lines()).hasSize(1).allMatch(line -> line.startsWith("raft: "));
    }

    private CommandRun shell(String name, List<String> environment) throws IOException {
        return CommandRun.start(
                folder.resolve(name), environment, List.of("shell", "--keep-going"));
    }
}
