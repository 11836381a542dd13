package raft.shell.test;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.util.List;

final class KubernetesManifestTest {
    private static KubernetesManifest manifest(String... options) {
        var job = new ShardJob("search", List.of(options), 2);
        return new KubernetesManifest(job, "lab:1", List.of(options));
    }

    private static JsonNode environment(KubernetesManifest manifest) throws IOException {
        Object yaml = new Load(LoadSettings.builder().build()).loadFromString(manifest.text());
        return JsonMapper.shared().valueToTree(yaml).at("/spec/template/spec/containers/0/env");
    }

    @Test
    void aSecretComesFromASecretThatTheUserCreates() throws IOException {
        var manifest =
                manifest("--env=DB_PASSWORD=example-1234", "--env=api.token", "--env=SIZE=3");
        JsonNode environment = environment(manifest);
        String create =
                "kubectl create secret generic raft-search"
                        + " --from-literal=DB_PASSWORD=\"${DB_PASSWORD:?}\""
                        + " --from-literal=api_token=\"${api_token:?}\"";

        assertThat(environment.valueStream().map(one -> one.path("name").asString()))
                .containsExactly("DB_PASSWORD", "api.token");
        assertThat(environment.at("/1/valueFrom/secretKeyRef").toString())
                .isEqualTo("{\"name\":\"raft-search\",\"key\":\"api_token\"}");
        assertThat(manifest.text()).contains(create).doesNotContain("example-1234");
        assertThat(manifest.advice()).singleElement().asString().endsWith(create);
    }

    @Test
    void anotherInheritedVariableIsNamedButNeedsNoSecret() throws IOException {
        var manifest = manifest("--env=REGION");

        assertThat(environment(manifest).isMissingNode()).isTrue();
        assertThat(manifest.advice()).singleElement().asString().startsWith("set REGION");
    }
}
