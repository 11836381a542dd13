package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import picocli.CommandLine;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** {@code ./raft test} as a user runs it, on real containers. */
@Tag("containers")
final class TestCommandContainersTest {
    @TempDir private Path folder;

    @BeforeAll
    static void anEngineAnswers() {
        CommandRun.requireContainers();
    }

    /**
     * The simulation and Docker run the same plan. Each skips the faults that it does not support,
     * and reports them.
     */
    @Test
    void planSavedByOneKindOfClusterRunsOnTheOther() throws Exception {
        Path ours = folder.resolve("plan.json");
        Files.writeString(
                ours,
                """
                {"schema": 2, "faults": [
                  {"id": 1, "kind": "kill-one", "startMillis": 1000, "endMillis": 2500,
                   "order": ["n1", "n2", "n3"]},
                  {"id": 2, "kind": "resources-cpu", "startMillis": 3000, "endMillis": 4000,
                   "order": ["n2", "n3", "n1"]},
                  {"id": 3, "kind": "partition-link", "startMillis": 4500, "endMillis": 6000,
                   "order": ["n3", "n1", "n2"]}]}
                """);
        JsonNode simulated = planned("sim", ours);
        Path saved = Path.of(simulated.get("run").asString()).resolve("plan.json");
        JsonNode real = planned("docker", saved);
        JsonNode back = planned("sim", Path.of(real.get("run").asString()).resolve("plan.json"));
        for (JsonNode results : List.of(simulated, real, back)) {
            assertThat(results.get("faults").valueStream().map(one -> one.get("kind").asString()))
                    .containsExactly("kill-one", "resources-cpu", "partition-link");
        }
        for (JsonNode results : List.of(simulated, back)) {
            JsonNode quota = results.get("faults").get(1);
            assertThat(quota.get("injected").asString()).isEqualTo("skipped");
            assertThat(quota.get("injectEvidence").toString()).contains("no CPU to limit");
        }
        assertThat(real.get("faults").get(0).get("injected").asString()).isEqualTo("installed");
        assertThat(real.get("faults").get(2).get("injected").asString()).isEqualTo("installed");
    }

    /**
     * Runs a saved plan on correct nodes. On a slow machine, the evidence may not suffice (status
     * 2).
     */
    private JsonNode planned(String cluster, Path plan) throws Exception {
        String options =
                "test --cluster %s --nodes 3 --seed 3 --time-limit 7s --rate 50 --plan %s --output json"
                        .formatted(cluster, plan);
        Commands.Ended run = new Commands(folder).run(options.split(" "));
        assertThat(run.status()).as("%s%n%s", run.err(), run.out()).isIn(0, 2);
        return JsonMapper.shared().readTree(run.out());
    }

    @Test
    void correctNodesUnderTheUsualFaultsAreValidAndEverythingIsSaved() throws Exception {
        JsonNode results =
                CommandRun.results(
                        folder, 0, "--seed 7 --time-limit 25s --rate 100 --concurrency 30");
        assertThat(results.get("verdict").asString()).isEqualTo("valid");
        assertThat(results.get("operations").asLong()).isGreaterThan(1_000);
        assertThat(results.at("/provenFaults/clock/count").asLong(0)).isPositive();
        Path run = Path.of(results.get("run").asString());
        assertThat(run).isDirectoryContaining(path -> path.endsWith("test.json"));
        assertThat(run).isDirectoryContaining(path -> path.endsWith("plan.json"));
        assertThat(run).isDirectoryContaining(path -> path.endsWith("results.json"));
        for (String node : List.of("n1", "n2", "n3", "n4", "n5")) {
            assertThat(Files.readString(run.resolve("nodes").resolve(node).resolve("node.log")))
                    .contains("starting in cluster");
            assertThat(run.resolve("nodes").resolve(node).resolve("status.jsonl")).isNotEmptyFile();
        }
        CommandRun.assertEachFaultIsProven(results);
        for (JsonNode fault : results.get("faults")) {
            assertThat(fault.get("injectEvidence").size()).isPositive();
        }
    }

    /** Clients, status requests, messages between nodes and a restarted node all use TLS. */
    @Test
    void nodesAndClientsThatSpeakTlsAreTestedLikeOthers() throws Exception {
        String options =
                "--tls --nodes 3 --faults kill-one,membership-replace --seed 12 --rate 60"
                        + " --concurrency 20 --time-limit 10s";
        JsonNode results = CommandRun.results(folder, 0, options);
        assertThat(results.get("verdict").asString()).isEqualTo("valid");
        assertThat(CommandRun.savedOptions(results)).contains("--tls");
        CommandRun.assertEachFaultIsProven(results);
    }

    /** The most important checks of {@code doctor} must pass on every kernel. */
    @Test
    void machineWithAnEngineIsFit() {
        StringWriter out = new StringWriter();
        CommandLine commandLine = Main.commandLine();
        commandLine.setOut(new PrintWriter(out, true));
        int status = commandLine.execute("doctor", "--output", "json");
        assertThat(status).as(out.toString()).isZero();
        Map<String, String> states = new TreeMap<>();
        JsonMapper.shared()
                .readTree(out.toString())
                .get("checks")
                .forEach(check ->
                        states.put(check.get("name").asString(), check.get("state").asString()));
        assertThat(states)
                .containsEntry("jdk", "ok")
                .containsEntry("engine", "ok")
                .containsEntry("images", "ok")
                .containsEntry("iptables", "ok")
                .containsEntry("freezer", "ok")
                .containsEntry("faketime", "ok")
                .containsEntry("libdisk", "ok")
                .containsKeys("maven", "disk-runs", "disk-cache", "disk-engine", "cgroup")
                .containsKeys("ip6tables", "ipv6", "xt_statistic", "nfqueue", "sch_tbf")
                .containsKeys("sch_htb", "cls_u32", "cpu-quota", "memory-limit", "blkio")
                .containsKeys("memory", "cores", "etcd", "chromium");
    }
}
