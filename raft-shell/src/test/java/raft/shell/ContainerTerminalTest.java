package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** {@code ./raft} in a real terminal on real containers: the first steps of a new user. */
@Tag("containers")
@Tag("terminal")
final class ContainerTerminalTest {
    private static final Pattern PROMPT = Pattern.compile("(n\\d) t(\\d+)>.*");

    /**
     * On a busy machine, the shell may miss the election. It then announces the new leader with
     * "answers again as".
     */
    private static final Pattern LEADER =
            Pattern.compile("(n\\d) (?:became|answers again as) leader in term (\\d+)");

    @TempDir Path folder;

    @BeforeAll
    static void thereAreATerminalAndAnEngine() {
        Tmux.assumeThere();
        CommandRun.requireContainers();
    }

    /** Returns how often the nodes' logs were printed. */
    private static long logs(String screen) {
        return screen.lines()
                .filter(line -> line.startsWith("each cell is an entry's term"))
                .count();
    }

    @Test
    void firstStepsOfANewUser() throws Exception {
        try (Tmux terminal = new Tmux()) {
            terminal.start(100, Map.of("RAFT_SHELL_HISTORY", folder.resolve("lines").toString()));
            terminal.await("raft>");
            terminal.line("up docker --nodes 3");
            terminal.await("3 nodes in Docker");
            // The prompt shows the current leader, even if the user types nothing.
            terminal.await(s -> PROMPT.matcher(Tmux.prompt(s)).matches(), "a leader in the prompt");
            terminal.line("put x 1 --timeout 1m");
            terminal.await("ok  x = 1");
            terminal.line("get x --timeout 1m");
            terminal.await("ok  1");
            terminal.line("workload register --rate 50");
            terminal.await("in the background");
            // The prompt names no leader during an election.
            String led =
                    terminal.await(s -> PROMPT.matcher(Tmux.prompt(s)).matches(), "a leader again");
            Matcher before = PROMPT.matcher(Tmux.prompt(led));
            assertThat(before.matches()).isTrue();
            String deposed = before.group(1);
            long term = Long.parseLong(before.group(2));

            // The election is announced above a half-typed line, and the prompt shows the new
            // leader.
            terminal.line("partition " + deposed);
            terminal.type("stat");
            terminal.await("fault 1:");
            terminal.await(screen -> newest(screen) > term, "another leader");
            terminal.await(
                    screen ->
                            Tmux.prompt(screen).matches("n\\d t\\d+> stat")
                                    && !Tmux.prompt(screen).startsWith(deposed),
                    "the line being typed, after a prompt with the new leader");
            terminal.press("Tab");
            terminal.press("Enter");
            // The status says that the nodes disagree about the leader, or that not all know it.
            terminal.await(" the leader: ");

            terminal.line("heal");
            terminal.await("fault 1 healed");
            terminal.line("workload stop");
            terminal.await("register has stopped");
            // The old leader replaces its log with the new leader's. This can take a while.
            terminal.line("wait " + deposed + ".term>" + term + " --timeout 60s");
            terminal.await(deposed + ".term>" + term + " holds");
            for (int looks = 1; !terminal.screen().contains("the logs agree"); looks++) {
                assertThat(looks).as(terminal.screen()).isLessThan(30);
                terminal.line("wait 1s; log");
                int seen = looks;
                terminal.await(screen -> logs(screen) >= seen, "the logs");
            }
            terminal.line("check");
            terminal.await("what has been recorded so far: valid");
            terminal.line("history show --process nemesis");
            terminal.await("partition");
            terminal.leave();
            terminal.await("LEFT 0");
            assertThat(terminal.screen()).contains("the cluster is down");
        }
    }

    private static long newest(String screen) {
        return LEADER.matcher(screen)
                .results()
                .mapToLong(found -> Long.parseLong(found.group(2)))
                .max()
                .orElse(0);
    }
}
