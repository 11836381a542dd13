package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.shell.command.OwnProcess;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

import javax.xml.parsers.DocumentBuilderFactory;

/** Kills a nightly run with {@code kill -9} in the middle of a simulated test, then resumes it. */
final class NightKilledTest {
    private static final long PATIENCE_MINUTES = 5;

    @TempDir private Path root;

    private final List<ProcessHandle> started = new ArrayList<>();

    private Process night() throws IOException {
        List<String> words =
                List.of(
                        "nightly",
                        "--store",
                        root.toString(),
                        "--cluster",
                        "sim",
                        "--workload",
                        "register",
                        "--faults",
                        "none",
                        "--nodes",
                        "3",
                        "--time-limit",
                        "5s",
                        "--rounds",
                        "1",
                        "--seed",
                        "7",
                        "--budget",
                        "10m");
        Process process =
                new ProcessBuilder(OwnProcess.command(words))
                        .redirectErrorStream(true)
                        .redirectOutput(root.resolve("out.txt").toFile())
                        .start();
        started.add(process.toHandle());
        return process;
    }

    @AfterEach
    void killStartedProcesses() {
        started.forEach(ProcessHandle::destroyForcibly);
    }

    private Path folder() throws IOException {
        try (Stream<Path> nights = Files.list(root.resolve("nightly"))) {
            return nights.filter(Files::isDirectory).findFirst().orElseThrow();
        }
    }

    private List<String> progress() {
        try {
            return Files.readAllLines(folder().resolve("progress.jsonl"));
        } catch (IOException | java.util.NoSuchElementException e) {
            return List.of();
        }
    }

    private void await(String what, BooleanSupplier condition)
            throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(PATIENCE_MINUTES);
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime())
                    .as("%s: %s", what, Files.readString(root.resolve("out.txt")))
                    .isLessThan(deadline);
            Thread.sleep(10);
        }
    }

    @Test
    @Tag("slow")
    void killEndsTheRunningTestAndTheSameCommandResumes() throws Exception {
        Process killed = night();
        // Wait until the canary (a test with a planted bug) is done and the next test runs.
        await(
                "a test after the canary",
                () -> !progress().isEmpty() && killed.children().findAny().isPresent());
        List<ProcessHandle> tests = killed.children().toList();
        started.addAll(tests);
        killed.destroyForcibly().waitFor();
        for (ProcessHandle test : tests) {
            test.onExit().get(PATIENCE_MINUTES, TimeUnit.MINUTES);
        }
        List<String> before = progress();
        assertThat(before).hasSizeBetween(1, 2);
        Path folder = folder();
        assertThat(Files.readString(folder.resolve("index.html"))).contains("running (takes about");
        assertThat(folder.resolve("junit.xml")).content().contains("<error type=\"unfinished\"");

        Process resumed = night();
        assertThat(resumed.waitFor(PATIENCE_MINUTES, TimeUnit.MINUTES)).isTrue();
        String said = Files.readString(root.resolve("out.txt"));
        assertThat(said).contains("Continuing the nightly run in " + folder);
        assertThat(folder()).as("it is still one night").isEqualTo(folder);
        List<JsonNode> done =
                progress().stream().map(line -> JsonMapper.shared().readTree(line)).toList();
        assertThat(progress().subList(0, before.size())).isEqualTo(before);
        assertThat(done.stream().map(one -> one.path("cell").asString()))
                .containsExactly("canary, sim", "register, none, sim, 3 nodes");
        JsonNode summary =
                JsonMapper.shared().readTree(Files.readString(folder.resolve("summary.json")));
        assertThat(summary.path("canary").asString()).as(said).isEqualTo("found");
        assertThat(summary.path("runs").asInt()).isEqualTo(1);
        assertThat(resumed.exitValue()).isEqualTo(exitStatus(summary.path("verdict").asString()));
        var xml =
                DocumentBuilderFactory.newInstance()
                        .newDocumentBuilder()
                        .parse(folder.resolve("junit.xml").toFile());
        assertThat(xml.getElementsByTagName("testcase").getLength())
                .as("the canary, the test and the whole night")
                .isEqualTo(3);
        assertThat(Files.readString(folder.resolve("index.html")))
                .contains("Combinations tested <b>1 of 1</b>")
                .doesNotContain("running (takes about");
        // Every test of the night has its results, even if its first attempt was killed.
        for (JsonNode one : done) {
            Path run = Path.of(one.path("run").asString());
            assertThat(run.resolve("results.json")).exists();
        }
    }

    /** The test accepts any verdict, because five seconds may be too short for enough evidence. */
    private static int exitStatus(String verdict) {
        return switch (verdict) {
            case "valid" -> 0;
            case "violation" -> 1;
            case "error" -> 255;
            default -> 2;
        };
    }
}
