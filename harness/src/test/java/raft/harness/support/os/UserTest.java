package raft.harness.support.os;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

class UserTest {
    private static final User ROOT = new User(0, 0);

    @Test
    void theUserOfTheProcessOwnsWhatItCreates(@TempDir Path folder) throws IOException {
        User me = User.ofProcess();
        Path file = Files.createFile(folder.resolve("file"));
        Path dangling = Files.createSymbolicLink(folder.resolve("link"), Path.of("nothing"));

        assertThat(User.fromIdProgram()).isEqualTo(me);
        assertThat(me.owns(file)).isTrue();
        assertThat(new User(me.uid() + 1, me.gid()).owns(file)).isFalse();
        assertThat(me.owns(dangling)).isFalse();
        assertThat(me.owns(dangling, LinkOption.NOFOLLOW_LINKS)).isTrue();
    }

    @Test
    void theEffectiveIdsCount() throws IOException {
        assertThat(User.inStatus(List.of("Name:\tjava", "Uid:\t1\t2\t3\t4", "Gid:\t5\t6\t7\t8")))
                .isEqualTo(new User(2, 6));
    }

    @Test
    void onlyRootBelievesSudo() {
        Map<String, String> sudo = Map.of("SUDO_UID", "1000", "SUDO_GID", "4294967294");

        assertThat(ROOT.behindSudo(sudo)).isEqualTo(new User(1000, -2));
        assertThat(new User(7, 7).behindSudo(sudo)).isEqualTo(new User(7, 7));
        assertThat(ROOT.behindSudo(Map.of())).isEqualTo(ROOT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "ann", "-1", "+1", "1 ", "4294967295", "99999999999999999999"})
    void anInvalidIdIsIgnored(String id) {
        assertThat(ROOT.behindSudo(Map.of("SUDO_UID", id, "SUDO_GID", "5"))).isEqualTo(ROOT);
        assertThat(ROOT.behindSudo(Map.of("SUDO_UID", "5", "SUDO_GID", id))).isEqualTo(ROOT);
    }
}
