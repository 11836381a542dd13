package raft.harness.search.replay;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.RunParameters;
import raft.harness.explain.report.SavedRun;
import raft.harness.plan.SavedNodeEnvironment;
import raft.harness.search.SavedFailure;
import raft.harness.subject.ProjectFiles;
import raft.harness.subject.Subject;

import java.nio.file.Path;
import java.util.Objects;

/** Where a folder of the project was for the saved run, and where it is now. */
record ProjectMove(Path then, Path now) {
    /** Returns null if the project has not moved, or if the saved files do not say. */
    static @Nullable ProjectMove of(SavedFailure source, Subject subject) {
        SavedRun run = source.run();
        RunParameters.Source before = run == null ? null : run.parameters().source();
        SavedNodeEnvironment environment = source.environment();
        Path project = subject.parts().project();
        ProjectMove move = null;
        if (before != null) {
            String file = Objects.requireNonNullElse(before.optionsFile(), "");
            move =
                    file.isEmpty()
                            ? new ProjectMove(path(before.folder()), path(""))
                            : new ProjectMove(
                                    path(file).resolveSibling(""),
                                    ProjectFiles.top(subject.parts()));
        } else if (environment != null && !environment.folder().isEmpty() && project != null) {
            move =
                    new ProjectMove(
                            path(environment.folder()), project.toAbsolutePath().normalize());
        }
        return move == null || move.then.equals(move.now) ? null : move;
    }

    private static Path path(String text) {
        return Path.of(text.replace("\0", "")).toAbsolutePath().normalize();
    }
}
