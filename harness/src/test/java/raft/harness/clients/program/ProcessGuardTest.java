package raft.harness.clients.program;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

@Tag("slow")
class ProcessGuardTest {
    /**
     * Stands in for the lab in a second JVM. It prints a temporary folder and the process ID of a
     * program that it started, then waits to be killed. The program ends when its input is closed,
     * but its child process keeps running. That child clears its environment, so the guard cannot
     * find it by an environment variable.
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Program parent = Program.find("sh", List.of("-c", "env -i sleep 600 & read -r _"));
        System.out.println(ProcessGuard.LAB.temporaryFolder());
        System.out.println(new NodeProcess(parent, "n1", Path.of(arguments[0])).pid());
        Thread.sleep(600_000);
    }

    @Test
    @Timeout(300)
    void programsEndEvenIfTheLabIsKilled(@TempDir Path folder) throws Exception {
        Process lab =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "--enable-native-access=ALL-UNNAMED",
                                "-cp",
                                System.getProperty("java.class.path"),
                                ProcessGuardTest.class.getName(),
                                folder.toString())
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        String line;
        Path temporary;
        try (var out =
                new BufferedReader(
                        new InputStreamReader(lab.getInputStream(), StandardCharsets.UTF_8))) {
            temporary = Path.of(out.readLine());
            line = out.readLine();
        }
        assertThat(line).isNotNull();
        ProcessHandle program = ProcessHandle.of(Long.parseLong(line)).orElseThrow();
        ProcessHandle child = childWithoutEnvironment(program);

        lab.destroyForcibly();

        assertThat(program.onExit().get(50, TimeUnit.SECONDS).isAlive()).isFalse();
        assertThat(child.onExit().get(50, TimeUnit.SECONDS).isAlive()).isFalse();
        while (Files.exists(temporary)) {
            Thread.sleep(20); // The test's timeout ends this.
        }
    }

    /** Waits until the program's child runs 'sleep' with an empty environment. */
    private static ProcessHandle childWithoutEnvironment(ProcessHandle program) throws Exception {
        while (true) {
            for (ProcessHandle child : program.children().toList()) {
                if (child.info().command().orElse("").endsWith("sleep")) {
                    return child;
                }
            }
            Thread.sleep(20); // The test's timeout ends this.
        }
    }
}
