package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.checker.Budget;
import raft.checker.Checker;
import raft.checker.Verdict;
import raft.checker.history.History;
import raft.checker.history.HistoryReader;
import raft.checker.model.Isolation;

import tools.jackson.databind.JsonNode;

import java.nio.file.Path;

/** etcd, tested like our own node. */
@Tag("containers")
final class EtcdContainersTest {
    @TempDir private Path folder;

    @BeforeAll
    static void anEngineAnswers() {
        CommandRun.requireContainers();
    }

    /** With this seed, all faults can be proven and the clients have enough time to work. */
    @Test
    @Tag("nightly")
    void isLinearizableUnderPartitionsKillsAndPauses() throws Exception {
        String options =
                "--system etcd --faults partition,kill,pause --rate 60 --concurrency 20"
                        + " --time-limit 24s --nodes 3 --seed 3";
        JsonNode results = CommandRun.results(folder, 0, options);
        assertThat(results.get("verdict").asString()).isEqualTo("valid");
        CommandRun.assertEachFaultIsProven(results);
        assertThat(results.get("leaders").size()).as("leaders seen").isGreaterThan(1);
    }

    @Test
    void staleSerializableReadsAreFoundAndExplained() throws Exception {
        String options =
                "--system etcd:reads=serializable --nodes 5 --faults partition --seed 4"
                        + " --time-limit 15s --rate 200 --concurrency 10";
        JsonNode results = CommandRun.results(folder, 1, options);
        assertThat(results.get("verdict").asString()).isEqualTo("violation");
        assertThat(results.get("explanation").asString()).contains("read").contains("returned");
        assertThat(CommandRun.savedOptions(results)).contains("--system etcd:reads=serializable");
        assertThat(results.get("messages").toString()).contains("etcd's streams");
    }

    @Test
    @Tag("nightly")
    void transactionsWithSerializableReadsAreSerializableButNotStrictly() throws Exception {
        String options =
                "--system etcd:reads=serializable --workload txn-list-append --nodes 3 --faults"
                        + " partition --seed 4 --time-limit 10s --rate 200 --concurrency 10";
        JsonNode results = CommandRun.results(folder, 1, options);
        assertThat(results.at("/anomaly/name").asString()).endsWith("-realtime");
        History history =
                HistoryReader.read(Path.of(results.get("run").asString(), "history.jsonl"));
        assertThat(Checker.check(history, Isolation.SERIALIZABLE.model(), Budget.DEFAULT))
                .isInstanceOf(Verdict.Valid.class);
    }
}
