package raft.harness.subject;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.support.files.Git;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

final class ProgramDigestTest {
    @TempDir private Path folder;

    private void write(String name, String text) throws IOException {
        Files.createDirectories(folder.resolve(name).getParent());
        Files.writeString(folder.resolve(name), text);
    }

    private String digest(String project) {
        Path top = folder.resolve(project);
        List<Path> paths = new ArrayList<>(List.of(top));
        paths.addAll(ProgramParts.namedIn(top, List.of("../outside --peers=peers.txt")));
        return ProgramDigest.of(new ProgramParts(top, paths, List.of(), ""), _ -> {}).checksum();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a/lib/log.py",
                "a/target/node.jar",
                "a/node.toml",
                "a/peers.txt",
                "outside"
            })
    void codeAndSettingsCount(String file) throws IOException {
        write(file, "1");
        String before = digest("a");
        write(file, "2");

        assertThat(digest("a")).isNotEqualTo(before);
    }

    @Test
    void logsRunsAndThePlaceDoNotCount() throws IOException {
        for (String file :
                List.of(
                        "a/node.py",
                        "b/node.py",
                        "b/nightly.log",
                        "b/out.json",
                        "b/runs/nightly/20270102T120000/mounts/node.py")) {
            write(file, "1");
        }

        assertThat(digest("b")).isEqualTo(digest("a"));
    }

    @Test
    void documentsAndSavedPlansInGitDoNotCountButOtherFilesDo() throws IOException {
        write("a/node.py", "1");
        write("a/schema.sql", "1");
        Path top = folder.resolve("a");
        Git.ask(top, "init");
        Git.ask(top, "add", ".");
        String before = digest("a");

        write("a/README.md", "1");
        write("a/raft-findings/lost-write.json", "{}");
        write("a/cluster-bug.json", "{\n  \"schema\" : 10,\n  \"storm\" : true, \"faults\": []}");
        Git.ask(top, "add", ".");
        assertThat(digest("a")).isEqualTo(before);

        write("a/schema.sql", "2");
        assertThat(digest("a")).isNotEqualTo(before);
    }

    @Test
    void aCopyWithoutGitHasNotChangedButOneWithNewCodeHas() {
        var inGit = new ProgramDigest(new TreeMap<>(Map.of("node.py", "1", "schema.sql", "1")));

        assertThat(new ProgramDigest(new TreeMap<>(Map.of("node.py", "1"))).changesSince(inGit))
                .isEmpty();
        assertThat(
                        new ProgramDigest(new TreeMap<>(Map.of("node.py", "2", "wal.py", "1")))
                                .changesSince(inGit))
                .containsExactly("node.py", "wal.py");
    }

    @Test
    void aPasswordIsInNoChecksum() throws IOException {
        write("a/.env", "DB_PASSWORD=one\nSYNC=0");
        write("b/.env", "DB_PASSWORD=two\nSYNC=0");
        write("c/.env", "DB_PASSWORD=two\nSYNC=1");
        assertThat(digest("b")).isEqualTo(digest("a")).isNotEqualTo(digest("c"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    .env.local       | DB=postgres://app:%s@db/main
                    variables        | DB_PASSWORD=%s
                    node.yml         | password: %s
                    config.json      | {"token": "%s"}
                    start.sh         | exec node --password %s
                    Dockerfile       | ENV DB_PASSWORD=%s
                    db_password.txt  | %s
                    secrets/db       | %s
                    tls.key          | %s
                    """)
    void aSecretInAFileOfGitIsInNoChecksum(String file, String text) throws IOException {
        write("a/" + file, text.formatted("one"));
        Git.ask(folder.resolve("a"), "init");
        Git.ask(folder.resolve("a"), "add", "--force", ".");
        String before = digest("a");
        write("a/" + file, text.formatted("another"));

        assertThat(digest("a")).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"token.py", "raft.conf.py", "secrets/store.go"})
    void codeCountsEvenIfItLooksLikeASecret(String file) throws IOException {
        write("a/" + file, "VOTE_KEY='term'");
        String before = digest("a");
        write("a/" + file, "VOTE_KEY='vote'");

        assertThat(digest("a")).isNotEqualTo(before);
    }

    @Test
    void aCloneMayLackAFileThatHasOnlySecrets() throws IOException {
        write("a/.env", "# Not in Git.\nDB_PASSWORD=one\n");
        write("a/node.py", "1");
        write("b/node.py", "1");

        assertThat(digest("b")).isEqualTo(digest("a"));
    }

    @Test
    void theNameOfAFolderAboveOrBesideTheProjectDoesNotCount() throws IOException {
        List<ProgramDigest> digests = new ArrayList<>();
        for (String name : List.of("a", "b")) {
            write(name + "/node.py", "1");
            write(name + "/docker/Dockerfile", "1");
            write(name + "-lib/wal.py", "1");
            List<Path> paths = List.of(folder.resolve(name), folder.resolve(name + "-lib"));
            var program =
                    new ProgramParts(
                            folder.resolve(name + "/docker"), paths, List.of(), paths.toString());
            digests.add(ProgramDigest.of(program, _ -> {}));
        }

        assertThat(digests.getFirst()).isEqualTo(digests.getLast());
        assertThat(digests.getFirst().parts()).containsKey("../node.py");
    }

    @Test
    void anImageCountsByItsContentAndItsPlaceButNotByItsName() {
        ProgramDigest saved = ofImages("a_store:1", "a_db:2");

        assertThat(ofImages("b_store:1", "b_db:2").checksum()).isEqualTo(saved.checksum());
        assertThat(ofImages("b_store:1", "b_db:2").changesSince(saved)).isEmpty();
        assertThat(ofImages("b_store:3", "b_db:2").changesSince(saved))
                .containsExactly("the image b_store:3");
        assertThat(ofImages("a_db:2", "a_store:1").changesSince(saved)).hasSize(2);
    }

    /** The tag of each image stands for its content. */
    private static ProgramDigest ofImages(String... images) {
        return ProgramDigest.of(
                new ProgramParts(null, List.of(), List.of(images), ""),
                "",
                image -> image.substring(image.indexOf(':')));
    }
}
