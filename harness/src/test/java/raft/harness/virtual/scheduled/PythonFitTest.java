package raft.harness.virtual.scheduled;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.testing.NeedsPrograms;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Runs the script of {@link PythonImage} with this machine's Python. */
@NeedsPrograms("python3")
final class PythonFitTest {
    private static final String SCRIPT =
            "src/main/resources/raft/harness/virtual/scheduled/fits.py";

    @TempDir private Path folder;

    /** Returns the exit status and the output. */
    private String check(String client) throws Exception {
        Files.writeString(folder.resolve("client.py"), client);
        Process python =
                new ProcessBuilder("python3", SCRIPT, folder.toString())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(python.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return (python.waitFor() + " " + output).strip();
    }

    @Test
    void anUnknownSyntaxNamesItsLine() throws Exception {
        assertThat(check("x = 1\nunless x: pass\n"))
                .matches("3 has a syntax that Python 3.\\d+ does not know \\(client.py, line 2\\)");
    }

    @Test
    void aMissingNameOfTheStandardLibraryIsNamed() throws Exception {
        assertThat(check("from typing import Later\n"))
                .startsWith("4 uses typing.Later, which Python 3.");
        assertThat(
                        check(
"""
import http.client as web
try:
    web.later()
except OSError:
    pass
"""))
                .startsWith("4 uses http.client.later");
    }

    @Test
    void aClientThatCopesWithOlderVersionsFits() throws Exception {
        Files.writeString(folder.resolve("queue.py"), "own = 1\n");

        assertThat(
                        check(
                                """
                                import http.client, queue, string, sys, time, urllib.parse
                                from concurrent import futures
                                from raftlab import Client
                                try:
                                    from typing import Later
                                except ImportError:
                                    Later = None
                                if sys.version_info >= (4, 0):
                                    time.later()
                                def shout(string):
                                    return string.upper(), queue.own, http.client.OK, urllib.parse.quote
                                raise SystemExit("the client must not run")
                                """))
                .isEqualTo("0");
    }
}
