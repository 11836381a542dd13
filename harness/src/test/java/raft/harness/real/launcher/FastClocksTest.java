package raft.harness.real.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.cluster.ScaledClock;
import raft.harness.faults.Needs;
import raft.harness.real.docker.engine.FaultTools;
import raft.harness.real.host.Tool;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Tests fast clocks on a Python program. */
@NeedsPrograms("python3")
@Tag("slow")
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

    /**
     * Each kind of wait is under way in several threads, while the main thread reads the clock.
     * Their lengths differ, so that some end just when the speed changes. It prints by how many
     * seconds a wait has ended early.
     */
    private static final String WAITING =
            """
            import ctypes, os, select, threading, time
            def measure(wait, seconds):
                began = time.monotonic()
                wait(seconds)
                gaps.append(round(seconds - (time.monotonic() - began)))
            libc, silent = ctypes.CDLL(None), os.pipe()[0]
            gaps, waits = [], (
                time.sleep, lambda s: threading.Event().wait(s),
                lambda s: select.select([silent], [], [], s), lambda s: select.epoll().poll(s),
                lambda s: libc.poll(0, 0, 1000 * s), libc.sleep)
            lengths = range(100, 1001, 20)
            for wait in waits:
                for seconds in lengths:
                    threading.Thread(target=measure, args=[wait, seconds]).start()
            time.sleep(0.1)
            print("waiting", flush=True)
            last = 0
            while len(gaps) < len(waits) * len(lengths):
                before, last = last, time.monotonic()
                assert before <= last
                time.sleep(0.001)
            print(max(gaps))
            """;

    private static Process start(String program, Path folder, ScaledClock clock)
            throws IOException {
        Tool<Path> tools = FaultTools.find(_ -> {});
        assumeTrue(tools.value() != null, tools.whyNot());
        Needs needs = Needs.NONE.paced(true);
        var _ = new Launcher(Launcher.at(folder), needs).following(clock);
        List<String> command =
                new ArrayList<>(
                        Launcher.words(
                                tools.get().resolve("launcher").toString(),
                                folder.toString(),
                                needs,
                                clock));
        command.addAll(List.of("python3", "-c", program));
        return new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    @Test
    @Timeout(300)
    void runningWaitsFollowEachChangeOfSpeed(@TempDir Path folder) throws Exception {
        ScaledClock clock = ScaledClock.adjustable(1);
        Process program = start(WAITING, folder, clock);
        try {
            assertThat(program.inputReader().readLine()).isEqualTo("waiting");
            while (!program.waitFor(Duration.ofMillis(70))) {
                clock.setSpeed(clock.speed() == 2_000 ? 3 : 2_000);
            }
            assertThat(Long.valueOf(program.inputReader().readLine())).isLessThanOrEqualTo(0);
        } finally {
            program.destroyForcibly();
        }
    }

    @Test
    @Timeout(300)
    void waitsEndSoonerButNeverEarlyAndTheLabKnowsTheTime(@TempDir Path folder) throws IOException {
        ScaledClock clock = ScaledClock.adjustable(2_000);
        long beforeMillis = clock.utcMillis();
        Process program = start(PROGRAM, folder, clock);
        List<Long> told = program.inputReader().lines().map(Long::valueOf).toList();

        // A socket's timeout counts in ticks of the kernel, and may begin in the middle of one.
        assertThat(told.subList(0, 7)).allMatch(millis -> millis >= 80_000);
        assertThat(told.getLast()).isBetween(beforeMillis + 650_000, clock.utcMillis() + 2_000);
    }

    @Test
    @Timeout(300)
    void aSlowClockFallsBehindAndThenCatchesUp(@TempDir Path folder) throws Exception {
        ScaledClock clock = ScaledClock.adjustable(1_000);
        Process program =
                start(
                        "import time\n"
                                + "while input() == '': print(int(time.time() * 1e3), flush=True)",
                        folder,
                        clock);
        try {
            assertThat(lagMillis(program, clock)).isLessThan(100_000);
            Launcher.at(folder).write("wanted", "1 0 10 0 0 0");
            while (lagMillis(program, clock) < 300_000) {
                Thread.sleep(10);
            }
            Launcher.at(folder).write("wanted", "2 0 100 0 0 0");
            while (lagMillis(program, clock) > 100_000) {
                Thread.sleep(10);
            }
        } finally {
            program.destroyForcibly();
        }
    }

    /** The lab reads its clock first, so a busy machine only makes the result smaller. */
    private static long lagMillis(Process program, ScaledClock clock) throws IOException {
        long millis = clock.utcMillis();
        program.outputWriter().append("\n").flush();
        return millis - Long.parseLong(program.inputReader().readLine());
    }
}
