package raft.harness.support.os;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;

/** Decides where the user's home folder is. Like other programs, the lab believes $HOME. */
public final class UserHome {
    private UserHome() {}

    public static Path folder() {
        return folder(System.getenv());
    }

    /** Returns the home folder of a process with this environment. */
    public static Path folder(Map<String, String> environment) {
        return folder(
                environment.getOrDefault("HOME", ""),
                System.getProperty("user.home", ""),
                Path.of(System.getProperty("java.io.tmpdir")));
    }

    /**
     * @param ofAccount the home folder of the user's account; Java says "?" if there is none
     */
    static Path folder(String variable, String ofAccount, Path temporary) {
        if (!variable.isBlank()) {
            return Path.of(variable).toAbsolutePath();
        }
        return Path.of(ofAccount).isAbsolute() ? Path.of(ofAccount) : substitute(temporary);
    }

    /** The lab runs programs from its cache, so no other user may have prepared this folder. */
    private static Path substitute(Path temporary) {
        User user = User.ofProcess();
        String name = "raft-lab-home-" + Integer.toUnsignedString(user.uid());
        Path folder = temporary.resolve(name);
        var onlyOwner =
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
        try {
            if (!Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
                Files.createDirectories(folder, onlyOwner);
            }
            return Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)
                            && user.owns(folder, LinkOption.NOFOLLOW_LINKS)
                    ? folder
                    : Files.createTempDirectory(temporary, name + "-");
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "you have no home folder, and " + folder + " cannot be made; set HOME", e);
        }
    }
}
