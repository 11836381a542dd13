package raft.harness.real.docker.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/**
 * Checks the messages that users see when there is no usable Docker engine. These tests run without
 * Docker.
 */
final class EngineTest {
    @Test
    void unreachableRemoteEngineSuggestsUnsettingDockerHost() {
        assertThatThrownBy(() -> connect("tcp://127.0.0.1:1"))
                .isInstanceOf(EngineException.class)
                .hasMessageContaining("answers at tcp://127.0.0.1:1")
                .hasMessageContaining("check DOCKER_HOST");
    }

    @Test
    void anEngineThatIsTooOldIsRefused() throws IOException {
        withEngine(
                "{\"Version\":\"19.03.5\",\"ApiVersion\":\"1.40\",\"MinAPIVersion\":\"1.12\"}",
                host ->
                        assertThatThrownBy(() -> connect(host))
                                .isInstanceOf(EngineException.class)
                                .hasMessageContaining("19.03.5")
                                .hasMessageContaining("install Docker 20.10 or later"));
    }

    @Test
    void aNewEngineGetsAnApiVersionThatItSupports() throws IOException {
        withEngine(
                "{\"Version\":\"29.1.0\",\"ApiVersion\":\"1.52\",\"MinAPIVersion\":\"1.44\"}",
                host -> {
                    try (Engine engine = connect(host)) {
                        assertThat(engine.apiVersion()).isEqualTo("1.44");
                        assertThat(engine.version()).isEqualTo("29.1.0");
                    }
                });
    }

    @Test
    void silentProgramThatPreparesAnImageTimesOut(@TempDir Path folder) throws IOException {
        Path script = Files.writeString(folder.resolve("prepare"), "sleep 20");
        Path log = folder.resolve("log");
        assertThatThrownBy(() ->
                        Script.run(
                                Path.of("/bin/sh"),
                                Map.of(),
                                script.toString(),
                                log,
                                Duration.ofMillis(50),
                                why -> why))
                .isInstanceOf(EngineException.class)
                .hasMessageEndingWith("did not end in time; see " + log);
    }

    @Test
    void programThatPreparesAnImageReportsItsFirstLine(@TempDir Path folder) throws IOException {
        Path script = Files.writeString(folder.resolve("prepare"), "echo first; seq 100000");
        Path log = folder.resolve("log");
        assertThat(
                        Script.run(
                                Path.of("/bin/sh"),
                                Map.of(),
                                script.toString(),
                                log,
                                Duration.ofSeconds(30),
                                why -> why))
                .isEqualTo("first");
    }

    private interface Use {
        void of(String host) throws IOException;
    }

    private static Engine connect(String host) throws EngineException {
        return Engine.connect(new DockerSettings(Map.of("DOCKER_HOST", host)));
    }

    private static void withEngine(String version, Use use) throws IOException {
        try (FakeEngine engine = new FakeEngine()) {
            engine.answer("/version", 200, version);
            use.of(engine.host());
        }
    }
}
