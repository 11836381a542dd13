package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.real.docker.engine.Engine;
import raft.harness.real.docker.engine.Images;
import raft.harness.system.ImageSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Builds a release and uses it in a Debian container without Java, Docker and network. The lab's
 * folder is read-only.
 */
@Tag("containers")
@Tag("apart")
final class ReleaseContainersTest {
    private static String debian = "";

    @TempDir private Path folder;

    @BeforeAll
    static void anEngineAnswers() throws Exception {
        CommandRun.requireContainers();
        Path jar = CommandRun.HOME.resolve("raft-node/target/raft-node.jar");
        try (Engine engine = Engine.connect()) {
            debian = Images.ensure(engine, new ImageSource.NodeJar(jar), System.out::println).net();
        }
    }

    @Test
    void releaseFindsAndExplainsPlantedBugOnBareMachine() throws Exception {
        String archive =
                CommandRun.lines(CommandRun.HOME.resolve("docker/release").toString()).getLast();
        CommandRun.lines(
                "tar",
                "-xzf",
                CommandRun.HOME.resolve(archive).toString(),
                "-C",
                folder.toString(),
                "--strip-components=1");
        assertThat(classes())
                .contains("raft/shell/Main.class")
                .noneMatch(name -> name.matches("raft/.*(/bench/|Bench(\\b|Command)).*"));
        // The first two commands exit with 1, because there is a violation.
        String words =
                """
                cd /opt/lab
                ./raft test --bug L1 --faults partition-leader-alone --time-limit 20s --seed 1
                ./raft why
                ./raft dev bench checker --quick 2>&1 || true
                """;
        // With AOTMode=on, Java fails if it cannot use the release's cache of loaded classes.
        List<String> output =
                CommandRun.lines(
                        "docker",
                        "run",
                        "--rm",
                        "--network=none",
                        "--volume=" + folder + ":/opt/lab:ro",
                        "--env=RAFT_JAVA_OPTIONS=-XX:AOTMode=on",
                        debian,
                        "bash",
                        "-c",
                        words);
        assertThat(String.join("\n", output))
                .contains("5 simulated nodes (Docker is not running)")
                .contains("VIOLATION")
                .contains("Report: /root/raft-lab/histories/")
                .contains("partition-leader-alone", "had replaced n5 as leader")
                .contains("benchmarks need a clone");
    }

    /** Returns the entries of all jars in the unpacked release. */
    private List<String> classes() throws IOException {
        List<String> names = new ArrayList<>();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(one -> one.toString().endsWith(".jar")).toList()) {
                try (ZipFile jar = new ZipFile(file.toFile())) {
                    jar.stream().map(ZipEntry::getName).forEach(names::add);
                }
            }
        }
        return names;
    }
}
