package raft.harness.clients.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.virtual.bin.Python;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** Starts a cluster of two nodes that exist only in a client of the kit for Python. */
@Timeout(300)
@Tag("slow")
final class LifeStepsTest {
    private static final String CLIENT =
"""
import os, raftlab, time
os.chdir(os.path.dirname(__file__))
def note(*words):
    with open("notes", "a") as notes:
        notes.write(" ".join(map(str, words)) + "\\n")
def read(node, key): return None
def write(node, key, value): pass
FUNCTIONS
raftlab.serve()
""";

    @TempDir private Path folder;
    private final BlockingQueue<String> remarks = new LinkedBlockingQueue<>();

    private ClientPrograms clients(String functions) throws IOException {
        Path script =
                Files.writeString(
                        folder.resolve("client.py"), CLIENT.replace("FUNCTIONS", functions));
        InetAddress loopback = InetAddress.getLoopbackAddress();
        return new ClientPrograms(
                new ClientLauncher(
                        Kits.around(Python.program(script), Path.of("../kit").toAbsolutePath()),
                        Map.of(
                                "a",
                                new InetSocketAddress(loopback, 1),
                                "b",
                                new InetSocketAddress(loopback, 2))),
                folder,
                List.of("read", "write"),
                _ -> {},
                remarks::add);
    }

    @Test
    void stepsComeInTheirOrderAndHandOnTheSecret() throws Exception {
        try (ClientPrograms clients =
                clients(
"""
def after_first_start(node):
    note("first", node.name, [other.port for other in node.all])
    if node.name == "a": raise raftlab.NotLeader
    return "key"
def after_each_start(node): note("each", node.secret)
answers = iter([False, True])
def is_ready_to_serve(node): note("ready"); return next(answers)
def write(node, key, value): note("write", node.secret)
""")) {
            clients.awaitAnswers(100_000);
        }
        assertThat(Files.readAllLines(folder.resolve("notes")))
                .containsExactly(
                        "first a [1, 2]",
                        "first b [1, 2]",
                        "each key",
                        "each key",
                        "ready",
                        "ready",
                        "ready",
                        "ready",
                        "write key",
                        "write key");
    }

    @Test
    void timeOfTheStepsIsNoElection() throws Exception {
        try (ClientPrograms clients = clients("def after_first_start(node): time.sleep(1)")) {
            long begin = System.nanoTime();
            clients.awaitAnswers(100_000);

            assertThat(clients.probes().firstWriteMillis())
                    .isBetween(0L, (System.nanoTime() - begin) / 1_000_000 - 1_000);
        }
    }

    @Test
    void stepThatNeverSucceedsIsNamedWithItsErrorAndStaysAtItsNode() throws Exception {
        try (ClientPrograms clients =
                clients(
                        "def after_first_start(node): note(node.name); raise OSError('no such"
                                + " table')")) {
            assertThatThrownBy(() -> clients.awaitAnswers(1_000))
                    .hasMessageContainingAll(
                            "after_first_start kept failing at a", "no such table", "--startup");
        }
        assertThat(Files.readAllLines(folder.resolve("notes"))).containsOnly("a");
    }

    @Test
    void errorThatRepeatsIsShownOnceWhileTheLabStillWaits() throws Exception {
        try (ClientPrograms clients =
                clients(
"""
def read(node, key):
    if not os.path.exists("mended"): raise OSError(f"access denied for port {node.port}")
""")) {
            Thread user =
                    Thread.startVirtualThread(() -> {
                        try {
                            Files.writeString(folder.resolve("mended"), remarks.take());
                        } catch (IOException | InterruptedException e) {
                            throw new IllegalStateException(e);
                        }
                    });
            clients.awaitAnswers(100_000);
            user.join();
        }
        assertThat(folder.resolve("mended"))
                .content()
                .contains("read keeps failing", "access denied");
        assertThat(remarks).isEmpty();
    }

    @Test
    void stepAfterARestartIsRepeatedAndWarnsUntilItSucceeds() throws Exception {
        try (ClientPrograms clients =
                clients(
"""
def after_each_start(node):
    if os.path.exists("down"): raise OSError("sealed")
""")) {
            clients.awaitAnswers(100_000);
            Path down = Files.createFile(folder.resolve("down"));
            clients.restarted("b");
            while (clients.warnings().isEmpty()) {
                Thread.sleep(20);
            }
            assertThat(clients.warnings())
                    .singleElement()
                    .asString()
                    .contains("since b last started", "sealed");

            Files.delete(down);
            while (!clients.warnings().isEmpty()) {
                Thread.sleep(20);
            }
        }
    }
}
