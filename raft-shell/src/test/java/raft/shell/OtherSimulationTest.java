package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.plan.Simulation;
import raft.harness.search.CampaignFolder;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A command that another version of the simulation printed never calls a failure fixed. */
@Tag("slow")
final class OtherSimulationTest {
    private static final String OTHER = "0000abcd";

    @TempDir Path folder;

    @Test
    @NeedsPrograms("python3")
    void anOldSearchIsExplainedWithItsTestCaseAndItsProgram() throws IOException {
        Path files = Releases.copy(Releases.FOLDER.resolve("51923053"), folder);
        Path search = Releases.in(files.resolve("store/sim-seeds")).getFirst();
        String bin = "python3 " + files.resolve("careless.py.txt");
        Path record = search.resolve("campaign.json");
        Files.writeString(record, Files.readString(record).replace("./careless.py", bin));

        Commands.Ended why = run("why --trust " + search);

        assertThat(why.status()).as("%s", why).isOne();
        assertThat(why.out()).contains("seed-1.json --bin", "voted for", "First wrong step");
        assertThat(run("replay --trust " + search).out()).contains("CAME BACK");
    }

    @Test
    void theCommandsOfASearchNameTheVersionOfTheirSeed() throws IOException {
        run("search --count 1 --time-limit 5 --bug C6 --no-shrink");

        CampaignFolder.Failure failure = CampaignFolder.newestFailure(folder).failure();
        assertThat(failure.explain()).contains("load 1@" + Simulation.name());
        assertThat(failure.repeat()).startsWith("./raft replay 1@" + Simulation.name());
        assertThat(run(failure.repeat().substring("./raft ".length())).status()).isOne();
    }

    @Test
    void aSeedThatPassesShowsNoFix() {
        Commands.Ended replay = run("replay 1 --time-limit 1s");

        assertThat(replay.status()).isZero();
        assertThat(replay.out())
                .contains("PASSED: this run has no violation")
                .doesNotContain("FIXED");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "replay 1@" + OTHER,
                "shrink 1@" + OTHER,
                "test --cluster sim --nodes 3 --faults none --time-limit 3s --seed 1@" + OTHER
            })
    void aSeedOfAnotherVersionEndsAsUnknown(String line) {
        Commands.Ended ended = run(line);

        assertThat(ended.status()).as("%s", ended).isEqualTo(2);
        assertThat(ended.err()).contains("another version of the simulator");
    }

    @Test
    void theShellDoesNotLoadSuchASeed() {
        assertThat(new Commands(folder).run("shell", "-c", "load 1@" + OTHER).status())
                .isEqualTo(2);
    }

    private Commands.Ended run(String line) {
        return new Commands(folder).run(line.split(" ", -1));
    }
}
