package raft.harness.real.docker.engine;

import org.jspecify.annotations.Nullable;

import raft.harness.support.os.SudoFiles;
import raft.harness.support.os.UserHome;

import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;

/** Finds the project's own files: the scripts that it runs, and its cache. */
public final class ProjectFolder {
    private ProjectFolder() {}

    /**
     * Returns the folder that contains {@code docker/engine}. It searches upwards from three
     * places, in this order: the system property {@code raft.home}, the current folder, and the
     * location of this class.
     *
     * @throws EngineException if there is no such folder
     */
    public static Path find() throws EngineException {
        String told = System.getProperty("raft.home");
        for (Path start :
                new Path[] {
                    told == null ? Path.of("") : Path.of(told), Path.of(""), codeFolder()
                }) {
            Path found = above(start.toAbsolutePath());
            if (found != null) {
                return found;
            }
        }
        throw new EngineException(
                "cannot find the folder with docker/engine: start ./raft from the project's"
                        + " folder");
    }

    private static @Nullable Path above(Path start) {
        for (Path folder = start; folder != null; folder = folder.getParent()) {
            if (Files.isRegularFile(folder.resolve("docker").resolve("engine"))) {
                return folder;
            }
        }
        return null;
    }

    private static Path codeFolder() {
        CodeSource source = ProjectFolder.class.getProtectionDomain().getCodeSource();
        try {
            // A class has no location if it comes from a start-up cache that was made at another
            // path.
            return source == null || source.getLocation() == null
                    ? Path.of("")
                    : Path.of(source.getLocation().toURI());
        } catch (URISyntaxException e) {
            return Path.of("");
        }
    }

    /**
     * Returns the folder for files that are expensive to build but safe to delete: {@code
     * $XDG_CACHE_HOME/raft-lab} or {@code ~/.cache/raft-lab}.
     */
    public static Path cache() {
        String xdg = System.getenv("XDG_CACHE_HOME");
        Path base =
                xdg == null || xdg.isBlank() ? UserHome.folder().resolve(".cache") : Path.of(xdg);
        Path cache = base.resolve("raft-lab");
        SudoFiles.writesIn(cache);
        return cache;
    }
}
