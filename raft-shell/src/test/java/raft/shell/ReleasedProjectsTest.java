package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import raft.harness.real.netns.Namespaces;
import raft.testing.InstalledPrograms;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A project of each release still runs with its options, names, plan and client in Java or Go. */
@Tag("containers")
@NeedsPrograms({"python3", "gcc"})
final class ReleasedProjectsTest {
    @TempDir private Path folder;

    static List<Path> projects() throws IOException {
        return Releases.all().stream()
                .map(release -> release.resolve("project"))
                .filter(project ->
                        Files.exists(project.resolve("LabClient.java"))
                                || Files.exists(project.resolve("raftlab_client.go")))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("projects")
    void projectRunsAndItsMessagesAreChecked(Path project) throws Exception {
        String problem = Namespaces.problem();
        assumeTrue(problem.isEmpty(), problem);
        // The project with a client in Go never syncs, so its plan fails.
        boolean isGo = Files.exists(project.resolve("raftlab_client.go"));
        if (isGo) {
            InstalledPrograms.assume("go");
        }
        String command =
                "test --nodes 3 --time-limit 10s --output json --client "
                        + (isGo
                                ? "raftlab_client.go --faults partition-leader-alone"
                                : "LabClient.java --plan plan.json");

        Commands.Ended run = Commands.inFolder(Releases.copy(project, folder), command);

        // On a busy machine, such a short run may have too little evidence.
        assertThat(run.status()).as(run::said).isIn(0, 2);
        assertThat(run.json().findValues("checked").toString()).as(run::said).contains("votes");
    }

    /** The replay compares the project with the checksums in program.json. */
    @Test
    void savedFindingComesBackInItsUnchangedProgram() throws Exception {
        String problem = Namespaces.problem();
        assumeTrue(problem.isEmpty(), problem);
        Path project = Releases.copy(Releases.FOLDER.resolve("a252b80c/project"), folder);

        Commands.Ended run =
                Commands.inFolder(project, "replay found/register/20270104T184852-7 --output json");

        assertThat(run.status()).as(run::said).isOne();
        assertThat(run.json().at("/replay/program").asString()).isEqualTo("unchanged");
    }

    @Test
    void keptFindingsAreListedAndComeBack() throws Exception {
        String problem = Namespaces.problem();
        assumeTrue(problem.isEmpty(), problem);
        Path project = Releases.copy(Releases.FOLDER.resolve("72a9d109/project"), folder);

        Commands.Ended list = Commands.inFolder(project, "findings");
        Commands.Ended replay = Commands.inFolder(project, "replay raft-findings/lost-write.json");

        assertThat(list.out()).contains("lost-write", "crash-systemexit-the-table-of", "accepted");
        assertThat(replay.status()).as(replay::said).isOne();
        assertThat(replay.out()).contains("CAME BACK");
    }
}
