package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/** {@code ./raft dev test} compiles little, but never leaves a caller out of date. */
@Tag("slow")
final class RecompileScriptTest {
    /**
     * Like Maven with the script's option, it compiles the sources that are newer than their
     * classes.
     */
    private static final String MAVEN =
            """
            for file in m/src/main/java/*.java; do
              class=m/target/classes/$(basename "$file" .java).class
              [ -f "$class" ] && [ ! "$file" -nt "$class" ] || stale="$stale $file"
            done
            for file in $stale; do basename "$file" .java >>compiled; done
            [ -z "$stale" ] || "$JAVA_HOME/bin/javac" -J-XX:TieredStopAtLevel=1 -cp m/target/classes -d m/target/classes $stale
            """;

    @TempDir private Path clone;
    private Path log;

    @BeforeEach
    void build() throws Exception {
        Files.createDirectory(clone.resolve(".ci"));
        Files.copy(
                CommandRun.HOME.resolve(".ci/recompile"),
                clone.resolve(".ci/recompile"),
                StandardCopyOption.COPY_ATTRIBUTES);
        FakeMac.program(clone.resolve("bin/mvn"), MAVEN);
        Path sources = Files.createDirectories(clone.resolve("m/src/main/java"));
        log =
                Files.writeString(
                        sources.resolve("Log.java"),
                        "class Log { static final int MAX = 1; int size() { return 0; } class Entry"
                                + " {} }");
        Files.writeString(sources.resolve("Node.java"), "class Node { int limit = Log.MAX; }");
        assertThat(compiled(".ci/recompile m")).containsExactly("Log", "Node");
    }

    private List<String> compiled(String command) throws IOException, InterruptedException {
        Path list = Files.writeString(clone.resolve("compiled"), "");
        var shell = new ProcessBuilder("sh", "-c", "PATH=$PWD/bin:$PATH; " + command);
        shell.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process = shell.directory(clone.toFile()).redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(said).isZero();
        return Files.readAllLines(list);
    }

    @ParameterizedTest
    @CsvSource({
        "return 0;, return new Object() {}.hashCode();, false",
        "int size, long size, true",
        "MAX = 1, MAX = 2, true",
        "class Entry {}, '', true"
    })
    void callersAreCompiledIfTheyCanSeeTheEdit(String old, String fresh, boolean isVisible)
            throws Exception {
        Files.writeString(log, Files.readString(log).replace(old, fresh));

        assertThat(compiled(".ci/recompile m"))
                .isEqualTo(isVisible ? List.of("Log", "Log", "Node") : List.of("Log"));
    }

    @Test
    void anotherBuildOrADeletedSourceLeavesNoOldClass() throws Exception {
        Files.writeString(log, Files.readString(log).replace("MAX = 1", "MAX = 2"));
        assertThat(compiled("mvn; .ci/recompile m")).containsExactly("Log", "Log", "Node");

        Files.delete(log.resolveSibling("Node.java"));
        assertThat(compiled(".ci/recompile m")).containsExactly("Log");
        assertThat(clone.resolve("m/target/classes/Node.class")).doesNotExist();
    }
}
