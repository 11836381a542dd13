package raft.harness.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.cluster.Tempo;
import raft.harness.docker.engine.FaultTools;
import raft.harness.faults.Needs;
import raft.harness.host.Tool;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Tests fast clocks on a Python program. */
@NeedsPrograms("python3")
final class FastClocksTest {
    /** At true speed, each wait would take longer than the test may. */
    private static final String PROGRAM =
"""
import asyncio, select, signal, socket, struct, threading, time
def receive():
    one = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    one.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack("ll", 100, 0))
    try:
        one.recv(1)
    except BlockingIOError:
        pass
def alarm():
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM])
    signal.setitimer(signal.ITIMER_REAL, 100)
    signal.sigwait([signal.SIGALRM])
for wait in (lambda: time.sleep(100), lambda: threading.Event().wait(100), lambda: select.select([], [], [], 100),
             lambda: select.poll().poll(100_000), lambda: asyncio.run(asyncio.sleep(100)), receive, alarm):
    began = time.monotonic()
    wait()
    print(round((time.monotonic() - began) * 1000))
print(round(time.time() * 1000))
""";

    @Test
    @Timeout(90)
    void waitsEndSoonerButNeverEarlyAndTheLabKnowsTheTime(@TempDir Path folder) throws IOException {
        Tool<Path> tools = FaultTools.find(_ -> {});
        assumeTrue(tools.value() != null, tools.whyNot());
        Tempo tempo = Tempo.of(2_000);
        List<String> command =
                new ArrayList<>(
                        Launcher.words(
                                tools.get().resolve("launcher").toString(),
                                folder.toString(),
                                Needs.NONE.paced(true),
                                tempo));
        command.addAll(List.of("python3", "-c", PROGRAM));
        long beforeMillis = tempo.utcMillis();

        Process program = new ProcessBuilder(command).redirectErrorStream(true).start();
        List<Long> told = program.inputReader().lines().map(Long::valueOf).toList();

        // A socket's timeout counts in ticks of the kernel, and may begin in the middle of one.
        assertThat(told.subList(0, 7)).allMatch(millis -> millis >= 80_000);
        assertThat(told.getLast()).isBetween(beforeMillis + 650_000, tempo.utcMillis() + 2_000);
    }
}
