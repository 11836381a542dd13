package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.harness.explain.report.SavedRun;
import raft.testing.NeedsPrograms;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;

/** Tests {@code --virtual-time} on the Raft with threads and TCP. */
@Tag("containers") // Like containers, namespaces need the built lab.
@NeedsPrograms({"python3", "gcc"})
final class VirtualTimeTest extends ThreadsProject {
    private static final String TEST = "test --virtual-time --seed 1 ";

    @Test
    void aStormRepeatsAlsoWithAnAddedPrint() throws Exception {
        run(0, TEST + "--time-limit 12s");
        String method = "def start_election(self) -> None:\n";
        edit(method, method + "        print('my election')\n");

        assertThat(run(0, "replay")).contains(SAME);
        assertThat(run(0, "shell -c", "load latest; step 2000"))
                .contains("prints: my election", "entries after", "#1 begins: ");
        assertThat(project).isDirectoryNotContaining("glob:**.wal");
    }

    @Test
    void eachFamilyOfFaultsIsProven() throws Exception {
        run(
                0,
                TEST
                        + "--time-limit 40s --fault-length 1s --faults"
                        + " partition-one,packets-loss,packets-delay,packets-reset,kill-one,pause-one,clock-drift,disk-slow,disk-sync-fails-once,disk-lost-writes-all");

        assertThat(new SavedRun(project.resolve("histories/latest")).resultsJson().get("faults"))
                .filteredOn(fault -> fault.get("kind").asString().equals("packets-reset"))
                .anySatisfy(
                        reset -> assertThat(reset.toString()).containsPattern("affected [1-9]"));
    }

    @Test
    void aMissingSyncIsFoundLoadedAndFixed() throws Exception {
        String sync = "            os.fsync(self.file.fileno())";
        String nothing = "            pass  # No sync.";
        edit(sync, nothing);
        run(1, TEST + "--time-limit 6s --rate 200 --fault-length 1s --faults disk-lost-writes-all");
        Path found = project.resolve("histories/latest").toRealPath();

        String script =
                "load latest; faults; goto 1s; faults; goto violation; why; goto 7; back 2; step;"
                        + " status";
        assertThat(run(0, "shell -c", script))
                .containsSubsequence(
                        "no active faults",
                        "fault 1: disk-lost-writes-all, since ",
                        "'why' explains it",
                        "First wrong step",
                        "at #7,",
                        "at #5,",
                        "#6 ",
                        "leader");
        assertThat(run(254, "shell -c", "load latest; drop next")).contains("but not change it");

        edit(nothing, sync);
        // The content of a file counts, and not its time.
        Files.setLastModifiedTime(project.resolve("node.py"), FileTime.fromMillis(0));
        assertThat(run(2, "replay --budget 1s", found.toString()))
                .contains("not the original run", "node.py has changed");
    }

    @Test
    @Tag("nightly")
    void aKillStrikesBetweenTwoChangesOfFiles() throws Exception {
        String method = "def write(self, record: dict[str, Any]) -> None:\n";
        edit(
                method,
                method + "        os.mkdir('a'); os.mkdir('b'); os.rmdir('b'); os.rmdir('a')\n");

        assertThat(
                        run(
                                1,
                                TEST
                                        + "--faults kill-one --fault-length 500ms --time-limit 40s"
                                        + " --rate 100"))
                .contains("FileExistsError");
    }

    @Test
    void anUnsupportedCallIsNoVerdict() throws Exception {
        edit(
                MAIN,
                MAIN
                        + "    import ctypes; threading.Timer(3, ctypes.CDLL(None).signalfd, (-1,"
                        + " bytes(128), 0)).start()\n");

        assertThat(run(255, TEST))
                .contains("ERROR: virtual time does not work here")
                .containsOnlyOnce("uses signalfd")
                .doesNotContain("VIOLATION", "Exception");
    }

    @Test
    void noProcessOutlivesAKilledLab() throws Exception {
        CommandRun test = start(TEST + "--time-limit 1h --faults none");
        test.await("operation", () -> test.said().contains(" ok "));
        List<ProcessHandle> all = ProcessHandle.of(test.pid()).orElseThrow().descendants().toList();
        assertThat(all).anyMatch(one -> one.info().commandLine().orElse("").contains("node.py"));

        test.kill();

        // A zombie has no command.
        Instant deadline = Instant.now().plusSeconds(60);
        while (all.stream().anyMatch(one -> one.info().command().isPresent())) {
            assertThat(Instant.now()).isBefore(deadline);
            Thread.sleep(50);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, pass", "0, 'os.fsync(os.open(\".\", os.O_RDONLY))'"})
    @Tag("nightly")
    void aPowerLossUndoesARenameUnlessASyncFollows(int status, String sync) throws Exception {
        String last = "            os.fsync(self.file.fileno())\n";
        edit(
                last,
"""
with open('new', 'w+b') as new, open(self.file.name, 'rb') as old:
    new.write(old.read() + self.frame(json.dumps(record).encode()))
    new.flush()
    os.fsync(new)
os.rename('new', self.file.name)
%s
"""
                        .formatted(sync)
                        .indent(12));
        edit("self.file.write(self.frame(json.dumps(record).encode()))", "pass");
        run(
                status,
                TEST
                        + "--time-limit 30s --rate 200 --fault-length 1s --faults"
                        + " disk-lost-writes-all");
    }
}
