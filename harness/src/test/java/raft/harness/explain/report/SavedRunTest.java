package raft.harness.explain.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultEffect;
import raft.harness.faults.FaultKind;
import raft.harness.faults.View;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

final class SavedRunTest {
    @TempDir private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"null", "7", "1e99", "\"x\"", "[null, 1, [], {}]", "{\"a\": null}"})
    void aDamagedFieldCostsNoOther(String damage) throws IOException {
        Files.writeString(
                folder.resolve(SavedRun.RESULTS),
                damaged(Results.class, damage).put("verdict", "violation").toString());
        Files.writeString(
                folder.resolve(SavedRun.TEST),
                damaged(RunParameters.class, damage).put("seed", 5).toString());
        Files.writeString(folder.resolve(SavedRun.FAULTS), damage);

        SavedRun run = new SavedRun(folder);

        assertThat(run.results().verdict()).isEqualTo("violation");
        assertThat(run.summary("run", "").seed()).isEqualTo(5);
        assertThat(FaultFile.read(folder)).isEmpty();
        assertThat(ReportPage.html(folder, 0, Long.MAX_VALUE, "")).contains("VIOLATION");
    }

    @Test
    void theEffectOfEachKindOfFaultIsKept() throws IOException {
        Map<String, FaultEffect> effects = new HashMap<>();
        List<String> nodes = List.of("n1", "n2", "n3", "n4", "n5");
        for (FaultKind kind : FaultKind.values()) {
            FaultAction action = kind.resolve(nodes, new View("n1", nodes), Map.of());
            FaultFile.append(folder, new ActiveFault(1, kind.label(), action));
            effects.put(kind.label() + " #1", FaultEffect.of(action));
        }

        assertThat(FaultFile.read(folder)).isEqualTo(effects);
    }

    private static ObjectNode damaged(Class<?> type, String damage) {
        ObjectNode json = JsonMapper.shared().createObjectNode();
        Stream.of(type.getRecordComponents())
                .forEach(field -> json.set(field.getName(), JsonMapper.shared().readTree(damage)));
        return json;
    }
}
