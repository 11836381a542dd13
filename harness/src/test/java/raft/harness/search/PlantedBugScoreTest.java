package raft.harness.search;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/** The score counts a planted bug only if a seed shows it. */
@Tag("slow")
final class PlantedBugScoreTest {
    @Test
    void aBugIsFoundAndABugWithoutItsSourceIsNotTried(@TempDir Path empty) throws Exception {
        PlantedBugScore.Line found = score(TestSubjects.HOME.resolve("raft-node/src/main/java"));
        assertThat(List.of(found.tried(), found.right())).containsOnly(true);
        assertThat(found.seed()).isOne();
        assertThat(found.rule()).isNotEmpty();

        assertThat(score(empty).tried()).isFalse();
    }

    private static PlantedBugScore.Line score(Path sources) throws InterruptedException {
        return PlantedBugScore.run(List.of("C6"), sources, 1, 3_600, 0, 0, 1, _ -> {}).getFirst();
    }
}
