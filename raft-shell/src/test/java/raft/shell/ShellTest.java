package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;

import org.jline.terminal.Terminal;
import org.jline.terminal.impl.ExternalTerminal;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.cluster.NodeStatus;
import raft.shell.live.News;
import raft.shell.live.Session;
import raft.shell.repl.Engine;
import raft.shell.repl.Repl;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** Scripts and the prompt on a simulated cluster. */
final class ShellTest {
    @TempDir Path folder;

    private final StringWriter out = new StringWriter();
    private Session session;

    @BeforeEach
    void open() {
        session = new Session(folder, line -> {});
    }

    @AfterEach
    void close() {
        session.close();
    }

    private int script(String... lines) {
        return engine().script(List.of(lines), false, true);
    }

    private Engine engine() {
        PrintWriter writer = new PrintWriter(out, true);
        return Verbs.engine(session, writer, writer);
    }

    @Test
    void aWorkloadThatTheShellCannotCheckIsRefused() {
        assertThat(script("up sim --seed 7", "workload versioned-register")).isEqualTo(254);
        assertThat(out.toString()).contains("./raft test --workload versioned-register");
    }

    @Test
    void aFamilyHealsKindsWithOtherNames() {
        assertThat(script("up sim --seed 7", "inject stop-one", "heal kill", "faults")).isZero();
        assertThat(out.toString()).endsWith("no active faults\n");
    }

    @Test
    void optionsOfTheSimulationAreNotIgnored() {
        assertThat(script("up docker --rough")).isEqualTo(254);
        assertThat(script("up sim --speed -1")).isEqualTo(254);
        assertThat(script("up --rough")).isZero();
        assertThat(session.cluster().isSimulated()).isTrue();
    }

    @Test
    void aPersonWritesCutsTheLeaderOffAndFindsBothSidesDisagreeing() {
        assertThat(
                        script(
                                "up sim --seed 7",
                                "put x 1",
                                "partition leader",
                                "wait term>=2",
                                "wait 200ms",
                                "status",
                                "heal",
                                "wait 1s",
                                "get x",
                                "check"))
                .isZero();
        assertThat(out.toString())
                .contains("x = 1")
                .contains("n4 is cut off from n1,n2,n3,n5")
                .contains("the nodes disagree about the leader")
                .contains("fault 1 healed")
                .contains("valid");
    }

    @Test
    void aRequestWithoutANodeWaitsForTheNextLeader() {
        assertThat(script("up sim --seed 11", "kill leader", "put x 1", "get x")).isZero();
        assertThat(out.toString()).contains("ok  x = 1").contains("term 2");
        // A request to a named node does not wait for a leader.
        assertThat(script("kill leader", "put x 2 --node n1")).isNotZero();
        assertThat(out.toString()).contains("failed  it certainly did not happen");
    }

