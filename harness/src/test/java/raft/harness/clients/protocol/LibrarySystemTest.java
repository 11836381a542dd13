package raft.harness.clients.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

import raft.harness.system.ImageSource;

import java.nio.file.Path;
import java.util.Map;

final class LibrarySystemTest {
    private static final Path FOLDER = Path.of("systems", "library");

    private final LibrarySystem system =
            new LibrarySystem(FOLDER, "com.hazelcast:hazelcast", "3.12.13", Map.of());

    @Test
    void libraryNamesTheSystemAndTheUserChoosesItsVersion() {
        assertThat(system.name()).isEqualTo("hazelcast");
        assertThat(system.version()).isEqualTo("3.12.13");
        system.configure(Map.of("version", "3.8.3"));
        assertThat(system.version()).isEqualTo("3.8.3");
        assertThat(system.image())
                .isEqualTo(
                        new ImageSource.Folder(
                                "raftlab/hazelcast",
                                FOLDER,
                                Map.of("LIBRARY", "com.hazelcast:hazelcast", "VERSION", "3.8.3")));
    }

    @Test
    void otherOptionsAreRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> system.configure(Map.of("reads", "stale")))
                .withMessage(
                        "the system hazelcast has no option reads=stale; use version=3.12.13 or"
                                + " another version");
    }
}
