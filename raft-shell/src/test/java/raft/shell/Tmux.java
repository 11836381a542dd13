package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * A real terminal: tests press keys and read the screen. It has its own tmux server, so it does not
 * affect other sessions.
 */
final class Tmux implements AutoCloseable {
    private static final Path HOME = Path.of("..").toAbsolutePath().normalize();
    private static final long PATIENCE_NANOS = Duration.ofSeconds(90).toNanos();
    private static final long LOOK_EVERY_MILLIS = 80;

    private final String server =
            "raft-test-" + ProcessHandle.current().pid() + "-" + System.nanoTime();

    /** Skips the test if tmux is missing. */
    static void assumeThere() {
        boolean there;
        try {
            Process process = new ProcessBuilder("tmux", "-V").redirectErrorStream(true).start();
            there = process.waitFor(10, TimeUnit.SECONDS) && process.exitValue() == 0;
        } catch (IOException e) {
            there = false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            there = false;
        }
        if (!there) {
            System.out.println(
                    "SKIPPED the terminal tests: tmux is missing (apt-get install tmux)");
        }
        assumeTrue(there, "tmux is missing");
    }

    /** Runs a {@code ./raft} command in the terminal, then prints "LEFT" and its exit status. */
    void start(int columns, Map<String, String> environment, String... words)
            throws IOException, InterruptedException {
        // Ctrl-C reaches all processes in the terminal. The sh that starts ./raft must survive it,
        // to print the exit status.
        StringBuilder line = new StringBuilder("trap : INT; env RAFT_NO_BUILD=1");
        environment.forEach(
                (name, value) -> line.append(" ").append(name).append("=").append(value));
        line.append(" ./raft");
        for (String word : words) {
            line.append(" ").append(word);
        }
        line.append("; echo LEFT $?; exec sleep 300");
        tmux(
                "-f",
                "/dev/null",
                "new-session",
                "-d",
                "-s",
                "raft",
                "-x",
                "" + columns,
                "-y",
                "40",
                "-c",
                HOME.toString(),
                "sh",
                "-c",
                line.toString());
    }

    /** Types text literally: a word like "Enter" is not treated as a key. */
    void type(String text) throws IOException, InterruptedException {
        tmux("send-keys", "-t", "raft", "-l", text);
    }

    /** Presses a key, for example "Enter", "Tab", "C-c" or "Up". */
    void press(String key) throws IOException, InterruptedException {
        tmux("send-keys", "-t", "raft", key);
    }

    void line(String text) throws IOException, InterruptedException {
        type(text);
        press("Enter");
    }

    /** Returns the text on the screen and up to 200 lines above it. */
    String screen() throws IOException, InterruptedException {
        return tmux("capture-pane", "-p", "-t", "raft", "-S", "-200");
    }

    /** Returns the text on the screen with its colours. Lines keep their trailing spaces. */
    String colouredScreen() throws IOException, InterruptedException {
        return tmux("capture-pane", "-p", "-e", "-N", "-t", "raft").stripTrailing();
    }

    void resize(int columns, int rows) throws IOException, InterruptedException {
        tmux("resize-window", "-t", "raft", "-x", "" + columns, "-y", "" + rows);
    }

    /** Returns the process id of the {@code sh} that started {@code ./raft}. */
    long pid() throws IOException, InterruptedException {
        return Long.parseLong(tmux("list-panes", "-t", "raft", "-F", "#{pane_pid}").strip());
    }

    void await(String text) throws IOException, InterruptedException {
        await(screen -> screen.contains(text), "'" + text + "'");
    }

    /** Waits until the screen meets a condition, and returns that screen. Fails after 90 s. */
    String await(Predicate<String> holds, String what) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + PATIENCE_NANOS;
        String seen = screen();
        while (!holds.test(seen)) {
            assertThat(System.nanoTime())
                    .as("waiting for %s, the screen is%n%s", what, seen.stripTrailing())
                    .isLessThan(deadline);
            TimeUnit.MILLISECONDS.sleep(LOOK_EVERY_MILLIS);
            seen = screen();
        }
        return seen;
    }

    /**
     * Leaves the lab's shell. Waits for the prompt first, because only the prompt reacts to Ctrl-D.
     */
    void leave() throws IOException, InterruptedException {
        await(screen -> prompt(screen).endsWith(">"), "the prompt");
        press("C-d");
    }

    /** Returns the last prompt on the screen with the text typed there. */
    static String prompt(String screen) {
        return screen.lines()
                .filter(line -> line.matches("(raft|n\\d t\\d+|no leader)> ?.*"))
                .reduce("", (before, line) -> line)
                .stripTrailing();
    }

    private String tmux(String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("tmux", "-L", server));
        command.addAll(List.of(words));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().remove("TMUX");
        builder.environment().put("LC_ALL", "C.UTF-8");
        Process process = builder.start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(20, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).as("%s: %s", command, out).isZero();
        return out;
    }

    /** Closes the terminal, as if the user closed its window. */
    @Override
    public void close() throws IOException {
        Process process = new ProcessBuilder("tmux", "-L", server, "kill-server").start();
        assertThat(process.onExit().orTimeout(20, TimeUnit.SECONDS).join()).isNotNull();
    }
}
