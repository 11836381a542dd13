package raft.harness.real.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.faults.Needs;
import raft.harness.real.docker.engine.FaultTools;
import raft.harness.real.host.Tool;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Tests the launcher on a Python program, which tells what it sees. */
@NeedsPrograms("python3")
@Tag("slow")
final class LauncherTest {
    private static final String PROGRAM =
"""
import ctypes, os, sys, threading, time
def ntp():
    answer = (ctypes.c_long * 16)()
    ctypes.CDLL(None).ntp_gettime(answer)
    return answer[0]
file = open(sys.argv[1], "w")
for line in sys.stdin:
    began = time.monotonic()
    threading.Event().wait(0.01)
    try:
        os.fsync(file.fileno())
        error = 0
    except OSError as e:
        error = e.errno
    wall = time.time() if line == "wall\\n" else ntp() if line == "ntp\\n" else 0
    print(round(wall * 1000), round(began * 1000), round(time.monotonic() * 1000), error, flush=True)
""";
    private static final List<String> N1 = List.of("n1");

    @TempDir private Path folder;
    private Launcher launcher;
    private Process process;
    private long faultCount;

    private record Told(long wallMillis, long beganMillis, long endedMillis, long error) {}

    @BeforeEach
    void start() throws IOException {
        Tool<Path> tools = FaultTools.find(_ -> {});
        assumeTrue(tools.value() != null, tools.whyNot());
        launcher = new Launcher(Launcher.at(folder), Needs.ALL);
        List<String> command =
                new ArrayList<>(
                        Launcher.words(
                                tools.get().resolve("launcher").toString(),
                                folder.toString(),
                                Needs.ALL));
        command.addAll(List.of("python3", "-c", PROGRAM, folder.resolve("file").toString()));
        process =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        var _ = ask("wall");
    }

    @AfterEach
    void programKeepsItsExitStatus() throws Exception {
        if (process != null) {
            process.destroy();
            assertThat(process.waitFor()).isIn(0, 143);
        }
    }

    private Told ask(String line) throws IOException {
        process.outputWriter().append(line).append('\n').flush();
        long[] told =
                Stream.of(process.inputReader().readLine().split(" "))
                        .mapToLong(Long::parseLong)
                        .toArray();
        return new Told(told[0], told[1], told[2], told[3]);
    }

    private Status change(long fault, FaultAction action, boolean injects, String line)
            throws IOException {
        Adjustment adjustment = new Adjustment(launcher, "n1", fault, action, injects);
        FaultOutcome outcome = null;
        while (outcome == null) {
            var _ = ask(line);
            outcome = adjustment.look(true);
        }
        return outcome.status();
    }

    private Status inject(FaultAction action) throws IOException {
        return change(++faultCount, action, true, "wall");
    }

    private void assertOffset(long millis) throws IOException {
        long before = System.currentTimeMillis();
        assertThat(ask("wall").wallMillis - millis)
                .isBetween(before - 2, System.currentTimeMillis() + 2);
    }

    @Test
    void jumpsAddUpAndHeal() throws IOException {
        FaultAction back = new FaultAction.ClockJump(N1, -3_600_000);
        assertThat(inject(back)).isEqualTo(Status.INSTALLED);
        assertThat(inject(new FaultAction.ClockJump(N1, 5_000))).isEqualTo(Status.INSTALLED);
        assertOffset(-3_595_000);
        assertThat(change(1, back, false, "wall")).isEqualTo(Status.INSTALLED);
        assertOffset(5_000);
    }

    @Test
    void ntpGettimeShowsAJump() throws IOException {
        assertThat(inject(new FaultAction.ClockJump(N1, 3_600_000))).isEqualTo(Status.INSTALLED);
        long before = System.currentTimeMillis();
        assertThat(ask("ntp").wallMillis - 3_600_000)
                .isBetween(before - 1000, System.currentTimeMillis());
    }

    @Test
    void jumpIsNotProvenIfTheProgramReadsNoWallClock() throws IOException {
        assertThat(change(1, new FaultAction.ClockJump(N1, 5_000), true, ""))
                .isEqualTo(Status.INDETERMINATE);
    }

    @Test
    void driftChangesDurationsAndNeverTurnsThemBack() throws Exception {
        FaultAction fast = new FaultAction.ClockDrift(N1, 200);
        assertThat(inject(fast)).isEqualTo(Status.INSTALLED);
        Told first = ask("");
        Thread.sleep(500);
        Told second = ask("");
        assertThat(second.beganMillis - first.endedMillis).isGreaterThan(950);
        assertThat(change(1, fast, false, "")).isEqualTo(Status.INSTALLED);
        Thread.sleep(50);
        assertThat(ask("").beganMillis).isGreaterThan(second.endedMillis);
        assertOffset(0);
    }

    @Test
    void absoluteTimeoutsAreConverted() throws Exception {
        assertThat(inject(new FaultAction.ClockDrift(N1, 50))).isEqualTo(Status.INSTALLED);
        Thread.sleep(200);
        // The clock is behind now, so the kernel would end an unconverted wait at once.
        Told told = ask("");
        assertThat(told.endedMillis - told.beganMillis).isGreaterThanOrEqualTo(9);
    }

    @Test
    void syncsAreSlowOrFail() throws IOException {
        FaultAction slow = new FaultAction.SlowDisk(N1, 100);
        assertThat(inject(slow)).isEqualTo(Status.INSTALLED);
        Told told = ask("");
        assertThat(told.endedMillis - told.beganMillis).isGreaterThanOrEqualTo(100);
        assertThat(change(1, slow, false, "")).isEqualTo(Status.INSTALLED);
        assertThat(inject(new FaultAction.FailedSync(N1))).isEqualTo(Status.INSTALLED);
        assertThat(ask("").error).isZero();
        assertThat(inject(new FaultAction.DiskErrors(N1))).isEqualTo(Status.INSTALLED);
        assertThat(ask("").error).isEqualTo(5);
    }
}
