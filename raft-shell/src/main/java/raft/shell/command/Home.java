package raft.shell.command;

import org.jspecify.annotations.Nullable;

import raft.harness.run.PlantedBug;
import raft.harness.support.files.Git;
import raft.harness.support.os.UserHome;
import raft.shell.live.Session;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Locates the lab's folder and important files in it. The folder is a clone of the source code or
 * an unpacked release; both have the same layout.
 */
public final class Home {
    public static final String VERSION = "0.5.0";

    /** Stands for a commit that is not known. */
    public static final String UNKNOWN = "unknown";

    /** The file in which a project says what is under test. */
    public static final String PROJECT_FILE = "raft.options";

    private Home() {}

    /** Returns the lab's folder, or the working directory if {@code ./raft} did not set one. */
    public static Path folder() {
        return Path.of(System.getProperty("raft.home", "."));
    }

    /** Returns whether this is a release: it has its own Java runtime, and nothing to build. */
    public static boolean isRelease() {
        return Files.isDirectory(folder().resolve("java"));
    }

    /**
     * Returns the folder for new files: the lab's folder if it is writable, otherwise ~/raft-lab.
     */
    private static Path output() {
        return Files.isWritable(folder()) ? folder() : UserHome.folder().resolve("raft-lab");
    }

    /**
     * Returns the folder with the recorded runs: in the user's project, if there is one. Runs name
     * programs too, so the project must be one that the user trusts.
     */
    public static Path histories() {
        Path project = trustedProjectFile();
        return project == null
                ? output().resolve("histories")
                : project.resolveSibling("histories");
    }

    /** Returns the folder with the recorded runs for a command, which may run in a session. */
    public static Path histories(@Nullable Session session) {
        return session == null ? histories() : session.histories();
    }

    /**
     * Returns the nearest {@value #PROJECT_FILE} in the working folder or above it, or null. Ask
     * {@link Trust} before you use it.
     */
    public static @Nullable Path projectFile() {
        for (Path folder = Path.of("").toAbsolutePath();
                folder != null;
                folder = folder.getParent()) {
            Path file = folder.resolve(PROJECT_FILE);
            if (Files.exists(file) && !Files.isDirectory(file)) {
                return file;
            }
        }
        return null;
    }

    /** Returns the {@link #projectFile} if the user trusts it, otherwise null. */
    public static @Nullable Path trustedProjectFile() {
        Path file = projectFile();
        return file != null && Trust.ofUser().problem(file).isEmpty() ? file : null;
    }

    /** Returns the folder for the jar of our node with a planted bug. */
    public static Path planted(PlantedBug bug) {
        return output().resolve("target/planted").resolve(bug.id());
    }

    /** Returns the jar of our own node. */
    public static Path nodeJar() {
        return folder().resolve("raft-node/target/raft-node.jar");
    }

    /** Returns the lab's name, version and commit. */
    public static String version() {
        String commit = commit();
        return "raft lab " + VERSION + (commit.equals(UNKNOWN) ? "" : " (commit " + commit + ")");
    }

    /** Returns the current commit, with a "+" if files were changed, or {@link #UNKNOWN}. */
    public static String commit() {
        try {
            if (isRelease()) {
                return Files.readString(folder().resolve("COMMIT")).strip();
            }
            // Git would also answer for a repository that only contains this folder.
            if (!Files.exists(folder().resolve(".git"))) {
                return UNKNOWN;
            }
            String line = Git.ask(folder(), "describe", "--always", "--dirty=+", "--exclude=*");
            return line.isEmpty() ? UNKNOWN : line;
        } catch (IOException e) {
            return UNKNOWN;
        }
    }

    /** Returns the sources of our node, which planted bugs change. */
    public static Path nodeSources() {
        return folder().resolve("raft-node/src/main/java");
    }
}
