package raft.shell.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.support.os.User;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;

final class TrustTest {
    private static final User ANN = new User(4242, 4242);
    private static final User BOB = new User(4243, 4243);
    private static final User ROOT = new User(0, 0);

    @TempDir private Path folder;

    private static void give(Path path, User user) throws IOException {
        Files.setAttribute(path, "unix:uid", user.uid(), LinkOption.NOFOLLOW_LINKS);
    }

    @Test
    void fileOfAnotherUserCountsOnlyInATrustedFolder() throws IOException {
        Path project = Files.createDirectory(folder.resolve("my project"));
        Path similar = Files.createDirectory(folder.resolve("my"));
        Path file = Files.createFile(project.resolve("raft.options"));
        User owner = User.ofProcess().isRoot() ? BOB : User.ofProcess();
        give(file, owner);

        assertThat(Trust.of(owner, "").problem(file)).isEmpty();
        for (User other : List.of(ANN, ROOT)) {
            for (String variable : List.of("", ":", similar.toString(), "/no/such/folder")) {
                assertThat(Trust.of(other, variable).problem(file))
                        .startsWith(file + " is not used, because it belongs to another user")
                        .endsWith("set RAFT_TRUSTED_FOLDERS='" + project + "'");
            }
            for (String variable : List.of("*", project + "/", similar + ":" + folder)) {
                assertThat(Trust.of(other, variable).problem(file)).isEmpty();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "a/raft.options", "b", "b/link", "c", "c/file"})
    void everyLinkAndFolderOnTheWayMustBeOwnOrRoots(String part) throws IOException {
        assumeTrue(User.ofProcess().isRoot(), "needs root to give files away");
        for (String name : List.of("a", "b", "c")) {
            Files.createDirectory(folder.resolve(name));
        }
        Files.createFile(folder.resolve("c/file"));
        Files.createSymbolicLink(folder.resolve("b/link"), Path.of("../c/file"));
        Path file =
                Files.createSymbolicLink(folder.resolve("a/raft.options"), Path.of("../b/link"));
        Trust trust = Trust.of(ANN, "");

        assertThat(trust.problem(file)).isEmpty();
        give(folder.resolve(part), ANN);
        assertThat(trust.problem(file)).isEmpty();
        give(folder.resolve(part), BOB);
        assertThat(trust.problem(file)).contains(part, "belongs to another user");
    }
}
