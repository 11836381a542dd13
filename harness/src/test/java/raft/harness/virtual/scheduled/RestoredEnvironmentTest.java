package raft.harness.virtual.scheduled;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.explain.report.RunParameters;
import raft.harness.plan.SavedNodeEnvironment;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

final class RestoredEnvironmentTest {

    @TempDir private Path project;

    private RestoredEnvironment restored(String folder, Map<String, String> then)
            throws IOException {
        Map<String, Long> lengths = Maps.transformValues(then, Variables::length);
        return RestoredEnvironment.of(
                new SavedNodeEnvironment(
                        folder, "0:0", lengths, then, List.of(), "2030-01-02T00:00:00Z", Map.of()),
                project,
                0);
    }

    @Test
    void aSavedRunKeepsItsDate() throws IOException {
        assertThat(restored("/old", Map.of()).date).isEqualTo("2030-01-02T00:00:00Z");
    }

    @Test
    void aPlanWithoutADateHasThatOfEarlierReleases() throws IOException {
        SavedNodeEnvironment old = JsonMapper.shared().readValue("{}", SavedNodeEnvironment.class);
        assertThat(RestoredEnvironment.of(old, project, 0).date).isEqualTo("2027-01-15T08:00:00Z");
    }

    @Test
    void aSavedRunCannotChooseTheCodeThatRuns() throws IOException {
        Map<String, String> then =
                Map.of(
                        "PATH",
                        "download/bin:/usr/bin",
                        "LD_PRELOAD",
                        "./a.so",
                        "BASH_ENV",
                        "a",
                        "TZ",
                        "../zone",
                        "LANG",
                        "de_DE.UTF-8");
        RestoredEnvironment restored = restored("/usr/bin", then);

        assertThat(restored.variables(Variables.inherited(), Set.of()))
                .isEqualTo(
                        Map.of(
                                "PATH",
                                "/___________:/usr/bin",
                                "LD_PRELOAD",
                                "/_____",
                                "BASH_ENV",
                                "/",
                                "TZ",
                                "/______",
                                "LANG",
                                "de_DE.UTF-8"));
        assertThat(restored.mounts()).isEmpty();
    }

    @Test
    void aVariableOfTheOptionsKeepsItsValueWithTheOldPath() throws IOException {
        SortedMap<String, String> given = Variables.inherited();
        given.put("STORE_CONFIG", project.toRealPath() + "/a.conf");

        assertThat(restored("/builds/store", Map.of()).variables(given, Set.of("STORE_CONFIG")))
                .isEqualTo(Map.of("STORE_CONFIG", "/builds/store/a.conf"));
    }

    @Test
    void aCloneWithoutItsCommitIsTheSameLab() {
        assertThat(versions("raft lab 0.3.0 (commit 1)").otherVersion(versions("raft lab 0.3.0")))
                .isEmpty();
        assertThat(versions("raft lab 0.3.0").otherVersion(versions("raft lab 0.3.0 (commit 1)")))
                .isEmpty();
        assertThat(
                        versions("raft lab 0.3.0 (commit 1)")
                                .otherVersion(versions("raft lab 0.3.0 (commit 2)")))
                .endsWith("1)");
    }

    private static RunParameters versions(String lab) {
        var command = new RunParameters.Command(List.of(), null, List.of());
        return RunParameters.ofSession(
                new RunParameters.Origin(
                        "r",
                        "virtual",
                        "s",
                        null,
                        null,
                        null,
                        List.of(),
                        false,
                        command,
                        List.of(lab, "java 25"),
                        null),
                3,
                1);
    }
}
