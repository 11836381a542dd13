package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/** A test gets the same result in a fresh clone as after an earlier build. */
final class FreshCloneTest {
    @Test
    void untaggedTestCannotStartTheJarOfAnEarlierBuild(@TempDir Path folder) throws Exception {
        CommandRun run = CommandRun.start(folder, List.of(), List.of("--version"));

        assertThat(run.awaitEnd()).as(run.said()).isEqualTo(255);
        assertThat(run.err()).contains("tag it 'packaged'");
    }
}
