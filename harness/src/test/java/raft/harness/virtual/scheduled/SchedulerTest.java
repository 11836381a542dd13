package raft.harness.virtual.scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.real.docker.engine.FaultTools;
import raft.harness.real.docker.engine.ProjectFolder;
import raft.harness.real.host.Tool;
import raft.testing.NeedsPrograms;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Tests harness/native/scheduler on single programs. */
@NeedsPrograms({"python3", "unshare", "ip"})
@Tag("slow")
final class SchedulerTest {
    private static final int STATUS_FAILED = 125;
    private static final String CHANCE =
            """
            import os, random, socket, threading, time
            order = []
            def work(name):
                for _ in range(20):
                    time.sleep(3600)
                    order.append(name)
            threads = [threading.Thread(target=work, args=name) for name in "abc"]
            [thread.start() for thread in threads]
            [thread.join() for thread in threads]
            print("".join(order), random.random(), hash("x"), open("/dev/urandom", "rb").read(8).hex(),
                  open("/proc/sys/kernel/random/uuid").read(), time.time_ns(), os.getpid(), id(order),
                  socket.create_server(("", 0)).getsockname())
            """;

    @TempDir private Path folder;
    private String scheduler;

    private record Ran(int status, String output) {}

    @BeforeEach
    void findScheduler() throws Exception {
        assumeTrue(FaultTools.hasScheduler(), "virtual time needs Linux on x86-64 or arm64");
        Tool<Path> tools = FaultTools.find(_ -> {});
        assumeTrue(tools.value() != null, tools.whyNot());
        Ran probe = run("unshare", "-rnpf", "--mount-proc", "true");
        assumeTrue(probe.status == 0, probe.output);
        scheduler = tools.get().resolve("scheduler").toString();
    }

