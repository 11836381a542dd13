package raft.shell.earlier;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import raft.checker.model.Model;
import raft.harness.system.SystemUnderTest;
import raft.shell.Releases;
import raft.shell.command.UserClasses;
import raft.shell.subject.SystemLoader;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

import javax.tools.ToolProvider;

/** Classes that were written against a release still compile and load. */
@Tag("slow")
final class JavaApiTest {
    @TempDir Path folder;

    @ParameterizedTest
    @MethodSource("raft.shell.Releases#all")
    void noSignatureOfAReleaseIsGoneOrChanged(Path release) throws IOException {
        List<String> released =
                Files.readAllLines(release.resolve("api.txt")).stream()
                        .map(JavaApiTest::moved)
                        .toList();
        List<String> today = JavaApi.signatures(JavaApi.documented(), JavaApi.lab());

        assertThat(released.stream().filter(line -> !today.contains(line))).isEmpty();
        // A new abstract method would break every implementation.
        for (String type : List.of("SystemUnderTest", "SystemClients")) {
            assertThat(today.stream().filter(line -> line.contains(type + ": public abstract")))
                    .isNotEmpty()
                    .isSubsetOf(released);
        }
    }

    @ParameterizedTest
    @MethodSource("raft.shell.Releases#all")
    void documentedSourcesCompileWithTheNewImports(Path release) throws IOException {
        assertThat(compiled(release).resolve("FileStore.class")).exists();
    }

    @Test
    void classesWithTheNamesOfTheFirstReleaseLoad() throws Exception {
        Path classes = compiled(Releases.FOLDER.resolve("0.1.0"));
        Map<String, String> back = new HashMap<>();
        RenamingLoader.MOVED.forEach((old, now) -> back.put(now, old));
        back.remove("raft/checker/");
        try (Stream<Path> all = Files.walk(classes)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                Files.write(file, RenamingLoader.renamed(Files.readAllBytes(file), back));
            }
        }
        assertThat(
                        Files.readString(
                                classes.resolve("my/MaxRegister.class"),
                                StandardCharsets.ISO_8859_1))
                .contains("raft/harness/model/Model");
        Path services = Files.createDirectories(classes.resolve("META-INF/services"));
        Files.writeString(services.resolve(SystemUnderTest.class.getName()), "FileStore\n");
        Files.createDirectory(classes.resolve("image"));

        Class<?> model = UserClasses.loader(classes.toString(), "").loadClass("my.MaxRegister");
        Line line =
                new Line(
                        List.of(
                                "test",
                                "--system",
                                "file-store",
                                "--system-path",
                                folder + ":" + classes,
                                "--system-option",
                                "keep=memory"));
        OldCommands.translate(line);
        SystemUnderTest driver = SystemLoader.load(line.values("--system").getFirst());

        assertThat(((Supplier<?>) model.getConstructor().newInstance()).get())
                .isInstanceOf(Model.class);
        assertThat(driver.name()).isEqualTo("file-store");
        assertThat(driver.cannot()).isNotEmpty();
        assertThat(driver.getClass().getProtectionDomain().getCodeSource().getLocation())
                .isEqualTo(classes.toUri().toURL());
    }

    private Path compiled(Path release) throws IOException {
        Path classes = folder.resolve("classes");
        List<String> words = new ArrayList<>(List.of("-proc:none", "-d", classes.toString()));
        for (String name : List.of("MaxRegister.java", "FileStore.java")) {
            String source = moved(Files.readString(release.resolve(name + ".txt")));
            words.add(Files.writeString(folder.resolve(name), source).toString());
        }
        assertThat(
                        ToolProvider.getSystemJavaCompiler()
                                .run(null, null, null, words.toArray(String[]::new)))
                .isZero();
        return classes;
    }

    private static String moved(String text) {
        String now = text;
        for (var move : RenamingLoader.MOVED.entrySet()) {
            now = now.replace(move.getKey().replace('/', '.'), move.getValue().replace('/', '.'));
        }
        return now;
    }
}
