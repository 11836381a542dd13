package raft.harness.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.LongEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarFile;

@Tag("slow")
final class PlantedBugTest {
    private static final Path SOURCES = Path.of("../raft-node/src/main/java");

    @TempDir private Path folder;

    @Test
    void everyPlantedBugStillFitsTheSources() throws IOException {
        for (String id : PlantedBug.ids()) {
            PlantedBug bug = PlantedBug.named(id);
            String text = Files.readString(SOURCES.resolve(bug.file()));
            assertThat(bug.edited(text)).as(id).isNotEqualTo(text);
        }
    }

    @Test
    void plantedBugAlwaysGivesTheSameJarWithAMainClass() throws Exception {
        Path jar = PlantedBug.named("L1").build(SOURCES, folder.resolve("a"));
        Path again = PlantedBug.named("L1").build(SOURCES, folder.resolve("b"));
        assertThat(jar).hasSameBinaryContentAs(again);
        try (JarFile packed = new JarFile(jar.toFile())) {
            assertThat(packed.getManifest().getMainAttributes().getValue("Main-Class"))
                    .isEqualTo("raft.node.Main");
            assertThat(packed.getEntry("raft/core/Raft.class")).isNotNull();
        }
    }

    @Test
    void textThatIsNotThereExactlyOnceIsRefused() {
        PlantedBug gone =
                new PlantedBug("Z1", "nothing", "raft/core/Raft.java", "no such text", "x");
        assertThatThrownBy(() -> gone.build(SOURCES, folder.resolve("c")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("exactly once");
        PlantedBug twice =
                new PlantedBug("Z2", "nothing", "raft/core/Raft.java", "becomeFollower(", "x");
        assertThatThrownBy(() -> twice.build(SOURCES, folder.resolve("d")))
                .hasMessageContaining("exactly once");
    }

    @Test
    void onlyTheEditedFileIsCompiled() throws IOException {
        PlantedBug bug = PlantedBug.named("L1");
        assertThat(bug.compile(SOURCES).keySet())
                .isNotEmpty()
                .allMatch(path -> path.startsWith(bug.file().replace(".java", "")));
    }

    @Test
    void editedConstantAlsoChangesInOtherFiles() throws IOException {
        var bug =
                new PlantedBug(
                        "Z3", "", "raft/core/Space.java", "GROWTH_MAX = 4", "GROWTH_MAX = 7654");
        ClassModel user =
                ClassFile.of().parse(bug.compile(SOURCES).get("raft/core/Compaction.class"));
        assertThat(user.constantPool())
                .anyMatch(entry -> entry instanceof LongEntry number && number.longValue() == 7654);
    }

    @Test
    void editedModifierThatBreaksOtherFilesIsRefused() throws IOException {
        var bug =
                new PlantedBug(
                        "Z4",
                        "",
                        "raft/core/Progress.java",
                        "long matchIndex() {\n        return matchIndex;",
                        "static long matchIndex() { return 0;");
        assertThatThrownBy(() -> bug.compile(SOURCES)).hasMessageContaining("does not compile");
    }

    @Test
    void unknownBugIsNamed() {
        assertThatThrownBy(() -> PlantedBug.named("../L1")).hasMessageContaining("../L1");
    }

    @Test
    void userDefinedBugIsReadFromAFile() throws Exception {
        Path file = folder.resolve("mine.json");
        Files.writeString(
                file,
                """
                {"id": "mine", "title": "t", "file": "raft/core/Raft.java", "find": "a", "replace": "b"}
                """);
        assertThat(PlantedBug.named(file.toString()))
                .isEqualTo(new PlantedBug("mine", "t", "raft/core/Raft.java", "a", "b"));
    }

    @Test
    void invalidBugFileIsRefusedWithTheReason() throws Exception {
        Path file = folder.resolve("mine.json");
        assertThatThrownBy(() -> PlantedBug.named(file.toString()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("mine.json is not a readable file");
        Files.writeString(file, "{\"id\": \"mine\"");
        assertThatThrownBy(() -> PlantedBug.named(file.toString()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageMatching(".*mine.json is not JSON: line 1, column \\d+: .+");
        for (String other : new String[] {"[]", "[{\"id\": \"mine\"}]", "7", "\"C1\""}) {
            Files.writeString(file, other);
            assertThatThrownBy(() -> PlantedBug.named(file.toString()))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageEndingWith(
                            "needs the fields id, title, file, find and replace: it must be one"
                                    + " JSON object");
        }
        Files.writeString(file, "null");
        assertThatThrownBy(() -> PlantedBug.named(file.toString()))
                .hasMessageContaining("needs the fields id, title, file, find and replace");
        Files.writeString(file, "{\"id\": \"mine\"}");
        assertThatThrownBy(() -> PlantedBug.named(file.toString()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("needs the fields id, title, file, find and replace");
        for (String outside : new String[] {"../../etc/passwd", "/src/raft/core/Raft.java"}) {
            Files.writeString(
                    file,
                    """
                    {"id": "m", "title": "t", "file": "%s", "find": "a", "replace": "b"}
                    """
                            .formatted(outside));
            assertThatThrownBy(() -> PlantedBug.named(file.toString()))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("a file below the node's sources");
        }
    }
}
