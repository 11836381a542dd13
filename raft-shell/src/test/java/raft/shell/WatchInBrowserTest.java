package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Runs {@code watch} in a real terminal and takes the pictures for the documentation. */
@Tag("browser")
@Tag("terminal")
final class WatchInBrowserTest {
    @TempDir Path folder;

    @BeforeAll
    static void thereIsATerminal() {
        Tmux.assumeThere();
    }

    /** Cuts off the leader, so that its log differs from the logs of the other nodes. */
    @Test
    void aPartitionOnTwoSizesOfTerminals() throws Exception {
        try (Browser browser = Browser.require();
                Tmux terminal = new Tmux()) {
            terminal.start(80, Map.of("RAFT_SHELL_HISTORY", folder.resolve("lines").toString()));
            terminal.await("raft>");
            terminal.resize(80, 24);
            terminal.line("up sim --seed 11 --rough");
            terminal.await("is leader in term 1");
            terminal.line("workload register --rate 40");
            terminal.await("in the background");
            terminal.line("watch");
            terminal.await("★");
            terminal.press("p");
            terminal.await("became leader in term 2");
            picture(browser, terminal, 80, 24);
            terminal.resize(200, 50);
            terminal.await("╔══");
            picture(browser, terminal, 200, 50);
            terminal.press("q");
            terminal.leave();
        }
    }

    private void picture(Browser browser, Tmux terminal, int columns, int rows) throws Exception {
        Path page = folder.resolve("screen.html");
        String screen = terminal.colouredScreen();
        while (!screen.contains("▶")) {
            // Try again until the screen shows a message in flight.
            screen = terminal.colouredScreen();
        }
        Files.writeString(page, TerminalPicture.html(screen));
        browser.size(TerminalPicture.width(columns), TerminalPicture.height(rows));
        browser.open(page.toUri().toString());
        assertThat(browser.text("body")).contains("LEADER", "is cut off from");
        assertThat(browser.number("document.documentElement.scrollWidth"))
                .isEqualTo(TerminalPicture.width(columns));
        browser.picture("watch-" + columns + "x" + rows);
    }
}
