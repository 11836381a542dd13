package raft.harness.virtual.scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.real.docker.engine.FaultTools;
import raft.harness.real.docker.engine.ProjectFolder;
import raft.testing.NeedsPrograms;

import java.nio.file.Files;
import java.nio.file.Path;

/** Runs the tests in harness/native/test/scheduler. Any undefined behaviour fails them (UBSan). */
@NeedsPrograms({"gcc", "unshare"})
@Tag("slow")
final class SanitizedSchedulerTest {
    private static final String GCC = "gcc -fsanitize=undefined -fno-sanitize-recover=all ";

    @TempDir private Path folder;

    private record Ran(int status, String output) {}

    @BeforeEach
    void machineCanRunTheTests() throws Exception {
        assumeTrue(FaultTools.hasScheduler(), "virtual time needs Linux on x86-64 or arm64");
        Ran compiled = run("echo 'int main(void) {}' | " + GCC + "-x c -o \"$OUT/empty\" -");
        assumeTrue(compiled.status == 0, "this test needs libubsan");
    }

    @Test
    void tcpKeepsItsRules() throws Exception {
        succeed(
                GCC
                        + "-o \"$OUT/test\" test/scheduler/tcp_test.c scheduler/base/*.c"
                        + " scheduler/network/rules/*.c");
        succeed("\"$OUT/test\"");
    }

    @Test
    void aPowerLossKeepsOnlyWhatIsDurable() throws Exception {
        assumeNamespaces();
        succeed(
                GCC
                        + "-o \"$OUT/test\" test/scheduler/power_test.c scheduler/base/*.c"
                        + " scheduler/disk/rules/*.c");
        succeed(
                "cd \"$OUT\" && mkdir disk && unshare -rm sh -c"
                        + " 'mount -n -t tmpfs none disk && cd disk && ../test'");
    }

    /** {@link SchedulerTest} runs the same tests on Linux. */
    @Test
    @NeedsPrograms("python3")
    void eachHandlerIsComparedWithLinux() throws Exception {
        assumeNamespaces();
        // The stub needs the same options as in the script 'make'.
        succeed(
                GCC
                        + "-O1 -fno-stack-protector -fno-jump-tables -fno-tree-vectorize"
                        + " -o \"$OUT/scheduler\" test/scheduler/coverage.c"
                        + " $(find scheduler tracing -name '*.c' ! -name calls.c)");
        assertThat(
                        succeed(
                                "unshare -rn \"$OUT/scheduler\" 1 sh -ec 'for tests in"
                                        + " test/scheduler/*calls.py; do python3 $tests; done'"))
                .endsWith("OK\n");
    }

    private void assumeNamespaces() throws Exception {
        Ran probe = run("unshare -rnpf --mount-proc true");
        assumeTrue(probe.status == 0, probe.output);
    }

    private String succeed(String command) throws Exception {
        Ran ran = run(command);
        assertThat(ran.status).as("%s%n%s", command, ran.output).isZero();
        return ran.output;
    }

    /** Runs a command in harness/native. $OUT is the temporary folder. */
    private Ran run(String command) throws Exception {
        Path output = folder.resolve("output");
        ProcessBuilder builder =
                new ProcessBuilder("sh", "-c", command)
                        .directory(ProjectFolder.find().resolve("harness/native").toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile());
        builder.environment().put("OUT", folder.toString());
        Process process = builder.start();
        try {
            return new Ran(process.waitFor(), Files.readString(output));
        } finally {
            process.destroyForcibly();
        }
    }
}
