package raft.harness.support.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Asks Git about the user's files. The settings of a repository can name programs, so never start
 * it in the folder of a saved run, which may come from anyone.
 */
public final class Git {
    private Git() {}

    /** Returns Git's output, or "" if Git is missing or fails. */
    public static String ask(Path folder, String... arguments) {
        List<String> command =
                new ArrayList<>(List.of("git", "--literal-pathspecs", "-c", "core.fsmonitor="));
        command.addAll(List.of(arguments));
        try {
            Process git =
                    new ProcessBuilder(command)
                            .directory(folder.toFile())
                            .redirectError(ProcessBuilder.Redirect.DISCARD)
                            .start();
            String output = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return git.waitFor() == 0 ? output.strip() : "";
        } catch (IOException e) {
            return "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "";
        }
    }

    /** Returns whether the repository of a folder has a file. */
    public static boolean tracks(Path folder, Path file) {
        return !ask(folder, "ls-files", "--", file.toString()).isEmpty();
    }

    /** Returns the files below a folder that its repository has. */
    public static List<Path> files(Path folder) {
        try {
            return Stream.of(ask(folder, "ls-files", "-z").split("\0"))
                    .filter(name -> !name.isEmpty())
                    .map(folder::resolve)
                    .toList();
        } catch (InvalidPathException e) {
            return List.of(); // This locale cannot spell a name.
        }
    }

    /**
     * Returns the commit of a folder, with a "+" if files were changed; "" if Git has none of its
     * files.
     */
    public static String commit(Path folder) {
        String commit =
                tracks(folder, Path.of(".")) ? ask(folder, "rev-parse", "--short=8", "HEAD") : "";
        // Without the first option, Git would write its index.
        return commit.isEmpty()
                        || ask(
                                        folder,
                                        "--no-optional-locks",
                                        "status",
                                        "--porcelain",
                                        "--untracked-files=no")
                                .isEmpty()
                ? commit
                : commit + "+";
    }
}
