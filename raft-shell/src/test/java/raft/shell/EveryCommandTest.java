package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import picocli.CommandLine;

import raft.shell.live.Session;
import raft.shell.repl.Engine;

import tools.jackson.databind.json.JsonMapper;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Checks that commands print JSON lines with {@code --output json}, and that their tables fit a
 * narrow terminal.
 *
 * <p>Add each new command that has {@code --output} to this test. Otherwise, {@link
 * #everyCommandIsHere} fails.
 */
final class EveryCommandTest {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    /**
     * What to type for each command. Text before the last ";" is preparation. HERE stands for the
     * test's folder, OWN for the folder of the cluster's run.
     */
    private static final Map<String, String> TYPED = new LinkedHashMap<>();

    static {
        for (String line :
                List.of(
                        "up sim --nodes 3 --seed 7",
                        "down",
                        "attach",
                        "status",
                        "log",
                        "wait leader",
                        "trace",
                        "members",
                        "get",
                        "get x",
                        "put x 1",
                        "cas x 1 2",
                        "delete x",
                        "append list 1",
                        "incr n",
                        "add set 1",
                        "enqueue q 1",
                        "enqueue q 1; dequeue q",
                        "acquire lock",
                        "acquire lock; release lock",
                        "partition leader",
                        "kill n3",
                        "stop n3",
                        "kill n3; start n3",
                        "pause n1",
                        "partition n1; faults",
                        "partition n1; heal",
                        "packets delay 5ms",
                        "clock n2 +5s",
                        "disk n1 slow",
                        "inject kill-leader",
                        "transfer n1",
                        "elect n1",
                        "snapshot n1",
                        "members remove n1",
                        "workload register --rate 20",
                        "workload register --rate 20; workload stop",
                        "tour",
                        "tour first-steps",
                        "load 1 --time-limit 1s",
                        "step",
                        "back",
                        "goto #20",
                        "goto violation",
                        "goto #20; pending",
                        "goto 0; wait leader; deliver next",
                        "goto 0; wait leader; drop next",
                        "goto 0; wait leader; dup next",
                        "goto 0; wait leader; delay next 5ms",
                        "why n1.term",
                        "branch here",
                        "save",
                        "test --cluster sim --seed 7 --time-limit 2s --store HERE",
                        "test --cluster sim --seed 7 --time-limit 2s --faults none --store HERE;"
                                + " replay --store HERE",
                        "search --count 1 --time-limit 5s --store HERE",
                        "check",
                        "report",
                        "history list",
                        "history show",
                        "history show --stats",
                        "history show --timeline",
                        "history diff OWN OWN",
                        "history export OWN --format jsonl",
                        "history export OWN --format edn --file HERE/out.edn",
                        "history export OWN --format jsonl --file HERE/out.jsonl; history import"
                                + " HERE/out.jsonl",
                        "speed")) {
            String command = line.substring(line.lastIndexOf(';') + 1).strip();
            TYPED.put(command, line);
        }
    }

    /** Commands that are not tested here, with the reason. */
    private static final Map<String, String> ELSEWHERE =
            Map.ofEntries(
                    Map.entry("output", "simulated nodes print nothing"),
                    Map.entry("doctor", "its status depends on the machine; see DoctorCommandTest"),
                    Map.entry("clean", "removes the leftovers of other tests"),
                    Map.entry("history open", "opens a browser"),
                    Map.entry("serve", "runs until the user stops it"),
                    Map.entry("findings keep", "writes to the working folder; see FindingLifeTest"),
                    Map.entry(
                            "findings accept", "writes to the working folder; see FindingLifeTest"),
                    Map.entry("findings export", "needs a finding; see FindingLifeTest"),
                    Map.entry("shrink", "needs a failure; see ShrinkTest"),
                    Map.entry("nightly", "runs for minutes, see its own test"),
                    Map.entry("sim score", "runs for minutes, see its own test"));

    @TempDir private Path folder;

    static List<String> commands() {
        return List.copyOf(TYPED.keySet());
    }

    @Test
    void everyCommandIsHere() {
        TreeSet<String> offering = new TreeSet<>();
        collect(Verbs.commandLine(new Session(Path.of("."), line -> {})), "", offering);
        List<String> missing = new ArrayList<>();
        for (String command : offering) {
            if (!ELSEWHERE.containsKey(command)
                    && TYPED.keySet().stream()
                            .noneMatch(typed -> (typed + " ").startsWith(command + " "))) {
                missing.add(command);
            }
        }
        assertThat(missing).isEmpty();
        assertThat(offering).containsAll(ELSEWHERE.keySet());
    }

    private static void collect(CommandLine command, String path, TreeSet<String> offering) {
        if (command.getSubcommands().isEmpty()
                && command.getCommandSpec().findOption("--output") != null) {
            offering.add(path);
        }
        command.getSubcommands()
                .forEach((name, sub) -> collect(sub, (path + " " + name).strip(), offering));
    }

    @ParameterizedTest
    @MethodSource("commands")
    @Tag("slow")
    void everyLineIsJson(String command) {
        String said = said(command, " --output json", 80);
        assertThat(said).isNotBlank();
        for (String line : said.lines().toList()) {
            assertThatCode(() -> JSON.readTree(line)).as(line).doesNotThrowAnyException();
        }
    }

    @Test
    void outputOfTheShellIsTheDefaultOfItsCommands() {
        StringWriter said = new StringWriter();
        try (Session session = new Session(folder, line -> {})) {
            CommandLine raft = Main.commandLine(session).setOut(new PrintWriter(said));
            String script = "up sim --seed 7; put x 1; get x --output text";

            assertThat(raft.execute("shell", "--output", "json", "-c", script)).isZero();
        }

        List<String> lines = said.toString().lines().toList();
        assertThat(JSON.readTree(lines.get(1)).path("outcome").asString()).isEqualTo("ok");
        assertThat(lines.get(2)).startsWith("ok  1");
    }

    /** Only tables must fit: a long sentence is still readable if the terminal wraps it. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "status",
                "members",
                "log",
                "trace",
                "partition n1; faults",
                "goto #20; pending",
                "step",
                "tour",
                "history show"
            })
    void tablesFitFortyColumns(String command) {
        String last = command.substring(command.lastIndexOf(';') + 1).strip();
        assertThat(said(last, "", 40).lines().filter(line -> line.length() > 40)).isEmpty();
    }

    private String said(String command, String options, int columns) {
        StringWriter said = new StringWriter();
        StringWriter complaints = new StringWriter();
        PrintWriter nowhere = new PrintWriter(new StringWriter());
        try (Session session = new Session(folder, line -> {})) {
            session.setColumns(columns);
            Engine prepare = Verbs.engine(session, nowhere, nowhere);
            assertThat(prepare.line("up sim --nodes 3 --seed 7; put x 1")).isZero();
            String own = session.cluster().folder().toString();
            String typed =
                    TYPED.get(command).replace("HERE", folder.toString()).replace("OWN", own);
            if (typed.contains(";")) {
                assertThat(prepare.line(typed.substring(0, typed.lastIndexOf(';')))).isZero();
            }
            Engine engine =
                    Verbs.engine(
                            session,
                            new PrintWriter(said, true),
                            new PrintWriter(complaints, true));
            int status = engine.line(typed.substring(typed.lastIndexOf(';') + 1).strip() + options);
            // Status 2 is fine: a fault's effect was not proven, or there was not enough evidence.
            assertThat(status).as(said + "" + complaints).isIn(0, 2);
        }
        return said.toString();
    }
}
