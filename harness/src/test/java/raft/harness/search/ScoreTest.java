package raft.harness.search;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/** The score counts a planted bug only if a seed shows it. */
final class ScoreTest {
    @Test
    void aBugIsFoundAndABugWithoutItsSourceIsNotTried(@TempDir Path empty) throws Exception {
        Score.Line found = score(TestSubjects.HOME.resolve("raft-node/src/main/java"));
        assertThat(List.of(found.tried(), found.right())).containsOnly(true);
        assertThat(found.seed()).isOne();
        assertThat(found.rule()).isNotEmpty();

        assertThat(score(empty).tried()).isFalse();
    }

    private static Score.Line score(Path sources) throws InterruptedException {
        return Score.run(List.of("C6"), sources, 1, 3_600, 0, 0, 1, _ -> {}).getFirst();
    }
}
