package raft.checker.history;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;

final class TemporaryFilesTest {
    private static final String DEAD = "raftlab-tmp-0123456789abcdef";

    @TempDir private Path place;
    @TempDir private Path ofUser;

    /** Creates a temporary file, prints its path, and waits to be killed. */
    static final class OtherLab {
        private OtherLab() {}

        public static void main(String[] arguments) throws IOException {
            Path file = TemporaryFiles.file(Path.of(arguments[0]), "secret", "");
            if (Boolean.parseBoolean(arguments[1])) {
                Files.readAllBytes(Path.of(file.getParent() + ".lock"));
            }
            System.out.println(file);
            System.in.read();
        }
    }

    private Process otherLab(boolean readsItsLock) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        OtherLab.class.getName(),
                        place.toString(),
                        Boolean.toString(readsItsLock))
                .start();
    }

    private static Path fileOf(Process lab) throws IOException {
        return Path.of(Objects.requireNonNull(lab.inputReader().readLine()));
    }

    @Test
    void filesStayWhileTheirProcessLivesAndGoAfterItWasKilled() throws Exception {
        Process lab = otherLab(false);
        Path file = fileOf(lab);
        Path lock = Path.of(file.getParent() + ".lock");
        try {
            // As in another PID namespace, only the lock shows that the process lives.
            Files.writeString(lock, "");
            TemporaryFiles.removeAbandoned(place);
            assertThat(file).exists();
        } finally {
            lab.destroyForcibly().waitFor();
        }

        // Another process has the PID now.
        Files.writeString(lock, ProcessHandle.current().pid() + " 2001-01-01T00:00:00Z");
        TemporaryFiles.removeAbandoned(place);

        assertThat(file.getParent()).doesNotExist();
        assertThat(lock).doesNotExist();
    }

    @Test
    void aProcessThatHasLostItsLockKeepsItsFiles() throws Exception {
        Process lab = otherLab(true);
        try {
            Path file = fileOf(lab);
            TemporaryFiles.removeAbandoned(place);
            assertThat(file).exists();
        } finally {
            lab.destroyForcibly().waitFor();
        }
    }

    @Test
    void aProcessKeepsItsOwnFilesAndSurvivesTheirDeletion() throws IOException {
        Path own = TemporaryFiles.folder(place, "own");
        TemporaryFiles.removeAbandoned(place);

        Files.delete(own);
        Files.delete(TemporaryFiles.ofProcess(place));

        assertThat(TemporaryFiles.folder(place, "own")).isDirectory();
    }

    @Test
    void noLinkIsFollowedAndNoOtherNameIsTouched() throws IOException {
        Path precious = Files.createFile(ofUser.resolve("precious"));
        Path inner = Files.createDirectories(place.resolve(DEAD).resolve("inner"));
        Files.createSymbolicLink(inner.resolve("link"), ofUser);
        Files.setPosixFilePermissions(inner, PosixFilePermissions.fromString("r-x------"));
        Path link = Files.createSymbolicLink(place.resolve(DEAD.replace('0', '1')), ofUser);
        Path copy = Files.createDirectory(place.resolve(DEAD + ".copy"));

        TemporaryFiles.removeAbandoned(place);

        assertThat(place.resolve(DEAD)).doesNotExist();
        assertThat(precious).exists();
        assertThat(link).isSymbolicLink();
        assertThat(copy).exists();
    }
}
