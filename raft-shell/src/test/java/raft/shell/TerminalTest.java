package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** {@code ./raft} in a real terminal, on simulated nodes that run in real time. */
@Tag("terminal")
final class TerminalTest {
    @TempDir Path folder;

    private final Tmux terminal = new Tmux();

    @BeforeAll
    static void thereIsATerminal() {
        Tmux.assumeThere();
    }

    private void open(int columns, Map<String, String> more) throws Exception {
        Map<String, String> environment = new java.util.TreeMap<>(more);
        environment.putIfAbsent("RAFT_SHELL_HISTORY", folder.resolve("lines").toString());
        terminal.start(columns, environment);
        terminal.await("raft>");
    }

    @Test
    void firstStepsOfANewUser() throws Exception {
        try (Tmux closed = terminal) {
            assertThat(closed).isNotNull();
            open(100, Map.of());
            terminal.line("up sim --seed 7");
            terminal.await("is leader in term 1");
            terminal.line("put x 1");
            terminal.await("ok  x = 1");
            terminal.line("workload register --rate 50");
            terminal.await("in the background");
            terminal.line("partition leader");
            terminal.await("fault 1:");
            terminal.type("stat");
            terminal.await("became leader in term 2");
            terminal.await(s -> Tmux.prompt(s).endsWith("> stat"), "the line being typed");
            terminal.press("Tab");
            terminal.press("Enter");
            terminal.await("node  role");
            terminal.line("heal");
            terminal.await("fault 1 healed");
            terminal.line("workload stop");
            terminal.await("register has stopped");
            terminal.line("check");
            terminal.await("what has been recorded so far: valid");
            terminal.line("history show");
            terminal.await("invoke write");
            terminal.press("q"); // The list is longer than the screen, so it opens in a pager.
            terminal.leave();
            terminal.await("LEFT 0");
        }
    }

    @Test
    void ctrlCEndsTheCommandAndNotTheShell() throws Exception {
        try (Tmux closed = terminal) {
            assertThat(closed).isNotNull();
            open(80, Map.of());
            terminal.line("up sim --nodes 3 --seed 7");
            terminal.await("is leader in term 1");
            terminal.line("trace -f");
            terminal.await("votes for");
            terminal.press("C-c");
            terminal.line("wait 1000s");
            // A command that takes long shows its progress.
            terminal.await("… wait");
            terminal.press("C-c");
            terminal.await("interrupted");
            terminal.line("get nothing");
            terminal.await("ok  no value");
            terminal.leave();
            terminal.await("LEFT");
        }
    }

    @Test
    void watchBreaksAndHealsAClusterAndMovesInTime() throws Exception {
        try (Tmux closed = terminal) {
            assertThat(closed).isNotNull();
            open(80, Map.of());
            terminal.line("up sim --seed 7");
            terminal.await("is leader in term 1");
            terminal.line("watch");
            terminal.await("LEADER");
            terminal.press("p");
            terminal.await("is cut off from");
            terminal.await("became leader in term 2");
            terminal.press("Space");
            terminal.await("paused");
            long event = event(terminal.screen());
            terminal.press("Right");
            terminal.await(s -> event(s) == event + 1, "the next event");
            terminal.press("Left");
            terminal.await(s -> event(s) == event, "the event before");
            terminal.press("h");
            terminal.await("fault 1 healed");
            terminal.resize(200, 50);
            terminal.await("╔══");
            terminal.press("C-c");
            terminal.await(s -> Tmux.prompt(s).contains(">"), "the prompt");
            // The previous screen is back, and typed text is visible again.
            assertThat(terminal.screen()).contains("is leader in term 1").doesNotContain("╔══");
            terminal.await(
                    s -> s.lines().toList().getLast().contains("no active faults"),
                    "the status line in the new last row");
            assertThat(terminal.screen()).contains("t1> watch");
            terminal.line("get nothing");
            terminal.await("ok  no value");
            terminal.leave();
            terminal.await("LEFT");
        }
    }

    private static long event(String screen) {
        Matcher event = Pattern.compile("event (\\d+) ").matcher(screen);
        return event.find() ? Long.parseLong(event.group(1)) : -1;
    }

    @Test
    void sixtyColumnsAndNoColourAreEnough() throws Exception {
        try (Tmux closed = terminal) {
            assertThat(closed).isNotNull();
            open(60, Map.of("NO_COLOR", "1"));
            terminal.line("up sim --seed 7");
            terminal.await("is leader in term 1");
            terminal.line("status");
            terminal.await("node  role");
            terminal.line("log");
            terminal.await("the logs agree");
            assertThat(terminal.screen().lines()).allMatch(line -> line.length() <= 60);
        }
    }

    @Test
    void aLongErrorIsWrappedBetweenWords() throws Exception {
        try (Tmux closed = terminal) {
            assertThat(closed).isNotNull();
            terminal.start(60, Map.of(), "test", "--faults", "nonsense");
            terminal.await("LEFT 254");
            terminal.await(
                    screen -> screen.lines().allMatch(line -> line.matches("(raft: |  |LEFT).*|")),
                    "only lines that the lab has wrapped");
        }
    }

    @Test
    void aDumbTerminalWorks() throws Exception {
        try (Tmux closed = terminal) {
            assertThat(closed).isNotNull();
            open(80, Map.of("TERM", "dumb"));
            terminal.line("up sim --nodes 3 --seed 7");
            terminal.await("is leader in term 1");
            terminal.line("put x 1");
            terminal.await("ok  x = 1");
            terminal.line("exit");
            terminal.await("LEFT 0");
        }
    }

    @Test
    void shellWarnsAndContinuesIfItsHistoryCannotBeSaved() throws Exception {
        Path blocked = Files.writeString(folder.resolve("file"), "");
        try (Tmux closed = terminal) {
            assertThat(closed).isNotNull();
            terminal.start(80, Map.of("RAFT_SHELL_HISTORY", blocked.resolve("lines").toString()));
            terminal.await("your commands are not saved for later sessions");
            terminal.line("tour");
            terminal.await("figure-8");
        }
    }

    /** In a pipe there is no prompt and no colour, and the exit status is that of the script. */
    @Test
    void aPipeGetsAnswersOnly() throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder("./raft", "shell").directory(Path.of("..").toFile());
        builder.environment().put("RAFT_NO_BUILD", "1");
        Path out = folder.resolve("out");
        builder.redirectOutput(out.toFile());
        builder.redirectError(folder.resolve("err").toFile());
        Path script =
                Files.writeString(folder.resolve("in"), "up sim --seed 7\nget x\nkill n9\nget x\n");
        builder.redirectInput(script.toFile());
        assertThat(builder.start().waitFor()).isEqualTo(254);
        assertThat(Files.readString(out))
                .contains("ok  no value")
                .doesNotContain("raft>")
                .doesNotContain("\u001b");
        assertThat(Files.readString(folder.resolve("err"))).contains("there is no node 'n9'");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    @EnabledOnOs(OS.LINUX)
    void aSearchRunsOnATerminalOfAnySize(int size) throws Exception {
        String line = "stty cols %d rows %1$d; ../raft search --cluster sim --count 2 --store '%s'";
        Path output = folder.resolve("output");
        Process script =
                new ProcessBuilder("script", "-qec", line.formatted(size, folder), "/dev/null")
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();

        assertThat(script.waitFor()).as(Files.readString(output)).isZero();
    }
}
