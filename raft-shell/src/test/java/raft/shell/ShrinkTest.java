package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import raft.harness.explain.report.SavedRun;
import raft.harness.plan.Scenario;
import raft.harness.search.CampaignFolder;
import raft.harness.search.ShrunkRuns;
import raft.harness.virtual.sim.ScenarioFile;
import raft.testing.NeedsPrograms;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** {@code ./raft shrink} in the simulator, and the seeds that it shares with {@code replay}. */
@Tag("slow")
@NeedsPrograms("python3")
final class ShrinkTest extends OneNodeProject {

    @Test
    void theFailureOfATestBecomesASmallerRunAndAFile() throws IOException {
        Path small = outside.resolve("new/small.json");

        Commands.Ended shrunk = lab.run("shrink", "--budget", "3s", "--file", small.toString());

        assertThat(shrunk.status()).as("%s", shrunk).isOne();
        Path latest = lab.root().resolve("latest").toRealPath();
        assertThat(new SavedRun(latest).results().operations())
                .isLessThan(new SavedRun(run).results().operations());
        assertThat(ShrunkRuns.of(run)).isEqualTo(latest);
        assertThat(ShrunkRuns.of(latest)).isEqualTo(latest);
        assertThat(lab.run("replay", small.toString()).out()).contains("CAME BACK");
    }

    @Test
    void aFailureThatIsGoneIsNeitherShrunkNorCalledFixed() throws IOException {
        fix();

        Commands.Ended shrunk =
                lab.run("shrink", "--file", outside.resolve("small.json").toString());

        assertThat(shrunk.status()).as("%s", shrunk).isEqualTo(2);
        assertThat(shrunk.out()).contains("did not show again", "To check a fix: ./raft replay");
        assertThat(outside.resolve("small.json")).doesNotExist();
        assertThat(lab.root().resolve("latest").toRealPath()).isEqualTo(run);
    }

    @Test
    void jsonIsOneObject() {
        Commands.Ended shrunk = lab.run("shrink", "--budget", "1s", "--output", "json");

        assertThat(shrunk.status()).as("%s", shrunk).isOne();
        assertThat(shrunk.out().lines()).hasSize(1);
        assertThat(JsonMapper.shared().readTree(shrunk.out()).path("verdict").asString())
                .isEqualTo("violation");
    }

    @Test
    void theOriginalIsNeverOverwritten() throws IOException {
        Path file = run.resolve("scenario.json");
        String before = Files.readString(file);

        assertThat(lab.run("shrink", "--file", file.toString()).status()).isEqualTo(254);
        assertThat(file).hasContent(before);
    }

    @Test
    void aSeedGivesTheRunOfItsSearch() throws IOException {
        lab.run(
                "search",
                "--bin",
                bin(),
                "--nodes",
                "1",
                "--seed",
                "3",
                "--count",
                "1",
                "--no-shrink");
        Scenario searched = ScenarioFile.read(CampaignFolder.newestFailure(lab.root()).testCase());

        Commands.Ended replay = lab.run("replay", "3", "--bin", bin(), "--nodes", "1", "--check");

        assertThat(replay.out()).as("%s", replay).contains("had the same events", "CAME BACK");
        assertThat(ScenarioFile.read(lab.root().resolve("latest/scenario.json")))
                .isEqualTo(searched);
    }
}
