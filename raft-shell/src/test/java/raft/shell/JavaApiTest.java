package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import javax.tools.ToolProvider;

/** Classes that were written against the latest release still compile. */
@Tag("slow")
final class JavaApiTest {
    /** The members that the changelog lists as removed. */
    private static final List<String> REMOVED =
            List.of(
                    "HistoryEvent withProcess(long);",
                    "Anomaly(raft.checker.txn.Anomaly$Kind, boolean,",
                    "raft.checker.Verdict$DeadEnd);");

    @TempDir Path folder;

    @Test
    void noOtherSignatureIsGoneOrChanged() throws IOException {
        List<String> released = Files.readAllLines(Releases.LATEST.resolve("api.txt"));
        List<String> today = JavaApi.signatures(JavaApi.documented(), JavaApi.lab());

        assertThat(released.stream().filter(line -> !today.contains(line)))
                .hasSameSizeAs(REMOVED)
                .allMatch(line -> REMOVED.stream().anyMatch(line::contains));
        // A new abstract method would break every implementation.
        for (String type : List.of("SystemUnderTest", "SystemClients")) {
            assertThat(today.stream().filter(line -> line.contains(type + ": public abstract")))
                    .isNotEmpty()
                    .isSubsetOf(released);
        }
    }

    @Test
    void documentedSourcesCompile() throws IOException {
        Path classes = folder.resolve("classes");
        List<String> words = new ArrayList<>(List.of("-proc:none", "-d", classes.toString()));
        for (String name : List.of("MaxRegister.java", "FileStore.java")) {
            words.add(
                    Files.copy(Releases.LATEST.resolve(name + ".txt"), folder.resolve(name))
                            .toString());
        }

        assertThat(
                        ToolProvider.getSystemJavaCompiler()
                                .run(null, null, null, words.toArray(String[]::new)))
                .isZero();
        assertThat(classes.resolve("FileStore.class")).exists();
    }
}
