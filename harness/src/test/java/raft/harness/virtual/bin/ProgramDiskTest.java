package raft.harness.virtual.bin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.harness.clients.program.Program;
import raft.harness.real.docker.engine.FaultTools;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Tests kills in the middle of saving and power losses, on a program that executes each line as
 * Python.
 */
@NeedsPrograms("python3")
@Tag("slow")
final class ProgramDiskTest {
    private static final String PROGRAM =
"""
import os, sys
os.chdir("disk/n1")
def put(name, text, mode="a", sync=False):
    with open(name, mode) as file:
        file.write(text); file.flush()
        if sync: os.fsync(file.fileno())
for line in sys.stdin:
    exec(line)
    print('{"dest":"lab","body":{"type":"step"}}', flush=True)
""";

    @TempDir private Path folder;

    @BeforeAll
    static void launcherExists() {
        assumeTrue(FaultTools.find(_ -> {}).value() != null, "this test needs the launcher");
    }

    private LiveSteps started(String line, boolean reuses) throws IOException {
        LiveSteps steps =
                new LiveSteps(
                        Program.find(
                                "python3",
                                List.of(
                                        Files.writeString(folder.resolve("node.py"), PROGRAM)
                                                .toString())),
                        "n1",
                        folder,
                        true,
                        reuses);
        assertThat(steps.start(line).problem()).isEmpty();
        return steps;
    }

    private Path file() {
        return folder.resolve("disk/n1/a");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "put('a', '1', sync=True); put('a', '2') | 1",
                "put('a', '123', sync=True); put('a', '4', 'r+', True); put('a', '5', 'w') | 423",
                "put('a', '123', sync=True); put('a', '4', 'w', True) | 4",
                "put('a', '1', sync=True); put('b', '2', sync=True); os.rename('b', 'a') | 2",
                "put('a', '1', sync=True); put('b', '2'); os.rename('b', 'a') | \"\"",
                "put('a', '1'); put('a', '2') | 12",
                "put('b', '1', sync=True); os.write(os.open('a', os.O_WRONLY + os.O_CREAT +"
                        + " os.O_DSYNC), b'7') | 7"
            })
    void powerLossKeepsWhatWasSynced(String line, String kept) throws IOException {
        for (boolean reuses : List.of(false, true)) {
            LiveSteps steps = started(line, reuses);
            steps.kill();
            var _ = steps.loseUnsynced();
            assertThat(Files.readString(file())).isEqualTo(kept);
            steps.erase();
            steps.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"0, old", "1, ''", "2, new"})
    void killComesBeforeAnyChange(int changes, String left) throws IOException {
        LiveSteps steps = started("put('a', 'old')", false);
        assertThat(steps.killAtSave(changes)).isTrue();
        assertThat(
                        steps.step(
                                        "f = os.open('a', os.O_WRONLY); os.ftruncate(f, 0);"
                                                + " os.write(f, b'new'); os.fsync(f)")
                                .problem())
                .isEqualTo(StepNode.KILLED);
        steps.close();
        assertThat(Files.readString(file())).isEqualTo(left);
    }

    @Test
    void reusedProcessCannotSaveAfterItsKill() throws IOException {
        LiveSteps steps = started("put('a', '1'); f = open('a', 'a'); f.write('2')", true);
        steps.kill();
        assertThat(steps.start("f.close()").problem()).isEmpty();
        steps.close();
        assertThat(file()).hasContent("1");
    }
}