    private Ran run(String... command) throws Exception {
        Path output = folder.resolve("output");
        Process process =
                new ProcessBuilder(command)
                        .directory(folder.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        try {
            return new Ran(process.waitFor(), Files.readString(output));
        } finally {
            process.destroyForcibly();
        }
    }

    private Ran scheduled(int seed, String... command) throws Exception {
        return run(
                Stream.concat(
                                Stream.of("unshare", "-rn", scheduler, Integer.toString(seed)),
                                Stream.of(command))
                        .toArray(String[]::new));
    }

    @ParameterizedTest
    @ValueSource(strings = {"calls.py", "network_calls.py"})
    void callsBehaveAsOnLinux(String file) throws Exception {
        String tests =
                ProjectFolder.find().resolve("harness/native/test/scheduler/" + file).toString();
        for (Ran ran :
                List.of(
                        run(
                                "unshare",
                                "-rn",
                                "sh",
                                "-c",
                                "ip link set lo up; python3 \"$0\"",
                                tests),
                        scheduled(1, "python3", tests),
                        scheduled(2, "python3", tests))) {
            assertThat(ran.output).containsPattern("Ran [1-9][0-9] tests").endsWith("OK\n");
        }
    }

    @Test
    void theSeedDecidesOrderTimeAndChance() throws Exception {
        Ran first = scheduled(1, "python3", "-c", CHANCE);
        assertThat(first.status).as(first.output).isZero();
        assertThat(scheduled(1, "python3", "-c", CHANCE)).isEqualTo(first);
        assertThat(scheduled(2, "python3", "-c", CHANCE).output.split(" ", -1))
                .doesNotContain(Arrays.copyOf(first.output.split(" ", -1), 5));
    }

    @Test
    @NeedsPrograms("g++")
    void theSeedDecidesTheRandomDeviceOfCpp() throws Exception {
        Files.writeString(
                folder.resolve("draw.cc"),
                """
                #include <cstdio>
                #include <random>
                int main() { printf("%u", std::random_device()()); }
                """);
        assertThat(run("g++", "draw.cc").status).isZero();
        assertThat(scheduled(1, "./a.out"))
                .isEqualTo(scheduled(1, "./a.out"))
                .isNotEqualTo(scheduled(2, "./a.out"));
    }

    @Test
    @NeedsPrograms("gcc")
    void onlyWorkThatGrowsTakesTime() throws Exception {
        Path source = ProjectFolder.find().resolve("harness/native/test/scheduler/calibration.c");
        assertThat(run("gcc", "-O2", source.toString()).status).isZero();
        String loops =
                """
                set -e
                for clock in monotonic wall processor call counter; do
                  ./a.out $clock 2 1001
                  ./a.out $clock 10 1000000
                done
                """;
        // On arm64, only Linux 6.12 and later let the scheduler control the counter.
        boolean hasCounter = System.getProperty("os.arch").equals("amd64");
        String script = hasCounter ? loops : loops.replace(" counter", "");
        Ran first = scheduled(1, "sh", "-c", script);
        assertThat(first.status).as(first.output).isZero();
        assertThat(scheduled(1, "sh", "-c", script)).isEqualTo(first);
        assertThat(scheduled(1, "./a.out", "monotonic", "1", "0").output).isEqualTo("100\n");
    }

    @Test
    void theFinalizerOfDotNetSeesItsMeasurementTakeTime() throws Exception {
        String program =
                """
                import ctypes, threading, time
                def measure(name):
                    ctypes.CDLL(None).prctl(15, name)
                    time.sleep(1)
                    began = time.monotonic_ns()
                    print(time.monotonic_ns() - began)
                for name in (b".NET Finalizer", b"other"):
                    thread = threading.Thread(target=measure, args=[name])
                    thread.start()
                    thread.join()
                """;
        assertThat(scheduled(1, "python3", "-c", program).output).isEqualTo("4001\n1\n");
    }

    /** Java's JMX throws if a program has a control group without its mount. */
    @Test
    void aProgramSeesOneProcessorAndNoControlGroup() throws Exception {
        String show = "nproc --all; cat /proc/self/cgroup; grep -c cgroup /proc/self/mountinfo";
        assertThat(scheduled(1, "sh", "-c", show).output).isEqualTo("1\n0::/\n0\n");
    }

    @Test
    void statisticsAndTheTimesOfFilesRepeat() throws Exception {
        String show =
                """
                cd /proc; cat stat meminfo loadavg uptime vmstat cpuinfo self/statm self/io self/mountinfo
                cut -d' ' -f3,10-25 self/stat; grep -E '^(Vm|Rss|Cpus)|ctxt' self/status
                cd "$OLDPWD"; echo x >file; stat -c '%x %y %z %w' file; rm file
                """;
        Ran first = scheduled(1, "sh", "-c", show);
        assertThat(first.output).contains("MemTotal", "VmRSS", "2027-01-15");
        assertThat(scheduled(1, "sh", "-c", show)).isEqualTo(first);
    }

    /** On current kernels, this file is longer than a page. */
    @Test
    void aLongFileOfStatisticsHasAllItsLines() throws Exception {
        String[] names = {"cut", "-d", " ", "-f1", "/proc/vmstat"};
        assertThat(scheduled(1, names)).isEqualTo(run(names));
    }

    @Test
    void namesTimestampsThatShowTheTrueTime() throws Exception {
        String program =
                "import socket; socket.socketpair()[0].setsockopt(socket.SOL_SOCKET, 29, 1)";
        assertThat(scheduled(1, "python3", "-c", program).output).endsWith("the true time\n");
    }

    @Test
    void namesAnUnsupportedCall() throws Exception {
        assertThat(
                        scheduled(
                                1,
                                "python3",
                                "-c",
                                "import ctypes; ctypes.CDLL(None).signalfd(-1, bytes(128), 0)"))
                .isEqualTo(
                        new Ran(
                                STATUS_FAILED,
                                "the program uses signalfd, which the scheduler does not"
                                        + " support\n"));
    }

    @Test
    void namesAThreadThatSpins() throws Exception {
        Ran ran = scheduled(1, "sh", "-c", "while :; do :; done");
        assertThat(ran.status).isEqualTo(STATUS_FAILED);
        assertThat(ran.output).startsWith("a thread of the program (sh) spins").hasLineCount(1);
    }
}
