package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.MoreCollectors;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import raft.testing.NeedsPrograms;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;

/** A team gates its CI on a store of one node, which keeps the searches short. */
@Tag("containers") // Like containers, namespaces need the built lab.
@NeedsPrograms({"python3", "gcc"})
final class FindingLifeTest extends ThreadsProject {
    private static final String SEARCH = "search --virtual-time --seed 1 --count 2 --faults kill";
    private static final String LOADS = "if os.path.exists(\"log\"):";
    private static final String FORGETS = "if False:";
    private static final String CRASHES =
            "if os.path.exists(\"log\") and os.path.getsize(\"log\") > 200 and 1 / 0:";

    @Test
    void aFindingIsAcceptedFixedAndComesBack() throws Exception {
        Files.copy(
                OneNodeProject.STORES.resolve("node.py"),
                project.resolve("node.py"),
                StandardCopyOption.REPLACE_EXISTING);
        Files.writeString(
                project.resolve("raft.options"),
                "--run 'python3 -S node.py' --port 8000 --client 'python3 client.py' --nodes 1");
        edit(LOADS, FORGETS);
        run(1, SEARCH + " --fail-fast");
        assertThat(run(0, "findings export"))
                .contains("# Raft finding: a lost write", "## Steps")
                .doesNotContain(project.toString());

        assertThat(run(0, "findings keep --output json")).contains("{\"name\":\"lost-write");
        run(1, "replay raft-findings");
        run(0, "findings accept --reason open");
        Path file;
        try (Stream<Path> files = Files.list(project.resolve("raft-findings"))) {
            file = files.collect(MoreCollectors.onlyElement());
        }
        assertThat(file).content().doesNotContain(project.toString(), "PATH");
        assertThat(run(0, "findings export")).contains("raft replay raft-findings/lost-write");
        assertThat(run(0, SEARCH)).contains("Accepted: lost-write", "because: open");

        edit(FORGETS, CRASHES);
        assertThat(run(1, SEARCH + " --fail-fast --no-shrink")).contains("ZeroDivisionError");

        edit(CRASHES, LOADS);
        assertThat(run(0, "replay raft-findings")).contains("FIXED", "findings keep");

        edit(LOADS, FORGETS);
        assertThat(run(1, SEARCH + " --fail-fast --no-shrink")).contains("CAME BACK");
    }
}
