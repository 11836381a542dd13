package raft.harness.real.compose;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

final class ComposeContentTest {
    /** Like Compose, this script fills in the variables and the name of the project. */
    private static final String COMPOSE =
            """
            [ "$1" != version ] || exec echo 5.5.1
            folder=$(dirname "$2")
            name=${COMPOSE_PROJECT_NAME:-$(basename "$folder")}
            password=${DB_PASSWORD:-$(sed -n s/DB_PASSWORD=//p "$folder/.env")}
            sed "s/NAME/$name/g; s/VALUE/$password/g" "$2"
            """;

    private static final String FILE =
            """
            name: NAME
            services:
              store:
                image: NAME-store
                container_name: NAME-1
                build: {context: /project, dockerfile: Dockerfile}
                command: [serve, -a, VALUE, --sync]
                depends_on: {db: {condition: service_started, required: true}}
                environment: {DB_PASSWORD: VALUE, KEEP: files, TOKEN_FILE: /keys/t}
                expose: ["80"]
                networks: {default: null}
                secrets: [{source: db, target: /run/secrets/db}]
                volumes:
                  - {type: bind, source: /project/k, target: /keys, read_only: true, bind: {}}
                  - {type: volume, source: data, target: /data, volume: {}}
              db: {image: NAME-db}
              unused: {image: unused}
            networks: {default: {name: NAME_default}}
            secrets: {db: {name: NAME_db, file: /project/db.txt}}
            """;

    @TempDir private Path folder;

    private ComposeFile read(String project, String password, String yaml) throws IOException {
        Path top = Files.createDirectories(folder.resolve(project));
        Files.writeString(top.resolve(".env"), "DB_PASSWORD=" + password + "\n");
        Path script = Files.writeString(folder.resolve("compose"), COMPOSE);
        return ComposeFile.read(
                new Compose(List.of("sh", script.toString())),
                Files.writeString(top.resolve("compose.yml"), yaml),
                List.of("store"),
                null);
    }

    @Test
    void theFolderASecretAndAnUnusedServiceDoNotCount() throws IOException {
        assertThat(read("store", "serve", FILE.replace("image: unused", "image: new")).content())
                .isEqualTo(read("clone", "other", FILE).content());
    }

    @Test
    void theSettingsOfAStartedServiceCount() throws IOException {
        String content = read("a", "one", FILE).content();

        for (String word : List.of("--sync", "files", "/data", "80", "Dockerfile", "NAME-1")) {
            assertThat(read("a", "one", FILE.replace(word, word + "0")).content())
                    .as(word)
                    .isNotEqualTo(content);
        }
    }

    @Test
    void theVersionOfComposeDoesNotCount() throws IOException {
        String first =
                """
                services:
                  db: {image: a-db}
                  store:
                    build: {context: /project}
                    command: serve -a 1 --sync
                    container_name: project-1
                    depends_on: [db]
                    environment: {TOKEN_FILE: /keys/t, DB_PASSWORD: x, KEEP: files}
                    expose: [80]
                    secrets: [{source: db}]
                    volumes: ['/project/k:/keys:ro', 'data:/data:rw']
                version: '3.9'
                """;
        var file = new ComposeFile(ComposeFile.tree(first), "", List.of("store"), Set.of(), null);

        assertThat(file.content()).isEqualTo(read("a", "one", FILE).content());
    }

    @Test
    void secretsAreAlsoTheFilesThatAVariableNames() throws IOException {
        assertThat(read("a", "one", FILE).secretFiles())
                .containsOnly(Path.of("/project/db.txt"), Path.of("/project/k/t"));
    }

    @Test
    void theResolvedFileOfAnotherFolderHasItsName() throws IOException {
        String file = FILE.replace("NAME-", "");

        assertThat(
                        ComposeFile.inFolder(
                                read("b", "one", file).settings(), Path.of("/b"), Path.of("/My.A")))
                .isEqualTo(read("mya", "one", file).settings());
    }
}
