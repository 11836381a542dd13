package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.explain.report.RunList;
import raft.harness.explain.report.RunSummary;
import raft.harness.search.nightly.NightFolder;
import raft.harness.search.nightly.SavedNight;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Commands understand a night, also one that was recorded elsewhere. */
@Tag("slow")
final class SavedNightTest {
    @TempDir private Path folder;

    @Test
    void whyLeavesTheCanaryOutAndNamesAPlantedBugFirst() throws IOException {
        Commands commands = new Commands(folder);
        assertThat(
                        commands.run(
                                        "nightly --cluster sim -w register --faults none --nodes 3 --rounds 1 --time-limit 2s --seed 7"
                                                .split(" "))
                                .status())
                .isZero();
        Path night = NightFolder.nights(folder).getFirst();
        String name = night.getFileName().toString();

        for (Commands.Ended why : List.of(commands.run("why"), commands.run("why", name))) {
            assertThat(why.status()).isZero();
            assertThat(why.out()).contains(name + " is valid");
        }
        assertThat(commands.run("history", "open", name, "--no-browser").out())
                .contains(name + "/index.html");
        List<RunSummary> runs = new RunList(folder).read();
        assertThat(SavedNight.withoutCanaries(folder, runs))
                .extracting(RunSummary::verdict)
                .containsExactly("valid");
        String canary =
                runs.stream()
                        .filter(run -> run.plantedBug() != null)
                        .findFirst()
                        .orElseThrow()
                        .name();
        assertThat(commands.run("why", canary).out())
                .startsWith(
                        "This run tested the lab's own node with a deliberate bug, the mutant C6");
    }

    @Test
    void movedNightKeepsItsCommandsAndPlaces() throws IOException {
        Path project = Releases.copy(Releases.FOLDER.resolve("2e700229/project"), folder);
        Path night =
                Files.move(
                        NightFolder.nights(project.resolve("nights")).getFirst(),
                        project.resolve("download"));
        Commands commands = new Commands(project);

        assertThat(commands.run("history", "open", night.toString(), "--no-browser").status())
                .isZero();
        assertThat(night.resolve("index.html"))
                .content()
                .contains("Lost write of key 0", "First wrong step", "node.py:", "why " + night)
                .doesNotContain("Stale read of key 4");
        for (String name :
                List.of(
                        night.toString(),
                        "/ci/histories/nightly/20270102T143527/runs/cas-register/20270102T143728-639550249")) {
            Commands.Ended why = commands.run("why", name);
            assertThat(why.status()).as("%s", why).isEqualTo(1);
            assertThat(why.out()).contains("node.py:");
        }
    }

    @Test
    void impossibleVirtualTimeIsRefusedBeforeTheNightBegins() {
        Commands.Ended ended =
                new Commands(folder)
                        .run("nightly", "--system", "etcd", "--disk-size", "64M", "--virtual-time");

        assertThat(ended.status()).isEqualTo(254);
        assertThat(ended.err()).contains("--virtual-time does not work here", "--disk-size");
    }
}
