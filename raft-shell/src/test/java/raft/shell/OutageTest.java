package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardCopyOption;
import java.util.List;

/** In examples/sockets, a leader that hears nobody stays in office, as basic Raft allows. */
@Tag("containers") // Like containers, namespaces need the built lab.
@NeedsPrograms({"python3", "gcc"})
final class OutageTest extends ThreadsProject {
    private static final String TEST =
            "test --virtual-time --seed 1 --rate 10 --time-limit 45s --plan plan.json";

    @BeforeEach
    void useSockets() throws IOException {
        for (String file : List.of("node.py", "client.py", "raft.names")) {
            Files.copy(
                    CommandRun.HOME.resolve("examples/sockets").resolve(file),
                    project.resolve(file),
                    StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private void plan(String kind) throws IOException {
        Files.writeString(
                project.resolve("plan.json"),
"""
{"schema": 4, "faults": [
  {"id": 1, "kind": "partition-leader-alone", "startMillis": 4000, "endMillis": 8000},
  {"id": 2, "kind": "%s", "target": "leader", "startMillis": 14000, "endMillis": 40000}]}
"""
                        .formatted(kind));
    }

    @Test
    void aLongOutageIsAWarningAndWithALimitAViolation() throws Exception {
        plan("partition-leader-deaf");

        assertThat(run(0, TEST))
                .contains("WARNING: No write succeeded for", "--max-outage", "Not covered:");
        assertThat(run(1, TEST + " --max-outage 10s"))
                .contains("were healthy and connected", "--max-outage allows 10s");
        assertThat(run(1, "replay")).contains("CAME BACK");
    }

    @Test
    void aMajorityThatElectsANewLeaderKeepsTheLimit() throws Exception {
        plan("partition-leader-alone");

        assertThat(run(0, TEST + " --max-outage 10s")).doesNotContain("No write succeeded");
    }

    @Test
    void aSearchAimsAtTheLimit() throws Exception {
        assertThat(
                        run(
                                1,
                                "search --virtual-time --seed 1 --fail-fast --no-shrink --faults"
                                        + " partition --max-outage 5s"))
                .contains("were healthy and connected");
    }
}
