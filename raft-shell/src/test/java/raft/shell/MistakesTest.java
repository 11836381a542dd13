package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import raft.checker.history.HistoryIndex;
import raft.harness.explain.report.DiagnosedRun;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.why.DetectedFailure;
import raft.harness.explain.why.Diagnosis;
import raft.harness.explain.why.FailureDiagnoser;
import raft.harness.explain.why.RecordedFacts;
import raft.harness.judge.Rules;
import raft.harness.search.CampaignFolder;
import raft.shell.view.DiagnosisView;
import raft.testing.NeedsPrograms;
import raft.testing.Size;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Tests that the search finds one mistake of each cause, and that the lab explains it truly, with
 * the right rule and function. The benchmark has the others.
 */
@NeedsPrograms({"python3", "gcc"})
@Tag("slow")
final class MistakesTest {
    @TempDir private Path folder;

    /** The function is "" if no place in the source stands out clearly. */
    static Stream<Arguments> mistakes() {
        return Stream.of(
                        Arguments.of("P15", "broken-rule", "recover"),
                        Arguments.of("P14", "failed-write", ""),
                        Arguments.of("U08", "invented-value", "execute"),
                        Arguments.of("P07", "disagreement", "append_entries"),
                        Arguments.of("P13", "stall", "append_entries_res"),
                        Arguments.of("U01", "broken-rule", "request_vote_res"),
                        Arguments.of("U13", "stall", "replicate"),
                        Arguments.of("U14", "stall", "request_vote"),
                        Arguments.of("H03", "stall", "append_entries"),
                        Arguments.of("H05", "lost-write", "receive"),
                        Arguments.of("P09", "stale-read", "receive"),
                        Arguments.of("P10", "stale-read", ""),
                        Arguments.of("P12", "stall", "wake"),
                        Arguments.of("H04", "broken-rule", "append_entries"),
                        Arguments.of("P03", "broken-rule", "append_entries"),
                        Arguments.of("P18", "crash", "append_entries_res"))
                .limit(Size.of(1, 2, Integer.MAX_VALUE));
    }

    @Tag("grows")
    @ParameterizedTest
    @MethodSource("mistakes")
    void searchFindsTheMistakeAndWhyExplainsIt(String id, String kind, String function)
            throws IOException {
        findAndExplain(id, kind, function);
    }

    /** With restarts or partitions in its run, the explanation blames those instead. */
    @Tag("nightly")
    @Test
    void aMistakeOfTheStateMachineIsExplainedInACalmRun() throws IOException {
        JsonNode told = diagnosis(mistake("U12"), "--faults=packets-delay");

        assertThat(told.path("kind").asString()).isEqualTo("stale-read");
        assertThat(told.at("/step/rule").asString()).isEqualTo("apply");
        assertThat(told.at("/pointers/0/function").asString()).isEqualTo("execute");
    }

    /** The records do not show whether the saving or the loading has lost the state. */
    @Test
    void aTermThatGoesBackInARestartIsBlamedOnDurability() throws IOException {
        JsonNode mistake = mistake("U05");
        // Earlier seeds do not show this mistake.
        JsonNode told = diagnosis(mistake, "--seed=32");

        assertThat(mistake.path("rules")).contains(told.at("/step/rule"));
        assertThat(told.path("pointers").findValuesAsString("function")).contains("save");
    }

    /** From this seed on, the first failure of the same mistake is a lost entry. */
    @Test
    @Tag("nightly")
    void anEntryThatIsLostInARestartIsBlamedOnTheSaving() throws IOException {
        findAndExplain("U05", "broken-rule", "save", "--seed=8");
    }

