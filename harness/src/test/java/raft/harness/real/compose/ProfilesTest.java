package raft.harness.real.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads files with profiles through a script that, like current Compose, hides their services. */
final class ProfilesTest {
    /** Each service of the file is one line. */
    private static final String COMPOSE =
            """
            case $* in
              version*) echo 5.5.1 ;;
              *--services) sed -n '/profiles/d; s/^  \\([a-z0-9]*\\):.*/\\1/p' "$2" ;;
              *) if [ "$COMPOSE_PROFILES" = '*' ]; then cat "$2"; else grep -v profiles "$2"; fi ;;
            esac
            """;

    private static final String DB1 = "db1: {expose: [80], profiles: [cluster]}";
    private static final String DB2 = "db2: {expose: [80], profiles: [cluster]}";
    private static final String SINGLE = "single: {expose: [80]}";

    @TempDir private Path folder;

    @Test
    void namedServicesNeedNoEnabledProfile() throws IOException {
        assertThat(read(List.of("db1", "db2"), DB1, DB2, SINGLE).hosts())
                .containsOnlyKeys("db1", "db2");
    }

    @Test
    void withoutNamesTheLabTestsWhatComposeWouldStart() throws IOException {
        ComposeFile file = read(List.of(), DB1, DB2, SINGLE);
        assertThat(file.hosts()).containsOnlyKeys("single");
        assertThat(file.leftOut()).containsExactly("db1", "db2");
    }

    @Test
    void theOnlyProfileIsUsedIfNothingElseIsThere() throws IOException {
        assertThat(read(List.of(), DB1, DB2).hosts()).containsOnlyKeys("db1", "db2");
    }

    @Test
    void servicesOfSeveralProfilesAreNotTestedAsOneCluster() {
        assertThatThrownBy(() -> read(List.of(), DB1, "other: {expose: [80], profiles: [old]}"))
                .hasMessageContaining("in profiles (cluster, old); set COMPOSE_PROFILES");
    }

    @Test
    void optionalDependencyDoesNotEnableItsProfile() throws IOException {
        String needs =
                "app: {expose: [80], depends_on: {db1: {required: false}, db2: {required: true}}}";
        assertThat(read(List.of("app"), DB1, DB2, needs).helpers()).containsExactly("db2");
    }

    @Test
    void unknownServiceGetsTheListOfAll() {
        assertThatThrownBy(() -> read(List.of("db3"), DB1, DB2))
                .hasMessageEndingWith("it has db1, db2");
        assertThatThrownBy(() -> read(List.of("db3"))).hasMessageContaining("has no services");
    }

    private ComposeFile read(List<String> named, String... services) throws IOException {
        Path file =
                Files.writeString(
                        folder.resolve("compose.yml"),
                        "services:\n  " + String.join("\n  ", services));
        return ComposeFile.read(
                new Compose(List.of("sh", "-c", COMPOSE, "compose")), file, named, null);
    }
}