    /** With this seed, n4 is the leader. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "kill n1 n2 | kill [n1]; kill [n2]",
                "stop n1, n2; start n2 n1 | ''",
                "kill follower; pause follower | kill [n1]; pause [n2]",
                "kill follower n1 | kill [n2]; kill [n1]",
                "kill n3 n4 n5; wait 3s; kill follower; heal n3 n4 n5 | kill [n1]",
                "disk followers full | disk full on [n1, n2, n3, n5]",
                "clock n1 n2 5s | wall clock wrong by 5000 ms on [n1, n2]",
                "disk n1 n2 slow 0.2s | every sync 200 ms slower on [n1, n2]",
                "kill n1 n2 n3; heal 1 n3 | kill [n2]",
                "pause all; heal all | ''",
            })
    void nodesAndAmountsCanBeWrittenAsUsersExpect(String line, String active) {
        assertThat(script("up sim --seed 7", line)).as("%s", out).isZero();
        assertThat(session.cluster().activeFaults().stream().map(one -> one.span().action()))
                .containsExactlyElementsOf(Splitter.on("; ").omitEmptyStrings().split(active));
    }

    @Test
    void aWordFromOtherToolsLeadsToOurVerb() {
        assertThat(script("skew n2 5s")).isEqualTo(254);
        assertThat(out.toString()).contains("Did you mean clock?");
    }

    @Test
    void clockCanBeSetBack() {
        assertThat(script("up sim --nodes 3", "clock leader -200ms", "faults"))
                .as("%s", out)
                .isZero();
        assertThat(afterLast("raft> faults")).contains("clock leader -200ms");
    }

    @Test
    void diskFaultIsRecordedWithItsNumber() {
        assertThat(script("up sim --nodes 3", "disk n1 slow 20", "faults")).as("%s", out).isZero();
        assertThat(afterLast("raft> faults")).contains("disk n1 slow 20,");
    }

    @Test
    void membershipFaultOfTheCatalogueIsHealed() {
        assertThat(script("up sim --nodes 3", "inject membership-replace", "heal"))
                .as("%s", out)
                .isZero();
        assertThat(afterLast("raft> heal")).contains("the voters are [n1, n2, n3]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"remove", "replace"})
    void memberComesBackWhenItIsAdded(String change) {
        assertThat(
                        script(
                                "up sim --nodes 3 --seed 7",
                                "put x 1",
                                "members " + change + " n2",
                                "members add n2",
                                "transfer n2",
                                "get x --node n2"))
                .as("%s", out)
                .isZero();
        assertThat(afterLast("raft> get")).contains("ok  1  (n2");
    }

    @Test
    void logShowsTheNewestEntriesEvenIfANodeLags() throws InterruptedException {
        assertThat(
                        script(
                                "up sim --nodes 3 --seed 7",
                                "workload register --rate 1000",
                                "wait 100ms",
                                "partition n1",
                                "wait 1s"))
                .as("%s", out)
                .isZero();
        long last =
                session.cluster().statuses().stream()
                        .mapToLong(NodeStatus::lastIndex)
                        .max()
                        .orElseThrow();
        assertThat(last).isGreaterThan(300);
        for (String line : List.of("log", "log leader")) {
            assertThat(script(line)).isZero();
            assertThat(afterLast("raft> log")).containsPattern("(?m)^ +" + last + "[ *] ");
        }
    }

    @Test
    void aLogIsShownFromTheIndexThatWasAskedFor() {
        assertThat(
                        script(
                                "up sim --nodes 3 --seed 7",
                                "workload register --rate 100",
                                "wait 3s",
                                "log --since 20 --count 3"))
                .isZero();
        assertThat(afterLast("raft> log"))
                .containsPattern("(?m)^ +20  .*\n +21  .*\n +22  .*\n commit");
    }

    /**
     * When there are two leaders, the old one usually steps down before a user can type 'status'.
     * So the shell announces the disagreement by itself. A longer election timeout leaves time to
     * look.
     */
    @Test
    void twoLeadersAreAnnouncedAndLongTimeoutsLeaveTimeToLook() {
        List<String> told = new CopyOnWriteArrayList<>();
        session.setAnnounce(news -> told.add(news.words()));
        assertThat(
                        script(
                                "up sim --seed 11 --election-timeout 3s",
                                "put x 1",
                                "partition leader",
                                "wait term>=2",
                                "wait 300ms",
                                "status",
                                "wait 6s"))
                .isZero();
        assertThat(told).anyMatch(line -> line.startsWith("the nodes disagree about the leader: "));
        assertThat(told).anyMatch(line -> line.contains("stepped down and is follower in term 1"));
        assertThat(out.toString()).contains("the nodes disagree about the leader");
    }

    @Test
    void aSessionThatCannotBeSavedIsAProblemThatScriptsPrint() throws IOException {
        List<News> told = new CopyOnWriteArrayList<>();
        session.setAnnounce(told::add);
        assertThat(script("up sim --seed 11", "put x 1")).isZero();
        Files.createDirectories(
                session.cluster().folder().resolve(Session.JOURNEY).resolve("in-the-way"));
        assertThat(script("down")).isZero();
        assertThat(told)
                .filteredOn(News::isImportant)
                .extracting(News::words)
                .singleElement()
                .asString()
                .contains("cannot be saved for replay");
    }

