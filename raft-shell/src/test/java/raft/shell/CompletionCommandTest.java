package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

import raft.shell.live.Session;
import raft.shell.repl.Completions;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Tests the script of {@code ./raft completion} in a real bash. */
final class CompletionCommandTest {
    @TempDir private static Path folder;

    @BeforeAll
    static void theScriptIsWritten() throws Exception {
        StringWriter script = new StringWriter();
        CommandLine commandLine = Main.commandLine();
        commandLine.setOut(new PrintWriter(script, true));
        assertThat(commandLine.execute("completion")).isZero();
        Files.writeString(folder.resolve("raft.bash"), script.toString());
        Files.writeString(folder.resolve("node-key.pem"), "");
    }

    /** Returns what bash offers for the last word of a line. */
    private static List<String> offered(String line) throws Exception {
        String[] words = line.split(" ", -1);
        StringBuilder script = new StringBuilder(". ./raft.bash; COMP_WORDS=(");
        for (String word : words) {
            script.append('"').append(word).append("\" ");
        }
        script.append("); COMP_CWORD=").append(words.length - 1);
        script.append("; _complete_raft; printf '%s\\n' \"${COMPREPLY[@]}\"");
        Process bash =
                new ProcessBuilder("bash", "-c", script.toString())
                        .directory(folder.toFile())
                        // compopt prints an error because this is not an interactive completion.
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        String said = new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(bash.waitFor()).as(said).isZero();
        return said.lines().map(String::strip).toList();
    }

    @ParameterizedTest
    @CsvSource({
        "'raft n', nightly",
        "'raft sim s', shrink",
        "'raft test --cluster ', docker",
        "'raft test --system ', etcd",
        "'raft test --cluster sim --workload ', queue",
        "'raft test --faults partition-o', partition-one",
        "'raft test --bug L', L1",
        "'raft test --output ', json",
        "'raft client --tls-key n', node-key.pem",
        "'raft check --model ', cas-register",
        "'raft history export --format ', jepsen-log"
    })
    void bashOffersTheRightValues(String line, String expected) throws Exception {
        assertThat(offered(line)).contains(expected);
    }

    @Test
    void verbsOfTheShellAreNotOffered() throws Exception {
        assertThat(offered("raft ")).contains("test").doesNotContain("partition", "dev");
    }

    @ParameterizedTest
    @CsvSource({
        "test --cluster, '', docker",
        "test --system, '', etcd",
        "test --workload, '', queue",
        "test --faults, '', partition",
        "client --tls-key, src/ma, src/main/",
        "check --model, '', cas-register"
    })
    void theShellOffersTheSame(String before, String begun, String expected) {
        try (Session session = new Session(folder, line -> {})) {
            Completions completions =
                    new Completions(Verbs.commandLine(session), Names.byLabel(session));
            assertThat(completions.candidates(List.of(before.split(" ")), begun))
                    .extracting(Completions.Named::name)
                    .contains(expected);
        }
    }

    /**
     * In the script, picocli keeps an option's values in a variable named after the option's {@code
     * paramLabel}. Two options with the same label would share that variable.
     */
    @Test
    void optionsWithValuesHaveDifferentLabels() {
        checkLabels(Main.commandLine());
    }

    private static void checkLabels(CommandLine command) {
        Set<String> labels = new HashSet<>();
        for (OptionSpec option : command.getCommandSpec().options()) {
            if (option.completionCandidates() != null && !option.hidden()) {
                assertThat(labels.add(option.paramLabel()))
                        .as(command.getCommandSpec().qualifiedName() + " " + option.longestName())
                        .isTrue();
            }
        }
        command.getSubcommands().values().forEach(CompletionCommandTest::checkLabels);
    }
}
