package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.run.PlantedBug;
import raft.shell.Commands.Ended;
import raft.shell.command.DurationOption;
import raft.shell.command.SafeOutput;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Plans, scripts and options as people write them. */
final class UsersInputTest {
    private static final String PLAN =
            """
            {"schema": 3, "comment": "é", "faults": [
              {"id": 1, "kind": "kill-one", "startMillis": 500, "endMillis": 900}]}
            """;

    @TempDir private Path folder;

    private Ended withPlan(byte[] plan) throws IOException {
        Path file = Files.write(folder.resolve("PLAN.JSON"), plan);
        return new Commands(folder).simulate("--nodes 3 --time-limit 2s --seed 1 --plan " + file);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    @Tag("slow")
    void plansScriptsAndBugsOpenAsEditorsSaveThem(String name) throws IOException {
        Charset charset = Charset.forName(name);
        Ended test = withPlan(("\ufeff\r\n" + PLAN).getBytes(charset));
        assertThat(test.out()).as(test.err()).contains("kill-one");

        Path script = folder.resolve("A.RAFT");
        Files.writeString(script, "\ufeff\r\nhelp put\r\n", charset);
        var err = new StringWriter();
        assertThat(Commands.execute(new StringWriter(), err, "shell", "-f", script.toString()))
                .as(err.toString())
                .isZero();

        PlantedBug bug = PlantedBug.named("L1");
        Path file = folder.resolve("BUG.JSON");
        Files.writeString(file, "\ufeff" + JsonMapper.shared().writeValueAsString(bug), charset);
        assertThat(PlantedBug.named(file.toString())).isEqualTo(bug);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "startMillis | startMs | fault 1 has the unknown field \"startMs\"",
                "\"id\": 1 | \"id\": 1, \"triger\": \"leader-elected\" | unknown field \"triger\"",
                "\"faults\" | \"fault\" | the schedule has the unknown field \"fault\"",
                "\"id\": 1, | | a fault needs an id",
                "\"kind\": \"kill-one\", | | fault 1 needs a \"kind\"",
                "500 | \"soon\" | faults[0].startMillis must be a whole number, not \"soon\"",
                "900} | 900,} | line 2, column 70: a string was expected, not '}'",
                "{\"schema\" | // a cut{\"schema\" | line 1, column 1: a JSON value was expected",
                "\"id\": 1 | \"id\": 1, \"id\": 2 | a field appears twice",
            })
    void mistakeInAPlanIsNamed(String right, String wrong, String words) throws IOException {
        String plan = PLAN.replace(right, wrong == null ? "" : wrong);
        Ended ended = withPlan(plan.getBytes(StandardCharsets.UTF_8));
        assertThat(ended.status()).isEqualTo(254);
        assertThat(ended.err()).contains("PLAN.JSON", words);
    }

    @Test
    void argumentsComeFromAFileButNotFromAFolder() throws IOException {
        Path file = Files.writeString(folder.resolve("words"), "# a remark\r\nhelp 'faults'\r\n");
        var out = new StringWriter();
        var err = new StringWriter();

        assertThat(Commands.execute(out, err, "@" + file)).isZero();
        assertThat(out.toString()).contains("partition");
        assertThat(Commands.execute(out, err, "test", "@" + folder)).isEqualTo(254);
        assertThat(err.toString()).contains("is a folder; name a file").doesNotContain("Exception");
    }

    @Test
    void otherEncodingIsRefused() throws IOException {
        assertThat(withPlan(("\n" + PLAN).getBytes(StandardCharsets.ISO_8859_1)).err())
                .contains("save it as UTF-8");
    }

    @Test
    void durationMayHaveSeveralUnits() {
        var option = new DurationOption();
        assertThat(option.convert("1m30s")).isEqualTo(Duration.ofSeconds(90));
        assertThat(option.convert("1h5min250ms")).isEqualTo(Duration.ofMillis(3_900_250));
        assertThat(option.convert("1.5")).isEqualTo(Duration.ofMillis(1500));
        for (String wrong : new String[] {"", "1m30", "30s1m", "1m1m", "m", "-1s"}) {
            assertThatThrownBy(() -> option.convert(wrong)).hasMessageContaining("not a duration");
        }
    }

    @Test
    void onlyTheLabsOwnControlCharactersReachTheTerminal() {
        String text = "\u001b[1;31mred\u001b[0m \u001b[2J\u001b[8m\u0007\rx\ty\n";
        var terminal = new StringWriter();
        try (PrintWriter out = SafeOutput.of(terminal, true, true)) {
            out.print(text);
        }
        assertThat(terminal.toString())
                .isEqualTo("\u001b[1;31mred\u001b[0m \\u001b[2J\\u001b[8m\\u0007\\u000dx\ty\n");
        var pipe = new StringWriter();
        try (PrintWriter out = SafeOutput.of(pipe, false, true)) {
            out.print(text);
        }
        assertThat(pipe.toString()).doesNotContain("\u001b");
    }
}
