package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tests that a run does not pass if its faults silently have no effect. Here iptables reports
 * success but does nothing, clocks do not change, and a watchdog restarts killed nodes.
 */
@Tag("containers")
final class NothingHappenedContainersTest {
    private static final String IMAGE = "raftlab-test/net-that-does-nothing";

    @TempDir private Path folder;

    @BeforeAll
    static void anEngineAnswers() {
        CommandRun.requireContainers();
    }

    @AfterEach
    void removeUselessImage() throws Exception {
        CommandRun.lines("docker", "image", "rm", "-f", IMAGE);
    }

    /** Builds a variant of raftlab/net in which iptables and clock faults do nothing. */
    private void buildUselessNetImage() throws Exception {
        String net =
                CommandRun.lines(
                                "docker",
                                "image",
                                "ls",
                                "--format",
                                "{{.Repository}}:{{.Tag}}",
                                "raftlab/net")
                        .getFirst();
        Path context = Files.createDirectories(folder.resolve("context"));
        Files.writeString(context.resolve("true"), "#!/bin/sh\nexit 0\n");
        Files.writeString(context.resolve("run"), "#!/bin/sh\nshift 2\nexec \"$@\"\n");
        Files.writeString(
                context.resolve("Dockerfile"),
                "FROM "
                        + net
                        + "\nCOPY true run /tmp/\n"
                        + "RUN chmod 755 /tmp/true /tmp/run && cp /tmp/run /opt/faults/lib/launcher"
                        + " && for tool in iptables iptables-restore ip6tables ip6tables-restore;"
                        + " do rm -f /usr/sbin/$tool; cp /tmp/true /usr/sbin/$tool; done\n");
        CommandRun.lines("docker", "build", "-t", IMAGE, context.toString());
    }

    @Test
    void runWhoseFaultsDidNothingIsNotValidAndNamesThem() throws Exception {
        // This needs the image raftlab/net, which the first run on a machine builds.
        buildUselessNetImage();
        CommandRun run =
                CommandRun.test(
                        folder,
                        List.of("RAFT_NET_IMAGE=" + IMAGE),
                        "--cluster",
                        "docker",
                        "--nodes",
                        "3",
                        "--faults",
                        "partition-one,clock-jump,kill-one",
                        "--time-limit",
                        "12s",
                        "--rate",
                        "100",
                        "--concurrency",
                        "30",
                        "--seed",
                        "6",
                        "--output",
                        "json");
        superviseUntilItEnds(run);
        assertThat(run.awaitEnd()).as(run.err()).isEqualTo(2);
        JsonNode results = run.json();
        assertThat(results.get("verdict").asString()).isEqualTo("insufficient-evidence");
        assertThat(results.get("linearizability").asString()).isEqualTo("valid");
        Map<String, String> failed = new TreeMap<>();
        for (JsonNode gate : results.get("gates")) {
            if (!gate.get("passed").asBoolean()) {
                failed.put(gate.get("name").asString(), gate.get("words").asString());
            }
        }
        assertThat(failed)
                .containsOnlyKeys("partition-one-proven", "clock-jump-proven", "kill-one-proven");
        assertThat(failed.get("partition-one-proven")).startsWith("0 of ");
        assertThat(failed.get("clock-jump-proven")).startsWith("0 of ");
        // The watchdog may restart the node before the harness sees that it is dead.
        assertThat(failed.get("kill-one-proven")).containsAnyOf("not proven to be healed", "0 of ");
        for (JsonNode fault : results.get("faults")) {
            String kind = fault.get("kind").asString();
            if (!kind.equals("kill-one")) {
                // A launcher that never reported is not even asked to change a clock.
                assertThat(fault.get("injected").asString())
                        .isEqualTo(kind.equals("clock-jump") ? "skipped" : "indeterminate");
                assertThat(fault.get("injectEvidence").size()).isPositive();
            }
        }
    }

    /** Restarts each container that has ended, like a watchdog, until the run is over. */
    private static void superviseUntilItEnds(CommandRun run)
            throws IOException, InterruptedException {
        String label = "label=raftlab.run=" + run.runId();
        while (run.isAlive()) {
            for (String id :
                    CommandRun.lines(
                            "docker",
                            "ps",
                            "-aq",
                            "--filter",
                            label,
                            "--filter",
                            "status=exited")) {
                Process start = new ProcessBuilder("docker", "start", id).start();
                assertThat(start.waitFor()).isBetween(0, 1); // The container may be gone by now.
            }
            Thread.sleep(200);
        }
    }
}
