package raft.harness.real.docker.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.command.InspectImageResponse;
import com.github.dockerjava.core.DockerClientConfig;

import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.junit.jupiter.api.Test;

import raft.harness.plan.SavedNodeEnvironment;

import tools.jackson.databind.json.JsonMapper;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Map;

final class ImageIdentityTest {
    private static final String CLASSIC =
            """
            {"Id": "sha256:config", "RootFS": {"Layers": ["sha256:files"]},
             "Config": {"User": "", "Cmd": ["serve"], "Entrypoint": null, "Volumes": {}, "WorkingDir": "",
                        "Env": ["SYNC=1", "DB_PASSWORD=one"], "Labels": {"com.docker.compose.project": "a"}}}
            """;

    private static ImageIdentity identity(String json) throws IOException {
        return ImageIdentity.of(
                DockerClientConfig.getDefaultObjectMapper()
                        .readValue(json, InspectImageResponse.class));
    }

    @Test
    void theStoreTheLabelsAndSecretsDoNotCount() throws IOException {
        String containerd =
                """
                {"Id": "sha256:manifest", "RootFS": {"Layers": ["sha256:files"]},
                 "Config": {"Cmd": ["serve"], "Env": ["SYNC=1", "DB_PASSWORD=two"]}}
                """;

        assertThat(identity(containerd).digest()).isEqualTo(identity(CLASSIC).digest());
    }

    @Test
    void filesCommandAndVariablesCount() throws IOException {
        for (String word : new String[] {"files", "serve", "SYNC"}) {
            assertThat(identity(CLASSIC.replace(word, "other")).digest())
                    .isNotEqualTo(identity(CLASSIC).digest());
        }
    }

    @Test
    void anOlderPlanMayNameTheImageByAnIdThatIsNeverSaved() throws IOException {
        ImageIdentity image = identity(CLASSIC);
        var today =
                SavedNodeEnvironment.ofImages(
                        "", Map.of("a", image.digest(), "b", image.digest()), image.ids());
        var saved =
                JsonMapper.shared()
                        .readValue(
                                "{\"images\": {\"a\": \"sha256:config\", \"b\": \"sha256:other\"}}",
                                SavedNodeEnvironment.class);

        assertThat(saved.otherImages(today)).containsExactly("b");
        assertThat(JsonMapper.shared().writeValueAsString(today)).doesNotContain("config");
    }

    @Test
    void anArchiveHasTheIdsOfBothStores() throws IOException {
        var archive = new ByteArrayOutputStream();
        try (var tar = new TarArchiveOutputStream(archive)) {
            add(tar, "a".repeat(64) + ".json", '{');
            add(tar, "blobs/sha256/" + "b".repeat(64), '{');
            add(tar, "blobs/sha256/" + "c".repeat(64), 'x');
        }

        assertThat(ImageIdentity.idsIn(new ByteArrayInputStream(archive.toByteArray())))
                .containsExactly("sha256:" + "a".repeat(64), "sha256:" + "b".repeat(64));
    }

    private static void add(TarArchiveOutputStream tar, String name, char content)
            throws IOException {
        var entry = new TarArchiveEntry(name);
        entry.setSize(1);
        tar.putArchiveEntry(entry);
        tar.write(content);
        tar.closeArchiveEntry();
    }
}
