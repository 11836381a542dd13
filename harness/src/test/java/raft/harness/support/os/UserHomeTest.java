package raft.harness.support.os;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

final class UserHomeTest {
    @TempDir private Path temporary;

    @Test
    void variableComesBeforeTheAccount() {
        assertThat(UserHome.folder("/told", "/account", temporary)).hasToString("/told");
        assertThat(UserHome.folder("/told", "?", temporary)).hasToString("/told");
        assertThat(UserHome.folder("", "/account", temporary)).hasToString("/account");
        assertThat(temporary).isEmptyDirectory();
    }

    @Test
    void userWithoutBothGetsAPrivateFolderThatStays() throws IOException {
        Path home = UserHome.folder("", "?", temporary);

        assertThat(home).hasParent(temporary).isEqualTo(UserHome.folder("", "?", temporary));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(home)))
                .isEqualTo("rwx------");
    }

    @Test
    void linkInThePlaceOfThatFolderIsNotFollowed() throws IOException {
        Path usual = UserHome.folder("", "?", temporary);
        Files.createSymbolicLink(usual, Files.move(usual, temporary.resolve("prepared")));

        assertThat(UserHome.folder("", "?", temporary)).isEmptyDirectory().isNotEqualTo(usual);
    }
}
