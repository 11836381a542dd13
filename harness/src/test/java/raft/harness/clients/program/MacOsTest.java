package raft.harness.clients.program;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.support.os.MacOs;
import raft.harness.support.os.OperatingSystem;
import raft.harness.support.os.Signal;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Runs the lab's code for macOS. On Linux, a script translates the options of macOS's ps. */
@Timeout(300)
@NeedsPrograms({"ps", "perl"})
@Tag("slow")
final class MacOsTest {
    /** One child drops the mark, the other leaves the process group. Each prints its ID. */
    private static final String PROGRAM =
            """
            env -i /bin/sh -c 'echo $$; exec /bin/sleep 600' &
            perl -MPOSIX -e 'setsid; $| = 1; print "$$\\n"; exec "sleep", 600' &
            read -r _
            """;

    @TempDir private Path folder;

    /** Stands in for the lab in a second JVM: starts {@link #PROGRAM} and waits to be killed. */
    public static void main(String[] arguments) throws Exception {
        ProcessBuilder program =
                new ProcessBuilder("sh", "-c", PROGRAM)
                        .redirectOutput(ProcessBuilder.Redirect.INHERIT);
        Process started =
                new ProcessGuard(new MacOs(arguments[0])).start(program, "n1", Path.of(""));
        System.out.println(started.pid());
        started.waitFor();
    }

    @Test
    void eachSystemHasTheSignalNumbersOfItsHeaderFile() {
        List<Signal> signals = List.of(Signal.KILL, Signal.TERM, Signal.STOP, Signal.CONT);

        assertThat(signals)
                .map(OperatingSystem.named("Mac OS X")::number)
                .containsExactly(9, 15, 17, 19);
        assertThat(signals)
                .map(OperatingSystem.named("Linux")::number)
                .containsExactly(9, 15, 19, 18);
    }

    @Test
    void signalReachesTheChildrenOfAProgramAndPsShowsIt() throws Exception {
        MacOs mac = new MacOs(ps());
        Process program = start(new ProcessGuard(mac), "sleep 600 & echo $!; wait");
        long child = Long.parseLong(program.inputReader().readLine());
        long started = mac.startTime(child);

        assertThat(Signals.send(-program.pid(), Signal.STOP)).as("has its own group").isTrue();
        while (!mac.state(child).equals("T")) {
            Thread.sleep(20);
        }
        assertThat(mac.startTime(child)).isPositive().isEqualTo(started);

        Signals.send(-program.pid(), Signal.KILL);
        program.waitFor();
        assertThat(mac.state(program.pid())).isEmpty();
        assertThat(mac.startTime(program.pid())).isZero();
    }

    @Test
    void daemonThatAProgramLeftIsFoundAndOthersAreSpared() throws Exception {
        ProcessGuard guard = new ProcessGuard(new MacOs(ps()));
        Process other = start(new ProcessGuard(new MacOs(ps())), "read -r _");
        Process program =
                start(guard, "perl -MPOSIX -e 'setsid; $| = 1; print \"$$\\n\"; sleep' &");
        ProcessHandle daemon = process(program.inputReader().readLine());
        program.waitFor();

        assertThat(guard.endLeftBehind(folder).get("n1")).startsWith("n1 left a process running");

        assertThat(daemon.isAlive()).isFalse();
        assertThat(other.isAlive()).isTrue();
        other.getOutputStream().close();
    }

    @Test
    void programsEndEvenIfTheLabIsKilled() throws Exception {
        Process lab =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-cp",
                                System.getProperty("java.class.path"),
                                MacOsTest.class.getName(),
                                ps())
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        List<ProcessHandle> children =
                lab.inputReader().lines().limit(3).map(MacOsTest::process).toList();

        lab.destroyForcibly();

        assertThat(children).hasSize(3);
        for (ProcessHandle child : children) {
            assertThat(child.onExit().get().isAlive()).isFalse();
        }
    }

    private Process start(ProcessGuard guard, String script) throws IOException {
        return guard.start(new ProcessBuilder("sh", "-c", script), "n1", folder);
    }

    private static ProcessHandle process(String pid) {
        return ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
    }

    private String ps() throws IOException {
        if (!OperatingSystem.current().isLinux()) {
            return "/bin/ps";
        }
        Path ps = folder.resolve("ps");
        if (!Files.exists(ps)) {
            Files.writeString(
                    ps,
                    """
                    #!/bin/sh
                    [ "$1 $2 $3" != "-A -E -ww" ] || { shift 3; set -- axeww "$@"; }
                    exec ps "$@"
                    """);
            assertThat(ps.toFile().setExecutable(true)).isTrue();
        }
        return ps.toString();
    }
}
