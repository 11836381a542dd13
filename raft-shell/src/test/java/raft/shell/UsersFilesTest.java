package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.support.os.User;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Which options file {@code ./raft} obeys, and where it then writes. */
@Tag("packaged")
@Tag("slow")
final class UsersFilesTest {
    @TempDir private Path folder;

    private Commands.Ended raft(List<String> environment, String... words) throws Exception {
        Path below = Files.createDirectories(folder.resolve("below"));
        CommandRun run =
                CommandRun.start(folder.resolve("output"), below, environment, List.of(words));
        return new Commands.Ended(run.awaitEnd(), run.out(), run.err());
    }

    @Test
    void optionsOfAnotherUserAreRefusedUnlessThatUserCalledSudo() throws Exception {
        assumeTrue(User.ofProcess().isRoot(), "needs root to give files away");
        Path file = Files.writeString(folder.resolve("raft.options"), "--theirs");
        Files.setAttribute(file, "unix:uid", 4242);

        Commands.Ended refused = raft(List.of("SUDO_UID="), "test");
        assertThat(refused.status()).isEqualTo(254);
        assertThat(refused.err()).hasLineCount(1).contains("another user", "RAFT_TRUSTED_FOLDERS=");
        assertThat(raft(List.of("SUDO_UID=4242", "SUDO_GID=4242"), "test").err())
                .contains("has no option --theirs");
    }

    @Test
    void optionsAboveTheLimitAreRefused() throws Exception {
        Files.writeString(folder.resolve("raft.options"), "--run " + "{".repeat(100_000));

        Commands.Ended refused = Commands.inFolder(folder, "test");
        assertThat(refused.status()).isEqualTo(254);
        assertThat(refused.err()).hasLineCount(1).contains("larger than the limit of 100 KB");
    }

    @Test
    void storeOfTheShellReplacesThatOfTheOptions() throws Exception {
        Files.writeString(
                folder.resolve("raft.options"),
                "--store theirs --cluster sim --nodes 1 --faults none --time-limit 5s --seed 1");
        Path store = folder.resolve("mine");

        Commands.Ended shell =
                Commands.inFolder(
                        Files.createDirectory(folder.resolve("below")),
                        List.of(
                                "shell",
                                "--store",
                                store.toString(),
                                "-c",
                                "test; up sim --nodes 1"));
        assertThat(shell.status()).as(shell.err()).isZero();
        assertThat(store.resolve("register")).isNotEmptyDirectory();
        assertThat(store.resolve("shell")).isNotEmptyDirectory();
        assertThat(folder.resolve("theirs")).doesNotExist();
        assertThat(folder.resolve("histories")).doesNotExist();
    }
}
