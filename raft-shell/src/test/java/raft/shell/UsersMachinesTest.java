package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs the lab's scripts on a fake Mac, and its first command where Docker cannot be used. */
@Timeout(300)
@Tag("slow")
final class UsersMachinesTest {
    private final Map<String, String> environment = new HashMap<>();
    @TempDir private Path home;

    private record Ended(int status, String output) {}

    @BeforeEach
    void beOnAMac() throws IOException {
        environment.put("PATH", FakeMac.path(home));
        environment.put("HOME", home.toString());
        environment.put("HOMEBREW_PREFIX", home.resolve("brew").toString());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "brew/opt/openjdk@25/libexec/openjdk.jdk/Contents/Home",
                "Library/Java/JavaVirtualMachines/temurin-25/Contents/Home",
                ".cache/raft-lab/jdk/Contents/Home",
                ".jdks/corretto-25",
                ".local/share/mise/installs/java/25"
            })
    void jdkThatRunsIsFoundInTheUsersFolders(String place) throws Exception {
        environment.put("JAVA_HOME", jdk("for-linux", "exit 126").toString());
        Path usable = jdk(place, "true");
        // This copy of the script does not see the JDKs of this machine.
        String script =
                Files.readString(CommandRun.HOME.resolve(".ci/find-jdk"))
                        .replaceAll("(?<=[ ,{])(?=/(usr|opt/j|home|Library))", "/nowhere");

        assertThat(run("bash", "-c", script)).isEqualTo(new Ended(0, usable.toString()));
    }

    @Test
    void launcherAsksMacOsForItsMemory() throws Exception {
        environment.put("JAVA_HOME", jdk("jdk", "echo \"$@\"").toString());
        environment.put("RAFT_NO_BUILD", "1");

        assertThat(run(script("raft"), "search").output()).startsWith("-XX:").contains("-Xmn600m");
    }

    @Test
    void windowsIsSentToWsl() throws Exception {
        FakeMac.program(home.resolve("mac/uname"), "echo MINGW64_NT-10.0");

        Ended ended = run(script("raft"), "test");

        assertThat(ended.status()).isEqualTo(255);
        assertThat(ended.output()).hasLineCount(1).contains("WSL2");
    }

    @Test
    void engineScriptSeesARunningEngineAndOtherwiseNamesDockerDesktop() throws Exception {
        FakeMac.program(home.resolve("mac/docker"), "echo 28.5.2");
        assertThat(run(script("docker/engine"), "up").output())
                .endsWith("Docker daemon 28.5.2 already answers");

        FakeMac.program(home.resolve("mac/docker"), "[ \"$1\" = context ] && echo colima");
        assertThat(run(script("docker/engine"), "up").output())
                .contains("context 'colima' does not answer");

        FakeMac.program(home.resolve("mac/docker"), "exit 1");
        assertThat(run(script("docker/engine"), "up").output())
                .endsWith("Docker Desktop or Colima");
    }

    @Test
    void releaseOfAMacHasItsNameAndAllFiles() throws Exception {
        Path clone = home.resolve("clone");
        for (String file : List.of("docker/release", ".ci/system")) {
            FakeMac.program(clone.resolve(file), "");
            Files.write(clone.resolve(file), Files.readAllBytes(CommandRun.HOME.resolve(file)));
        }
        for (String file :
                List.of(
                        ".ci/get",
                        ".ci/start-cache",
                        "README.md",
                        "docs/a",
                        "examples/a",
                        "kit/a",
                        "harness/native/a",
                        "raft-node/a.md",
                        "raft-node/src/main/java/a",
                        "raft-node/src/test/resources/raft/client/golden-frames.txt",
                        "harness/src/main/resources/raft/harness/search/course/a",
                        "raft-node/target/raft-node.jar",
                        "raft-shell/target/raft-shell.jar",
                        "raft-shell/target/lib/a",
                        "jdk/bin/jlink")) {
            FakeMac.program(clone.resolve(file), "");
        }
        FakeMac.program(clone.resolve("raft"), "echo raft lab 7.0");
        FakeMac.program(clone.resolve(".ci/find-jdk"), "echo jdk");

        Ended built = run(clone.resolve("docker/release").toString());

        assertThat(built).isEqualTo(new Ended(0, "target/raftlab-7.0-macos-arm64.tar.gz"));
        assertThat(run("tar", "-tzf", clone.resolve(built.output()).toString()).output().lines())
                .contains("raftlab-7.0/.ci/system", "raftlab-7.0/raft-shell/target/lib/a");
    }

    @Test
    void lockWithoutFlockExcludesOthers() throws Exception {
        String words =
                "source \"$0\"; exec 8>\"$HOME/lock\"; lock_descriptor 8; within_seconds 1 perl -e"
                        + " 'open F, \">\", \"$ENV{HOME}/lock\"; flock F, 2'";
        assertThat(run("bash", "-c", words, script(".ci/system")).status())
                .as("timed out")
                .isEqualTo(124);
    }

    @Test
    void firstCommandSaysWhyItCannotUseAnEngineThroughSsh() throws Exception {
        environment.put("DOCKER_HOST", "ssh://me@localhost");

        assertThat(firstCommand(List.of()))
                .contains(
                        "run the lab on the daemon's machine",
                        "simulated nodes (Docker cannot be used)");
    }

    @Test
    void firstCommandSaysThatTheSocketIsForbidden() throws Exception {
        Path socket = Files.createFile(home.resolve("docker.sock"));
        Files.setPosixFilePermissions(socket, PosixFilePermissions.fromString("---------"));
        environment.put("DOCKER_HOST", "unix://" + socket);
        // Root may write to every file, unless it gives up that capability.
        List<String> withoutPower = List.of("/usr/bin/setpriv", "--bounding-set=-dac_override");
        boolean root = Files.isWritable(socket);
        assumeTrue(!root || Files.exists(Path.of(withoutPower.getFirst())), "needs setpriv");

        assertThat(firstCommand(root ? withoutPower : List.of()))
                .contains("no permission on " + socket, "simulated nodes (Docker cannot be used)");
    }

    private String firstCommand(List<String> prefix) throws Exception {
        List<String> command = new ArrayList<>(prefix);
        command.addAll(
                List.of(
                        Path.of(System.getProperty("java.home"), "bin/java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Draft.home=" + CommandRun.HOME,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Main.class.getName()));
        command.addAll(
                List.of(
                        "test",
                        "--time-limit=1s",
                        "--faults=none",
                        "--store=" + home.resolve("runs")));
        return run(command.toArray(String[]::new)).output();
    }

    private Path jdk(String place, String java) throws IOException {
        Path jdk = home.resolve(place);
        FakeMac.program(jdk.resolve("bin/java"), java);
        FakeMac.program(jdk.resolve("bin/javac"), "");
        Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"25.0.1\"\n");
        return jdk;
    }

    private static String script(String name) {
        return CommandRun.HOME.resolve(name).toString();
    }

    private Ended run(String... command) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().putAll(environment);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Ended(process.waitFor(), output.strip());
    }
}