    /** Its log is known only from messages, so a restart says nothing about it. */
    @Test
    void aLogThatWasNeverReportedIsNotCalledLost() throws IOException {
        String text = Files.readString(CommandRun.HOME.resolve("examples/raft.py"));
        String bin =
                "python3 "
                        + Files.writeString(
                                folder.resolve("raft.py"),
                                text.replace("**report)", "type='step', wake=report['wake'])"));
        new Commands(folder)
                .run(
                        "test",
                        "--bin",
                        bin,
                        "--faults=kill-one",
                        "--time-limit=8s",
                        "--rate=20",
                        "--seed=1");
        // A replay from a search saves no reading of the messages either.
        Files.delete(folder.resolve("latest/results.json"));

        SavedRun run = new SavedRun(folder.resolve("latest"));
        try (HistoryIndex history = HistoryIndex.open(run.history())) {
            long end = history.timeNanos(history.size() - 1);
            var failure =
                    new DetectedFailure(
                            Rules.STATE_MACHINE_SAFETY, "differs", "n1", end, end, List.of());
            RecordedFacts facts =
                    DiagnosedRun.facts(run, history, history.header(), null, List.of(failure));
            assertThat(facts.starts().values()).anyMatch(starts -> starts.size() > 1);
            assertThat(new FailureDiagnoser(facts).diagnosis().step().rule())
                    .isEqualTo(failure.rule().name());
        }
    }

    @Test
    @Tag("nightly")
    void anAnswerOnStandardErrorIsNamed() throws IOException {
        Path script =
                Files.writeString(
                        folder.resolve("node.sh"),
                        "exec python3 "
                                + CommandRun.HOME.resolve("examples/raft.py")
                                + " 3>&1 >&2");

        assertThat(new Commands(folder).run("test", "--bin", "sh " + script).err())
                .containsIgnoringWhitespaces("printed init_ok on standard error");
    }

    private void findAndExplain(String id, String kind, String function, String... more)
            throws IOException {
        JsonNode mistake = mistake(id);
        JsonNode told = diagnosis(mistake, more);

        assertThat(told.path("kind").asString()).isEqualTo(kind);
        assertThat(mistake.path("rules")).contains(told.at("/step/rule"));
        assertThat(told.at("/pointers/0/function").asString()).isEqualTo(function);
    }

    private static JsonNode mistake(String id) {
        return JsonMapper.shared()
                .readTree(CommandRun.HOME.resolve("raft-shell/bench/mistakes/" + id + ".json"));
    }

    /** Finds a mistake, and returns an explanation whose statements the nodes have confirmed. */
    private JsonNode diagnosis(JsonNode mistake, String... more) throws IOException {
        String text = Files.readString(CommandRun.HOME.resolve("examples/raft.py"));
        for (JsonNode edit : mistake.path("edits")) {
            text = text.replace(edit.path("find").asString(), edit.path("replace").asString());
        }
        Path program = Files.writeString(folder.resolve("raft.py"), text);
        String bin = "python3 " + program;
        Path root = folder.resolve("runs");
        Commands commands = new Commands(root);
        Commands.Ended search =
                commands.run(
                        Stream.of(
                                        "search --count 200 --jobs 1 --fail-fast --no-shrink --bin"
                                                .split(" "),
                                        new String[] {bin},
                                        more)
                                .flatMap(Stream::of)
                                .toArray(String[]::new));
        assertThat(search.status()).as("%s", search).isOne();

        JsonNode told =
                JsonMapper.shared()
                        .readTree(commands.run("why", "--output", "json").out())
                        .path("diagnosis");

        Files.writeString(program, NodeJournals.addTo(text));
        CampaignFolder.Found found = CampaignFolder.newestFailure(root);

        Path scenario = found.folder().resolve("whole-" + found.failure().seed() + ".json");
        Commands.Ended test = commands.run("replay", scenario.toString(), "--bin", bin);
        Diagnosis diagnosis = DiagnosedRun.of(root.resolve("latest")).diagnosis();
        new NodeJournals(root.resolve("latest"), true).check(diagnosis);
        assertThat(new DiagnosisView(diagnosis, 80).firstScreen())
                .hasSizeLessThanOrEqualTo(DiagnosisView.SCREEN_LINES)
                .allMatch(line -> line.length() <= 80);
        assertThat(test.out()).containsIgnoringWhitespaces(diagnosis.step().title(false));
        return told;
    }
}
