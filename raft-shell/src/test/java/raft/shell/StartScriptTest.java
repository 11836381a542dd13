package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.harness.run.PlantedBug;
import raft.shell.Commands.Ended;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Commands as a shell starts them, and the limits of their process. */
@Tag("packaged")
@Tag("slow")
final class StartScriptTest {
    @TempDir private Path folder;

    /** Runs a line in a shell, in the project's folder. */
    private Ended bash(String line) throws IOException, InterruptedException {
        Path out = folder.resolve("out.txt");
        Path err = folder.resolve("err.txt");
        var builder = new ProcessBuilder("bash", "-c", line).directory(CommandRun.HOME.toFile());
        Process process = builder.redirectOutput(out.toFile()).redirectError(err.toFile()).start();
        assertThat(process.waitFor(3, TimeUnit.MINUTES)).isTrue();
        return new Ended(process.exitValue(), Files.readString(out), Files.readString(err));
    }

    @Test
    void commandThatRepeatsARunWorksWhenPasted() throws Exception {
        Path bug = folder.resolve("my $bug's.json");
        JsonMapper.shared().writeValue(bug.toFile(), PlantedBug.named("L1"));
        Ended first =
                new Commands(folder)
                        .run(
                                "test",
                                "--cluster",
                                "sim",
                                "--time-limit",
                                "2s",
                                "-o",
                                "json",
                                "--faults",
                                "partition, kill",
                                "--workload",
                                "register:keys=2, hot=5",
                                "--bug",
                                bug.toString());
        var results = JsonMapper.shared().readTree(first.out());
        Ended again = bash(results.get("repeat").asString() + " -o json --store " + folder);
        assertThat(again.status()).as(again.err()).isEqualTo(first.status());
        assertThat(JsonMapper.shared().readTree(again.out()).get("counts"))
                .isEqualTo(results.get("counts"));
    }

    @Test
    void aNightInAnotherFolderPrintsACommandThatWorksThere() throws Exception {
        String there = "cd " + folder + "; ";
        String options =
                " nightly --cluster sim --bug L1 -w register --faults partition-leader-alone"
                    + " --nodes 3 --time-limit 10s --rounds 1 --seed 1 --canary none --store runs"
                    + " -o json";
        Ended night = bash(there + CommandRun.HOME.resolve("raft") + options);
        var test = JsonMapper.shared().readTree(night.out().lines().findFirst().orElseThrow());

        Ended again = bash(there + test.get("repeat").asString() + " --store runs");

        assertThat(again.out()).as("%s", again).contains("VIOLATION");
    }

    @Test
    @Tag("nightly")
    void importAndWhyNeedNoMoreMemoryThanCheck() throws Exception {
        Path large = folder.resolve("large.edn");
        try (var out = Files.newBufferedWriter(large)) {
            String event = "{:process 0 :type :%s :f :%s :value %d}\n";
            for (int i = 0; i < 100_000; i++) {
                out.write(
                        event.formatted("invoke", "write", i) + event.formatted("ok", "write", i));
            }
            out.write(
                    "{:process 0 :type :invoke :f :read}" + event.formatted("ok", "read", 99_990));
        }
        for (String command : new String[] {"history import", "why"}) {
            Ended ended =
                    bash(
                            "RAFT_JAVA_OPTIONS=-Xmx32m ./raft %s %s --store %s"
                                    .formatted(command, large, folder));
            assertThat(ended.out()).as(ended.err()).contains("Stale read");
            assertThat(ended.status()).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @CsvSource({"-Xmx1k, Java cannot start", "-Xmx8m, Java ran out of memory"})
    void crashOfJavaIsNoVerdict(String option, String words) throws Exception {
        Path script = Files.writeString(folder.resolve("long.raft"), "#".repeat(20 << 20));
        Ended ended = bash("RAFT_JAVA_OPTIONS=%s ./raft shell -f %s".formatted(option, script));
        assertThat(ended.status()).as(ended.err()).isEqualTo(255);
        assertThat(ended.err()).contains(words).doesNotContain("\tat ");
    }
}