    @Test
    void theStaleSuffixOfADeposedLeaderIsTruncated() {
        assertThat(script("tour stale-leader")).isZero();
        assertThat(out.toString())
                .contains("the logs differ from index")
                .contains("the logs agree")
                .contains("ok  kept");
    }

    @Test
    void gotoReturnsToAnEarlierEvent() {
        assertThat(script("up sim --nodes 3 --seed 7", "wait 500ms", "goto #20", "why n1.term"))
                .isZero();
        assertThat(out.toString()).contains("at #20,");
    }

    /**
     * Runs a tour twice in one session. {@link TourTest} does not cover this: it uses a new session
     * for each tour.
     */
    @Test
    void aTourIsTheSameAfterAnEarlierOne() {
        String name = "stale-leader";
        assertThat(script("tour " + name)).isZero();
        String first = out.toString();
        out.getBuffer().setLength(0);
        assertThat(script("tour " + name)).isZero();
        assertThat(out.toString()).isEqualTo(first);
    }

    /**
     * A typical lesson: load a failing run, go to the violation, ask why, step back and delay one
     * message. The violation is gone. Without the delay, it is still there.
     */
    @Test
    @Tag("slow")
    void oneDeliveryChangedAndTheViolationVanishes() {
        assertThat(script("load --bug C1 --find --time-limit 10s --workload register")).isZero();
        assertThat(script("goto violation")).isZero();
        String there = afterLast("raft> goto violation").lines().skip(1).findFirst().orElseThrow();
        assertThat(there).endsWith("an invariant is broken");
        assertThat(script("why")).isZero();
        assertThat(afterLast("raft> why"))
                .contains("commit rule (§5.4.2)")
                .containsPattern("#[0-9]+ +n[0-9] learned that entries up to [0-9]+ are committed")
                .containsPattern("#[0-9]+ +n[0-9] won the election of term [0-9]+");
        assertThat(script("branch broken", "back", "status", "pending")).isZero();
        assertThat(afterLast("raft> back")).doesNotContain("broken");
        // Find the label of the pending message that breaks the rule.
        String label =
                afterLast("raft> pending")
                        .lines()
                        .filter(line -> line.contains(" AppendAccepted["))
                        .map(line -> line.split(" ", 2)[0])
                        .findFirst()
                        .orElseThrow();
        assertThat(label).matches("m[0-9]+");
        // The delay gives the leader time to write an entry of its own term to disk.
        assertThat(script("delay " + label + " 40ms")).isZero();
        assertThat(script("goto violation")).isZero();
        assertThat(afterLast("raft> goto violation"))
                .contains("no violation: all operations are linearizable");
        assertThat(script("branch broken")).isZero();
        assertThat(afterLast("raft> branch broken").lines()).contains(there);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "leader:                     n4 is cut off from n1,n2,n3,n5",
                "n1,n2 n3,n4,n5:             n1,n2 are cut off from n3,n4,n5",
                "n1 n3:                      n1 is cut off from n3",
                "n1,n2 n3:                   n3 is cut off from n1,n2",
                "n1->n3:                     n1 cannot reach n3",
                "n1 n2 n3:                   all links between n1,n2,n3 are cut"
            })
    void aPartitionCutsWhatItsSidesSay(String words) {
        String[] parts = words.split(": +");
        assertThat(script("up sim --seed 7", "partition " + parts[0])).isZero();
        assertThat(out.toString()).contains("fault 1: " + parts[1] + "\n");
    }

    @Test
    void nextMeansTheFirstPendingMessage() {
        assertThat(script("up sim --nodes 3 --seed 7", "goto #20", "pending")).isZero();
        String first =
                afterLast("raft> pending")
                        .lines()
                        .filter(line -> line.matches("m[0-9].*"))
                        .map(line -> line.replaceFirst("^\\S+ +\\S+ +ms +", ""))
                        .findFirst()
                        .orElseThrow();
        assertThat(script("drop next")).isZero();
        assertThat(afterLast("raft> drop next")).contains("dropped: ").contains(first);
    }

    /**
     * The symbolic link "latest" points to the newest run, which here belongs to the other shell.
     */
    @Test
    void shellShowsItsOwnHistoryEvenIfAnotherStartedLater() {
        assertThat(script("up sim --seed 7", "put mine 1")).isZero();
        try (Session other = new Session(folder, line -> {})) {
            PrintWriter nowhere = new PrintWriter(new StringWriter());
            assertThat(Verbs.engine(other, nowhere, nowhere).line("up sim --seed 8; put theirs 1"))
                    .isZero();
            out.getBuffer().setLength(0);
            assertThat(script("history show")).isZero();
        }
        assertThat(out.toString()).contains("mine").doesNotContain("theirs");
    }

    @Test
    void aLoadedSessionContinuesWhereItWasSaved() {
        String file = folder.resolve("found.json").toString();
        assertThat(
                        script(
                                "up sim --nodes 3 --seed 7",
                                "put x 1",
                                "partition leader",
                                "wait term>=2",
                                "try put x 2",
                                "save " + file,
                                "status"))
                .isZero();
        String status = afterLast("raft> status");
        assertThat(script("down", "load " + file, "status")).isZero();
        assertThat(out.toString().replaceAll("\\s+", " ")).contains("where it was saved");
        assertThat(afterLast("raft> status")).isEqualTo(status);
    }

    @Test
    void savedScriptNamesAChangedMessageOnce() {
        assertThat(script("up sim --nodes 3 --seed 7", "goto #20", "delay next 5ms", "save"))
                .isZero();
        assertThat(afterLast("raft> save").lines()).contains("delay next 5ms");
    }

    @Test
    void savedScriptRepeatsEveryRequestAtTheSameTime() throws IOException {
        Path file = folder.resolve("run.raft");
        Path first = folder.resolve("first.json");
        Path second = folder.resolve("second.json");
        assertThat(
                        script(
                                "up sim --nodes 3 --seed 7",
                                "put 'a key' \"it's\"",
                                "wait 33ms",
                                "incr hits -- -2",
                                "acquire door --client 2",
                                "get hits --read stale --node n1",
                                "get --count 2",
                                "wait 20ms",
                                "partition leader",
                                "try cas x nil 1 --timeout 70ms",
                                "kill leader",
                                "append list 1 --timeout 5s",
                                "wait 7ms",
                                "save " + first,
                                "save " + file))
                .as("%s", out)
                .isZero();
        assertThat(script("down")).isZero();
        assertThat(engine().script(Files.readAllLines(file), false, true)).as("%s", out).isZero();
        assertThat(script("save " + second)).isZero();
        assertThat(second).hasSameTextualContentAs(first);
    }

    @Test
    void saveSaysThatAScriptLacksTheRequestsOfAWorkload() {
        Path file = folder.resolve("run.raft");
        assertThat(script("up sim --seed 7", "workload register", "wait 100ms", "save " + file))
                .isZero();
        assertThat(afterLast("raft> save"))
                .contains("omits the requests that 'workload' sent")
                .doesNotContain("repeats it");
    }

    private String afterLast(String line) {
        String all = out.toString();
        return all.substring(all.lastIndexOf(line));
    }

    /** Ctrl-C interrupts the command's thread. No more seeds are started after that. */
    @Test
    void seedsThatWouldTakeHoursEndWhenInterrupted() throws InterruptedException {
        AtomicInteger status = new AtomicInteger();
        Thread command =
                Thread.ofPlatform()
                        .start(() ->
                                status.set(
                                        engine().line(
                                                        "search --count 1000000"
                                                                + " --time-limit 5 --jobs 1"
                                                                + " --store "
                                                                + folder)));
        command.interrupt();
        assertThat(command.join(Duration.ofMinutes(3))).isTrue();
        assertThat(status).hasValue(255);
    }

    @Test
    void keepGoingAlsoAppliesWithinALine() {
        assertThat(engine().script(List.of("get x; tour"), true, false)).isEqualTo(254);
        assertThat(out.toString()).contains("no cluster is up").contains("figure-8");
    }

    @Test
    void aScriptStopsAtTheFirstErrorAndTryLetsOneFail() {
        assertThat(script("get x", "tour")).isEqualTo(254);
        assertThat(out.toString()).contains("no cluster is up").doesNotContain("figure-8");
        assertThat(script("try get x", "tour")).isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "kill n9",
                "partition n1 n1,n2",
                "partition n1,n2,n3",
                "partition n1->n1",
                "start n2",
                "wait moonrise",
                "why n1.mood",
                "drop m999999",
                "goto",
                "packets delay 5km",
                "clock n1 soon",
                "clock n1 +x",
                "back abc",
                "goto abc",
                "wait 2x",
                "wait ''",
                "up mars"
            })
    void aMistakeIsNamedAndNothingIsLost(String line) {
        assertThat(script("up sim --nodes 3 --seed 7", "put x 1")).isZero();
        assertThat(script(line)).isEqualTo(254);
        assertThat(out.toString()).contains("raft: ").doesNotContain("\tat ");
        assertThat(script("get x")).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"pending", "output n1", "trace", "why n1"})
    void negativeCountIsAMistake(String verb) {
        assertThat(script("up sim --nodes 3 --seed 7", verb + " --count -1")).isEqualTo(254);
        assertThat(out.toString()).containsPattern("--count must be at least [01], not -1");
    }

    @Test
    void thePromptSurvivesWhateverIsTyped() throws IOException {
        Path lines = folder.resolve("lines");
        ByteArrayOutputStream screen = new ByteArrayOutputStream();
        String typed =
                "up sim --nodes 3 --seed 7 --speed 0\nnonsense\nput x 'two words'\nget x\n"
                        + "kill n9\nexit\n";
        try (Terminal terminal =
                new ExternalTerminal(
                        "test",
                        "dumb",
                        new ByteArrayInputStream(typed.getBytes(StandardCharsets.UTF_8)),
                        screen,
                        StandardCharsets.UTF_8)) {
            int status =
                    new Repl(
                                    terminal,
                                    session,
                                    verb -> Verbs.commandLine(session, verb),
                                    Names.byLabel(session),
                                    lines)
                            .run();
            assertThat(status).isZero();
        }
        assertThat(screen.toString(StandardCharsets.UTF_8))
                .contains("nonsense")
                .contains("ok  two words")
                .contains("there is no node 'n9'");
        assertThat(Files.readString(lines)).contains("get x");
    }

    @Test
    void pastedLinesRunOneByOneUntilTheFirstError() throws IOException {
        ByteArrayOutputStream screen = new ByteArrayOutputStream();
        String pasted =
                "\u001b[200~up sim --nodes 3 --seed 7\nput x 1\nkill n9\nput x 2\u001b[201~";
        try (Terminal terminal =
                new ExternalTerminal(
                        "test",
                        "xterm",
                        new ByteArrayInputStream(
                                (pasted + "\rget x\r").getBytes(StandardCharsets.UTF_8)),
                        screen,
                        StandardCharsets.UTF_8)) {
            new Repl(
                            terminal,
                            session,
                            verb -> Verbs.commandLine(session, verb),
                            Names.byLabel(session),
                            null)
                    .run();
        }
        assertThat(screen.toString(StandardCharsets.UTF_8))
                .contains("ok  x = 1")
                .contains("there is no node 'n9'")
                .contains("ok  1")
                .doesNotContain("ok  x = 2");
    }

    @Test
    void helpFitsOnASmallTerminalAndNamesEveryVerb() {
        assertThat(HelpVerb.SCREEN.lines()).hasSizeLessThanOrEqualTo(22);
        assertThat(HelpVerb.SCREEN.lines()).allMatch(line -> line.length() <= 80);
        List<String> words = List.of(HelpVerb.SCREEN.split("[^a-z]+"));
        List<String> prompt = List.copyOf(Main.commandLine(session).getSubcommands().keySet());
        assertThat(Verbs.commandLine(session).getSubcommands().keySet())
                .allMatch(verb -> words.contains(verb) || prompt.contains(verb));
    }
}
