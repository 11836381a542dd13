package raft.harness.real.docker.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/** Pulls images from a fake engine, whose errors are those of real engines and registries. */
@Timeout(300)
final class PullTest {
    private static final String PULL = "/images/create";

    private final List<String> queries = new CopyOnWriteArrayList<>();
    private final List<String> logins = new CopyOnWriteArrayList<>();
    @TempDir private Path folder;
    private FakeEngine fake;

    @BeforeEach
    void start() throws IOException {
        fake = new FakeEngine();
        fake.on(
                PULL,
                exchange -> {
                    queries.add(exchange.getRequestURI().getQuery());
                    logins.addAll(
                            exchange.getRequestHeaders()
                                    .getOrDefault("X-Registry-Auth", List.of()));
                    FakeEngine.send(exchange, 200, "{\"status\":\"Pull complete\"}");
                });
    }

    @AfterEach
    void stop() {
        fake.close();
    }

    @ParameterizedTest
    @CsvSource({
        "redis, redis, latest",
        "redis:7, redis, 7",
        "localhost:5000/my/raft, localhost:5000/my/raft, latest",
        "localhost:5000/my/raft:v2, localhost:5000/my/raft, v2",
        "index.docker.io/library/redis, docker.io/library/redis, latest",
        "redis:7@sha256:0a1b, redis, sha256:0a1b"
    })
    void exactlyOneVersionIsPulled(String image, String repository, String tag) throws IOException {
        pull(image);
        assertThat(queries).hasSize(1);
        assertThat(queries.getFirst().split("&", -1))
                .contains("fromImage=" + repository, "tag=" + tag);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    500 | Head http://localhost:5000/v2/raft: no basic auth credentials | run 'docker login localhost:5000'
                    401 | unauthorized: authentication required                 | run 'docker login localhost:5000'
                    200 | toomanyrequests: You have reached your pull limit     | wait a while
                    500 | unexpected status from HEAD: 429 Too Many Requests    | wait a while
                    200 | no matching manifest for linux/arm64/v8               | the Docker daemon's architecture
                    404 | manifest for localhost:5000/raft:latest not found     | check its name and tag
                    500 | dial tcp 127.0.0.1:5000: connect: connection refused  | check the network
                    """)
    void failureNamesTheRealErrorAndItsRemedy(int status, String error, String remedy) {
        String message = "{\"message\":\"" + error + "\"}";
        fake.answer(PULL, status, status == 200 ? "{\"errorDetail\":" + message + "}" : message);

        assertThatThrownBy(() -> pull("localhost:5000/raft"))
                .isInstanceOfSatisfying(
                        EngineException.class,
                        e -> {
                            assertThat(e.problem()).endsWith("(" + error + ")");
                            assertThat(e.problem().contains("there is no image"))
                                    .isEqualTo(remedy.startsWith("check"));
                            assertThat(e.remedy()).contains(remedy);
                        });
    }

    @Test
    void longPullShowsItsProgressAndIsNotCutOff() throws IOException {
        Semaphore shown = new Semaphore(0);
        fake.on(
                PULL,
                exchange -> {
                    FakeEngine.send(exchange, 200, "");
                    for (int megabytes = 1; megabytes <= 3; megabytes++) {
                        String line =
                                """
                                {"status":"Downloading","id":"a","progressDetail":{"current":%d000000,"total":3000000}}
                                """
                                        .formatted(megabytes);
                        exchange.getResponseBody().write(line.getBytes(StandardCharsets.UTF_8));
                        exchange.getResponseBody().flush();
                        shown.acquireUninterruptibly();
                    }
                });
        List<String> said = new CopyOnWriteArrayList<>();

        pull(
                "big",
                Duration.ofMinutes(1),
                line -> {
                    said.add(line);
                    shown.release(line.endsWith(" MB") ? 1 : 0);
                });

        assertThat(said)
                .containsExactly(
                        "pulling big",
                        "pulling big: 1 of 3 MB",
                        "pulling big: 2 of 3 MB",
                        "pulling big: 3 of 3 MB");
    }

    @Test
    void silentPullIsGivenUp() {
        CompletableFuture<Void> over = new CompletableFuture<>();
        fake.on(PULL, _ -> over.join());
        assertThatThrownBy(() -> pull("big", Duration.ZERO, _ -> {}))
                .hasMessageContaining("nothing arrived for");
        over.complete(null);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {"credsStore":"fake"}                                        | my/raft            | https://index.docker.io/v1/
                    {"credsStore":"gone","credHelpers":{"localhost:5000":"fake"}} | localhost:5000/raft | localhost:5000
                    {"auths":{"https://localhost:5000":{"auth":"bWU6YTpi"}}}     | localhost:5000/raft | a:b
                    {"credsStore":"none","auths":{"docker.io":{"auth":"bWU6YTpi"}}} | raft            | a:b
                    """)
    void loginIsSent(String config, String image, String password) throws IOException {
        Files.writeString(folder.resolve("config.json"), config);
        helper("fake", "printf '{\"Username\":\"me\",\"Secret\":\"%s\"}' \"$(cat)\"");
        helper("none", "echo credentials not found in native keychain; exit 1");

        pull(image);

        JsonNode login =
                JsonMapper.shared().readTree(Base64.getUrlDecoder().decode(logins.getFirst()));
        assertThat(login.path("username").asString()).isEqualTo("me");
        assertThat(login.path("password").asString()).isEqualTo(password);
    }

    @Test
    void loginIsNotSentToAnotherRegistry() throws IOException {
        Files.writeString(
                folder.resolve("config.json"),
                "{\"auths\":{\"localhost:5000\":{\"auth\":\"bWU6YTpi\"}}}");
        pull("localhost:5001/raft");
        assertThat(logins).isEmpty();
    }

    @Test
    void missingHelperMattersOnlyForPrivateImages() throws IOException {
        Files.writeString(folder.resolve("config.json"), "{\"credsStore\":\"desktop\"}");
        pull("redis");

        fake.answer(PULL, 404, "{\"message\":\"pull access denied for my/raft\"}");
        assertThatThrownBy(() -> pull("my/raft"))
                .hasMessageEndingWith("docker-credential-desktop is not in the PATH");
    }

    private void helper(String name, String script) throws IOException {
        Path file =
                Files.writeString(
                        folder.resolve("docker-credential-" + name), "#!/bin/sh\n" + script);
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    private void pull(String image) throws IOException {
        pull(image, Duration.ofMinutes(1), _ -> {});
    }

    private void pull(String image, Duration silence, Consumer<String> progress)
            throws IOException {
        try (Engine engine =
                fake.connect(
                        Map.of("DOCKER_CONFIG", folder.toString(), "PATH", folder.toString()))) {
            Pull.run(engine, new ImageName(image), progress, Duration.ofMillis(10), silence);
        }
    }
}
