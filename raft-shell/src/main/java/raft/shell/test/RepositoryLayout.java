package raft.shell.test;

import org.jspecify.annotations.Nullable;

import raft.harness.support.files.Git;
import raft.shell.command.Home;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Where the working folder and the lab are in the repository that a CI job checks out. All paths
 * are absolute.
 *
 * @param lab the lab's folder, or null if a checkout lacks it
 */
record RepositoryLayout(Path root, Path workingFolder, @Nullable Path lab) {
    /** Returns the layout around the working folder. */
    static RepositoryLayout here() throws IOException {
        Path here = Path.of("").toRealPath();
        Path lab = Home.folder().toRealPath();
        Path root = root(here, lab);
        boolean hasLab = lab.equals(root) || (lab.startsWith(root) && Git.tracks(root, lab));
        return new RepositoryLayout(root, here, hasLab && !Home.isRelease() ? lab : null);
    }

    /** Without Git, guesses which folder will become the repository. */
    private static Path root(Path here, Path lab) throws IOException {
        String ofGit = Git.ask(here, "rev-parse", "--show-toplevel");
        if (!ofGit.isEmpty()) {
            return Path.of(ofGit).toRealPath();
        }
        Path project = Home.projectFile();
        if (project != null) {
            return project.resolveSibling("").toRealPath();
        }
        return here.startsWith(lab) ? lab : here;
    }

    /** Returns whether this is the lab's own repository. */
    boolean isOfLab() {
        return root.equals(lab);
    }

    boolean hasSubmodules() {
        return Files.exists(root.resolve(".gitmodules"));
    }

    /** Returns the working folder, relative to the root. */
    String folder() {
        return workingFolder.equals(root) ? "." : root.relativize(workingFolder).toString();
    }

    /** Returns how a job calls the lab in a folder. A downloaded lab is on the PATH. */
    String labCommand(Path from) {
        if (lab == null) {
            return "raft";
        }
        Path script = from.relativize(lab.resolve("raft"));
        return script.getNameCount() == 1 ? "./" + script : script.toString();
    }
}
