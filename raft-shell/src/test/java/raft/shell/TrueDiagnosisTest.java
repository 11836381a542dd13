package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.checker.history.HistoryIndex;
import raft.harness.explain.report.DiagnosedRun;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.why.DetectedFailure;
import raft.harness.explain.why.Diagnosis;
import raft.harness.explain.why.FailureDiagnoser;
import raft.harness.explain.why.RecordedFacts;
import raft.harness.judge.Rules;
import raft.harness.real.netns.Namespaces;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A property of {@code why}: for any node at any moment of a run, every sentence about its state
 * and about an entry agrees with what the nodes really did.
 */
@NeedsPrograms({"python3", "gcc"})
final class TrueDiagnosisTest {
    private static final Path SOCKETS = CommandRun.HOME.resolve("examples/sockets");
    private static final int MOMENTS = 12;

    @TempDir private Path folder;

    @Test
    @Tag("slow")
    void reportsOfAProgramAreToldTruly() throws IOException {
        String program = Files.readString(CommandRun.HOME.resolve("examples/raft.py"));
        String bin =
                "python3 "
                        + Files.writeString(folder.resolve("raft.py"), NodeJournals.addTo(program));
        Commands.Ended test =
                new Commands(folder.resolve("runs"))
                        .run(
                                "test",
                                "--bin",
                                bin,
                                "--nodes",
                                "3",
                                "--faults",
                                "storm",
                                "--time-limit",
                                "8s",
                                "--rate",
                                "20",
                                "--seed",
                                "1");
        assertThat(test.status()).as("%s", test).isNotEqualTo(1);

        checkEveryMoment(new NodeJournals(folder.resolve("runs/latest"), true));
    }

    @Test
    @Tag("containers") // Like containers, namespaces need real time and the built lab.
    void messagesOfNodesWithSocketsAreToldTruly() throws IOException {
        Commands.Ended test = testSockets("", "partition-leader-alone,kill-leader");
        assertThat(test.status()).as("%s", test).isNotEqualTo(1);

        checkEveryMoment(new NodeJournals(folder.resolve("runs/latest"), false));
    }

    @Test
    @Tag("containers")
    void aStaleReadOfNodesWithSocketsLeadsToItsLine() throws IOException {
        Commands.Ended test = testSockets(" --stale-reads", "partition-leader-alone");
        assertThat(test.status()).as("%s", test).isOne();
        assertThat(new SavedRun(folder.resolve("runs/latest")).results().linearizability())
                .isEqualTo("violation");

        Diagnosis diagnosis = DiagnosedRun.of(folder.resolve("runs/latest")).diagnosis();
        new NodeJournals(folder.resolve("runs/latest"), false).check(diagnosis);
        assertThat(diagnosis.kind()).isEqualTo(Diagnosis.Kind.STALE_READ);
        assertThat(diagnosis.step().rule()).isEqualTo(Rules.READS.name());
        assertThat(diagnosis.pointers().getFirst().function()).isEqualTo("answer");
        assertThat(diagnosis.output()).isNotEmpty();
    }

    private Commands.Ended testSockets(String arguments, String faults) throws IOException {
        String problem = Namespaces.problem();
        assumeTrue(problem.isEmpty(), problem);
        Path project = Files.createDirectories(folder.resolve("project"));
        Files.writeString(
                project.resolve("node.py"),
                NodeJournals.addTo(Files.readString(SOCKETS.resolve("node.py"))));
        Files.copy(SOCKETS.resolve("raft.names"), project.resolve("raft.names"));
        return new Commands(folder.resolve("runs"))
                .run(
                        "test",
                        "--workdir=" + project,
                        "--run=python3 node.py {index} {count}" + arguments,
                        "--port={8000+index}",
                        "--client=python3 "
                                + CommandRun.HOME.resolve("raft-shell/bench/sockets/client.py"),
                        "--nodes=3",
                        "--rate=60",
                        "--faults=" + faults,
                        "--time-limit=" + (arguments.isEmpty() ? "9s" : "60s"));
    }

    /** Accuses each node of a wrong commit, so that the lab tells its state and its last entry. */
    private void checkEveryMoment(NodeJournals truth) throws IOException {
        SavedRun run = new SavedRun(folder.resolve("runs/latest"));
        try (HistoryIndex history = HistoryIndex.open(run.history())) {
            long endNanos = history.timeNanos(history.size() - 1);
            for (int moment = 1; moment <= MOMENTS; moment++) {
                List<String> nodes = history.header().nodes();
                long nanos = endNanos / MOMENTS * moment;
                for (String node : nodes) {
                    DetectedFailure failure =
                            new DetectedFailure(
                                    Rules.COMMIT_RULE, "accused", node, nanos, nanos, List.of());
                    RecordedFacts facts =
                            DiagnosedRun.facts(
                                    run, history, history.header(), null, List.of(failure));
                    truth.check(new FailureDiagnoser(facts).diagnosis());
                }
            }
        }
        assertThat(truth.checked).hasSizeGreaterThanOrEqualTo(4);
    }
}
