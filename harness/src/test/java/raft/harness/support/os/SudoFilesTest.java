package raft.harness.support.os;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;

final class SudoFilesTest {
    private static final User USER = new User(4242, 4242);

    @TempDir private Path folder;

    private static Instant birth(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class).creationTime().toInstant();
    }

    /** Returns a time on the clock of the filesystem that is later than the birth of a file. */
    private Instant after(Path file) throws IOException {
        Instant now = birth(file);
        while (!now.isAfter(birth(file))) {
            now = birth(Files.createTempFile(folder, "clock", ""));
        }
        return now;
    }

    @Test
    void userGetsOnlyNewFilesInTheUsersOwnFolders() throws IOException {
        assumeTrue(User.ofProcess().isRoot(), "only root can give files away");
        Path project = Files.createDirectory(folder.resolve("project"));
        Files.setAttribute(project, "unix:uid", USER.uid());
        Path ofRoot = Files.createDirectory(folder.resolve("of-root"));
        Files.setAttribute(ofRoot, "unix:mode", 0755);
        Path old = Files.createFile(project.resolve("old"));
        SudoFiles files = new SudoFiles(USER, after(old));

        Path run = Files.createDirectories(project.resolve("store/run"));
        Path link = Files.createSymbolicLink(run.resolve("link"), old);
        Path elsewhere = Files.createDirectory(ofRoot.resolve("store"));
        files.handOver(run);
        files.handOver(project);
        files.handOver(elsewhere);

        assertThat(new Path[] {run.getParent(), run, link})
                .allMatch(path -> USER.owns(path, LinkOption.NOFOLLOW_LINKS));
        assertThat(new Path[] {old, elsewhere}).noneMatch(USER::owns);
    }
}
