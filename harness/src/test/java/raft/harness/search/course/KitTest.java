package raft.harness.search.course;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.clients.program.Abilities;
import raft.harness.clients.program.Program;
import raft.harness.plan.Chapter;
import raft.harness.virtual.bin.Python;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The unchanged starter kits pass only the first chapter of the course. */
@Tag("slow")
final class KitTest {
    private static final Path KITS = Path.of("../examples/kit");
    private static final Abilities STEPS = new Abilities(true, true, false);

    private static void assertPassesOnlyTheFirst(Program kit) throws IOException {
        assertThat(Course.firstFailure(kit, STEPS, Chapter.STORE, 4)).isNull();
        Course.Failure failure = Course.firstFailure(kit, STEPS, Chapter.LOG, 1);
        assertThat(failure).isNotNull();
        assertThat(failure.judgment().words()).contains("did not answer with append_entries_res");
    }

    @Test
    void python() throws IOException {
        assertPassesOnlyTheFirst(Python.program(KITS.resolve("my_raft.py")));
    }

    @Test
    void go(@TempDir Path folder) throws Exception {
        boolean present = true;
        Path program = folder.resolve("my_raft");
        try {
            Process build =
                    new ProcessBuilder(
                                    "go",
                                    "build",
                                    "-o",
                                    program.toString(),
                                    KITS.resolve("my_raft.go").toString())
                            .inheritIO()
                            .start();
            assertThat(build.waitFor()).isZero();
        } catch (IOException e) {
            System.out.println("skipped: no Go; run 'apt-get install golang-go'");
            present = false;
        }
        assumeTrue(present, "no Go");
        assertPassesOnlyTheFirst(Program.find(program.toString(), List.of()));
    }

    @Test
    void aProgramThatKeepsNothingFailsTheChapterOfCrashes() throws IOException {
        Program kit = Python.program(KITS.resolve("my_raft.py"));
        Course.Failure failure = Course.firstFailure(kit, STEPS, Chapter.CRASHES, 1);
        assertThat(failure).isNotNull();
        assertThat(failure.judgment().words())
                .contains("does not guarantee to keep its state on disk");
    }
}
