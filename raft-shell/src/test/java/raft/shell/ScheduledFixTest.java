package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import raft.harness.explain.report.SavedRun;
import raft.harness.plan.PlanFile;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/** From a search to FIXED under the scheduler. */
@Tag("containers") // Like containers, namespaces need the built lab.
@NeedsPrograms({"python3", "gcc"})
final class ScheduledFixTest extends ThreadsProject {

    /** A client gets the result of whichever entry commits at its index. */
    @Test
    void halfAFixIsCaughtAndTheWholeOneIsConfirmed() throws Exception {
        useSockets();
        Path node = project.resolve("node.py");
        String whole = Files.readString(node);
        edit("self.waiting[len(self.log), self.term]", "self.waiting[len(self.log)]");
        edit(
                "if (self.commit, entry[\"term\"]) in self.waiting:",
                "if self.commit in self.waiting:");
        edit("self.waiting.pop((self.commit, entry[\"term\"]))", "self.waiting.pop(self.commit)");
        run(
                1,
                "search --fail-fast --no-shrink --virtual-time --nodes 3 --faults partition --seed"
                        + " 1 --count 50");
        Path found = project.resolve("histories/latest").toRealPath();

        // Several clusters share the variants by their speed. One plays the same ones each time.
        variables = List.of("RAFT_JAVA_OPTIONS=-XX:TieredStopAtLevel=1 -XX:ActiveProcessorCount=1");
        // The mistake now needs the same node to lead again.
        edit(
                "if self.commit in self.waiting:",
                "if self.role == 'leader' and self.commit in self.waiting:");
        assertThat(run(1, "replay", found.toString()))
                .contains("VIOLATION")
                .doesNotContain("FIXED");
        assertThat(run(1, "replay")).contains(SAME, "CAME BACK: in exactly the original run.");

        variables = List.of();
        Files.writeString(node, whole);
        countAsFrequent(found);
        assertThat(run(0, "replay", found.toString()))
                .containsPattern(
                        "FIXED: node.py has changed, and the finding showed on none of \\d+"
                                + " occasions");
    }

    /** A node forgets its log in a restart. */
    @Test
    void theFailureOfATestIsShrunkKeptAndReplayedByASearch() throws Exception {
        useSockets();
        edit("for line in lines:", "for line in []:");
        run(1, "test --virtual-time --seed 1 --nodes 3 --faults kill --time-limit 20s --rate 20");
        Path whole = project.resolve("histories/latest").toRealPath();

        assertThat(run(1, "shrink --budget 10m")).contains("Shrunk from");
        Path small = project.resolve("histories/latest").toRealPath();
        assertThat(PlanFile.content(small.resolve(SavedRun.PLAN)).plan().faults())
                .hasSizeLessThan(
                        PlanFile.content(whole.resolve(SavedRun.PLAN)).plan().faults().size());

        run(0, "findings keep");
        assertThat(run(1, "search --fail-fast --no-shrink --virtual-time --nodes 3"))
                .contains("came back", "the diagnosis of the regression test");
    }

    private void useSockets() throws IOException {
        for (String name : List.of("node.py", "client.py", "raft.options", "raft.names")) {
            Files.copy(
                    CommandRun.HOME.resolve("examples/sockets").resolve(name),
                    project.resolve(name),
                    StandardCopyOption.REPLACE_EXISTING);
        }
    }
}
