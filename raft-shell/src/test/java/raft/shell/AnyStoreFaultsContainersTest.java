package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.shell.live.Session;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Tests the faults of clocks, disks and membership on etcd. */
@Tag("containers")
final class AnyStoreFaultsContainersTest {
    @TempDir private Path folder;

    @BeforeAll
    static void anEngineAnswers() throws Exception {
        CommandRun.requireContainers();
    }

    @Test
    void etcdSurvivesEachFaultAndIsNotAccusedForRefusingDamagedFiles() throws Exception {
        StringWriter said = new StringWriter();
        PrintWriter writer = new PrintWriter(said, true);
        try (Session session = new Session(folder, _ -> {})) {
            int status =
                    Verbs.engine(session, writer, writer)
                            .script(
                                    List.of(
                                            "up --system etcd --nodes 3",
                                            "workload register --rate 30",
                                            "clock n1 +5s rate 1.5",
                                            "disk n2 slow 20",
                                            "heal",
                                            "disk n3 sync-fails-once",
                                            "heal",
                                            "disk n1,n2,n3 power",
                                            "heal",
                                            "disk n3 bit-flip",
                                            "heal",
                                            "wait leader",
                                            "check"),
                                    false,
                                    true);
            assertThat(status).as(said.toString()).isZero();
        }
        assertThat(said.toString()).contains("off by", "has a flipped bit", "so far: valid");
    }

    @Test
    void etcdChangesItsMembersAndItsLeader() throws Exception {
        Path plan =
                Files.writeString(
                        folder.resolve("plan.json"),
"""
{"schema": 3, "faults": [
  {"id": 1, "kind": "raft-transfer", "startMillis": 1000, "endMillis": 2000},
  {"id": 2, "kind": "membership-replace", "startMillis": 3000, "endMillis": 6000}]}
""");
        // With fewer requests, too few may overlap on a fast machine.
        String options = "--system etcd --nodes 3 --time-limit 10s --rate 90 --concurrency 30";

        CommandRun.assertEachFaultIsProven(
                CommandRun.results(folder, 0, options, "--plan", plan.toString()));
    }
}
