package raft.shell.test;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The workflow that {@code --on github} prints for a user's repository. */
final class GitHubWorkflowTest {
    @TempDir Path root;

    private record Ended(int status, String said) {}

    private GitHubWorkflow workflow(String... options) {
        var layout = new RepositoryLayout(root, root.resolve("server"), null);
        return new GitHubWorkflow(new ShardJob("nightly", List.of(options), 2), "8h", layout);
    }

    private static JsonNode step(GitHubWorkflow workflow, String name) throws IOException {
        Object yaml = new Load(LoadSettings.builder().build()).loadFromString(workflow.text());
        JsonNode jobs = JsonMapper.shared().valueToTree(yaml).path("jobs");
        return jobs.valueStream()
                .flatMap(job -> job.path("steps").valueStream())
                .filter(step -> step.path("name").asString("").startsWith(name))
                .findFirst()
                .orElseThrow();
    }

    /** Runs a step as GitHub does, with a lab that prints its arguments and ends with a status. */
    private Ended run(JsonNode step, int labStatus, Map<String, String> environment)
            throws IOException, InterruptedException {
        String script = step.path("run").asString().replaceAll("\\$\\{\\{ [a-z._]+ }}", "1");
        String lab = "raft() { printf '%s|' \"$@\"; return " + labStatus + "; }\n";
        var builder = new ProcessBuilder("bash", "-ec", lab + script).redirectErrorStream(true);
        builder.directory(root.toFile());
        builder.environment().putAll(environment);
        Process bash = builder.start();
        String said = new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Ended(bash.waitFor(), said);
    }

    @Test
    void aProjectGetsTheLabNamespacesAndAPlaceForItsBuild() throws Exception {
        GitHubWorkflow workflow = workflow("--run=./node {index}");

        assertThat(step(workflow, "Prepare").path("run").asString())
                .contains("iptables", "apparmor_restrict_unprivileged_userns=0");
        for (String name : List.of("Build your project", "Run one shard")) {
            assertThat(step(workflow, name).path("working-directory").asString())
                    .isEqualTo("server");
        }
        Ended ended = run(step(workflow, "Get the lab"), 0, Map.of("RAFT_LAB_URL", ""));
        assertThat(ended.status()).isOne();
        assertThat(ended.said()).startsWith("::error::The secret RAFT_LAB_URL is missing");
        assertThat(String.join("\n", workflow.advice()))
                .contains("RAFT_LAB_URL", "Build your project");
    }

    @Test
    void aSecretIsMappedAndMustHaveAValue() throws Exception {
        GitHubWorkflow workflow = workflow("--env=DB_PASSWORD=example-1234", "--env=SIZE=3");
        JsonNode step = step(workflow, "Run one shard");

        assertThat(workflow.text()).doesNotContain("example-1234");
        assertThat(step.path("env").toString())
                .isEqualTo("{\"DB_PASSWORD\":\"${{ secrets.DB_PASSWORD }}\"}");
        assertThat(run(step, 0, Map.of("DB_PASSWORD", "")).said())
                .startsWith("::error::The secret DB_PASSWORD is missing");
        assertThat(run(step, 0, Map.of("DB_PASSWORD", "x")).status()).isZero();
        assertThat(workflow.advice()).contains("set the repository's secret DB_PASSWORD");
    }

    @Test
    void aShardLeavesVerdictsToTheMergeButHidesNoOtherFailure() throws Exception {
        JsonNode step = step(workflow(), "Run one shard");

        assertThat(step.has("continue-on-error")).isFalse();
        assertThat(run(step, 1, Map.of()).status()).isZero();
        assertThat(run(step, 254, Map.of()).status()).isEqualTo(254);
    }

    @Test
    void optionsReachTheLabUnchanged() throws Exception {
        String option = "--run=node --peers 'a: b' # @NAME@ $HOME\n  --more";

        assertThat(run(step(workflow(option), "Run one shard"), 0, Map.of()).said())
                .startsWith("nightly|" + option + "|");
    }

    @Test
    void theBudgetFitsIntoAJob() throws IOException {
        assertThat(workflow().text()).contains("--budget=5h");
        assertThat(workflow("--budget=7h").text()).contains("--budget=5h").doesNotContain("7h");
        assertThat(workflow("--budget=7h").advice()).anyMatch(line -> line.contains("5h"));
        assertThat(workflow("--budget=4h").text()).contains("--budget=4h");
    }

    @Test
    void pathsOfThisMachineAreMovedOrNamed(@TempDir Path elsewhere) throws IOException {
        Path client = Files.createFile(elsewhere.resolve("client.py"));
        GitHubWorkflow workflow = workflow("--run=" + root + "/node", "--client=python3 " + client);

        assertThat(step(workflow, "Run one shard").path("run").asString())
                .contains("--run=${{ github.workspace }}/node");
        assertThat(workflow.advice()).anyMatch(line -> line.startsWith(client + " is outside"));
    }

    @Test
    void aLabInTheRepositoryIsCalledByItsPath() throws IOException {
        var layout = new RepositoryLayout(root, root.resolve("server"), root.resolve("tools/lab"));
        var workflow = new GitHubWorkflow(new ShardJob("search", List.of(), 2), "0", layout);

        assertThat(workflow.text())
                .contains(" ../tools/lab/raft search --seed", " tools/lab/raft search --merge")
                .doesNotContain("RAFT_LAB_URL");
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft-shards", "raft-shards/shard-1"})
    void aFileWithAnyNameReachesTheMergeInAnArchive(String download) throws Exception {
        Files.createFile(Files.createDirectories(root.resolve("shard/nightly")).resolve("a:1"));
        Map<String, String> runner = Map.of("RUNNER_TEMP", root.toString());

        assertThat(run(step(workflow(), "Pack the shard"), 0, runner).status()).isZero();
        Path folder = Files.createDirectories(root.resolve(download));
        Files.move(root.resolve("shard.tar.gz"), folder.resolve("shard.tar.gz"));
        assertThat(run(step(workflow(), "Unpack"), 0, runner).status()).isZero();

        assertThat(folder.resolve("nightly/a:1")).exists();
    }
}
