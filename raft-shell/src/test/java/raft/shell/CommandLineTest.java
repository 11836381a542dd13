package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import picocli.CommandLine.Model.OptionSpec;

import raft.harness.workload.Workloads;
import raft.shell.command.DurationOption;

import java.io.IOException;
import java.io.StringWriter;
import java.lang.reflect.Member;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A mistyped command prints a short message on standard error and exits with status 254. */
final class CommandLineTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int execute(String... words) {
        return Commands.execute(out, err, words);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "test --moon | --moon",
                "test --nodes 0 | --nodes must be between 1 and 9",
                "test --nodes ten | ten",
                "test --faults partition,moon | unknown fault 'moon'",
                "test --time-limit 5x | '''5x'' is not a duration'",
                "test --time-limit 0s | --time-limit must be more than 0",
                "test --rate -1 | --rate must be positive",
                "test --rate NaN | --rate must be positive",
                "test --concurrency 0 | --concurrency must be between 1 and 1000",
                "test --workload shop | unknown workload 'shop'",
                "test --workload set:keys | a workload's option is NAME=VALUE, not 'keys'",
                "test --workload set:hot=101 | option hot must be a number from 0 to 100, not"
                        + " '101'",
                "test --workload set:cold=1 | a workload has no option 'cold'",
                "test --cluster mars | expected one of [DOCKER, SIM]",
                "test --bug Q9 | unknown mutant 'Q9'",
                "test --bug L1 --image x | cannot use it with --image",
                "test --tls --image x | --tls needs the lab's own node in containers",
                "test --tls --cluster sim | cannot use it with --system, --compose, --image or"
                        + " --cluster sim",
                "test --client x | need --compose FILE",
                "test --compose x.yml | --compose needs --client PROGRAM",
                "test --env A=1 --cluster sim | need containers",
                "test --env UNSET_TOKEN | export UNSET_TOKEN",
                "test --system etcd --workload queue | use --workload register",
                "test --plan /nowhere/plan.json | /nowhere/plan.json does not exist",
                "test --output xml | expected one of [TEXT, JSON] (case-insensitive) but was 'xml'",
                "check --timeout 5x f | '''5x'' is not a duration'",
                "check --timeout 0s f | --timeout must be more than 0",
                "check --memory 3 f | the minimum is 1m",
                "watch --output json | --output",
                "check --output xml f | expected one of [TEXT, JSON]",
                "check /nowhere.jsonl | no file or run has this name",
                "tset | Did you mean test?",
                "search --from 5 | Did you mean --seed?",
                "partition leader | '''partition'' works inside the shell: run ''raft shell'''",
                "set x 1 | Did you mean put? It works inside the shell",
                "history | a command is missing",
                "'' | a command is missing"
            })
    void mistakesAreNamedInOneSentence(String words, String expected) {
        assertThat(execute(words.isBlank() ? new String[0] : words.strip().split(" ")))
                .isEqualTo(254);
        assertThat(err.toString()).contains(expected.strip()).doesNotContain("\tat ");
        assertThat(err.toString().lines().count()).isLessThanOrEqualTo(4);
        assertThat(out.toString()).isEmpty();
    }

    @Test
    void oneLetterOptionIsNotTakenForATypoOfAnother() {
        assertThat(execute("check", "-x")).isEqualTo(254);
        assertThat(err.toString()).contains("has no option '-x'").doesNotContain("Did you mean");
    }

    @Test
    void helpGoesToStandardOutput() {
        assertThat(execute("test", "--help")).isZero();
        assertThat(out.toString()).contains("--faults").contains("Examples:");
        assertThat(err.toString()).isEmpty();
    }

    @Test
    void helpListsTheCommandsByJobOnOneScreen() {
        assertThat(execute("--help")).isZero();
        assertThat(out.toString().lines().filter(line -> line.matches(".{10}  [a-z]+  .*")))
                .extracting(line -> line.substring(0, 22).strip().replaceAll(" +", " "))
                .containsExactly(
                        "Find a bug init",
                        "test",
                        "search",
                        "nightly",
                        "Fix it why",
                        "replay",
                        "shrink",
                        "findings",
                        "Histories check",
                        "history",
                        "serve",
                        "By hand shell",
                        "watch",
                        "client",
                        "Machine doctor",
                        "clean");
        assertThat(out.toString().lines())
                .hasSizeLessThan(24)
                .allMatch(line -> line.length() <= 80);
        assertThat(out.toString()).contains("docs/README.md", "raft completion");
    }

    @Test
    void shortHelpOfTestNamesEveryWayAndTheFullHelp() {
        assertThat(execute("test", "-h")).isZero();
        assertThat(out.toString())
                .contains("--bin ", "--run ", "--compose ", "--image ", "--system ", "--faults ")
                .contains("your node with real sockets\n", "'raft test --help'")
                .doesNotContain("--http-read");
        assertThat(out.toString().lines()).hasSizeLessThanOrEqualTo(24);
        assertThat(err.toString()).isEmpty();
    }

    @Test
    void onlyTheOptionsOfMaelstromAreHidden() {
        assertThat(Main.commandLine().getSubcommands().get("test").getCommandSpec().options())
                .filteredOn(OptionSpec::hidden)
                .extracting(option -> ((Member) option.userObject()).getDeclaringClass())
                .extracting(Class::getSimpleName)
                .containsOnly("MaelstromOptions");
    }

    @Test
    @Tag("packaged")
    void aSeedNeverTestsOurNodeInAProjectOfAnotherStore(@TempDir Path project) throws IOException {
        Files.writeString(project.resolve("raft.options"), "--system etcd");
        for (String command : List.of("replay", "shrink")) {
            Commands.Ended ended = Commands.inFolder(project, List.of(command, "42"));
            assertThat(ended.status()).as(ended.said()).isEqualTo(254);
            assertThat(ended.err()).contains("no run or file is called '42'");
        }
    }

    @ParameterizedTest
    @CsvSource({"test --help", "help test"})
    void everyOptionOfTestIsInAGroupOfItsHelp(String line) {
        execute(line.split(" "));
        Main.commandLine().getSubcommands().get("test").getCommandSpec().options().stream()
                .filter(option -> !option.hidden() && !option.usageHelp() && !option.versionHelp())
                .forEach(option -> assertThat(out.toString()).contains(option.longestName() + " "));
    }

    @Test
    void helpNamesEveryWorkloadAndFitsATerminal() {
        execute("help", "workloads");
        for (String name : Workloads.names()) {
            assertThat(out.toString())
                    .contains(String.format("  %-20s%s\n", name, Workloads.words(name)));
        }
        assertThat(out.toString().lines()).allMatch(line -> line.length() <= 80);
    }

    @ParameterizedTest
    @CsvSource({
        "500ms, 500",
        "60, 60000",
        "0.5s, 500",
        "1.5m, 90000",
        "2min, 120000",
        "8h, 28800000"
    })
    void durationsHaveUnitsAndFractions(String text, long millis) {
        assertThat(new DurationOption().convert(text)).isEqualTo(Duration.ofMillis(millis));
    }
}
