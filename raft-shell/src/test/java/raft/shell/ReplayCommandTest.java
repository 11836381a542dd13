package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import raft.testing.NeedsPrograms;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/** Each result of {@code raft replay}, with its exit status and its JSON (docs/replay.md). */
@NeedsPrograms("python3")
@Tag("slow")
final class ReplayCommandTest extends OneNodeProject {
    private JsonNode replay(String result, int status, String... options) {
        List<String> words = new ArrayList<>(List.of("replay", run.toString(), "--output", "json"));
        words.addAll(List.of(options));
        Commands.Ended ended = lab.run(words.toArray(String[]::new));
        assertThat(ended.status()).as("%s", ended).isEqualTo(status);
        JsonNode json = JsonMapper.shared().readTree(ended.out());
        assertThat(json.get("result").asString()).as("%s", ended).isEqualTo(result);
        return json.get("replay");
    }

    @Test
    void theBugComesBackInTheSameRun() {
        JsonNode replay = replay("came-back", 1);

        assertThat(replay.get("program").asString()).isEqualTo("unchanged");
        assertThat(replay.get("sameRun").asBoolean()).isTrue();
    }

    @Test
    void aChangeThatOnlyTheSavedSeedPassesIsNoFix() throws IOException {
        choose(FailingSeeds.NEW);
        Files.writeString(project.resolve("steps.py"), "# An edit.\n", StandardOpenOption.APPEND);

        JsonNode replay = replay("came-back", 1);

        assertThat(replay.get("program").asString()).isEqualTo("changed");
        assertThat(replay.get("runs").asInt()).isGreaterThan(1);
    }

    @Test
    void aFixIsNotShownUntilEnoughRunsHavePassed() throws IOException {
        fix();

        JsonNode brief = replay("not-shown", 2, "--budget", "1ms");
        assertThat(brief.get("passes").asInt()).isLessThan(brief.get("passesNeeded").asInt());

        JsonNode whole = replay("fixed", 0);
        assertThat(whole.get("changed")).hasToString("[\"steps.py\"]");
        assertThat(whole.get("passes")).isEqualTo(whole.get("passesNeeded"));
    }

    @Test
    void aCopyOfTheScenarioFailsUntilTheProgramIsFixed() throws IOException {
        run = Files.copy(run.resolve("scenario.json"), project.resolve("kept.json"));
        replay("came-back", 1);

        fix();

        replay("fixed", 0);
    }

    @Test
    void anUnchangedProgramThatPassesHasDiverged() throws IOException {
        choose(FailingSeeds.NONE);

        JsonNode replay = replay("diverged", 2);

        assertThat(replay.get("program").asString()).isEqualTo("unchanged");
        assertThat(replay.get("sameRun").asBoolean()).isFalse();
    }
}
