package raft.harness.virtual.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

import raft.checker.history.HistoryEvent;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Target;
import raft.harness.judge.Judgment;
import raft.harness.judge.Rules;
import raft.harness.plan.Scenario;
import raft.harness.plan.SimOptions;
import raft.harness.plan.coverage.Coverage;
import raft.harness.plan.coverage.CoverageSummary;
import raft.harness.plan.coverage.FaultOrCheckExemption;
import raft.harness.plan.coverage.Sometimes;
import raft.harness.run.PlantedBug;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Scenarios in which the node or the simulator was once wrong. They are files, because a later
 * version of the lab may generate other faults from the same seed.
 */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
final class RegressionScenariosTest {
    private static final Path FOLDER = Path.of("src/test/resources/scenarios");

    private static final Map<String, Sometimes> SITUATIONS =
            Map.ofEntries(
                    Map.entry(
                            "damage-after-dropped-promotion.json",
                            Sometimes.DAMAGE_AFTER_DROPPED_CHANGE),
                    Map.entry("disk-lost-during-repair.json", Sometimes.DISK_LOST_DURING_REPAIR),
                    Map.entry("failed-sync-recovery.json", Sometimes.SYNC_FAILED_AT_START),
                    Map.entry(
                            "held-message-for-new-disk.json", Sometimes.MESSAGE_HELD_FOR_OLD_DISK),
                    Map.entry("seed-100674.json", Sometimes.DISK_LOST_AFTER_DROPPED_CHANGE),
                    Map.entry("seed-104175598.json", Sometimes.REMOVAL_BESIDE_LOST_DISK),
                    Map.entry("seed-278.json", Sometimes.HEARTBEAT_REPLY_OF_EARLIER_TERM),
                    Map.entry("seed-469.json", Sometimes.DAMAGE_BEYOND_MARK),
                    Map.entry("seed-61555.json", Sometimes.DISK_LOST_TWICE),
                    Map.entry("seed-624.json", Sometimes.PROGRESS_WITHOUT_MINORITY),
                    Map.entry("slow-repair.json", Sometimes.SLOW_REPAIR),
                    Map.entry("snapshot-before-members.json", Sometimes.APPLIED_WITHOUT_MEMBERS));

    static List<String> files() throws IOException {
        try (Stream<Path> files = Files.list(FOLDER)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("files")
    void scenarioReachesItsSituationAndBreaksNoRule(String file) throws IOException {
        assertThat(SITUATIONS).containsKey(file);

        SimRun.Result result =
                SimRun.run(ScenarioFile.read(FOLDER.resolve(file)), NodeCode.right(), null);

        assertThat(result.judgment()).isEqualTo(Judgment.VALID);
        assertThat(result.coverage().count(SITUATIONS.get(file)))
                .as(
                        "%s must reach that %s; try other values of its rate",
                        file, SITUATIONS.get(file).words())
                .isPositive();
    }

    @Test
    void exemptionsAreCountedAndSaved() throws IOException {
        Scenario scenario = ScenarioFile.read(FOLDER.resolve("seed-104175598.json"));
        Coverage run = SimRun.run(scenario, NodeCode.right(), null).coverage();
        int count = run.exemptions().get("damaged-majority");

        Coverage search = Coverage.of(JsonMapper.shared().valueToTree(run.document()));
        search.add(run);

        assertThat(count).isPositive();
        assertThat(CoverageSummary.lines(search, ""))
                .anyMatch(line -> line.contains("damaged-majority " + 2 * count));
    }

    @ParameterizedTest
    @EnumSource
    void manualDescribesEachExemption(FaultOrCheckExemption exemption) {
        assertThat(Path.of("../docs/limitations.md"))
                .content()
                .contains("`" + exemption.label() + "`");
    }

    /** This node never leads if a voter is silent. All is well again when the minority returns. */
    @Test
    void stallIsFoundBeforeTheMinorityReturns() throws IOException {
        PlantedBug bug =
                new PlantedBug(
                        "all",
                        "",
                        "raft/core/State.java",
                        "count >= Quorum.size(membership.voters().size())",
                        "count == membership.voters().size()");
        PlannedFault cut =
                new PlannedFault(
                                1,
                                FaultKind.PARTITION_BARE_MAJORITY,
                                3_000,
                                3_100,
                                List.of("n1", "n2", "n3"))
                        .aimedAt(Target.LEADER);
        Scenario scenario =
                new Scenario(
                        SimOptions.defaults(1, 3),
                        new FaultPlan(List.of(cut)),
                        5_000_000_000L,
                        10,
                        3);

        SimRun.Result result =
                SimRun.run(
                        scenario,
                        NodeCode.planted(bug, Path.of("../raft-node/src/main/java")),
                        null);

        assertThat(result.judgment().rule()).isEqualTo(Rules.LIVENESS);

        assertThat(result.history())
                .as("the heal has not ended")
                .noneMatch(
                        event -> event.f().equals("heal") && event.type() == HistoryEvent.Type.OK);
    }
}
