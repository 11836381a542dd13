package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

import picocli.CommandLine;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The examples for CI, systemd and cron use only commands and options that exist. */
final class NightlyExamplesTest {
    private static final Path PROJECT = Path.of("..");
    private static final Pattern COMMAND = Pattern.compile("\\./raft ((?:[^|;\\\\`&>#\\n]|2>&1)+)");

    /** Parses a command line. Throws an exception for a wrong option or value. */
    private static void understands(String words) {
        String plain = words.strip().replace("\"", "");
        Main.commandLine().parseArgs(plain.split("\\s+"));
    }

    private static List<String> commands(String text) {
        return COMMAND.matcher(text).results().map(found -> found.group(1)).toList();
    }

    private static JsonNode yaml(String text) {
        return JsonMapper.shared()
                .valueToTree(new Load(LoadSettings.builder().build()).loadFromString(text));
    }

    private static String printed(String command) {
        StringWriter out = new StringWriter();
        CommandLine commandLine = Main.commandLine().setOut(new PrintWriter(out));
        assertThat(commandLine.execute(command.split(" "))).isZero();
        return out.toString();
    }

    @Test
    void theWorkflowIsWhatItsCommandPrints() throws IOException {
        String text = Files.readString(PROJECT.resolve(".github/workflows/nightly.yml"));
        assertThat(printed(commands(text).getFirst())).isEqualTo(text);
        JsonNode workflow = yaml(text);
        assertThat(workflow.path("on").path("schedule").path(0).path("cron").asString())
                .matches("(\\S+ ){4}\\S+");
        JsonNode job = workflow.path("jobs").path("shard");
        int shards = job.path("strategy").path("matrix").path("shard").size();
        assertThat(shards).isPositive();
        List<String> found = new ArrayList<>();
        for (JsonNode each : workflow.path("jobs")) {
            for (JsonNode step : each.path("steps")) {
                found.addAll(commands(step.path("run").asString("")));
            }
        }
        assertThat(found).hasSize(2);
        for (String command : found) {
            understands(
                    command.replace("${{ matrix.shard }}", "1")
                            .replace("${{ github.run_number }}", "12"));
        }
        assertThat(found.getFirst()).contains("--shard ${{ matrix.shard }}/" + shards);
    }

    @Test
    void kubernetesRunsEachShardOnce() {
        String command = "search --count 1000 --shards 10 --on kubernetes --dry-run";
        JsonNode job = yaml(printed(command)).path("spec");
        assertThat(job.path("completions").asInt()).isEqualTo(10);
        List<String> arguments =
                job.at("/template/spec/containers/0/args")
                        .valueStream()
                        .map(JsonNode::asString)
                        .toList();
        assertThat(arguments).contains("--shard=$(JOB_COMPLETION_INDEX)/10", "--count=1000");
        // Kubernetes counts from 0.
        understands(String.join(" ", arguments).replace("$(JOB_COMPLETION_INDEX)", "0"));
    }

    @Test
    void theSystemdUnitsAreWholeAndTheirCommandExists() throws IOException {
        String service = Files.readString(PROJECT.resolve("docs/nightly/raft-nightly.service"));
        String timer = Files.readString(PROJECT.resolve("docs/nightly/raft-nightly.timer"));
        for (String unit : List.of(service, timer)) {
            assertThat(unit.lines())
                    .as("only sections, settings and comments")
                    .allMatch(line ->
                            line.isEmpty()
                                    || line.startsWith("#")
                                    || line.matches("\\[[A-Z][a-z]+]")
                                    || line.matches("[A-Z][A-Za-z]+=.+"));
        }
        Matcher start = Pattern.compile("(?m)^ExecStart=(\\S+)/raft (.*)$").matcher(service);
        assertThat(start.find()).isTrue();
        understands(start.group(2));
        assertThat(service).contains("WorkingDirectory=" + start.group(1));
        assertThat(timer)
                .containsPattern("(?m)^OnCalendar=\\S+ \\d\\d:\\d\\d")
                .contains("[Install]");
    }

    @Test
    void everyNightlyOptionInTheHelpsExamplesExists() {
        String help = Main.commandLine().getSubcommands().get("nightly").getUsageMessage();
        List<String> found =
                Stream.of(help.split("\n"))
                        .filter(line -> line.startsWith("  ./raft nightly"))
                        .map(line -> line.strip().split("\\s{3,}")[0].replace("./raft ", ""))
                        .toList();
        assertThat(found).hasSizeGreaterThanOrEqualTo(3);
        found.forEach(NightlyExamplesTest::understands);
    }

    /** GitHub refuses paths with some characters. Maven names its reports after classes. */
    @Test
    void workflowsUploadOnlyArchivesAndTestReports() throws IOException {
        List<String> uploads = new ArrayList<>();
        try (Stream<Path> files = Files.list(PROJECT.resolve(".github/workflows"))) {
            for (Path file : files.toList()) {
                for (JsonNode step : yaml(Files.readString(file)).findParents("uses")) {
                    if (step.path("uses").asString().startsWith("actions/upload-artifact")) {
                        uploads.add(step.at("/with/path").asString());
                    }
                }
            }
        }
        assertThat(uploads)
                .isNotEmpty()
                .allMatch(path -> path.matches(".*(\\.tar\\.gz|/\\*-reports)"));
    }
}
