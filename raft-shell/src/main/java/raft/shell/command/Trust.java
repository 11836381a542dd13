package raft.shell.command;

import raft.harness.support.files.ShellWords;
import raft.harness.support.os.User;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Decides whether the lab may obey a file that it has found by itself. Such a file names commands,
 * and in a shared parent folder such as /tmp, every user can leave one.
 *
 * @param user whose files count; root's do too, because root can change every file anyway
 * @param folders whose files count, whoever owns them; "*" stands for all folders
 */
public record Trust(User user, List<String> folders) {
    public static final String VARIABLE = "RAFT_TRUSTED_FOLDERS";

    private static final User ROOT = new User(0, 0);

    /** As many links as Linux follows. */
    private static final int LINKS_MAX = 40;

    /** Returns the trust of the user who typed the command. */
    public static Trust ofUser() {
        return of(User.atKeyboard(), System.getenv().getOrDefault(VARIABLE, ""));
    }

    static Trust of(User user, String variable) {
        return new Trust(
                user,
                Stream.of(variable.split(File.pathSeparator, -1))
                        .filter(folder -> !folder.isBlank())
                        .toList());
    }

    /** Returns a sentence that says why the file is refused, or "" if it may be used. */
    public String problem(Path file) {
        Path folder = file.toAbsolutePath().resolveSibling("");
        if (folders.stream().anyMatch(trusted -> contains(trusted, folder))) {
            return "";
        }
        String cause;
        try {
            cause = foreignPart(file.toAbsolutePath());
        } catch (IOException e) {
            cause = "its owner is unknown (" + e.getMessage() + ")";
        }
        return cause.isEmpty()
                ? ""
                : "%s is not used, because %s and it could run any command as you; if you trust it, set %s=%s"
                        .formatted(file, cause, VARIABLE, ShellWords.quoted(folder.toString()));
    }

    private static boolean contains(String trusted, Path folder) {
        try {
            return trusted.equals("*")
                    || folder.toRealPath().startsWith(Path.of(trusted).toRealPath());
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Looks at the file, at each link on the way to it, and at their folders: the owner of a folder
     * can replace what is in it.
     */
    private String foreignPart(Path file) throws IOException {
        Path step = file;
        for (int links = 0; links <= LINKS_MAX; links++) {
            Path folder = step.resolveSibling("").toRealPath();
            boolean isLink = Files.isSymbolicLink(step);
            if (isForeign(step)) {
                return (links == 0 ? "it" : "it leads to " + step + ", which") + belongs(step);
            }
            if (isForeign(folder)) {
                return "the folder " + folder + belongs(folder);
            }
            if (!isLink) {
                return "";
            }
            step = folder.resolve(Files.readSymbolicLink(step));
        }
        throw new IOException("too many links");
    }

    private boolean isForeign(Path path) {
        return !user.owns(path, LinkOption.NOFOLLOW_LINKS)
                && !ROOT.owns(path, LinkOption.NOFOLLOW_LINKS);
    }

    private static String belongs(Path path) throws IOException {
        return " belongs to another user ("
                + Files.getOwner(path, LinkOption.NOFOLLOW_LINKS).getName()
                + ")";
    }
}
