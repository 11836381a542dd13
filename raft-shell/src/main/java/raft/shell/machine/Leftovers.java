package raft.shell.machine;

import raft.checker.history.TemporaryFiles;
import raft.harness.clients.program.ProcessGuard;
import raft.harness.real.docker.engine.ProjectFolder;

import java.io.UncheckedIOException;

/** The temporary files of labs that were killed. Each command removes them first. */
public final class Leftovers {
    private Leftovers() {}

    public static void remove() {
        TemporaryFiles.removeAbandoned(TemporaryFiles.system());
        TemporaryFiles.removeAbandoned(ProcessGuard.place());
        try {
            TemporaryFiles.removeAbandoned(ProjectFolder.cache());
        } catch (UncheckedIOException e) {
            // The user has no home folder. A command that needs the cache says so.
        }
    }
}
