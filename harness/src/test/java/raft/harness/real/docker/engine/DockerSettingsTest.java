package raft.harness.real.docker.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.real.docker.Doctor;
import raft.harness.support.os.OperatingSystem;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The lab finds the engine that the docker command would use, or says why it cannot. */
final class DockerSettingsTest {
    /** The folder that Docker makes for the context "colima". */
    private static final String COLIMA =
            "f24fd3749c1368328e2b149bec149cb6795619f244c5b584e844961215dadd16";

    @TempDir private Path home;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " \n",
                "{}",
                "null",
                "[]",
                "{\"auths\":",
                "{\"auths\":{\"a\":{\"auth\":\"?\"}}}"
            })
    void emptyOrBrokenConfigFileIsNoObstacle(String config) throws IOException {
        write("config.json", config);
        assertThat(settings().address().uri()).hasToString("unix:///var/run/docker.sock");
        try (FakeEngine fake = new FakeEngine();
                Engine engine = fake.connect(Map.of("HOME", home.toString()))) {
            assertThat(engine.version()).isEqualTo("28.5.2");
        }
    }

    @Test
    void hostBeatsTheContextVariableWhichBeatsTheConfigFile() throws IOException {
        useColima("unix:///Users/a b/.colima/docker.sock");

        assertThat(settings().address().socket()).hasToString("/Users/a b/.colima/docker.sock");
        assertThat(settings("DOCKER_CONTEXT", "default").address().socket())
                .hasToString("/var/run/docker.sock");
        assertThat(settings("DOCKER_CONTEXT", "colima", "DOCKER_HOST", "localhost").address().uri())
                .hasToString("tcp://localhost:2375");
    }

    @Test
    void doctorLooksAtTheSocketOfTheContext() throws IOException {
        Path socket = home.resolve("colima.sock");
        useColima("unix://" + socket);

        List<Doctor.Finding> findings = Doctor.examine(settings(), home, _ -> {});

        assertThat(findings.getFirst().found())
                .isEqualTo(socket + " (context colima) does not exist");
        assertThat(findings.subList(0, 2))
                .allMatch(finding ->
                        finding.remedy()
                                .startsWith("start the daemon of the Docker context 'colima'"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    DOCKER_HOST    | ssh://me@localhost       | through SSH: run the lab on the daemon's machine
                    DOCKER_HOST    | npipe:////./pipe/docker  | write unix:///PATH or tcp://HOST:PORT
                    DOCKER_HOST    | /var/run/docker.sock     | write unix:///PATH or tcp://HOST:PORT
                    DOCKER_HOST    | unix:///nowhere/sock     | start that daemon, or check DOCKER_HOST
                    DOCKER_CONTEXT | gone                     | the Docker context 'gone' does not exist
                    """)
    void unusableEngineGetsItsOwnAdvice(String variable, String value, String advice) {
        assertThatThrownBy(() -> Engine.connect(settings(variable, value)))
                .isExactlyInstanceOf(EngineException.class)
                .hasMessageContaining(advice);
    }

    @Test
    void tlsIsRefusedInOneSentence() {
        DockerSettings settings =
                settings("DOCKER_HOST", "tcp://127.0.0.1:1", "DOCKER_TLS_VERIFY", "1");
        assertThatThrownBy(() -> Engine.connect(settings))
                .hasMessageContaining("through TLS: run the lab on");
    }

    @ParameterizedTest
    @CsvSource({"Linux, run docker/engine up", "Mac OS X, start Docker Desktop or Colima"})
    void adviceForAMissingEngineFitsTheSystem(String system, String advice) {
        EngineAddress usual = new EngineAddress(URI.create("unix:///var/run/docker.sock"), "");
        assumeTrue(
                !Files.exists(usual.socket()) || Files.isWritable(usual.socket()),
                "no permission on the socket of this machine's engine");
        assertThat(usual.silence(new IOException("refused"), OperatingSystem.named(system)))
                .isInstanceOf(EngineException.NotRunning.class)
                .hasMessageEndingWith(advice);
    }

    @Test
    void nodesOfAnotherProcessorNeverGetThisMachinesJava() throws IOException {
        try (FakeEngine fake = new FakeEngine()) {
            fake.answer(
                    "/version",
                    200,
                    "{\"Version\":\"28\",\"ApiVersion\":\"1.51\",\"Arch\":\"riscv64\"}");
            try (Engine engine = fake.connect(Map.of())) {
                assertThat(NodeJava.sources(engine.runsProgramsOfThisMachine()))
                        .containsExactly(NodeJava.Source.OFFICIAL_IMAGE, NodeJava.Source.DOWNLOAD);
            }
        }
    }

    private void useColima(String host) throws IOException {
        write("config.json", "{\"currentContext\": \"colima\"}");
        write(
                "contexts/meta/" + COLIMA + "/meta.json",
                "{\"Name\":\"colima\",\"Endpoints\":{\"docker\":{\"Host\":\"" + host + "\"}}}");
    }

    private void write(String file, String text) throws IOException {
        Path path = home.resolve(".docker").resolve(file);
        Files.createDirectories(path.getParent());
        Files.writeString(path, text);
    }

    /** Takes names and values of environment variables in turn. */
    private DockerSettings settings(String... variables) {
        Map<String, String> environment = new HashMap<>(Map.of("HOME", home.toString()));
        for (int i = 0; i < variables.length; i += 2) {
            environment.put(variables[i], variables[i + 1]);
        }
        return new DockerSettings(environment);
    }
}
