package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Checks what examples/stores promises. Its script 'try' runs the stores themselves. */
final class StoreExamplesTest {
    private static final Path STORES = CommandRun.HOME.resolve("examples/stores");

    static List<Path> stores() throws IOException {
        try (Stream<Path> entries = Files.list(STORES)) {
            return entries.filter(Files::isDirectory).sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("stores")
    void storeRunsEachNight(Path store) {
        String name = store.getFileName().toString();

        assertThat(store.resolve("install")).isExecutable();
        assertThat(STORES.resolve("try")).content().contains(name + ")");
        assertThat(CommandRun.HOME.resolve(".github/workflows/long-tests.yml"))
                .content()
                .contains(name);
    }
}
