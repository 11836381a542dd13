package raft.harness.real.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.faults.Needs;
import raft.harness.real.docker.engine.FaultTools;
import raft.harness.real.host.Tool;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Compares what a correct program sees under the launcher with what it sees without it. The program
 * is harness/native/test/launcher/probe.c.
 */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class ProbeTest {
    private static final long HOUR_MILLIS = 3_600_000;

    /** This rate puts the monotonic clock minutes ahead within a fraction of a second. */
    private static final int RACING_PERCENT = 100_000;

    private static final String[] WAITS = {"deadlines", "rings"};
    private static final FaultAction DRIFT = new FaultAction.ClockDrift(List.of("n1"), 200);

    @TempDir private static Path buildFolder;
    private static String launcherProgram;
    private static String probeProgram;
    private static List<String> plainWaits;

    @TempDir private Path folder;
    private final List<Probe> probes = new ArrayList<>();
    private long requestNumber;

    private record Probe(Process process) {
        static Probe start(List<String> command) throws IOException {
            Probe probe = new Probe(new ProcessBuilder(command).redirectErrorStream(true).start());
            assertThat(probe.answer()).isEmpty();
            return probe;
        }

        void send(String command) throws IOException {
            process.outputWriter().append(command).append('\n').flush();
        }

        List<String> answer() throws IOException {
            List<String> lines = new ArrayList<>();
            String line = process.inputReader().readLine();
            while (!"done".equals(line)) {
                assertThat(line).as("the line after %s", lines).isNotNull();
                lines.add(line);
                line = process.inputReader().readLine();
            }
            return lines;
        }

        List<String> ask(String... commands) throws IOException {
            List<String> lines = new ArrayList<>();
            for (String command : commands) {
                send(command);
                lines.addAll(answer());
            }
            return lines;
        }

        void kill() {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    @BeforeAll
    static void build() throws Exception {
        Tool<Path> tools = FaultTools.find(_ -> {});
        assumeTrue(tools.value() != null, tools.whyNot());
        assumeTrue(run("command -v gcc").endsWith("status 0"), "this test needs gcc");
        launcherProgram = tools.get().resolve("launcher").toString();
        probeProgram = buildFolder.resolve("probe").toString();
        assertThat(run("gcc -pthread -o \"$0\" native/test/launcher/*.c -lrt", probeProgram))
                .endsWith("status 0");
        Probe plain = Probe.start(List.of(probeProgram));
        plainWaits = plain.ask(WAITS);
        plain.kill();
        assertThat(plainWaits)
                .contains("timer_settime on clock 1: on time")
                .noneMatch(line -> line.matches(".*(EARLY|LATE|WRONG|CHANGED)"));
    }

    @AfterEach
    void killProbes() {
        probes.forEach(Probe::kill);
    }

    @Test
    void idleLauncherChangesNothing() throws IOException {
        String[] all = {"clocks", "signals", "children", "deadlines", "rings"};
        List<String> plain = start(List.of(probeProgram)).ask(all);
        assertThat(plain)
                .contains(
                        "epoll_wait, SIGCHLD: on time",
                        "recv, ignored: on time",
                        "epoll_wait, handled: Interrupted system call",
                        "epoll_wait, pause: Interrupted system call");
        assertThat(launch(List.of()).ask(all)).isEqualTo(plain);
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void ignoredSignalsDoNotInterruptAnUndumpableProgram() throws IOException {
        // The launcher cannot learn the timeouts of this program's sockets.
        assertThat(launchWithoutCapability().ask("undumpable", "signals"))
                .contains(
                        "recv, ignored: on time",
                        "recv, handled: Interrupted system call",
                        "still blocked: 0");
    }

    @Test
    void subreaperDoesNotInheritTheTracer() throws IOException {
        assertThat(launch(List.of(probeProgram)).ask("children"))
                .containsExactly(
                        "subreaper: 1, process 1: 0",
                        "own child: 1, status 7",
                        "other children: none");
    }

    @Test
    void firstProcessDoesNotInheritTheTracer() throws IOException {
        String unshare = "unshare --map-root-user --pid --fork --kill-child --mount-proc";
        assumeTrue(run(unshare + " true").endsWith("status 0"), "this test needs user namespaces");
        assertThat(launch(List.of(unshare.split(" "))).ask("children"))
                .containsExactly(
                        "subreaper: 0, process 1: 1",
                        "own child: 1, status 7",
                        "other children: none");
        assertThat(folder).isEmptyDirectory();
    }

    /** Returns what the probe does before its waits. Only root can change its user. */
    static Stream<List<String>> preparations() throws IOException {
        Stream<List<String>> ofRoot = Stream.of(List.of("setuid"), List.of("setuid", "fork"));
        return Stream.concat(
                Stream.of(List.of(), List.of("undumpable"), List.of("undumpable", "fork")),
                isRoot() ? ofRoot : Stream.empty());
    }

    @ParameterizedTest
    @MethodSource("preparations")
    void deadlinesHoldAfterAHealedDrift(List<String> preparation) throws Exception {
        Probe probe = launchWithoutCapability();
        assertThat(probe.ask(preparation.toArray(String[]::new))).isEmpty();
        setClocks(0, RACING_PERCENT);
        assertThat(probe.ask("large lead")).isEmpty();
        setClocks(HOUR_MILLIS, 100);
        assertThat(probe.ask(WAITS)).isEqualTo(plainWaits);
        assertThat(folder.resolve("true-clock")).doesNotExist();
    }

    @Test
    void deadlinesHoldDuringASlowDriftAndAJumpBack() throws Exception {
        Probe probe = launch(List.of());
        setClocks(-HOUR_MILLIS, 50);
        assertThat(probe.ask(WAITS)).isEqualTo(plainWaits);
    }

    @Test
    void monotonicClocksNeverGoBack() throws Exception {
        Probe probe = launch(List.of());
        probe.send("watch");
        for (int ratePercent : new int[] {50, 200, 50, 100, RACING_PERCENT, 50, 100}) {
            setClocks(0, ratePercent);
            setClocks(HOUR_MILLIS, ratePercent);
        }
        assertThat(probe.ask("")).containsExactly("went back 0 times");
        assertThat(seen().monotonicReads()).isPositive();
    }

    @Test
    void polledRingLeavesClockFaultsOutAndSaysWhy() throws Exception {
        Probe probe = launch(List.of());
        assumeTrue(probe.ask("polled ring").isEmpty(), "this test needs io_uring");
        Launcher launcher = new Launcher(Launcher.at(folder), Needs.ALL);
        assertThat(launcher.whyNot(DRIFT)).contains("must keep the true time", "SQPOLL");
        assertThat(launcher.whyNot(new FaultAction.FailedSync(List.of("n1")))).isEmpty();
        probe.kill();
        // The node's next process keeps the true time from its start.
        Probe restarted = launch(List.of());
        setClocks(HOUR_MILLIS, 200);
        assertThat(restarted.ask("clocks")).contains("clock 0: true", "clock 1: true");
    }

    @Test
    void polledRingEndsADriftThatHasBegun() throws Exception {
        Probe probe = launch(List.of());
        Launcher launcher = new Launcher(Launcher.at(folder), Needs.ALL);
        assertThat(launcher.whyNot(DRIFT)).isEmpty();
        var _ = new Adjustment(launcher, "n1", 1, DRIFT, true);
        assertThat(probe.ask("small lead")).isEmpty();
        assumeTrue(probe.ask("polled ring").isEmpty(), "this test needs io_uring");
        assertThat(probe.ask("true time")).isEmpty();
        // The drift must still be healed on other nodes, so it does not become impossible.
        assertThat(launcher.whyNot(DRIFT)).isEmpty();
        Adjustment next = new Adjustment(launcher, "n1", 2, DRIFT, true);
        while (seen().number() < 2) {
            Thread.sleep(2);
        }
        FaultOutcome outcome = next.look(true);
        assertThat(outcome.status()).isEqualTo(Status.SKIPPED);
        assertThat(outcome.evidence().getFirst()).contains("n1 must keep the true time", "SQPOLL");
        assertThat(probe.ask("clocks")).contains("clock 0: true", "clock 1: true");
    }

    private Probe start(List<String> command) throws IOException {
        probes.add(Probe.start(command));
        return probes.getLast();
    }

    private Probe launch(List<String> prefix) throws IOException {
        List<String> command = new ArrayList<>(prefix);
        command.addAll(Launcher.words(launcherProgram, folder.toString(), Needs.ALL));
        command.add(probeProgram);
        return start(command);
    }

    /** Starts the launcher without CAP_SYS_PTRACE, as Docker does. */
    private Probe launchWithoutCapability() throws IOException {
        return launch(isRoot() ? List.of("setpriv", "--bounding-set", "-sys_ptrace") : List.of());
    }

    /** Writes the control file itself, because the lab's faults allow only rates up to 200 %. */
    private void setClocks(long jumpMillis, int ratePercent) throws Exception {
        requestNumber++;
        Launcher.at(folder)
                .write("wanted", requestNumber + " " + jumpMillis + " " + ratePercent + " 0 0 0");
        while (seen().number() < requestNumber) {
            Thread.sleep(2);
        }
    }

    private Launcher.Seen seen() throws IOException {
        Launcher.Seen seen = new Launcher(Launcher.at(folder), Needs.ALL).seen();
        return seen == null ? new Launcher.Seen(0, 0, 0, 0, 0, 0, 0, 0) : seen;
    }

    private static boolean isRoot() throws IOException {
        return Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0);
    }

    private static String run(String script, String... arguments) throws IOException {
        List<String> command =
                new ArrayList<>(List.of("sh", "-c", script + "; printf 'status %s' $?"));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
