package raft.harness.real.docker.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

final class ImageStoreTest {
    @TempDir private Path folder;
    private final List<String> queries = new CopyOnWriteArrayList<>();

    private void record(FakeEngine fake, String path, String answer) {
        fake.on(
                path,
                exchange -> {
                    exchange.getRequestBody().readAllBytes();
                    queries.add(exchange.getRequestURI().getQuery());
                    FakeEngine.send(exchange, 200, answer);
                });
    }

    private String tagOn(FakeEngine fake, String id, String layer) throws IOException {
        String base =
                """
                {"Id": "sha256:%s", "RootFS": {"Layers": ["sha256:%s"]}, "Config": {"Cmd": ["bash"]}}
                """
                        .formatted(id, layer);
        fake.answer("/images/base/json", 200, base);
        try (Engine engine = fake.connect(Map.of())) {
            return new ImageStore(engine, folder, folder, _ -> {})
                    .tagOn("base", "python", "recipe");
        }
    }

    @Test
    void aTagDependsOnTheFilesOfItsBaseAndNotOnTheImageStore() throws IOException {
        try (var fake = new FakeEngine()) {
            assertThat(tagOn(fake, "config", "files"))
                    .isEqualTo(tagOn(fake, "manifest", "files"))
                    .isNotEqualTo(tagOn(fake, "config", "others"));
        }
    }

    @Test
    void anImageOfAnEarlierReleaseGetsTheNewTag() throws IOException {
        try (var fake = new FakeEngine()) {
            String earlier = "/images/python:" + Hashes.shortHash("sha256:configrecipe");
            fake.answer(earlier + "/json", 200, "{}");
            record(fake, earlier + "/tag", "");

            String tag = tagOn(fake, "config", "files");

            assertThat(queries)
                    .singleElement()
                    .asString()
                    .contains("tag=" + tag.substring("python:".length()));
        }
    }

    private String queryOfBuild(String proxies) throws IOException {
        try (var fake = new FakeEngine();
                Engine engine = fake.connect(Map.of("DOCKER_CONFIG", folder.toString()))) {
            Files.writeString(
                    folder.resolve("config.json"),
                    "{\"proxies\": " + proxies.replace("ENGINE", fake.host()) + "}");
            Path context = Files.createDirectory(folder.resolve("context"));
            Files.writeString(context.resolve("Dockerfile"), "FROM scratch\n");
            record(fake, "/build", "{\"stream\": \"Successfully built abc\"}");

            new ImageStore(engine, folder, folder, _ -> {})
                    .build(context, Map.of("BASE", "debian"), "new");

            return queries.getFirst();
        }
    }

    @Test
    void aBuildGetsTheProxiesOfTheDockerCommand() throws IOException {
        assertThat(
                        queryOfBuild(
                                "{\"default\": {\"httpProxy\": \"proxy:1\", \"noProxy\": \"near\","
                                        + " \"ftpProxy\": \"\"}}"))
                .contains(
                        "\"http_proxy\":\"proxy:1\"",
                        "\"HTTP_PROXY\":\"proxy:1\"",
                        "\"no_proxy\":\"near\"",
                        "\"BASE\"")
                .doesNotContain("ftp_proxy");
    }

    @Test
    void theProxiesOfOneEngineReplaceTheDefault() throws IOException {
        assertThat(
                        queryOfBuild(
                                "{\"default\": {\"httpProxy\": \"usual\"}, \"ENGINE\":"
                                        + " {\"httpsProxy\": \"own\"}}"))
                .contains("\"https_proxy\":\"own\"")
                .doesNotContain("usual");
    }
}
