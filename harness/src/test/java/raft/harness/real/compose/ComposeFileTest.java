package raft.harness.real.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.harness.system.Deployment;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

final class ComposeFileTest {
    /** An example file, as version 1 of Compose prints it. */
    private static final String VERSION_1 =
            """
            services:
              db1:
                command: db --join db2
                container_name: first
                depends_on:
                  setup:
                    condition: service_started
                environment:
                  PASSWORD: a$$b
                image: db:1
                networks:
                  default:
                    aliases:
                    - one
                ports:
                - protocol: udp
                  published: 53
                  target: 53
                - published: 8001
                  target: 8000
                restart: always
                volumes:
                - data:/var/lib/db:rw
                - FOLDER/conf:/conf:ro
                - FOLDER/own:/own:rw
                - FOLDER/missing:/missing
              setup:
                image: tool
              web:
                image: web
            version: '3.9'
            volumes:
              data:
                driver_opts:
                  device: /srv/db
            """;

    /** The same file, as version 2 prints it. */
    private static final String VERSION_2 =
            """
            name: example
            services:
              db1:
                command:
                  - db
                container_name: first
                depends_on:
                  setup:
                    condition: service_started
                    required: true
                environment:
                  PASSWORD: a$$b
                image: db:1
                networks:
                  default:
                    aliases:
                      - one
                ports:
                  - mode: ingress
                    target: 53
                    published: "53"
                    protocol: udp
                  - mode: ingress
                    target: 8000
                    published: "8001"
                    protocol: tcp
                restart: always
                volumes:
                  - type: volume
                    source: data
                    target: /var/lib/db
                    volume: {}
                  - type: bind
                    source: FOLDER/conf
                    target: /conf
                    read_only: true
                    bind: {}
                  - type: bind
                    source: FOLDER/own
                    target: /own
                    bind: {}
                  - type: bind
                    source: FOLDER/missing
                    target: /missing
                    bind: {}
              setup:
                image: tool
                networks:
                  default: null
              web:
                image: web
                networks:
                  default: null
            networks:
              default:
                name: example_default
            volumes:
              data:
                name: example_data
                driver_opts:
                  device: /srv/db
            """;

    private static final Deployment.Site SITE =
            new Deployment.Site(
                    URI.create("unix:///var/run/docker.sock"),
                    "raftlab-r1-",
                    Map.of("raftlab.run", "r1"),
                    Map.of("MORE", "$x"));

    @TempDir private Path folder;

    private ComposeFile read(String yaml) throws IOException {
        return new ComposeFile(
                ComposeFile.tree(yaml.replace("FOLDER", folder.toString())),
                "file.yml",
                List.of("db1"),
                Set.of(),
                null);
    }

    @ParameterizedTest
    @CsvSource({"1", "2"})
    void serviceRunsAsItIsInThePodsNetworkWithNewVolumes(int version) throws IOException {
        Files.createDirectories(folder.resolve("own"));
        Files.writeString(folder.resolve("own/settings"), "mine");
        ComposeFile file = read(version == 1 ? VERSION_1 : VERSION_2);

        assertThat(file.helpers()).containsExactly("setup");
        Deployment.Host host = file.hosts().get("db1");
        assertThat(host.port()).isEqualTo(8000);
        assertThat(host.aliases()).containsExactly("db1", "first", "one");

        Path copies = folder.resolve("copies");
        JsonNode made = JsonMapper.shared().readTree(file.forRun(SITE, Map.of(), copies));
        assertThat(made.path("services").propertyNames()).containsExactlyInAnyOrder("db1", "setup");
        JsonNode db = made.path("services").path("db1");
        assertThat(db.path("network_mode").asString()).isEqualTo("container:raftlab-r1-db1-net");
        assertThat(db.path("container_name").asString()).isEqualTo("raftlab-r1-db1");
        assertThat(db.path("restart").asString()).isEqualTo("no");
        assertThat(db.has("ports") || db.has("networks")).isFalse();
        assertThat(db.path("environment").path("PASSWORD").asString()).isEqualTo("a$$b");
        assertThat(db.path("environment").path("MORE").asString()).isEqualTo("$$x");
        assertThat(made.path("volumes").path("data").toString())
                .isEqualTo(
                        "{\"name\":\"raftlab-r1-volume-data\",\"labels\":{\"raftlab.run\":\"r1\"}}");

        String mounts = db.path("volumes").toString();
        assertThat(mounts).contains(folder + "/conf").doesNotContain(folder + "/missing");
        assertThat(db.path("volumes").get(2).path("source").asString())
                .isEqualTo(copies.resolve("db1/2").toString());
        assertThat(copies.resolve("db1/2/settings")).hasContent("mine");
        assertThat(db.path("volumes").get(3).path("type").asString()).isEqualTo("volume");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "network_mode: host | db1 uses network_mode: host",
                "network_mode: container:db | db1 uses network_mode: container:db",
                "volumes_from: [setup, container:db] | db1 uses volumes_from: container:db",
                "pid: container:db | db1 uses pid: container:db",
                "ipc: container:db | db1 uses ipc: container:db",
                "privileged: true | db1 is privileged",
                "deploy: {replicas: 3} | db1 has several replicas",
                "networks: {a: {ipv4_address: 10.0.0.5}} | db1 has the fixed address 10.0.0.5",
                "image: db | db1 publishes no port; name its client port with --port",
            })
    void unsupportedServiceSettingsAreRefused(String line, String words) {
        String yaml = "services:\n  db1:\n    " + line + "\n";
        assertThatThrownBy(() -> read(yaml))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(words);
    }

    @Test
    void eachServiceMayHaveItsOwnPortAndAnAliasFromLinks() throws IOException {
        var file =
                new ComposeFile(
                        ComposeFile.tree("services: {a: {}, b: {links: ['a:first']}}"),
                        "file.yml",
                        List.of("b", "a"),
                        Set.of(),
                        (_, index) -> 8000 + index);
        assertThat(file.hosts().values())
                .extracting(Deployment.Host::port)
                .containsExactly(8000, 8001);
        assertThat(file.hosts().get("a").aliases()).containsExactly("a", "first");
    }

    @Test
    void unknownServiceIsRefusedWithTheKnownNames() {
        assertThatThrownBy(() -> read("services: {a: {}, b: {}}"))
                .hasMessage("file.yml has no service 'db1'; it has a, b");
    }

    @Test
    void composeErrorIsOneLineWithoutProgressOutput() {
        String said =
                " Container x Creating \n Container x Created \nError response from daemon: no\n";
        assertThat(Compose.problem(said, 1)).isEqualTo("Error response from daemon: no");
        assertThat(Compose.problem("\n", 17)).isEqualTo("Compose ended with exit status 17");
    }
}
