package raft.harness.virtual.bin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.clients.program.Abilities;
import raft.harness.clients.program.Program;
import raft.harness.plan.Scenario;
import raft.harness.virtual.sim.SimRun;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Runs etcd's unmodified Raft library in virtual time, and checks that the lab finds wrong uses of
 * it.
 */
@Timeout(600)
@NeedsPrograms("go")
@Tag("slow")
class EtcdRaftTest {
    private static final Path SOURCE = Path.of("../examples/etcd-raft/main.go");
    private static final Path GO_PATH =
            Path.of(System.getenv().getOrDefault("RAFT_GOPATH", "/usr/share/gocode"));
    private static final long RUN_MILLIS = 3_000;

    @TempDir Path folder;

    @BeforeEach
    void libraryIsThere() {
        boolean present = Files.isDirectory(GO_PATH.resolve("src/go.etcd.io/etcd/raft"));
        if (!present) {
            System.out.println(
                    "skipped: no etcd/raft; run 'apt-get install golang-go"
                            + " golang-etcd-server-dev'");
        }
        assumeTrue(present, "no etcd/raft");
    }

    /** Builds the example with one edit. */
    private ProgramRuns build(String from, String to) throws Exception {
        String text = Files.readString(SOURCE);
        assertThat(text).containsOnlyOnce(from);
        Path source = Files.writeString(folder.resolve("main.go"), text.replace(from, to));
        Path program = folder.resolve("etcd-raft");
        ProcessBuilder go =
                new ProcessBuilder("go", "build", "-o", program.toString(), source.toString())
                        .inheritIO();
        go.environment().put("GO111MODULE", "off");
        go.environment().put("GOPATH", GO_PATH.toString());
        assertThat(go.start().waitFor()).isZero();
        return new ProgramRuns(
                Program.find(program.toString(), List.of()), new Abilities(true, true, true));
    }

    /** Returns what the first failing seed found, or "". */
    private static String firstFailure(ProgramRuns runs, int seedCount) {
        for (long seed = 1; seed <= seedCount; seed++) {
            Scenario scenario = runs.scenario(seed, 0, RUN_MILLIS, "register");
            String what = SimRun.run(scenario, runs.code(), null).judgment().words();
            if (!what.isEmpty()) {
                return what;
            }
        }
        return "";
    }

    @Test
    void theAdapterHasAtMost300Lines() throws IOException {
        assertThat(Files.readAllLines(SOURCE)).hasSizeLessThanOrEqualTo(300);
    }

    @Test
    void seedsAreValidAndRepeatTheRun() throws Exception {
        ProgramRuns runs = build("package main", "package main");

        assertThat(firstFailure(runs, 10)).isEmpty();
        assertThat(runs.difference(runs.scenario(1, 3, RUN_MILLIS, "register"))).isEmpty();
    }

    @Test
    void messagesThatLeaveBeforeTheLogIsSavedLoseAWrite() throws Exception {
        // The edit saves records in batches of three, so a kill loses up to two.
        ProgramRuns runs =
                build(
                        "func (n *node) save(r record) {",
                        """
                        var late []record

                        func (n *node) save(r record) {
                            check(n.storage.Append(r.Entries))
                            if late = append(late, r); n.disk == nil || len(late) == 3 {
                                for _, r := range late {
                                    n.saveNow(r)
                                }
                                late = nil
                            }
                        }

                        func (n *node) saveNow(r record) {
                        """);

        assertThat(firstFailure(runs, 60)).isNotEmpty();
    }

    @Test
    void aReadThatDoesNotAskTheLeaderIsStale() throws Exception {
        ProgramRuns runs =
                build(
                        "r.Client = m.Src\n",
                        """
                        r.Client = m.Src
                        if value, exists := n.values[string(r.Key)]; exists && r.Type == "read" {
                            n.waiting[r.id()] = true
                            n.answer(r, fields{"type": "read_ok", "value": json.RawMessage(value)})
                            return
                        }
                        """);

        assertThat(firstFailure(runs, 20)).contains("read");
    }
}
