package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import raft.testing.NeedsPrograms;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * README's story under the scheduler, from a search to FIXED. A store on one node keeps it short.
 */
@Tag("containers") // Like containers, namespaces need the built lab.
@NeedsPrograms({"python3", "gcc"})
final class ScheduledFixTest extends ThreadsProject {
    private static final String RIGHT = "if os.path.exists(\"log\"):";
    private static final String WRONG = "if False:";

    @Test
    void theFindingOfASearchComesBackUntilItIsFixed() throws Exception {
        Files.copy(
                OneNodeProject.STORES.resolve("node.py"),
                project.resolve("node.py"),
                StandardCopyOption.REPLACE_EXISTING);
        Files.writeString(
                project.resolve("raft.options"),
                "--run 'python3 -S node.py' --port 8000 --client 'python3 client.py' --nodes 1");
        edit(RIGHT, WRONG);
        run(1, "search --fail-fast --seed 1 --faults kill --virtual-time");
        Path kept =
                Files.copy(
                        project.resolve("histories/latest/plan.json"),
                        project.resolve("kept.json"));

        assertThat(run(1, "replay")).contains(SAME, "CAME BACK: in exactly the original run.");

        edit(WRONG, RIGHT);
        assertThat(run(0, "replay")).contains("FIXED: node.py has changed");
        assertThat(run(0, "replay kept.json --budget 1ms")).contains("in 0 of 1 runs now");

        OneNodeProject.replace(kept, "\"faults\" : 0", "\"faults\" : 7");
        assertThat(run(255, "replay kept.json")).contains("does not fit the faults");
    }
}
