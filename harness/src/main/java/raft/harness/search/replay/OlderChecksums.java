package raft.harness.search.replay;

import raft.harness.explain.report.RunParameters;
import raft.harness.explain.report.SavedRun;
import raft.harness.plan.ReplayMetadata;
import raft.harness.real.compose.ComposeFile;
import raft.harness.search.SavedFailure;
import raft.harness.subject.OlderProgramDigest;
import raft.harness.subject.ProjectFiles;
import raft.harness.subject.Subject;
import raft.harness.support.files.SecretFreeText;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/** Tells from the checksums that 0.4.0 has saved whether the program has changed. */
final class OlderChecksums {

    private OlderChecksums() {}

    static ProgramChange byPlan(ReplayMetadata saved, OlderProgramDigest today) {
        if (!today.gives(
                saved.program(), Objects.requireNonNullElse(saved.options(), today.options()))) {
            return ProgramChange.SOME;
        }
        return today.options().equals(saved.options())
                ? ProgramChange.NONE
                : ProgramChange.OF_OPTIONS;
    }

    /** Compares with checksums of 0.4.0, as they would be here and in the saved run's folder. */
    static ProgramChange compare(
            SavedFailure source,
            Subject subject,
            Function<OlderProgramDigest, ProgramChange> comparison)
            throws IOException {
        Path here = Path.of("").toAbsolutePath();
        ProgramChange change = comparison.apply(new OlderProgramDigest(subject, here, here));
        ProjectMove move = ProjectMove.of(source, subject);
        if (change.isCertain() && move != null) {
            ProgramChange there =
                    comparison.apply(new OlderProgramDigest(subject, move.now(), move.then()));
            change =
                    !there.isCertain() || there.parts().size() <= change.parts().size()
                            ? there
                            : change;
        }
        return change.equals(ProgramChange.OF_OPTIONS) && mayBeNameOrSecret(source, subject)
                ? ProgramChange.UNKNOWN
                : change;
    }

    /**
     * In 0.4.0, the options' checksum covers a Compose project's secrets, and its folder's name,
     * which a copy of a plan does not have. So a difference is evidence only together with an edit.
     */
    private static boolean mayBeNameOrSecret(SavedFailure source, Subject subject)
            throws IOException {
        Path compose = subject.choice().compose();
        Path plan = source.planFile();
        if (compose == null || plan == null) {
            return false;
        }
        String settings = subject.parts().olderSettings();
        SavedRun run = source.run();
        RunParameters.Source before = run == null ? null : run.parameters().source();
        boolean hasSecrets = !SecretFreeText.ofCommand(settings).equals(settings);
        if (before != null && (!hasSecrets || !before.arguments().equals(subject.arguments()))) {
            return false;
        }
        List<Path> files = new ArrayList<>(ComposeFile.withBase(compose.toAbsolutePath()));
        files.add(ProjectFiles.top(subject.parts()).resolve(ProjectFiles.OPTIONS_FILE));
        if (!hasSecrets) {
            files.add(compose.toAbsolutePath().resolveSibling(".env"));
        }
        files.removeIf(file -> !Files.exists(file));
        return (hasSecrets || ComposeFile.namesProject(settings))
                && ProgramChange.edit(plan, files).isEmpty();
    }
}
