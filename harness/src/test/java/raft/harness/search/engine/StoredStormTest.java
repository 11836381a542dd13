package raft.harness.search.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.harness.faults.FaultPlan;
import raft.harness.plan.PlanFile;
import raft.harness.plan.Scenario;
import raft.harness.support.files.FileFormat;
import raft.harness.virtual.sim.ScenarioFile;
import raft.harness.virtual.sim.Showed;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Plans and scenarios keep in their files whether they are storms. */
final class StoredStormTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    @TempDir Path folder;

    private FaultPlan read(String field, String trigger) throws IOException {
        return read(4, field, trigger);
    }

    private FaultPlan read(int schema, String field, String trigger) throws IOException {
        String text =
                """
                {"schema": %d, %s "faults": [
                  {"id": 1, "kind": "kill-one", "startMillis": 1, "endMillis": 2},
                  {"id": 2, "kind": "kill-one", "startMillis": 3, "endMillis": 4, "trigger": "%s"}
                ]}
                """
                        .formatted(schema, field, trigger);
        return PlanFile.read(Files.writeString(folder.resolve("plan.json"), text), NODES);
    }

    @Test
    void onlyInOlderFilesAFaultThatWaitsForRecoveryMakesAStorm() throws IOException {
        assertThat(read(3, "", "fault 1 recovered").isStorm()).isTrue();
        assertThat(read(3, "", "fault 1 ended").isStorm()).isFalse();
        assertThat(read(4, "", "fault 1 recovered").isStorm()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"true, recovered", "true, ended", "false, recovered", "false, ended"})
    void fieldDecidesAndSurvivesBothFiles(boolean isStorm, String stage) throws IOException {
        FaultPlan plan = read("\"storm\": " + isStorm + ",", "fault 1 " + stage);
        assertThat(plan.isStorm()).isEqualTo(isStorm);

        Path file = folder.resolve("saved.json");
        Files.writeString(file, saved(plan));
        assertThat(PlanFile.read(file, NODES)).isEqualTo(plan);

        Showed showed = new Showed("", "valid", "", null, null, null, null);
        ScenarioFile.write(file, Scenario.ofSeed(1, 1_000).with(plan), showed);
        assertThat(ScenarioFile.read(file).plan()).isEqualTo(plan);
    }

    private static String saved(FaultPlan plan) {
        return FileFormat.PLAN.stamped(PlanFile.document(plan, null)).toString();
    }

    @Test
    void ordinaryPlanIsSavedWithoutTheField() throws IOException {
        assertThat(saved(read("", "time"))).doesNotContain("storm");
    }

    @Test
    void fieldMustBeTrueOrFalse() {
        assertThatThrownBy(() -> read("\"storm\": \"wild\",", "time"))
                .hasMessageContaining("the field storm must be true or false");
    }

    @Test
    void releasedStormIsStillOne() throws IOException {
        Path file = Path.of("../raft-shell/src/test/releases/51923053/scenario-storm.json");
        assertThat(ScenarioFile.read(file).plan().isStorm()).isTrue();
    }
}
