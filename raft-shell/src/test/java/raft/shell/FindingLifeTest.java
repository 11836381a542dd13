package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.MoreCollectors;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import raft.testing.NeedsPrograms;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** A team gates its CI on a store of one node, which keeps the searches short. */
@Tag("containers") // Like containers, namespaces need the built lab.
@NeedsPrograms({"python3", "gcc"})
final class FindingLifeTest extends ThreadsProject {
    private static final String SEARCH =
            "search --virtual-time --seed 1 --count 2 --jobs 1 --faults kill";
    private static final String LOADS = "if os.path.exists(\"log\"):";
    private static final String FORGETS = "if False:";
    private static final String CRASHES =
            "if os.path.exists(\"log\") and os.path.getsize(\"log\") > 200 and 1 / 0:";

    @Test
    void aFindingIsAcceptedFixedAndComesBack() throws Exception {
        useOneNode();
        edit(LOADS, FORGETS);
        run(1, SEARCH + " --fail-fast");
        Path plan =
                Files.copy(
                        project.resolve("histories/latest/plan.json"),
                        project.resolve("copy.json"));
        Path found = project.resolve("histories/latest").toRealPath();
        assertThat(run(0, "findings export"))
                .contains("# Raft finding: a lost write", "## Steps")
                .doesNotContain(project.toString());

        assertThat(run(0, "findings keep --output json")).contains("{\"name\":\"lost-write");
        assertThat(run(1, "replay", found.toString()))
                .contains(SAME, "CAME BACK: in exactly the original run.");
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
        assertThat(run(2, "replay copy.json --budget 1ms")).contains("on 0 of 1 occasion now");
        OneNodeProject.replace(plan, "\"faults\" : 0", "\"faults\" : 7");
        assertThat(run(255, "replay copy.json")).contains("does not fit the faults");

        edit(LOADS, FORGETS);
        assertThat(run(1, SEARCH + " --fail-fast --no-shrink")).contains("CAME BACK");
    }
}
