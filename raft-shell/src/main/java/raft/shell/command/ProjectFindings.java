package raft.shell.command;

import raft.harness.search.kept.KeptFindings;
import raft.shell.live.UsageException;

import java.io.IOException;
import java.nio.file.Path;

/** Finds the kept findings of the project in which the user works. */
public final class ProjectFindings {
    private ProjectFindings() {}

    /** Returns the folder of raft.options, or else the working folder. */
    public static Path project() {
        Path file = Home.trustedProjectFile();
        return file == null ? Path.of("").toAbsolutePath() : file.resolveSibling("");
    }

    /**
     * @param store the folder of all runs
     * @throws UsageException if a file is damaged, or another user could have written it
     */
    public static KeptFindings read(Path store) {
        try {
            KeptFindings kept = KeptFindings.read(project().resolve(KeptFindings.FOLDER), store);
            for (String name : kept.byName().keySet()) {
                String distrust = Trust.ofUser().problem(kept.file(name));
                if (!distrust.isEmpty()) {
                    throw new UsageException(distrust);
                }
            }
            return kept;
        } catch (IOException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }
}
