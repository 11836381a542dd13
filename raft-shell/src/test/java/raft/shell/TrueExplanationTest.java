package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import raft.harness.explain.report.DiagnosedRun;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.why.Diagnosis;
import raft.harness.explain.why.NonOccurrenceClaim;
import raft.testing.NeedsPrograms;
import raft.testing.claims.RawRun;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Explains failures of a program with sockets, as a user sees them. */
@Tag("containers") // Like containers, namespaces need the built lab.
@NeedsPrograms({"python3", "gcc"})
final class TrueExplanationTest extends ThreadsProject {
    private static final String TEST = "test --virtual-time --seed 1 ";
    private static final String READ = "    def read(self, key: str) -> str | None:\n";

    @Test
    void replaysLeadFromAPowerLossToTheWriteWithoutASync() throws Exception {
        edit("            os.fsync(self.file.fileno())", "            pass");

        assertThat(
                        run(
                                1,
                                "search --virtual-time --seed 1 --fail-fast --jobs 1 --faults"
                                        + " disk-lost-writes-all"))
                .contains(
                        "[power loss]",
                        "failed, in virtual time",
                        "had not synced its writes to",
                        "made the write that was lost")
                .doesNotContain("another run", "since -")
                .doesNotContainPattern("Out of reach[^:]*: [a-z ,]*(lost unsynced|read at)");
        assertThat(
                        new SavedRun(project.resolve("histories/latest"))
                                .results()
                                .situations()
                                .get("unsynced-lost"))
                .isPositive();
        assertThat(run(1, "why"))
                .contains(
                        "With a plain kill in place of each power loss, the run passes.",
                        "The mildest loss that fails simply drops all unsynced data.",
                        "The run passes without disk-lost-writes-all");
        assertThat(run(1, "replay")).contains("CAME BACK", SAME);
    }

    @Test
    @Tag("nightly")
    void aReplayTakesTheStackOfAWrongMessage() throws Exception {
        edit("up_to_date = (", "up_to_date = True or (");

        run(1, "search --virtual-time --seed 1 --fail-fast");

        assertThat(run(1, "why")).containsPattern("sent its vote from node.py:\\d+ serve\\(\\)");
    }

    @Test
    void nodesThatTalkButElectNobodyHaveStalled() throws Exception {
        edit("up_to_date = (", "up_to_date = False and (");

        assertThat(run(255, TEST + "--startup 10s"))
                .contains(
                        "have elected nobody so far",
                        "the nodes talk but elect nobody",
                        "refused its vote",
                        "on_request_vote()")
                .doesNotContain("with --startup", "that --port");
    }

    @Test
    void readsThatWaitForAWriteAreNotBlamedOnThePort() throws Exception {
        edit(READ, READ + "        while not self.data: time.sleep(0.1)\n");

        assertThat(run(255, TEST + "--startup 3s"))
                .contains("a write then succeeded, and so did the next read")
                .doesNotContain("with --startup", "that --port");
    }

    @Test
    @Tag("nightly")
    void aClusterThatRefusesOnlyReadsIsNotSaidToRefuseWrites() throws Exception {
        edit(READ, READ + "        if self.last_index() > 40: return 'not leader'\n");
        Files.writeString(
                project.resolve("plan.json"),
                """
                {"schema": 9, "storm": true, "electionMillis": 500, "faults": [
                  {"id": 1, "kind": "kill-one", "startMillis": 5000, "endMillis": 5001}]}
                """);

        assertThat(run(1, TEST + "--no-self-test --plan plan.json"))
                .contains("accepted a write, but served no read", "read() probably serves reads");

        Path saved = project.resolve("histories/latest");
        Diagnosis.WrongStep step = DiagnosedRun.of(saved).diagnosis().step();
        RawRun raw = new RawRun(saved);
        for (NonOccurrenceClaim.Kind kind :
                List.of(
                        NonOccurrenceClaim.Kind.SILENT,
                        NonOccurrenceClaim.Kind.NO_LEADER,
                        NonOccurrenceClaim.Kind.NO_WRITE,
                        NonOccurrenceClaim.Kind.RESTARTED_WITHOUT)) {
            assertThat(
                            raw.holds(
                                    new NonOccurrenceClaim(
                                            kind, step.node(), "", "1/1", 1, step.seconds())))
                    .as("the audit accepts a false %s", kind)
                    .isFalse();
        }
    }
}
